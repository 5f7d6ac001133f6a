using Connect.Node.Database;

namespace Connect.Node.Decisions;

/// <summary>Decisions with the audiences that the channels and groups of a closed import get when it is opened. They have no effect
/// before that (docs/use/moving-in.md). The value is empty afterwards.</summary>
public static class PlannedKinds
{
    public const string Audience = "planned-audience";

    /// <summary>The planned property for each one that a closed import restricts.</summary>
    public static readonly IReadOnlyDictionary<string, string> ByProperty = new Dictionary<string, string>
    {
        [ChannelKinds.Audience] = Audience,
        [GroupKinds.Visibility] = "planned-visibility",
        [GroupKinds.MemberList] = "planned-member-list",
    };

    internal static IEnumerable<DecisionKind> All =>
        ByProperty.Values.Select(name => new DecisionKind(name, Right.Import, Values.Text) { Log = LineOf, Undo = Undo.Never });

    /// <summary>An administrator ends a plan by opening the forum. The forum's own account ends it if a newer dump has none.</summary>
    private static Line LineOf(Decided decision) =>
        decision switch
        {
            { IsEmpty: false } => Line.About("Log.Planned"),
            _ when NamedId.HasNoTime(decision.Author) => Line.About("Log.PlanDropped"),
            _ => Line.About("Log.PlanOpened"),
        };
}
