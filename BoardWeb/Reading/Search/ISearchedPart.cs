using System.Data.Common;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>Words that a post has besides its text, by which the search finds it too. A feature registers it as a service.</summary>
public interface ISearchedPart
{
    /// <summary>Its rows change these words. The feed must follow its column <c>post_id</c>.</summary>
    Table Table { get; }

    /// <summary>Only words that all readers of the post can see, and that are erased with it.</summary>
    /// <param name="posts">At least one.</param>
    IEnumerable<(Guid Post, string Words)> Read(DbConnection connection, IEnumerable<Guid> posts);
}
