using Connect.Node.Decisions;
using static Connect.Node.Tables.Column;

namespace Connect.Node.Tables;

// Where people get notifications outside of the board, and what was sent there.
public static partial class CoreTables
{
    public static readonly Table MailChoice = new()
    {
        Name = "mail_choice",
        Step = 15,
        Columns = [Id("account_id"), Flag("enabled"), Text("language", 10).Code()],
        Key = ["account_id"],
        Owner = "account_id",
        Place = Place.Owner,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
        Grants = Table.Never,
    };

    public static readonly Table MailSubscription = new()
    {
        Name = "mail_subscription",
        Step = 21,
        Columns = [Id("account_id"), Text("kind", 20, TextForm.Word), Flag("enabled")],
        Key = ["account_id", "kind"],
        Owner = "account_id",
        Place = Place.Owner,
        Export = new("subscription"),
        Erasure = [],
        Move = Move.Stays,
        Followed = [],
        Grants = Table.Never,
    };

    public static readonly Table Announcement = new()
    {
        Name = "announcement",
        Step = 21,
        Columns =
        [
            Id("announcement_id"),
            Id("author_id"),
            Id("group_id").OrNull(),
            Text("subject", 400).Setting(),
            Text("body", MaxBody).Setting(),
            Number("recipients", int.MaxValue),
            Text("state", 10, TextForm.Word),
        ],
        Owner = null,
        Needs = (Right.Announce, null),
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = [],
        Grants = Table.Never,
    };

    /// <summary>Begins the announcement of a move. It ends as others do, with a row of <see cref="Announcement"/>.</summary>
    public static readonly Table MoveAnnouncement = new()
    {
        Name = "move_announcement",
        Step = 32,
        Columns =
        [
            Id("announcement_id"),
            Id("author_id"),
            Text("subject", 400).Setting(),
            Text("body", MaxBody).Setting(),
            Number("recipients", int.MaxValue),
        ],
        Owner = null,
        Needs = (Right.Announce, null),
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = [],
        Grants = Table.Never,
    };

    public static readonly Table AnnouncementFile = new()
    {
        Name = "announcement_file",
        Step = 25,
        Columns = [Id("announcement_id"), Id("file_id")],
        Owner = null,
        Needs = (Right.Announce, null),
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
        Grants = Table.Never,
    };

    public static readonly Table MailingSent = new()
    {
        Name = "mailing_sent",
        Step = 21,
        Columns = [Id("account_id"), Id("mailing_id"), Text("outcome", 10, TextForm.Word)],
        Owner = "account_id",
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
        Grants = Table.Never,
    };

    public static readonly Table PushDevice = new()
    {
        Name = "push_device",
        Step = 15,
        Columns =
        [
            Id("account_id"),
            Id("device_id"),
            Number("began_at", long.MaxValue),
            Text("language", 10).Code(),
            Text("subscription", 4000).Code(),
        ],
        Key = ["device_id"],
        Owner = "account_id",
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
        Grants = "x.subscription <> ''",
    };

    public static readonly Table MailPause = new()
    {
        Name = "mail_pause",
        Step = 21,
        Columns = [Id("account_id"), Id("address_id"), Id("mail_id"), Text("what", 10, TextForm.Word)],
        Key = ["account_id"],
        Owner = "account_id",
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
        Grants = Table.Never,
    };

    public static readonly Table MailLog = new()
    {
        Name = "mail_log",
        Step = 21,
        Columns = [Id("account_id"), Text("kind", 20, TextForm.Word), Text("outcome", 20, TextForm.Word), Number("mails", uint.MaxValue)],
        Owner = "account_id",
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
        Grants = Table.Never,
    };

    public static readonly Table CallbackPost = new()
    {
        Name = "callback_post",
        Step = 31,
        Columns = [Id("account_id"), Id("callback_id"), Id("post_id")],
        Owner = "account_id",
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
        Grants = Table.Never,
    };

    public static readonly Table Callback = new()
    {
        Name = "callback",
        Step = 15,
        Columns = [Id("account_id"), Id("target_id"), Id("topic_id"), Id("post_id"), Id("author_id"), Text("outcome", 10, TextForm.Word)],
        Owner = "account_id",
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
        Grants = Table.Never,
    };
}
