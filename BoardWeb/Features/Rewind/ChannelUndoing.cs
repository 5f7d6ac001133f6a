using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.Node.Decisions;
using Dapper;

namespace Connect.BoardWeb.Features.Rewind;

/// <summary>The descriptions and the order of channels, their deletion, and who can read, write and moderate in them.</summary>
internal sealed class ChannelUndoing(ChannelReader channels, ChannelEditing editing, MoreReaders readers, GroupDirectory groups) : IUndoRule
{
    public async Task<List<UndoStep>> ExamineAsync(UndoScope scope, CancellationToken cancel)
    {
        var steps = new List<UndoStep>();
        var entries = scope.With(Undo.Channel | Undo.ChannelAccess).ToLookup(d => d.Subject);
        foreach (var some in entries.Select(of => Ids.Bytes(of.Key)).Chunk(UndoScope.ReadAtOnce))
        {
            const string Sql = "SELECT id, author_id, title FROM channel WHERE id IN @ids";
            var rows = await scope.Database.ReadAsync(
                c => c.Query<(byte[] Id, byte[] By, string Title)>(Sql, new { ids = some }).AsList(),
                cancel
            );
            foreach (var row in rows)
                if (await channels.FindAsync(Ids.Of(row.Id), scope.User, cancel) is { } channel)
                    steps.AddRange(await ExamineAsync(scope, channel, entries[channel.Id], Ids.Of(row.By), row.Title, cancel));
        }
        return steps;
    }

    private static bool IsRule(string property) => DecisionKinds.Of(property)?.Undo == Undo.ChannelAccess;

    /// <param name="title">The one that it was created with.</param>
    private async Task<IEnumerable<UndoStep>> ExamineAsync(
        UndoScope scope,
        ChannelView channel,
        IEnumerable<Decision> entries,
        Guid creator,
        string title,
        CancellationToken cancel
    )
    {
        var created = scope.IsOwn(creator) ? UndoScope.OfCreation(entries) : [];
        var all = (await scope.ReverseAsync(entries.Except(created), cancel)).ConvertAll(undo => undo.OrInitially(InitialOf(undo)));
        Func<UndoWork, Task> plan = work => PlanAsync(work, channel, all.FindAll(undo => undo.State == UndoState.Possible));
        var steps = all.Select(undo => undo.ToStep(plan, channel.IsReplaced ? T["Rewind.Not.Kind"] : null));
        return created.Count == 0 ? steps : steps.Append(UndoStep.Impossible(created, T["Rewind.Not.Created"]));

        string? InitialOf(Reversal undo) => undo.Property == DecisionProperty.Title ? title : null;
    }

    private async Task PlanAsync(UndoWork work, ChannelView channel, List<Reversal> all)
    {
        var values = channel.State.All.ToDictionary(d => d.Property, d => d.Value);
        foreach (var undo in all)
            values[undo.Property] = undo.Before;
        var rules = ChannelRules.Of(values.Select(value => (value.Key, value.Value)));
        work.Plan.Ask((await readers.OfChannelAsync(channel, rules, CancellationToken.None)).Question);
        work.Stage = work.Plan.Question is null ? UndoStage.Closing : UndoStage.Opening;
        var question = T["Rewind.Ask.Writers", channel.Title];
        work.Plan.Ask(MoreReaders.Of(channel.Rules.Start.With(null), rules.Start.With(null), question));
        work.Plan.Ask(MoreReaders.Of(channel.Rules.Reply.With(null), rules.Reply.With(null), question));
        // If it gets other named readers or moderators, the wrong ones must leave before content returns.
        var isAnyWrong = !channel.Rules.Read.Named.IsSubsetOf(rules.Read.Named) || !channel.Rules.Moderators.IsSubsetOf(rules.Moderators);
        if (work.Stage == UndoStage.Opening && isAnyWrong)
        {
            var both = channel.Rules.Read with { Named = channel.Rules.Read.Named.Intersect(rules.Read.Named).ToHashSet() };
            var staying = channel.Rules.Moderators.Intersect(rules.Moderators).ToHashSet();
            work.FirstCalls.Add(() => SaveAsync(channel.Rules with { Read = both, Moderators = staying }));
        }
        work.Plan.Changes.AddRange(all.Where(u => !IsRule(u.Property)).Select(u => u.ToChange()));
        if (all.Exists(undo => IsRule(undo.Property)))
            work.Calls.Add(SaveAllAsync);

        // Somebody else can have opened a group since it was a moderator. Then anybody could join it and moderate.
        async Task<Outcome> SaveAllAsync()
        {
            var table = await groups.CurrentAsync(CancellationToken.None);
            var open = rules.Moderators.Except(channel.Rules.Moderators).Where(id => table.Find(id)?.Admission == Joining.Open).ToList();
            var outcome = await SaveAsync(rules with { Moderators = rules.Moderators.Except(open).ToHashSet() });
            return open.Count == 0 || outcome.Refusal is not null ? outcome : Refusal.Conflict(T["Rewind.Not.OpenGroup", channel.Title]);
        }

        Task<Outcome> SaveAsync(ChannelRules wanted) =>
            editing.SaveAsync(work.User, channel, wanted, new(new AccessChoice()), work.Reason, work.IsAllowed, CancellationToken.None);
    }
}
