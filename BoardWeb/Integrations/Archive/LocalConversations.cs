using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Moderation;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>An import changes no conversation or private message that was written on this board, because an administrator could forge
/// messages. Imported ones stay open to it: they come in many requests, and grow with a newer dump.</summary>
internal static class LocalConversations
{
    public const string Refusal = "An import cannot change a conversation of this board.";

    /// <summary>Those of the rows that are about such a conversation or message.</summary>
    public static List<ImportedRow> RowsIn(DbConnection connection, List<ImportedRow> rows)
    {
        var reported = PostsOfReports(connection, rows);
        var byPlace = rows.Where(row => row.Table.Place.Kind is PlaceKind.Topic or PlaceKind.Post or PlaceKind.Subject)
            .ToLookup(row => reported.GetValueOrDefault(row.IdIn(row.Table.Place.Column!), row.IdIn(row.Table.Place.Column!)));
        var places = byPlace.Select(same => same.Key).ToList();
        var posts = StoredRows.OfPosts(connection, places);
        var talks = StoredRows
            .OfTopics(connection, places.Union(posts.Select(post => post.Place)))
            .Where(topic => topic.Place == Conversations.Channel)
            .ToDictionary(topic => topic.Id);
        var messages = posts.Where(post => talks.TryGetValue(post.Place, out var talk) && (IsLocal(talk) || IsLocal(post)));
        return [.. talks.Values.Where(IsLocal).Concat(messages).SelectMany(place => byPlace[place.Id]).Distinct()];

        static bool IsLocal(StoredRow row) => row.Origin != ImportedRow.Origin;
    }

    /// <summary>By report. A decision that opens one again would let the moderators into its conversation.</summary>
    private static Dictionary<Guid, Guid> PostsOfReports(DbConnection connection, List<ImportedRow> rows)
    {
        var decisions = rows.Where(row => row.Table == CoreTables.Decision && row["property"] is DecisionProperty.Handled);
        return Reports.PostsOf(connection, [.. decisions.Select(row => row.IdIn("subject_id"))]);
    }
}
