namespace Connect.Node.Decisions;

/// <summary>Decisions that remove content for good. The tables declare what their rows lose.</summary>
public static class ErasureKinds
{
    public const string Erased = "erased",
        PostsErased = "posts-erased";

    /// <summary>The values of <see cref="Erased"/>, which say what the subject is.</summary>
    public const string Post = "post",
        File = "file",
        Drawing = "drawing",
        Document = "document",
        Account = "account",
        Title = "title",
        Report = "report",
        InvitedAddress = "invited-address";

    /// <summary>What remains of erased words.</summary>
    public const string NoTitle = "…";

    internal static IEnumerable<DecisionKind> All =>
        [
            new(Erased, Right.Erase, Erasing)
            {
                Log = d =>
                    d.Value switch
                    {
                        Account => Line.About("Log.AccountClosed"),
                        Drawing => Line.About("Log.DrawingErased"),
                        Document => Line.Of("Log.RideErased"),
                        _ => Line.About("Log.Erased"),
                    },
                Undo = Undo.Never,
                WhyFinal = Line.Of("Rewind.Not.Erased"),
            },
            new(PostsErased, Right.CloseAccount, Erasing) { Log = _ => Line.About("Log.PostsErased"), Undo = Undo.Never },
        ];

    private static Values Erasing => Values.Events(_ => Effect.Restricts | Effect.Erases);
}
