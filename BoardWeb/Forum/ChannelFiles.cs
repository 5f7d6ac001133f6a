using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Forum;

/// <summary>Adds up the files that are used in channels. Those of private conversations do not count.</summary>
public sealed class ChannelFiles(BoardDatabase database, ChangeFeed feed)
{
    /// <summary>A place is a topic, or the channel of a gallery.</summary>
    private static readonly string Sql = $"""
        SELECT COUNT(*), CAST(COALESCE(SUM(f.size), 0) AS SIGNED) FROM file f
        WHERE {NameQueries.IsOpen("f.id")} AND EXISTS (SELECT 1 FROM file_use u
          LEFT JOIN topic t ON t.id = u.topic_id LEFT JOIN channel ch ON ch.id = u.topic_id
          WHERE u.file_id = f.id AND u.author_id = f.author_id AND COALESCE(t.channel_id, ch.id) <> X'{Conversations.Channel:N}')
        """;

    private readonly Cache<int, (long Count, long Bytes)> _known = new(1, feed.Versions, (_, _) =>
        Math.Max(feed.Versions.Of(CoreTables.FileUse), feed.Versions.Of(Erasure.Property, CoreTables.Decision))
    );

    /// <summary>Null if the server does not answer in time.</summary>
    public async ValueTask<(long Count, long Bytes)?> SumAsync(CancellationToken cancel)
    {
        try
        {
            return await _known.GetAsync(0, ReadAsync, cancel);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            return null;
        }
    }

    private async Task<(long Count, long Bytes)> ReadAsync() => await database.ReadAsync(c => c.QuerySingle<(long, long)>(Sql));
}
