using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Tells an author whether they have posted a text. It checks no reader, so the answer is only for them.</summary>
public static class SentTexts
{
    /// <summary>The longest time between a post and the end of its request, during which it waits for the node and for copies.</summary>
    private static readonly TimeSpan Margin = TimeSpan.FromMinutes(1);

    /// <summary>True if a post from about this time contains the whole text.</summary>
    public static bool Contain(DbConnection connection, Guid author, DateTimeOffset at, string text)
    {
        var (first, last) = (Ids.Bytes(Uuid7.LowestAt(at - Margin)), Ids.Bytes(Uuid7.LowestAt(at + Margin)));
        var sent = connection.Query<string>(
            "SELECT body FROM post WHERE id BETWEEN @first AND @last AND author_id = @author",
            new
            {
                first,
                last,
                author = Ids.Bytes(author),
            }
        );
        return SignsOf(text) is { Length: > 0 } signs && sent.Any(body => SignsOf(body).Contains(signs, StringComparison.Ordinal));
    }

    /// <summary>Posting can change line breaks and escapes.</summary>
    private static string SignsOf(string text) => string.Concat(text.Where(sign => !char.IsWhiteSpace(sign) && sign != '\\'));
}
