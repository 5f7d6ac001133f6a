using Connect.Node.Decisions;
using static Connect.Node.Tables.Column;

namespace Connect.Node.Tables;

// Free pages and the board's own CSS.
public static partial class CoreTables
{
    /// <summary>In bytes of UTF-8. 64 KiB, because 100 rows in hexadecimal must fit into one answer during a repair.</summary>
    public const int MaxAppearanceText = 64 << 10;

    public static readonly Table AppearanceText = new()
    {
        Name = "appearance_text",
        Step = 20,
        Columns = [Id("author_id"), Text("body", MaxAppearanceText).Setting()],
        Owner = "author_id",
        Needs = (Right.ChangeAppearance, null),
        Place = Place.Board,
        Export = new("appearance-text"),
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
        Grants = Table.Never,
    };
}
