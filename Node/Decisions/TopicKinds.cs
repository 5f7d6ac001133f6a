using Connect.Node.Database;

namespace Connect.Node.Decisions;

/// <summary>Decisions on topics, their drawings and their tags.</summary>
public static class TopicKinds
{
    public const string Title = "title",
        Locked = "locked",
        Pinned = "pinned",
        Hidden = "hidden",
        Channel = "channel",
        Audience = "topic-audience",
        PostsMoved = "posts-moved",
        SplitFrom = "split-from",
        MergedInto = "merged-into",
        Drawing = "drawing",
        DrawingEdit = "drawing-edit",
        TagRenamed = "tag-renamed",
        TagRemoved = "tag-removed",
        TagUndone = "tag-undone";

    internal static IEnumerable<DecisionKind> All =>
        [
            new(Title, Right.RenameTopic, Values.Text)
            {
                Log = d => Line.About("Log.Named", d.Value),
                Undo = Undo.Topic | Undo.Channel,
                Erasure = new(ErasureKinds.Title, $"'{ErasureKinds.NoTitle}'"),
            },
            new(Locked, Right.ArrangeTopic, Values.Prohibition)
            {
                Log = d => d.IsYes ? Line.About("Log.Locked") : Line.About("Log.Unlocked"),
                Undo = Undo.Topic,
                IsUndoneInLog = _ => true,
            },
            new(Pinned, Right.ArrangeTopic, Values.Text)
            {
                Log = d => d.IsYes ? Line.About("Log.Pinned") : Line.About("Log.Unpinned"),
                Undo = Undo.Topic,
                IsUndoneInLog = _ => true,
            },
            new(Hidden, Right.ArrangeTopic, Values.Prohibition)
            {
                Log = d => d.IsYes ? Line.About("Log.Hidden") : Line.About("Log.Shown"),
                Undo = Undo.Topic | Undo.File,
                IsUndoneInLog = _ => true,
            },
            new(Channel, Right.ArrangeTopic, Values.Unordered)
            {
                Log = _ => Line.About("Log.Moved"),
                Undo = Undo.Topic,
                IsUndoneInLog = _ => true,
            },
            new(Audience, Right.SetAudience, AudienceValues.Plain)
            {
                Log = d => Line.About("Log.Audience", AudienceValues.TermOf(d.Value)),
                Undo = Undo.Topic,
                Step = BoardSchema.PrivatePlacesStep,
            },
            new(PostsMoved, Right.MovePosts, Values.Text)
            {
                Log = d => d.Value.Split(' ') is [var to, var number] ? Line.About("Log.PostsMoved", number, to, d.Subject) : null,
                Undo = Undo.Move,
            },
            new(SplitFrom, Right.MovePosts, Values.Text) { Log = d => Line.About("Log.Split", d.Value), Undo = Undo.Move },
            new(MergedInto, Right.MovePosts, Values.Text)
            {
                Log = d => d.IsEmpty ? Line.About("Log.Unmerged") : Line.About("Log.Merged", d.Value),
                Undo = Undo.Move,
            },
            new(Drawing, Right.ProtectDrawing, Values.Text) { Log = _ => Line.About("Log.Drawing"), Undo = Undo.Never },
            new(DrawingEdit, Right.ProtectDrawing, Values.Text)
            {
                Log = d =>
                    d.Value switch
                    {
                        "clear" => Line.About("Log.DrawingCleared"),
                        "restore" => Line.About("Log.DrawingRestored"),
                        _ => Line.About("Log.DrawingProtected"),
                    },
                Undo = Undo.Never,
            },
            new(TagRenamed, Right.ChangeTags, Values.Text)
            {
                Log = d => Line.Of("Log.TagRenamed", d.Value.Replace(" ", " → ", StringComparison.Ordinal)),
                Undo = Undo.Tag,
            },
            new(TagRemoved, Right.ChangeTags, Values.Ending) { Log = d => Line.Of("Log.TagRemoved", d.Value), Undo = Undo.Tag },
            new(TagUndone, Right.ChangeTags, Values.Opening) { Log = d => Line.Of("Log.TagUndone", d.Value), Undo = Undo.Tag },
        ];
}
