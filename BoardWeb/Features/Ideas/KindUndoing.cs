using Connect.BoardWeb.Publishing.Undoing;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>A rewind gives a channel its earlier kind, unless it was created with the present one.</summary>
internal sealed class KindUndoing : IUndoRule
{
    public async Task<List<UndoStep>> ExamineAsync(UndoScope scope, CancellationToken cancel)
    {
        var entries = scope.Entries.Where(entry => entry.Property == ChannelKinds.Kind && IdeaChannels.CanChange(entry.Value));
        var changes = await scope.ReverseAsync(entries, cancel);
        changes.RemoveAll(change => change.Earlier is null && UndoScope.AreOfOneWrite(change.Rows.First, change.Subject));
        return changes.ConvertAll(change =>
            change.ToStep(work =>
            {
                work.Plan.Changes.Add(change.ToChange());
                return Task.CompletedTask;
            })
        );
    }
}
