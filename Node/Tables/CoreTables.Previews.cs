using static Connect.Node.Tables.Column;

namespace Connect.Node.Tables;

// Previews of other sites (docs/use/posts.md). Daemons must know the table, because they erase its rows with their post.
public static partial class CoreTables
{
    /// <summary>In characters.</summary>
    public const int MaxPreviewTitle = 200,
        MaxPreviewDescription = 300;

    /// <summary>32 KiB, because a move copies the rows of all its posts in one transaction.</summary>
    public const int MaxPreviewPicture = 32 << 10;

    /// <summary>It is not exported, because it holds texts and pictures of other sites.</summary>
    public static readonly Table LinkPreview = new()
    {
        Name = "link_preview",
        Step = 21,
        Columns =
        [
            Id("post_id"),
            Id("address_key").Copy("x.id"),
            Text("title", MaxPreviewTitle, TextForm.Line).Copy(),
            Text("description", MaxPreviewDescription, TextForm.Line).Copy(),
            Bytes("picture", MaxPreviewPicture).Copy().OrNull(),
            Number("fetched_at", long.MaxValue),
        ],
        Key = ["post_id", "address_key"],
        Owner = null,
        Place = Place.Post("post_id"),
        Export = null,
        Erasure = [new(Erasure.Post, "post_id")],
        Move = Move.WithPost("post_id", "address_key"),
        Followed = ["post_id"],
        Grants = Table.Never,
    };
}
