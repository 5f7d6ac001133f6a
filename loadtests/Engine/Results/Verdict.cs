namespace Connect.LoadTests.Results;

/// <summary>A target and the measured value.</summary>
/// <param name="Target">The name of the value, with its unit.</param>
/// <param name="Limit">The largest value that passes, or the smallest with <see cref="AtLeast"/>.</param>
/// <param name="Measured">Null if there is no value.</param>
public sealed record Verdict(string Target, double Limit, double? Measured)
{
    /// <summary>True if the limit is a minimum.</summary>
    public bool AtLeast { get; init; }

    public bool Passed => AtLeast ? Measured >= Limit : Measured <= Limit;

    /// <summary>Like "at most 0.5".</summary>
    public string LimitText() => $"{(AtLeast ? "at least" : "at most")} {Text(Limit)}";

    /// <summary>A value that misses its limit is never rounded to it.</summary>
    public string MeasuredText() =>
        Measured switch
        {
            null => "none",
            { } value when !Passed && Text(value) == Text(Limit) => $"{value:#,0.######}",
            { } value => Text(value),
        };

    private static string Text(double value) => value.ToString(Math.Abs(value) < 100 ? "0.##" : "#,0");
}
