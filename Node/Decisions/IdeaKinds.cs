namespace Connect.Node.Decisions;

/// <summary>Decisions on ideas and requests for support, and on the template of a channel.</summary>
public static class IdeaKinds
{
    /// <summary>Topic: one of <see cref="Statuses"/>; empty for <see cref="Open"/>.</summary>
    public const string Status = "idea-status";

    /// <summary>Topic: the id of the account that takes care of it; empty for none. It gives no access.</summary>
    public const string Assignee = "assignee";

    /// <summary>Channel: the id of the row with the text for new topics; empty for none.</summary>
    public const string Template = "topic-template";

    public const string Open = "open",
        Planned = "planned",
        InProgress = "in-progress",
        Waiting = "waiting",
        Done = "done",
        Declined = "declined";

    public static readonly IReadOnlyList<string> Statuses = [Open, Planned, InProgress, Waiting, Done, Declined];

    public static readonly Right Triage = new("assign a topic", Holders.InChannel);

    public static readonly Right SetStatus = new("set the status of a topic", Holders.InChannel) { AlsoFor = Assignee };

    internal static IEnumerable<DecisionKind> All =>
        [
            new(Status, SetStatus, Values.Text)
            {
                Log = d => Line.About("Log.IdeaStatus", TermOf(d.Value)),
                Notice = (by, value) => Line.Of("Decided.IdeaStatus", by, TermOf(value)),
                CallsBack = true,
                Undo = Undo.Plain,
                IsUndoneInLog = _ => true,
            },
            new(Assignee, Triage, Values.Text)
            {
                Log = d => Guid.TryParse(d.Value, out var person) ? Line.About("Log.Assigned", person) : Line.About("Log.Unassigned"),
                Notice = (by, _) => Line.Of("Decided.Assigned", by),
                CallsBack = true,
                IsShown = true,
                Undo = Undo.Plain,
                IsUndoneInLog = _ => true,
            },
            new(Template, Right.ChangeChannel, Values.Text)
            {
                Log = _ => Line.About("Log.TopicTemplate"),
                IsShown = true,
                Undo = Undo.Plain,
            },
        ];

    /// <summary>A status of a later release counts as open.</summary>
    public static string StatusIn(string? value) => value is not null && Statuses.Contains(value) ? value : Open;

    public static Term TermOf(string? status) => Line.Word("IdeaStatus." + StatusIn(status));
}
