namespace Connect.Node.Decisions;

/// <summary>Decisions on posts, on reports, and on the words that posts may contain.</summary>
public static class PostKinds
{
    public const string Revised = "post",
        Withdrawn = "withdrawn",
        Version = "version",
        Review = "waits",
        Handled = "handled",
        Word = "word";

    /// <summary>Values of <see cref="Review"/>. The last two are beginnings, and the cause follows.</summary>
    public const string Approved = "",
        Rejected = "rejected",
        ForStaff = "staff",
        Disputed = "disputed",
        Waiting = "wait:",
        BeforeWord = Waiting + "word:";

    /// <summary>The beginning of values of <see cref="Review"/> for what may be spam.</summary>
    public const string Suspect = Waiting + "spam:";

    /// <summary>A value of <see cref="Word"/> is one of these, a colon, and the word.</summary>
    public const string Refuse = "refuse",
        Wait = "wait",
        Drop = "drop";

    internal static IEnumerable<DecisionKind> All =>
        [
            // The revision itself has the effect.
            new(Revised, Right.EditPost, Values.Text)
            {
                Log = d =>
                    d.Value switch
                    {
                        "edit" => Line.About("Log.Edited"),
                        "delete" => Line.About("Log.Deleted"),
                        "restore" => Line.About("Log.Restored"),
                        _ => null,
                    },
                Undo = Undo.Post,
                IsUndoneInLog = value => value is "delete" or "restore",
            },
            // The owner of a post or file has deleted it after a moderator did.
            new(Withdrawn, Right.DeletePost, Values.Ending) { Log = _ => Line.About("Log.Deleted"), Undo = Undo.Never },
            // Each names one version, so it does not replace the decision before it.
            new(Version, Right.HideVersion, Values.Events(value => value.StartsWith(Values.Removed) ? Effect.Restricts : Effect.Grants))
            {
                Log = d => d.Value.StartsWith(Values.Removed) ? Line.About("Log.VersionHidden") : Line.About("Log.VersionShown"),
                Undo = Undo.Post,
            },
            new(Review, Right.Review, Values.Ranked(RankOfReview, Disputed))
            {
                Log = OfReview,
                Undo = Undo.Queue,
                IsUndoneInLog = value => value is Approved or Rejected,
                Erasure = new(ErasureKinds.Post, $"IF(x.value LIKE '{BeforeWord}%', '{BeforeWord}{ErasureKinds.NoTitle}', x.value)"),
            },
            new(Handled, Right.CloseReport, Values.Text)
            {
                Log = d => d.IsEmpty ? Line.About("Log.Reopened") : Line.About("Log.Handled"),
                Undo = Undo.Queue,
                IsUndoneInLog = _ => true,
            },
            new(Word, Right.ListWords, Words)
            {
                Log = d =>
                    d.Value.Split(':', 2) switch
                    {
                        [Refuse, var word] => Line.About("Log.WordOn", word),
                        [Wait, var word] => Line.About("Log.WordHeld", word),
                        var parts => Line.About("Log.WordOff", parts[^1]),
                    },
                Undo = Undo.Plain,
            },
        ];

    private static Values Words =>
        Values.Ranked(value => -Array.IndexOf([Wait, Refuse], value.Split(':')[0]), Refuse) with
        {
            Initial = value => $"{Drop}:{value.Split(':', 2)[^1]}",
        };

    private static long RankOfReview(string value) =>
        value switch
        {
            Approved => 3,
            _ when value.StartsWith(Waiting, StringComparison.Ordinal) => 2,
            Rejected => 1,
            _ => 0,
        };

    private static Line OfReview(Decided decision) =>
        decision.Value switch
        {
            Approved => Line.About("Log.Approved"),
            Rejected => Line.About("Log.Rejected"),
            Disputed => Line.About("Log.HeldForDispute"),
            var why when why.StartsWith(BeforeWord, StringComparison.Ordinal) => Line.About("Log.HeldForWord", why[BeforeWord.Length..]),
            var why when why.StartsWith(Suspect, StringComparison.Ordinal) => Line.About("Spam.LogHeld"),
            var why when why.StartsWith(Waiting, StringComparison.Ordinal) => Line.About("Log.HeldForNewMember"),
            _ => Line.About("Log.ForModerators"),
        };
}
