using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.Node.Moving;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Features.OldAddresses;

/// <summary>A place where an imported forum was.</summary>
/// <param name="Folder">Empty, or a path such as <c>/phpBB3</c>; null if it is not known.</param>
internal sealed record OldForum(Guid Id, string Program, string? Host, PathString? Folder)
{
    /// <summary>Some programs keep their address outside of the database. Folders of up to this depth are tried.</summary>
    private const int MaxDepth = 2;

    /// <summary>Links in imported posts can begin with the id of the forum, which tells it from all others.</summary>
    private PathString OwnFolder { get; } = new($"/{Id:N}");

    /// <summary>How well the folder fits a path; the longest that matches is the best.</summary>
    public int FitOf(PathString path) =>
        Folder switch
        {
            _ when path.StartsWithSegments(OwnFolder) => int.MaxValue,
            { } folder => path.StartsWithSegments(folder) ? folder.ToString().Length : -1,
            null => 0,
        };

    /// <summary>What an address of this board can mean in the forum.</summary>
    public IReadOnlyList<OldAddress> Parse(PathString path, QueryString query)
    {
        if (path.StartsWithSegments(OwnFolder, out var inside) || (Folder is { } folder && path.StartsWithSegments(folder, out inside)))
            path = inside;
        var text = path.ToUriComponent().TrimStart('/');
        var found = OldAddress.Parse(Program, text + query);
        for (var depth = 0; Folder is null && depth < MaxDepth && found.All(a => a.Kind == OldPlace.Path); depth++)
        {
            text = text[(text.IndexOf('/', StringComparison.Ordinal) + 1)..];
            found = [.. OldAddress.Parse(Program, text + query).Where(a => a.Kind is not (OldPlace.Path or OldPlace.Home)), .. found];
        }
        return found;
    }
}

/// <summary>The imported forums. They are in memory, so an unknown address costs a board without them no query.</summary>
internal sealed class OldForums(BoardDatabase database) : IProjection
{
    private volatile List<OldForum> _all = [];

    public bool IsEmpty => _all.Count == 0;

    /// <summary>In the order of their first imports.</summary>
    public IReadOnlyList<OldForum> All => _all;

    /// <summary>The forum of each program that fits a request best: by its folder, then by its host, then the first that was imported.
    /// The same id means something else in the others, so they are never asked.</summary>
    public IEnumerable<OldForum> For(HttpRequest request) =>
        _all.OrderByDescending(forum => forum.FitOf(request.Path))
            .ThenByDescending(forum => string.Equals(forum.Host, request.Host.Host, StringComparison.OrdinalIgnoreCase))
            .DistinctBy(forum => forum.Program);

    /// <summary>The row of a dump is imported alone, so its note names no topic.</summary>
    public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel) =>
        changes.Any(c => c.Table == CoreTables.ImportNote && c.IdIn("topic_id") == Guid.Empty) ? ResetAsync(cancel) : Task.CompletedTask;

    public async Task ResetAsync(CancellationToken cancel)
    {
        const string Sql = "SELECT forum_id, program, address FROM old_forum GROUP BY forum_id, program, address ORDER BY MIN(id)";
        _all = await database.ReadAsync(c => c.Query<(byte[], string, string)>(Sql).Select(ForumOf).ToList(), cancel);
    }

    private static OldForum ForumOf((byte[] Id, string Program, string Address) row) =>
        Uri.TryCreate(row.Address, UriKind.Absolute, out var url) && url.Scheme is "http" or "https"
            ? new(Ids.Of(row.Id), row.Program, url.IdnHost, new PathString(Uri.UnescapeDataString(url.AbsolutePath).TrimEnd('/')))
            : new(Ids.Of(row.Id), row.Program, null, null);
}
