using static Connect.Node.Tables.Column;

namespace Connect.Node.Tables;

// Reactions and drafts.
public static partial class CoreTables
{
    public static readonly Table Reaction = new()
    {
        Name = "reaction",
        Step = 1,
        Columns = [Id("post_id"), Id("author_id"), Text("kind", 10, TextForm.Word), Flag("given")],
        Owner = "author_id",
        Place = Place.Post("post_id"),
        Export = new("reaction"),
        Erasure = [],
        Move = Move.WithPost("post_id", "author_id", "kind"),
        Followed = ["post_id"],
    };

    public static readonly Table Draft = new()
    {
        Name = "draft",
        Step = 4,
        Columns =
        [
            Id("account_id"),
            Text("place", 80),
            Number("saved_at", long.MaxValue),
            Text("title", 200),
            Text("about", 1000),
            Text("body", MaxBody),
        ],
        Owner = "account_id",
        Place = Place.Owner,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = ["account_id"],
        ChangedAt = "saved_at",
    };
}
