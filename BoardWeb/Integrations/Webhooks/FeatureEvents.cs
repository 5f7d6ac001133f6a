using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.Webhooks;

/// <summary>All <see cref="FeatureEvent"/>s, and the core's event for decisions on topics.</summary>
public sealed class FeatureEvents(
    IEnumerable<FeatureEvent> declared,
    IEnumerable<ITopicPart> parts,
    BoardDatabase database,
    DecisionReader decisions
)
{
    private FeatureEvent[] All =>
        field ??= [
            new("topic.changed", CoreTables.Decision, "subject_id", () => T["HookText.TopicChanged"])
            {
                Where = $"e.property IN ('{TopicKinds.Locked}', '{TopicKinds.Pinned}', '{TopicKinds.Title}', '{TopicKinds.Channel}')",
                DescribeAsync = DescribeChangeAsync,
            },
            .. declared,
        ];

    /// <summary>All events that a webhook can get, also those of <see cref="WebhookEvent"/>.</summary>
    public IReadOnlyList<string> Names =>
        field ??= [.. WebhookEvent.OfAllReleases, WebhookEvent.RingWarning, .. All.Select(each => each.Name).Distinct()];

    /// <summary>The tables whose rows can be events.</summary>
    internal Table[] Tables =>
        field ??= [.. All.Select(each => each.Table).Union([CoreTables.Post, CoreTables.PostRevision, CoreTables.Report])];

    internal EventQuery[] Queries => [.. EventQuery.OfOrigin, .. All.Select(each => each.Query)];

    public string LabelOf(string name) => Find(name)?.Label() ?? T["HookEvent." + name];

    public FeatureEvent? Find(string name) => Array.Find(All, each => each.Name == name);

    /// <summary>Null if the row or its post is missing.</summary>
    internal Task<Guid?> PostOfAsync(FeatureEvent type, Guid row, CancellationToken cancel) =>
        database.ReadAsync(c => All.Where(each => each.Name == type.Name).Max(each => each.Query.PostOf(c, each.Table, row)), cancel);

    internal async Task<EventDetail?> DescribeAsync(FeatureEvent type, EventRow row, CancellationToken cancel) =>
        await type.DescribeAsync(row with { Topic = (await parts.DescribeAsync([row.Topic], cancel))[0] }, cancel);

    /// <summary>It has no earlier title or channel, because guests may never have seen those.</summary>
    private async Task<EventDetail?> DescribeChangeAsync(EventRow row, CancellationToken cancel)
    {
        var property = (await database.ReadAsync(c => decisions.Find(c, [row.Id]), cancel)).GetValueOrDefault(row.Id)?.Property;
        var (locked, pinned) = (row.Topic.IsLocked, row.Topic.IsPinned);
        var text = property switch
        {
            TopicKinds.Locked => locked ? T["HookText.Locked"] : T["HookText.Unlocked"],
            TopicKinds.Pinned => pinned ? T["HookText.Pinned"] : T["HookText.Unpinned"],
            TopicKinds.Title => T["HookText.Renamed"],
            _ => T["HookText.Moved"],
        };
        return property is null
            ? null
            : new(
                "decision",
                new
                {
                    property,
                    locked,
                    pinned,
                },
                text
            );
    }
}
