using Connect.Node.Decisions;
using static Connect.Node.Tables.Column;

namespace Connect.Node.Tables;

// Tables of features that daemons must know, because they erase their content.
public static partial class CoreTables
{
    public static readonly Table Bookmark = new()
    {
        Name = "bookmark",
        Step = 14,
        Columns = [Id("account_id"), Id("post_id"), Flag("saved")],
        Key = ["post_id", "account_id"],
        Owner = "account_id",
        Place = Place.Owner,
        Export = new("bookmark"),
        Erasure = [], // a row contains no text
        Move = Move.WithPost("post_id", "account_id"),
        Followed = ["account_id"],
        Grants = Table.Never,
    };

    public static readonly Table Draft = new()
    {
        Name = "draft",
        Step = 4,
        Columns =
        [
            Id("account_id"),
            Text("place", 80).Code(),
            Number("saved_at", long.MaxValue),
            Text("title", 200).Words(),
            Text("about", 1000).Words(),
            Text("body", MaxBody).Words(),
        ],
        Owner = "account_id",
        Place = Place.Owner,
        Export = null,
        Erasure = Erasure.OfCopies(Erasure.Wherever(Erasure.Post, ErasureSql.IsEditOfErasedPost)),
        Move = Move.Stays,
        Followed = ["account_id"],
        ChangedAt = "saved_at",
    };

    public static readonly Table DrawingEdit = new()
    {
        Name = "drawing_edit",
        Step = 10,
        Columns = [Id("topic_id"), Id("author_id"), Text("body", MaxDrawingEdit).Words()],
        Owner = "author_id",
        Needs = (Right.Draw, "topic_id"),
        Place = Place.Topic("topic_id"),
        Export = new("drawing-edit") { Where = $"CHAR_LENGTH(x.body) <= {MaxDrawingEdit}", OmitsErased = true },
        Erasure = [new(Erasure.Drawing, "topic_id")],
        Move = Move.Stays,
        Followed = ["topic_id"],
        Grants = Table.Never,
    };

    /// <summary>Also galleries and rides. An erased document reads as a deleted one.</summary>
    public static readonly Table Document = new()
    {
        Name = "document",
        Step = 11,
        Columns =
        [
            Text("collection", 80).Setting(),
            Text("doc_key", 200).Words().ExportedAs("key"),
            Id("author_id"),
            Text("body", MaxBody).Words().OrNull(),
        ],
        Key = ["collection", "doc_key"],
        Owner = "author_id",
        Place = Place.Collection("collection"),
        Export = new("document") { Where = $"x.collection NOT LIKE 'tokens:%' AND COALESCE(LENGTH(x.body), 0) <= {MaxBody}" },
        Erasure =
        [
            new(Erasure.Document, "id", ("body", "NULL")) { Through = ErasureSql.RevisionsOfDocuments },
            .. Erasure.OfCopies(
                Erasure.Wherever(
                    Erasure.File,
                    ErasureSql.HasKeyOfErasedPicture,
                    ("doc_key", ErasureSql.PictureKey("x.collection", "x.doc_key"))
                ),
                Erasure.Wherever(Erasure.Account, ErasureSql.IsSeatOfClosedAccount, ("body", "NULL"), ("author_id", "x.id"))
            ),
        ],
        Move = Move.Stays,
        Followed = ["collection", "doc_key"],
        Grants = "x.collection LIKE 'tokens:%' AND x.body IS NOT NULL",
    };
}
