using System.Globalization;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Daemon;

/// <summary>What the settings of the ring say about the board's certificate, and which node asks for the next one. There is no leader:
/// nodes take turns, so that none is needed. Pure.</summary>
public sealed class RenewalState
{
    /// <summary>The group with the last attempt. Its stamp and node say when and where it was made.</summary>
    public const string Group = "renewal";

    /// <summary>The longest time of an attempt.</summary>
    public static readonly TimeSpan AttemptTakes = TimeSpan.FromMinutes(3);

    /// <summary>The time that a node gets to begin, before the next one does.</summary>
    public static readonly TimeSpan Turn = TimeSpan.FromSeconds(20);

    /// <summary>After the first failure. Let's Encrypt allows five failures an hour.</summary>
    private static readonly TimeSpan Pause = TimeSpan.FromMinutes(15);

    /// <summary>The pause doubles with each further failure, up to this. Let's Encrypt pauses a name after 1,152 failures in a row.
    /// </summary>
    private static readonly TimeSpan LongestPause = TimeSpan.FromHours(6);

    /// <summary>With their pauses, so many failures take about a day, which is longer than an outage of an authority.</summary>
    private const int LastingFailures = 9;

    private readonly SettingGroup _request;
    private readonly SettingGroup? _attempt;

    private RenewalState(RingSettings ring, AcmeSettings acme)
    {
        (Acme, _request) = (acme, ring.Groups[RingSettings.Acme]);
        Certificate = RingCertificate.In(ring, acme.Name) is { } held && held.Server == acme.Server ? held : null;
        // New settings are tried at once.
        _attempt = ring.Groups.GetValueOrDefault(Group) is { } last && last.Values.GetValueOrDefault("for") == Request ? last : null;
    }

    public AcmeSettings Acme { get; }

    /// <summary>Null if the ring has none for this name from this authority.</summary>
    public RingCertificate? Certificate { get; }

    /// <summary>The node that has begun an attempt and not ended it; null if there is none.</summary>
    public string? Renewer => _attempt?.Values.ContainsKey("running") == true ? _attempt.Node : null;

    /// <summary>So many attempts in a row have failed that an operator must act.</summary>
    public bool KeepsFailing => Failures >= LastingFailures;

    /// <summary>The failed attempts in a row.</summary>
    private int Failures =>
        int.TryParse(_attempt?.Values.GetValueOrDefault("failures"), NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            ? count
            : 0;

    private string Request => $"{_request}";

    /// <summary>Null if the ring gets no certificate by itself.</summary>
    public static RenewalState? Of(RingSettings ring) => AcmeSettings.In(ring) is { } acme ? new(ring, acme) : null;

    public CertificateReport Report(DateTimeOffset now) =>
        new(Certificate?.Ends, Certificate is null || now >= Certificate.RenewAt, _attempt?.Values.GetValueOrDefault("fault"));

    /// <summary>How long a node must have seen that an attempt is due before it begins one; null if none is due.</summary>
    /// <param name="alive">The names of the members that are alive, with this node.</param>
    public TimeSpan? WaitOf(string node, IReadOnlyCollection<string> alive, DateTimeOffset now)
    {
        if (
            !Report(now).IsDue
            || (_attempt is { } last && (now - DateTimeOffset.FromUnixTimeMilliseconds(last.Stamp)).Duration() < Rest(alive))
        )
            return null;
        // The node on which the operator has asked is first. Later the one after the last, which may have failed for a reason of its own.
        var order = alive
            .Order(StringComparer.Ordinal)
            .OrderBy(name => _attempt is null ? name != _request.Node : !IsAfter(name, _attempt.Node));
        return order.TakeWhile(name => name != node).Count() * Turn;
    }

    /// <summary>The values of <see cref="Group"/> for an attempt that begins. The previous fault stays visible.</summary>
    public Dictionary<string, string> Begun() =>
        new(Values(_attempt?.Values.GetValueOrDefault("fault"), Failures)) { ["running"] = "true" };

    /// <summary>The values of <see cref="Group"/> for an attempt that has ended.</summary>
    public Dictionary<string, string> Ended(string? fault) => Values(fault, Failures + 1);

    private Dictionary<string, string> Values(string? fault, int failures)
    {
        var values = new Dictionary<string, string> { ["for"] = Request };
        if (fault is null)
            return values;
        values["fault"] = fault;
        values["failures"] = failures.ToString(CultureInfo.InvariantCulture);
        return values;
    }

    private static TimeSpan Shorter(TimeSpan a, TimeSpan b) => a < b ? a : b;

    private static bool IsAfter(string name, string other) => string.CompareOrdinal(name, other) > 0;

    /// <summary>The time after the last attempt in which no other begins. A short-lived certificate needs shorter pauses.</summary>
    private TimeSpan Rest(IReadOnlyCollection<string> alive)
    {
        if (Renewer is { } renewer)
            return alive.Contains(renewer) ? AttemptTakes : TimeSpan.Zero;
        var lifetime = Certificate?.Lifetime ?? TimeSpan.FromDays(90);
        var first = Shorter(Pause, lifetime / 10);
        var grown = first * Math.Pow(2, Math.Clamp(Failures - 1, 0, LastingFailures));
        var longest = Shorter(LongestPause, lifetime / 50);
        return longest < first ? first : Shorter(grown, longest);
    }
}
