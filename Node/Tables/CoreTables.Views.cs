using static Connect.Node.Tables.Column;

namespace Connect.Node.Tables;

// The views of topics. Daemons must know that these rows grant nothing, so that a repair need not ask about them.
public static partial class CoreTables
{
    public static readonly Table ViewCount = new()
    {
        Name = "topic_view",
        Step = 22,
        Columns = [Id("topic_id"), Number("views", uint.MaxValue)],
        Owner = null,
        Place = Place.Topic("topic_id"),
        Export = new("topic-views"),
        Erasure = [],
        Move = Move.Stays,
        Followed = ["topic_id"],
        Grants = Table.Never,
    };
}
