using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.Node.Database;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>The edits of some posts, for rules that count words. An edit that only ticks tasks adds none.</summary>
internal sealed class PostEdits
{
    private readonly ILookup<Guid, (Guid Id, Guid By, bool IsOpen)> _ofWords;

    /// <summary>By tick, the version whose words it has.</summary>
    private readonly Dictionary<Guid, Guid> _ticks;

    private PostEdits(ILookup<Guid, (Guid Id, Guid By, bool IsOpen)> ofWords, Dictionary<Guid, Guid> ticks) =>
        (_ofWords, _ticks) = (ofWords, ticks);

    /// <summary>It reads only the texts that may have tasks.</summary>
    /// <param name="readsParents">A further query also finds the ticks that had not seen the edit before them.</param>
    public static PostEdits Of(DbConnection connection, Guid[] posts, bool readsParents = false)
    {
        var sql = $"""
            SELECT r.post_id, r.id, r.author_id, ({NameQueries.IsOpen("r.author_id")}) AS is_open,
              IF(r.body LIKE '%[_]%', LEFT(r.body, {PostRules.MaxBodyBytes}), LEFT(r.body, 1)) AS body
            FROM post_revision r
            WHERE r.post_id IN ({string.Join(',', posts.Select(id => $"0x{id:N}"))}) AND r.kind = '{RevisionKind.Edit}'
              AND {ValidId.Is("r.id")} ORDER BY r.id
            """;
        var rows = posts.Length == 0 ? [] : connection.QueryOnce<(byte[] Post, byte[] Id, byte[] By, bool IsOpen, string Body)>(sql);
        List<Guid> withTasks = [.. rows.Where(row => TaskLines.MayBeIn(row.Body)).Select(row => Ids.Of(row.Post)).Distinct()];
        var texts = withTasks.Count == 0 ? [] : PostRevisions.Originals(connection, withTasks);
        Dictionary<Guid, Guid> ticks = [];
        foreach (var ofPost in rows.GroupBy(row => Ids.Of(row.Post)).Where(ofPost => withTasks.Contains(ofPost.Key)))
        {
            var first = PostTicks.Original(ofPost.Key, Guid.Empty, texts.GetValueOrDefault(ofPost.Key));
            List<Revision> edits = [.. ofPost.Select(row => first with { Id = Ids.Of(row.Id), Body = row.Body })];
            var found = new PostTicks([first, .. edits], readsParents ? PostParents.OfTasks(connection, edits) : null);
            foreach (var tick in edits.Where(edit => found.Contains(edit.Id)))
                ticks[tick.Id] = found.SourceOf(tick).Id;
        }
        var ofWords = rows.Where(row => !ticks.ContainsKey(Ids.Of(row.Id)));
        return new(ofWords.ToLookup(row => Ids.Of(row.Post), row => (Ids.Of(row.Id), Ids.Of(row.By), row.IsOpen)), ticks);
    }

    public bool IsTick(Guid edit) => _ticks.ContainsKey(edit);

    /// <summary>The id of the edit that saved the words of this one; the empty id if they are those of the first text.</summary>
    public Guid SourceOf(Revision? edit) =>
        edit is not null && IsTick(edit.Id)
            ? _ofWords[edit.Post].LastOrDefault(earlier => RowOrder.IsAfter(edit.Id, earlier.Id)).Id
            : edit?.Id ?? Guid.Empty;

    /// <summary>Who saved the words of a tick; null if they are those of the first text.</summary>
    public Guid? WriterOf(Guid post, Guid tick) =>
        _ofWords[post].Where(edit => edit.Id == _ticks[tick]).Select(edit => (Guid?)edit.By).FirstOrDefault();

    /// <summary>The first edit of each contributor to a shared post, and whether their account is open; the latest first.</summary>
    public IEnumerable<(Guid Id, Guid By, bool IsOpen)> ContributionsTo(Guid post) =>
        _ofWords[post].Where(edit => CoauthorMark.IsContribution(edit.Id)).DistinctBy(edit => edit.By).Reverse();
}
