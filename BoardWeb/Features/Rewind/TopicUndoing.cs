using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.Node.Decisions;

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
            var changed = (await scope.ReverseAsync(found.SelectMany(t => entries[t.Id]).Except(created), cancel)).ToLookup(u => u.Subject);
            foreach (var topic in found)
            {
                var all = changed[topic.Id].Select(undo => undo.OrInitially(InitialOf(undo.Property, originals[topic.Id]))).ToList();
                Func<UndoWork, Task> plan = work => PlanAsync(work, topic, all.FindAll(undo => undo.State == UndoState.Possible));
                steps.AddRange(all.Select(undo => undo.ToStep(plan)));
            }
        }
        return steps;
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
