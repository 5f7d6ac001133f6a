using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Daemon;

/// <summary>Asks the members for the id of their ring.</summary>
public static class RingIdLookup
{
    /// <summary>How long members that time out are asked again. A busy machine must not look like a stopped ring.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(15);

    /// <param name="members">The addresses of the members' daemons.</param>
    /// <returns>Null if no member knows the id or answers in time.</returns>
    public static async Task<string?> RingIdAsync(
        this IJoinCalls calls,
        IEnumerable<string> members,
        JoinRequest request,
        TimeProvider time,
        CancellationToken cancel
    )
    {
        var started = time.GetTimestamp();
        while (true)
        {
            var results = await Task.WhenAll(members.Select(member => calls.AskAsync(member, request, cancel)));
            var id = results.Select(r => r.Reply?.RingId).FirstOrDefault(id => id is not null);
            if (id is not null || !results.Any(r => r.TimedOut) || time.GetElapsedTime(started) >= Timeout)
                return id;
        }
    }
}
