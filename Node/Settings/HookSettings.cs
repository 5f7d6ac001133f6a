namespace Connect.Node.Settings;

/// <summary>Settings for webhooks. They must be the same on every node.</summary>
public sealed class HookSettings
{
    /// <summary>Allows addresses of this machine, also over plain HTTP. False by default.</summary>
    public bool AllowLoopback { get; set; }

    /// <summary>Allows addresses of private networks, over HTTPS. False by default.</summary>
    public bool AllowPrivate { get; set; }

    /// <summary>The delay before a delivery is repeated, in seconds. Each further delay is three times as long, at most six hours.
    /// 10.</summary>
    public double RetrySeconds { get; set; } = 10;

    /// <summary>The time-out for a receiver's answer, in seconds. 10.</summary>
    public double TimeoutSeconds { get; set; } = 10;

    /// <summary>A webhook is switched off after this many failures in a row. 0, which means never.</summary>
    public int MaxFailures { get; set; }

    /// <summary>Describes invalid values, for an operator.</summary>
    public IEnumerable<string> Faults()
    {
        if (RetrySeconds is not (>= 0.05 and <= 3600))
            yield return "hooks:retrySeconds must be 0.05 to 3600";
        if (TimeoutSeconds is not (>= 0.1 and <= 60))
            yield return "hooks:timeoutSeconds must be 0.1 to 60";
        if (MaxFailures is not (0 or (>= 3 and <= 1000)))
            yield return "hooks:maxFailures must be 3 to 1000, or 0 for never";
    }
}
