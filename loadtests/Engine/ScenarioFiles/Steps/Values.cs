namespace Connect.LoadTests.ScenarioFiles.Steps;

/// <summary>The variables of the set-up, of one person's preparation, or of one iteration. Only one task writes them.</summary>
/// <param name="outer">Its values from answers also apply here.</param>
internal sealed class Values(Values? outer)
{
    private readonly Dictionary<string, string> _taken = [];
    private readonly Dictionary<object, object> _once = [];

    public string Token { get; init; } = outer?.Token ?? "";

    /// <summary>A word that differs between runs.</summary>
    public string Run { get; } = outer?.Run ?? Guid.NewGuid().ToString("N")[..8];

    /// <summary>From 1; 0 in the set-up.</summary>
    public long Person { get; init; } = outer?.Person ?? 0;

    /// <summary>From 1; 0 before the load.</summary>
    public long Iteration { get; init; }

    /// <summary>Within one process, the same iteration gets the same numbers. So two boards can get the same visits.</summary>
    public Random Random => field ??= new(HashCode.Combine(Iteration > 0 ? 0 : Person, Iteration));

    public string this[string name]
    {
        get => _taken.TryGetValue(name, out var value) ? value : outer![name];
        set => _taken[name] = value;
    }

    /// <summary>Computes a value at its first use.</summary>
    public T Once<T>(object key, Func<Values, T> compute)
        where T : class => (T)(_once.TryGetValue(key, out var value) ? value : _once[key] = compute(this));
}

/// <summary>A request cannot be made from its values. The message has no value, because it goes into the report.</summary>
internal sealed class StepException(long line, string cause) : Exception($"line {line}: {cause}");
