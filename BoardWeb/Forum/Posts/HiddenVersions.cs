using Connect.BoardWeb.Data.Decisions;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>The versions of a post that somebody chose to hide. The author and the moderators each have a choice of their own, so neither
/// can show what the other has hidden.</summary>
/// <param name="decisions">All on <see cref="DecisionProperty.Version"/> of the post, oldest first.</param>
public sealed class HiddenVersions(IReadOnlyList<Decision> decisions, Guid author)
{
    /// <summary>The first character of a value. The id of the version follows.</summary>
    public const char Hides = '-',
        Shows = '+';

    public static string ValueOf(Guid version, bool hidden) => (hidden ? Hides : Shows) + DecisionProperty.IdText(version);

    public bool Contains(Guid version) => Contains(version, byAuthor: true) || Contains(version, byAuthor: false);

    public bool Contains(Guid version, bool byAuthor)
    {
        var id = DecisionProperty.IdText(version);
        return decisions.LastOrDefault(d => (d.ById == author) == byAuthor && d.Value.EndsWith(id, StringComparison.Ordinal))?.Value[0]
            == Hides;
    }
}
