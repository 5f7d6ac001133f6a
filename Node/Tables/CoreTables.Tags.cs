using Connect.Node.Decisions;
using static Connect.Node.Tables.Column;

namespace Connect.Node.Tables;

// The tags of topics. Daemons must know the table, because they erase the tags of a topic together with its title.
public static partial class CoreTables
{
    public const int MaxTagName = 50;

    /// <summary>The ids of all tags lie between these, where no UUIDv7 of a topic does.</summary>
    public static readonly Guid FirstTagId = new("00000074-6167-0000-0000-000000000000"),
        LastTagId = new("00000074-6167-ffff-ffff-ffffffffffff");

    public static readonly Table TopicTag = new()
    {
        Name = "topic_tag",
        Step = 16,
        Columns =
        [
            Id("topic_id"),
            Id("author_id"),
            Text("name", MaxTagName, TextForm.Name).Words(),
            Id("after_id").OrNull(),
            Flag("given"),
        ],
        Key = ["topic_id"],
        Owner = "author_id",
        Needs = (Right.TagTopic, "topic_id"),
        Place = Place.Topic("topic_id"),
        Export = new("topic-tag") { OmitsErased = true },
        Erasure =
        [
            new(Erasure.Title, "id")
            {
                Through = new(
                    "e.id",
                    "t.id",
                    "decision e JOIN topic_tag t ON t.topic_id = e.subject_id",
                    "e.property = 'title' AND t.id < e.id"
                ),
            },
        ],
        Move = Move.Stays,
        Followed = ["topic_id"],
        Grants = Table.Never,
    };
}
