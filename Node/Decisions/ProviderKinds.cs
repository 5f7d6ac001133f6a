namespace Connect.Node.Decisions;

/// <summary>Decisions that make access depend on what a sign-in provider says about a person.</summary>
public static class ProviderKinds
{
    public const string OfRequirements = "board-admit-",
        OfGroups = "board-claim-",
        Days = "board-confirm-days",
        Suspended = "suspended";

    public const int DefaultDays = 30,
        MaxDays = 365;

    internal static IEnumerable<DecisionKind> All =>
        [
            new(OfRequirements, Right.ChangeSettings, Values.Requirement)
            {
                Log = d => d.IsEmpty ? Line.Of("Ours.LogOff") : Line.Of("Ours.LogOn", Described(d)),
                Undo = Undo.Plain,
                Question = _ => Line.Of("Ours.AskUndo"),
            },
            new(OfGroups, Right.ChangeSettings, new(CompareMappings) { Strictest = "" })
            {
                Log = d => d.IsEmpty ? Line.Of("Ours.LogUnmapped") : Line.Of("Ours.LogMapped", Described(d)),
                Undo = Undo.Plain,
                Question = _ => Line.Of("Ours.AskUndo"),
            },
            new(Days, Right.ChangeSettings, Values.Ranked(value => DaysIn(value), "1"))
            {
                Log = d => Line.Of("Ours.LogDays", DaysIn(d.Value)),
                Undo = Undo.Plain,
                Question = _ => Line.Of("Ours.AskUndo"),
            },
            new(Suspended, Right.Operate, Values.AnyProhibits)
            {
                Log = d => d.IsEmpty ? Line.About("Ours.LogResumed") : Line.About("Ours.LogSuspended"),
                Undo = Undo.Never,
            },
        ];

    public static int DaysIn(string? value) => int.TryParse(value, out var days) && days is >= 1 and <= MaxDays ? days : DefaultDays;

    private static string Described(Decided decision) =>
        ClaimRule.Parse(decision.Value) is { } rule ? $"{rule.Provider}, {rule.Condition}" : decision.Value;

    /// <summary>Unlike a requirement, a mapping gives access.</summary>
    private static Effect CompareMappings(string earlier, string later, DateTimeOffset now) =>
        Values.Requirement.EffectOf(later, earlier, now);
}
