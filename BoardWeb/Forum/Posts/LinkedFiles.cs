using System.Data.Common;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Data;
using Connect.Node.Database;
using Connect.Node.Files;
using Dapper;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Reads the stored texts of posts, whoever can see them, to find the files that go with an erased one.</summary>
internal static partial class LinkedFiles
{
    /// <summary>The number of posts in one query of the search for other uses.</summary>
    private const int RowsAtOnce = 10_000;

    /// <summary>Clocks differ, so a post can seem to be older than a file in it. One day.</summary>
    private static readonly TimeSpan ClockTolerance = TimeSpan.FromDays(1);

    /// <summary>The number of texts of these posts and of their edits, and the files that any of them names.</summary>
    public static (int Versions, HashSet<Guid> Files) Of(DbConnection connection, IReadOnlyList<Guid> posts)
    {
        const string Text = "IF(body LIKE '%/f/%', body, '')";
        var (versions, files) = (0, new HashSet<Guid>());
        var texts = connection.Query<string>(
            $"""
            SELECT {Text} FROM post WHERE id IN @posts UNION ALL
            SELECT {Text} FROM post_revision WHERE post_id IN @posts AND kind = '{RevisionKind.Edit}'
            """,
            new { posts = posts.Select(Ids.Bytes) },
            buffered: false
        );
        foreach (var text in texts)
        {
            versions++;
            files.UnionWith(FileAddress.In(text, int.MaxValue));
        }
        return (versions, files);
    }

    /// <summary>The files that another post or an earlier version of one uses. It reads all texts since the oldest file, because an
    /// erasure cannot be completed later. Each of its queries has a deadline.</summary>
    public static async Task<HashSet<Guid>> UsedElsewhereAsync(
        BoardDatabase database,
        IReadOnlyList<Guid> erased,
        HashSet<Guid> files,
        CancellationToken cancel
    )
    {
        var found = new HashSet<Guid>();
        foreach (var (table, of) in new[] { ("post", "id"), ("post_revision", "post_id") })
            for (Guid? at = Uuid7.LowestAt(Uuid7.TimeOf(files.Min()) - ClockTolerance); at is { } from; )
            {
                (var texts, at) = await database.ReadAsync(c => Texts(c, table, of, erased, from), cancel);
                found.UnionWith(
                    texts.SelectMany(t => FileLink().Matches(t)).Select(m => Guid.Parse(m.Groups[1].ValueSpan)).Where(files.Contains)
                );
            }
        return found;
    }

    private static (List<string> Texts, Guid? Next) Texts(
        DbConnection connection,
        string table,
        string of,
        IEnumerable<Guid> erased,
        Guid after
    )
    {
        var rest = $"FROM {table} WHERE id > 0x{after:N}";
        var last = connection.QueryOnce<byte[]>($"SELECT id {rest} ORDER BY id LIMIT 1 OFFSET {RowsAtOnce - 1}").FirstOrDefault();
        var texts = connection.QueryOnce<string>(
            $"SELECT body {rest} AND id <= 0x{Ids.OrNull(last) ?? Guid.AllBitsSet:N} AND body LIKE '%/f/%' "
                + $"AND {of} NOT IN ({string.Join(", ", erased.Select(id => $"0x{id:N}"))})"
        );
        return (texts, Ids.OrNull(last));
    }

    /// <summary>Any link to a file, even if the post does not show it, so that no used file is deleted.</summary>
    [GeneratedRegex("/f/([0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12})", RegexOptions.CultureInvariant)]
    private static partial Regex FileLink();
}
