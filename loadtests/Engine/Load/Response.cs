namespace Connect.LoadTests.Load;

/// <summary>How a request ended.</summary>
public enum Outcome
{
    /// <summary>Successful, with a correct answer.</summary>
    Ok,

    /// <summary>202: saved, but the second copy was still pending.</summary>
    Pending,

    /// <summary>429: too many requests.</summary>
    Rejected,

    /// <summary>5xx, a refused or reset connection, or a time-out.</summary>
    Failed,

    /// <summary>An unexpected status or content.</summary>
    Wrong,
}

/// <summary>The result of a scenario or a step.</summary>
/// <param name="Outcome">The class in which it is counted.</param>
/// <param name="Detail">A short text that equal failures share, like <c>503</c> or <c>timeout</c>; empty for a success.</param>
public readonly record struct Response(Outcome Outcome, string Detail = "")
{
    /// <summary>The node that answered; null if none did.</summary>
    public string? Node { get; init; }

    public static Response Ok() => new(Outcome.Ok);

    public static Response Pending() => new(Outcome.Pending);

    public static Response Rejected() => new(Outcome.Rejected, "429");

    public static Response Fail(string detail) => new(Outcome.Failed, detail);

    public static Response Wrong(string detail) => new(Outcome.Wrong, detail);

    /// <summary>For an HTTP status that was not expected.</summary>
    public static Response Unexpected(int status) =>
        status switch
        {
            429 => Rejected(),
            >= 500 => Fail($"{status}"),
            _ => Wrong($"{status}"),
        };
}
