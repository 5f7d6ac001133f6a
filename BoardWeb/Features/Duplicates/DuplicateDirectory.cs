using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Web.Fragments;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Duplicates;

/// <summary>The detail of a duplicate. It does not name the original, because details are the same for all readers.</summary>
internal sealed record DuplicateBadge : TopicDetail
{
    public override void AddTo(HtmlBuilder html) => html.Add($"<span class=\"badge\">{T["Duplicates.Badge"]}</span>");
}

/// <summary>Which topic is a duplicate of which, whoever can see them. A decision can be found only by its subject, the
/// duplicate.</summary>
public sealed class DuplicateDirectory(BoardDatabase database, DecisionReader decisions) : IProjection, ITopicPart
{
    private static readonly DuplicateBadge Badge = new();

    private volatile Marks _marks = new([]);

    /// <summary>The newest topic first.</summary>
    public IEnumerable<Guid> DuplicatesOf(Guid original) => _marks.Duplicates[original];

    public ValueTask<IEnumerable<(Guid Topic, TopicDetail Detail)>> ReadAsync(IReadOnlyList<Guid> topics, CancellationToken cancel) =>
        new(_marks.Originals is { Count: > 0 } all ? topics.Where(all.ContainsKey).Select(topic => (topic, (TopicDetail)Badge)) : []);

    public async Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel)
    {
        if (!changes.Any(IsRelevant))
            return;
        var topics = changes.Where(IsRelevant).Select(c => c.IdIn(c.Table == CoreTables.Decision ? "subject_id" : "topic_id")).ToHashSet();
        var latest = await decisions.ValuesAsync([.. topics], TopicKinds.DuplicateOf, "TRUE", cancel);
        if (latest.Count > 0)
            _marks = _marks.With(latest.Select(each => (each.Key, each.Value)));
    }

    public async Task ResetAsync(CancellationToken cancel)
    {
        var latest = await database.ReadAsync(c => decisions.Latest(c, TopicKinds.DuplicateOf, "", int.MaxValue), cancel);
        _marks = new Marks([]).With(latest.Select(decision => (decision.Subject, decision.Value)));
    }

    private static bool IsRelevant(RowChange change) =>
        change.Table == CoreTables.ImportNote
        || (change.Table == CoreTables.Decision && change.TextIn("property") == TopicKinds.DuplicateOf);

    private sealed record Marks(Dictionary<Guid, Guid> Originals)
    {
        public ILookup<Guid, Guid> Duplicates { get; } =
            Originals.OrderByDescending(each => each.Key).ToLookup(each => each.Value, each => each.Key);

        public Marks With(IEnumerable<(Guid Topic, string Value)> decided)
        {
            var originals = new Dictionary<Guid, Guid>(Originals);
            foreach (var (topic, value) in decided)
                if (Guid.TryParse(value, out var original))
                    originals[topic] = original;
                else
                    originals.Remove(topic);
            return new(originals);
        }
    }
}
