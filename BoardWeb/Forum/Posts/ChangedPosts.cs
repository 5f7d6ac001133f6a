using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Which rows change how a post looks: its own, its review, and those of each table whose place is the post.</summary>
public static class ChangedPosts
{
    /// <summary>The column of a followed table that can name a changed post; null if there is none.</summary>
    public static string? ColumnOf(Table table) =>
        table switch
        {
            _ when table == CoreTables.Post => "id",
            _ when table == CoreTables.Decision => "subject_id",
            { Place: { Kind: PlaceKind.Post, Column: { } column } } when table.Followed!.Contains(column) => column,
            // Rows that nobody may read can still be counted in their post.
            { Place.Kind: PlaceKind.Internal, Move.Post: { } column } when table.Followed!.Contains(column) => column,
            _ => null,
        };

    /// <summary>False for the tables whose rows show only in their post, like reactions and votes, and not in lists of topics.</summary>
    public static bool ShowsInLists(Table table) =>
        table == CoreTables.PostRevision || table == CoreTables.Decision || table.Followed!.Contains("topic_id");

    /// <summary>False for rows that nobody may read, like secret votes. An update of open pages would tell their time.</summary>
    public static bool IsLive(Table table) => table.Place.Kind != PlaceKind.Internal;

    /// <summary>Null if the row changes no post.</summary>
    public static Guid? PostOf(RowChange change) =>
        ColumnOf(change.Table) switch
        {
            null => null,
            "id" => change.Id,
            _ when change.Table == CoreTables.Decision && change.TextIn("property") != DecisionProperty.Review => null,
            var column => change.IdIn(column),
        };
}
