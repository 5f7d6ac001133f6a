namespace Connect.Node.Decisions;

/// <summary>The decision that lets all writers of a channel edit a post.</summary>
public static class SharedPostKinds
{
    /// <summary>Post: <see cref="Values.Yes"/> or empty. The latest one of a post and its copies counts.</summary>
    public const string Shared = "post-shared";

    public static readonly Right Share = new("let all writers edit a post", Holders.InChannel | Holders.Owner);
    public static readonly Right Overrule = new("share a post again after a moderator has ended that", Holders.InChannel);

    internal static IEnumerable<DecisionKind> All =>
        [
            new(Shared, Share, Values.Permission)
            {
                Log = d => d.IsYes ? Line.About("Log.PostShared") : Line.About("Log.PostUnshared"),
                Notice = (by, value) => value == Values.Yes ? Line.Of("Decided.PostShared", by) : Line.Of("Decided.PostUnshared", by),
                Undo = Undo.Plain,
                IsUndoneInLog = _ => true,
            },
        ];
}
