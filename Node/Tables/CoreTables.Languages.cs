using Connect.Node.Decisions;
using static Connect.Node.Tables.Column;

namespace Connect.Node.Tables;

// The texts that administrators have changed, and the languages that people have chosen.
public static partial class CoreTables
{
    public static readonly Table BoardText = new()
    {
        Name = "board_text",
        Step = 20,
        Columns = [Text("language", 21).Code(), Text("name", 100).Code(), Text("body", 4000).Setting(), Id("author_id")],
        Key = ["language", "name"],
        Owner = "author_id",
        Needs = (Right.ChangeAppearance, null),
        Place = Place.Board,
        Export = new("board-text"),
        Erasure = [],
        Move = Move.Stays,
        Followed = ["language"],
        Grants = Table.Never,
    };

    public static readonly Table LanguageChoice = new()
    {
        Name = "language_choice",
        Step = 20,
        Columns = [Id("account_id"), Text("language", 21).Code()],
        Key = ["account_id"],
        Owner = "account_id",
        Place = Place.Owner,
        Export = new("language-choice"),
        Erasure = [],
        Move = Move.Stays,
        Followed = ["account_id"],
        Grants = Table.Never,
    };
}
