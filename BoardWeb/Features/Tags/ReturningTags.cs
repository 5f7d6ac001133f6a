using Connect.BoardWeb.Publishing.Gate;

namespace Connect.BoardWeb.Features.Tags;

/// <summary>Undoing the removal or the renaming of a tag gives its topics the earlier name back.</summary>
internal sealed class ReturningTags(TagDirectory tags) : IReturningWords
{
    public IEnumerable<(Guid Topic, Guid Gone)> Of(Guid subject, string property)
    {
        var table = tags.Known;
        if (property != TagQueries.Undone || table.Changes.FirstOrDefault(change => change.Id == subject) is not { } undone)
            return [];
        // Later changes can be undone in the same rewind.
        var before = table.With([.. table.Changes.TakeWhile(change => change != undone)]);
        return before.Named(undone.From.Id).Select(tag => (tag.Row.Topic, undone.Id)).Distinct();
    }
}
