using Connect.LoadTests.Load;

namespace Connect.LoadTests.Scenarios;

/// <summary>Prints what happened in the last seconds of a run: on a terminal every second in the same line, otherwise a line every ten
/// seconds.</summary>
internal sealed class LoadProgress(TextWriter output, bool terminal)
{
    private const int SecondsPerLine = 10;

    private readonly Lock _gate = new();
    private List<(double Latency, Outcome Outcome)> _ended = [];

    public void Count(Sample request)
    {
        lock (_gate)
            _ended.Add((request.Latency, request.Outcome));
    }

    /// <summary>Prints until the run has ended.</summary>
    public async Task PrintAsync(Task run)
    {
        var (began, every) = (Clock.Now, TimeSpan.FromSeconds(terminal ? 1 : SecondsPerLine));
        while (await Task.WhenAny(run, Task.Delay(every)) != run)
        {
            var line = Line(Clock.Milliseconds(began, Clock.Now) / 1000, every);
            if (terminal)
                await output.WriteAsync($"\r{line, -90}");
            else
                await output.WriteLineAsync(line);
        }
        if (terminal)
            await output.WriteAsync($"\r{"", 90}\r");
    }

    private string Line(double seconds, TimeSpan every)
    {
        List<(double Latency, Outcome Outcome)> ended;
        lock (_gate)
            (ended, _ended) = (_ended, []);
        var latency = Summary.Of(ended.Select(e => e.Latency));
        var bad = ended.Count(e => e.Outcome is Outcome.Failed or Outcome.Wrong or Outcome.Rejected);
        return $"{seconds, 5:0} s  {ended.Count / every.TotalSeconds, 6:0} requests/s  median {latency.P50:0} ms  "
            + $"slowest {latency.Max:0} ms{(bad > 0 ? $"  {bad} refused or failed" : "")}";
    }
}
