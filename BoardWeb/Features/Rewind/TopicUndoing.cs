using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Rewind;

/// <summary>What <see cref="TopicEditing"/> changes. A topic returns as a whole, because channel and audience make its readers.</summary>
internal sealed class TopicUndoing(TopicReader topics) : IUndoRule
{
    public async Task<List<UndoStep>> ExamineAsync(UndoScope scope, CancellationToken cancel)
    {
        var (steps, entries) = (new List<UndoStep>(), scope.With(Undo.Topic).ToLookup(entry => entry.Subject));
        foreach (var some in entries.Select(of => of.Key).Chunk(UndoScope.ReadAtOnce))
        {
            var found = (await topics.FindAsync(some, scope.User, cancel)).FindAll(topic => TopicEditing.MayChange(topic, scope.User));
            var originals = await topics.OriginalsAsync(some, cancel);
            var own = found.Where(t => scope.IsOwn(t.AuthorId) || scope.IsOwn(t.State[DecisionProperty.SplitFrom]?.ById));
            var created = UndoScope.OfCreation(own.SelectMany(t => entries[t.Id]).Where(d => d.Property == DecisionProperty.TopicAudience));
            steps.AddRange(created.Select(entry => UndoStep.Impossible([entry], T["Rewind.Not.Created"])));
            var reversals = await scope.ReverseAsync(found.SelectMany(t => entries[t.Id]).Except(created), cancel);
            var changed = (await WithoutErasedTitlesAsync(scope, reversals, cancel)).ToLookup(u => u.Subject);
            foreach (var topic in found)
            {
                var all = changed[topic.Id].Select(undo => undo.OrInitially(InitialOf(undo.Property, originals[topic.Id]))).ToList();
                Func<UndoWork, Task> plan = work => PlanAsync(work, topic, all.FindAll(undo => undo.State == UndoState.Possible));
                steps.AddRange(all.Select(undo => undo.ToStep(plan)));
            }
        }
        return steps;
    }

    /// <summary>An erased title stays in its rows until the daemon has emptied them. It must not return meanwhile.</summary>
    private static async Task<List<Reversal>> WithoutErasedTitlesAsync(UndoScope scope, List<Reversal> all, CancellationToken cancel)
    {
        var titles = all.SelectMany(undo => undo.Entries).Where(d => d.Property == DecisionProperty.Title).Select(d => d.Id).ToList();
        if (titles.Count == 0)
            return all;
        var erasures = await scope.Database.ReadAsync(c => scope.Decisions.History(c, titles, DecisionProperty.Erased), cancel);
        var erased = erasures.Where(d => d.Value == Erasure.Title).Select(d => d.Subject).ToHashSet();
        return all.ConvertAll(undo => undo.Entries.Any(d => erased.Contains(d.Id)) ? undo with { Earlier = Erasure.NoTitle } : undo);
    }

    private static string InitialOf(string property, (Guid Channel, string Title) original) =>
        property switch
        {
            DecisionProperty.Title => original.Title,
            DecisionProperty.Channel => DecisionProperty.IdText(original.Channel),
            _ => "",
        };

    private static async Task PlanAsync(UndoWork work, TopicView topic, List<Reversal> all)
    {
        work.Stage = UndoStage.Topics;
        var wanted = new TopicChanges(
            Of(DecisionProperty.Title)?.Before,
            Flag(DecisionProperty.Locked),
            Flag(DecisionProperty.Pinned),
            Flag(DecisionProperty.Hidden),
            Guid.TryParse(Of(DecisionProperty.Channel)?.Before, out var channel) ? channel : null,
            Of(DecisionProperty.TopicAudience) is { } audience ? Audiences.Of(audience.Before) : null
        );
        await work.Plan.ChangeAsync(work.User, topic, wanted, CancellationToken.None);

        Reversal? Of(string property) => all.Find(undo => undo.Property == property);

        bool? Flag(string property) => Of(property) is { } undo ? undo.Before == DecisionProperty.Yes : null;
    }
}
