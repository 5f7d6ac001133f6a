using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.Node.Database;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Tags;

/// <summary>How a rewind treats renamed and removed tags, and the tags of other people's topics.</summary>
internal sealed class TagUndoing(TagDirectory tags, TagModeration moderation, TagWriter writer, TopicReader topics, ChangeFeed feed)
    : IUndoRule
{
    public async Task<List<UndoStep>> ExamineAsync(UndoScope scope, CancellationToken cancel) =>
        [.. await OfChangesAsync(scope, cancel), .. await OfTopicsAsync(scope, cancel)];

    private async Task<List<UndoStep>> OfChangesAsync(UndoScope scope, CancellationToken cancel)
    {
        string[] properties = [TagQueries.Renamed, TagQueries.Removed, TagQueries.Undone];
        if (scope.With(Undo.Tag) is not { Count: > 0 } entries)
            return [];
        var all = await scope.Database.ReadAsync(c => scope.Decisions.All(c, properties), cancel);
        var (own, byId) = (entries.Select(entry => entry.Id).ToHashSet(), all.ToDictionary(d => d.Id));
        var inForce = tags.Known.Changes.Where(change => byId.ContainsKey(change.Id)).ToList();
        return [.. entries.Select(entry => entry.Property == TagQueries.Undone ? OfUndoing(entry) : OfChange(entry))];

        UndoStep OfChange(Decision entry)
        {
            if (inForce.Find(change => change.Id == entry.Id) is not { } change)
                return UndoStep.OfRecords([entry]);
            // Somebody else's change of the new name would be lost.
            var later = inForce.Find(c => RowOrder.IsAfter(c.Id, entry.Id) && !own.Contains(c.Id) && c.From.Id == change.To?.Id);
            return new(later is null ? UndoState.Possible : UndoState.Replaced, "", [entry])
            {
                LaterBy = later is null ? null : byId[later.Id].ById,
                Plan = work => PlanUndoingAsync(work, entry.Id),
            };
        }

        // An undoing is final, so the change is made again.
        UndoStep OfUndoing(Decision entry)
        {
            if (own.Contains(entry.Subject) || !byId.TryGetValue(entry.Subject, out var undone))
                return UndoStep.OfRecords([entry]);
            var (names, isRenaming) = (undone.Value.Split(' ', 2), undone.Property == TagQueries.Renamed);
            var later = inForce.Find(c => RowOrder.IsAfter(c.Id, entry.Id) && !own.Contains(c.Id) && byId[c.Id].Subject == undone.Subject);
            if (later is not null && byId[later.Id].Value == undone.Value)
                return UndoStep.OfRecords([entry]);
            return new(later is null ? UndoState.Possible : UndoState.Replaced, "", [entry])
            {
                LaterBy = later is null ? null : byId[later.Id].ById,
                Plan = work =>
                    PlanAsync(work, () =>
                        isRenaming
                            ? moderation.RenameAsync(work.User, names[0], names[^1], work.Reason, CancellationToken.None)
                            : moderation.RemoveAsync(work.User, names[0], work.Reason, CancellationToken.None)
                    ),
            };
        }
    }

    private async Task PlanUndoingAsync(UndoWork work, Guid change)
    {
        await PlanAsync(work, () => moderation.UndoAsync(work.User, change, CancellationToken.None));
        foreach (var (topic, gone) in work.IsAllowed ? [] : new ReturningTags(tags).OfUndoing(change))
            await work.Plan.BringsBackAsync(topic, gone, CancellationToken.None);
    }

    private static Task PlanAsync(UndoWork work, Func<Task<Outcome>> call)
    {
        // Calls come last in their stage, so the topics have their readers back.
        work.Stage = UndoStage.Topics;
        work.Calls.Add(call);
        return Task.CompletedTask;
    }

    /// <summary>The log has no entries for these.</summary>
    private async Task<List<UndoStep>> OfTopicsAsync(UndoScope scope, CancellationToken cancel)
    {
        var sql = $"""
            SELECT x.id, x.topic_id, x.author_id, x.name, x.given FROM topic_tag x
            WHERE x.topic_id IN (SELECT o.topic_id FROM topic_tag o WHERE {scope.Covers("o")}) AND {ValidId.Is("x.id")} ORDER BY x.id
            """;
        var rows = (
            await scope.Database.ReadAsync(c => c.QueryOnce<(byte[] Id, byte[] Topic, byte[] By, string Name, bool Given)>(sql), cancel)
        ).ToLookup(row => Ids.Of(row.Topic));
        var steps = new List<UndoStep>();
        foreach (var some in rows.Select(of => of.Key).Chunk(UndoScope.ReadAtOnce))
        foreach (var topic in (await topics.FindAsync(some, scope.User, cancel)).Where(topic => topic.AuthorId != scope.Person))
        {
            // The rows of erased names can still be there, but the table does not have them.
            var known = tags.Known.RowsOf(topic.Id).Select(row => row.Name.Key).ToHashSet();
            List<Reversal> all =
            [
                .. from row in rows[topic.Id]
                let name = TagName.Of(row.Name)
                where name is not null && known.Contains(name.Key)
                group scope.ValueOf(Ids.Of(row.Id), Ids.Of(row.By), row.Given ? name.Text : "") by name.Key into history
                let undo = Reversal.Of(topic.Id, history.Key, history)
                where undo is not null
                select undo,
            ];
            Func<UndoWork, Task> plan = async work =>
            {
                work.Stage = UndoStage.Posts;
                var possible = all.FindAll(undo => undo.State == UndoState.Possible);
                work.Calls.Add(() => SetAsync(work, topic, possible));
                var questions = new List<string>();
                foreach (var undo in possible.Where(undo => undo.Before.Length > 0 && !work.IsAllowed))
                {
                    if (await work.Service<MoreReaders>().OfReturningAsync(topic.Id, [undo.Rows.First], CancellationToken.None) is not null)
                        questions.Add(T["MoreReadersOf", undo.Before]);
                }
                if (questions.Count > 0)
                    work.AddsRights(string.Join(' ', questions));
            };
            steps.AddRange(all.Select(undo => undo.ToStep(plan) with { Note = T["Rewind.Tag", undo.Property, topic.Title] }));
        }
        return steps;
    }

    private async Task<Outcome> SetAsync(UndoWork work, TopicView topic, List<Reversal> all)
    {
        await feed.LatestAsync(CancellationToken.None);
        var kept = tags.Known.Of(topic.Id).Where(tag => !all.Exists(undo => undo.Property == tag.Row.Name.Key));
        var returned = all.Select(undo => undo.Before).Where(name => name.Length > 0);
        return await writer.SetAsync(work.User, topic, kept.Select(tag => tag.Name.Text).Concat(returned), CancellationToken.None);
    }
}
