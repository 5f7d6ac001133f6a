namespace Connect.LoadTests.Load;

/// <summary>The closed parts of a load: a number of copies, each sending one request after the other. A slow server delays the next
/// request, so the latencies hide that time. Use it to measure throughput, not waiting times.</summary>
internal static class ClosedLoad
{
    /// <param name="send">Gets the due time and the number of the copy.</param>
    public static Task RunAsync(Scenario scenario, long began, Func<long, int, Task> send, CancellationToken stop)
    {
        var copies = Enumerable.Range(0, scenario.Simulations.Select(p => p.MostCopies).DefaultIfEmpty().Max());
        return Task.WhenAll(copies.Select(copy => Task.Run(() => CopyAsync(copy), CancellationToken.None)));

        // Copies do not wait for each other between two parts.
        async Task CopyAsync(int copy)
        {
            var next = began;
            foreach (var part in scenario.Simulations)
            {
                var start = next;
                next = Clock.After(start, part.During);
                if (copy >= part.MostCopies)
                    continue;
                var (from, to) = part.TimeOf(copy);
                if (Clock.Milliseconds(Clock.Now, Clock.After(start, from)) is > 0 and var early)
                    await Task.Delay(TimeSpan.FromMilliseconds(early), stop).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                var end = Clock.After(start, to);
                while (Clock.Now is var now && now < end && !stop.IsCancellationRequested)
                    await send(now, copy);
            }
        }
    }
}
