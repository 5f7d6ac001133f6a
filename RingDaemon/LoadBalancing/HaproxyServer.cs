using System.Globalization;

namespace Connect.RingDaemon.LoadBalancing;

/// <summary>A server in HAProxy's statistics.</summary>
/// <param name="Backend">The name of its backend.</param>
/// <param name="Name">Its own name.</param>
/// <param name="Sessions">The number of open sessions.</param>
/// <param name="Status">Like <c>UP</c>, <c>DRAIN</c>, <c>DOWN</c> or <c>MAINT</c>.</param>
/// <param name="Since">The time since the last change between up and down.</param>
/// <param name="Check">The result of the last health check, like <c>L7OK</c>, <c>L7STS</c> (a status that means "not ready") or
/// <c>L7TOUT</c> (no answer); empty if there is none.</param>
internal sealed record HaproxyServer(string Backend, string Name, int Sessions, string Status, TimeSpan Since, string Check)
{
    /// <summary>How long requests stay on a node without traffic while no other node is better. 15 s.</summary>
    private static readonly TimeSpan LimitWithoutOthers = TimeSpan.FromSeconds(15);

    /// <inheritdoc cref="ILoadBalancer.CutAsync(TimeSpan, CancellationToken)"/>
    public bool MustBeCut(TimeSpan limit, bool anotherIsReady) =>
        Sessions > 0 && GetsNoTraffic && (anotherIsReady ? Since >= limit || !Answers : Since >= limit && Since >= LimitWithoutOthers);

    public bool GetsNoTraffic => Status.StartsWith("DOWN", StringComparison.Ordinal) || IsInMaintenance;

    public bool IsInMaintenance => Status.StartsWith("MAINT", StringComparison.Ordinal);

    /// <summary>Its last check got no connection in time, so requests may still be waiting for one too.</summary>
    public bool IsUnreachable => Check.Contains("L4TOUT", StringComparison.Ordinal) || HasNoHandshake;

    /// <summary>Its last check got a connection, but no handshake or no answer in time.</summary>
    public bool IsSlow => HasNoHandshake || Check.Contains("L7TOUT", StringComparison.Ordinal);

    /// <summary>The checks of a machine report a late handshake as <c>L6RSP</c> (config/haproxy.cfg).</summary>
    private bool HasNoHandshake => Check.Contains("L6TOUT", StringComparison.Ordinal) || Check.Contains("L6RSP", StringComparison.Ordinal);

    /// <summary>In maintenance, there are no checks.</summary>
    private bool Answers =>
        Check.Length == 0 || Check.Contains("OK", StringComparison.Ordinal) || Check.Contains("L7STS", StringComparison.Ordinal);

    /// <summary>Parses the answer to <c>show stat</c>: column names after <c>#</c>, and a line for each server. Backup
    /// servers are left out, because they are no nodes.</summary>
    /// <exception cref="LoadBalancerException">The text has another format.</exception>
    public static IEnumerable<HaproxyServer> Parse(string text)
    {
        var lines = text.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        if (lines is not [['#', .. var heading], ..])
            throw new LoadBalancerException($"HAProxy's answer is not a list of servers: {text}");
        var names = heading.Split(',', StringSplitOptions.TrimEntries);
        foreach (var line in lines.Skip(1))
        {
            var fields = line.Split(',');
            string Field(string name) => fields.ElementAtOrDefault(Array.IndexOf(names, name)) ?? "";
            if (Field("bck") == "1")
                continue;
            yield return new(
                Field("pxname"),
                Field("svname"),
                Number(Field("scur")),
                Field("status"),
                TimeSpan.FromSeconds(Number(Field("lastchg"))),
                Field("check_status")
            );
        }
    }

    private static int Number(string text) =>
        int.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var number) ? number : 0;
}
