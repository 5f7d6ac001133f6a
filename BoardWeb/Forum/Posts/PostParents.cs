using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Reads on which version an edit was made. That is recorded for all ticks, and for the other edits of shared posts.</summary>
internal static class PostParents
{
    public static readonly Table Declaration = new()
    {
        Name = "edit_parent",
        Step = 22,
        Columns = [Column.Id("parent_id").OrNull()],
        Owner = null,
        Place = Place.Internal,
        Export = null,
        Erasure = [],
        Move = Move.Stays,
        Followed = null,
    };

    /// <summary>By edit. The empty id stands for the original text.</summary>
    public static Dictionary<Guid, Guid> Read(DbConnection connection, IEnumerable<Guid> edits) =>
        connection
            .Query<(byte[] Id, byte[]? Parent)>(
                "SELECT id, parent_id FROM edit_parent WHERE id IN @ids",
                new { ids = edits.Select(Ids.Bytes) }
            )
            .ToDictionary(row => Ids.Of(row.Id), row => Ids.OrNull(row.Parent) ?? Guid.Empty);

    /// <summary>The parents that <see cref="PostTicks"/> needs. Texts without tasks cost no query.</summary>
    public static Dictionary<Guid, Guid> OfTasks(DbConnection connection, IEnumerable<Revision> changes) =>
        changes.Where(MayBeTick).Select(edit => edit.Id).ToList() is [_, ..] edits ? Read(connection, edits) : [];

    public static bool MayBeTick(Revision change) => change.Kind == RevisionKind.Edit && TaskLines.MayBeIn(change.Body ?? "");
}
