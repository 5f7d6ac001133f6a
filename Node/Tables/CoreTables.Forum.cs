using Connect.Node.Database;
using static Connect.Node.Tables.Column;

namespace Connect.Node.Tables;

// Channels, topics, posts and their moderation.
public static partial class CoreTables
{
    public static readonly Table Decision = new()
    {
        Name = "decision",
        Step = 1,
        Columns =
        [
            Id("subject_id"),
            Text("property", 20, TextForm.Word),
            Text("value", BoardLimits.MaxValue, TextForm.Line),
            Id("author_id"),
            Text("reason", BoardLimits.MaxReason, TextForm.Line),
        ],
        Owner = "author_id",
        Place = Place.Subject("subject_id"),
        Export = new("decision"),
        Erasure =
        [
            new(Erasure.Account, "id", ("value", "IF(x.property IN ('account-name', 'about'), '', x.value)"), ("reason", "''"))
            {
                Through = "SELECT d.id FROM account a JOIN decision d ON d.subject_id = a.id WHERE a.id IN @subjects",
            },
            new(Erasure.Title, "id", ("value", $"'{Erasure.NoTitle}'"))
            {
                Through = """
                    SELECT d.id FROM decision e JOIN decision d USING (subject_id, property)
                    WHERE e.id IN @subjects AND e.property = 'title' AND d.id < e.id
                    """,
            },
        ],
        Move = Move.Stays,
        Followed = ["subject_id", "property"],
    };

    public static readonly Table Channel = new()
    {
        Name = "channel",
        Step = 1,
        Columns = [Id("author_id"), Text("slug", BoardLimits.MaxSlug, TextForm.Slug), Text("title", BoardLimits.MaxTitle, TextForm.Title)],
        Owner = "author_id",
        Place = Place.Channel("id"),
        Export = new("channel"),
        Erasure = [],
        Move = Move.Stays,
        Followed = [],
    };

    public static readonly Table Topic = new()
    {
        Name = "topic",
        Step = 1,
        Columns =
        [
            Id("channel_id"),
            Id("author_id"),
            Text("title", BoardLimits.MaxTitle, TextForm.Title),
            Bytes("request_key", HashBytes).OrNull().NotExported(),
        ],
        Owner = "author_id",
        Place = Place.Topic("id"),
        Export = new("topic")
        {
            Where = IsNoRepetition("topic"),
            // A topic that was split off has the author of its first post. But a moderator wrote its title, which can be private.
            WhereOwn = "NOT EXISTS (SELECT 1 FROM decision g WHERE g.subject_id = x.id AND g.property = 'split-from')",
        },
        Erasure =
        [
            new(Erasure.Title, "id", ("title", $"'{Erasure.NoTitle}'"))
            {
                Through = "SELECT e.subject_id FROM decision e WHERE e.id IN @subjects AND e.property = 'title'",
            },
        ],
        Move = Move.Stays,
        Followed = [],
    };

    public static readonly Table Post = new()
    {
        Name = "post",
        Step = 1,
        Columns =
        [
            Id("topic_id"),
            Id("author_id"),
            Id("in_reply_to").OrNull(),
            Text("body", MaxBody, TextForm.Post),
            Bytes("request_key", HashBytes).OrNull().NotExported(),
        ],
        Owner = "author_id",
        Place = Place.Topic("topic_id"),
        Export = new("post") { Where = IsNoRepetition("post") },
        Erasure = [new(Erasure.Post, "id", ("body", "''"))],
        Move = Move.WithText,
        Followed = ["topic_id", "author_id"],
    };

    public static readonly Table PostRevision = new()
    {
        Name = "post_revision",
        Step = 1,
        Columns =
        [
            Id("post_id"),
            Id("author_id"),
            Text("kind", 10, TextForm.Word),
            Text("body", MaxBody, TextForm.Post).OrNull(),
            Text("reason", BoardLimits.MaxReason, TextForm.Line),
        ],
        Owner = "author_id",
        Place = Place.Post("post_id"),
        Export = new("revision"),
        Erasure =
        [
            new(Erasure.Post, "post_id", ("body", "IF(x.body IS NULL, NULL, '')"), ("reason", "IF(x.kind = 'erase', x.reason, '')")),
        ],
        Move = Move.Stays,
        Followed = ["post_id", "kind"],
    };

    /// <summary>It is exported, because mentions in imported posts would otherwise be plain text.</summary>
    public static readonly Table Mention = new()
    {
        Name = "mention",
        Step = 1,
        Columns =
        [
            Id("text_id"),
            Id("post_id"),
            Id("topic_id"),
            Id("account_id"),
            Id("author_id"),
            Text("kind", 10, TextForm.Word),
            Text("named", 45, TextForm.Line),
        ],
        Owner = "author_id",
        Place = Place.Subject("topic_id"),
        Export = new("mention") { OmitsErased = true },
        Erasure = [new(Erasure.Post, "post_id", ("named", "''")), new(Erasure.Account, "account_id", ("named", "''"))],
        Move = Move.WithText,
        Followed = ["account_id"],
    };

    public static readonly Table Report = new()
    {
        Name = "report",
        Step = 1,
        Columns = [Id("post_id"), Id("author_id"), Text("reason", BoardLimits.MaxReason, TextForm.Line)],
        Owner = "author_id",
        Place = Place.Post("post_id"),
        Export = new("report"),
        Erasure = [new(Erasure.Post, "post_id", ("reason", "''"))],
        Move = Move.Stays,
        Followed = [],
    };

    public static readonly Table Participant = new()
    {
        Name = "participant",
        Step = 3,
        Columns = [Id("topic_id"), Id("account_id"), Flag("present"), Id("author_id")],
        Owner = "account_id",
        Place = Place.Topic("topic_id"),
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = ["topic_id", "account_id"],
    };

    /// <summary>Of the rows that a repeated request has written, the earliest counts.</summary>
    private static string IsNoRepetition(string table) =>
        $"NOT EXISTS (SELECT 1 FROM {table} e WHERE e.request_key = x.request_key AND e.id < x.id AND {ValidId.Is("e.id")})";
}
