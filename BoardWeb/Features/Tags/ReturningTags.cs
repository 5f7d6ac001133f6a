using Connect.BoardWeb.Publishing.Gate;

namespace Connect.BoardWeb.Features.Tags;

/// <summary>Undoing the removal or the renaming of a tag gives its topics the earlier name back.</summary>
internal sealed class ReturningTags(TagDirectory tags) : IReturningWords
{
    public IAsyncEnumerable<(Guid Topic, Guid Gone)> OfAsync(Guid subject, string kind, string value) =>
        (kind == TagQueries.Undone ? OfUndoing(subject) : []).ToAsyncEnumerable();

    /// <param name="subject">The id of the change.</param>
    public IEnumerable<(Guid Topic, Guid Gone)> OfUndoing(Guid subject)
    {
        var table = tags.Known;
        if (table.Changes.FirstOrDefault(change => change.Id == subject) is not { } undone)
            return [];
        // Later changes can be undone in the same rewind.
        var before = table.With([.. table.Changes.TakeWhile(change => change != undone)]);
        return before.Named(undone.From.Id).Select(tag => (tag.Row.Topic, undone.Id)).Distinct();
    }
}
