using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Forum;

/// <summary>What posts and topics need to know of an account.</summary>
/// <param name="Name">The displayed name.</param>
/// <param name="StaffRole">As <see cref="NameQueries.StaffRole"/>.</param>
/// <param name="HadRemoval">As <see cref="Removal.MayCover"/>.</param>
/// <param name="Key">That of the name; null if the account was renamed or closed, or shares its name.</param>
public sealed record Author(string Name, string? StaffRole, bool HadRemoval, string? Key);

/// <summary>Keeps the authors of posts, as of the feed's last step. So the statement for a page asks nothing about people.</summary>
public sealed class Authors(Versions versions)
{
    /// <summary>16 MiB: 50,000 people.</summary>
    private const int MaxBytes = 16 << 20,
        AuthorBytes = 330;

    private static readonly string Sql = $"""
        SELECT a.id, {NameQueries.Usual("a")}, {NameQueries.StaffRole("a.id")}, {Removal.MayCover("a", "id")}, a.name_key
        FROM account a WHERE a.id IN {PreparedSql.List}
        """;

    private readonly Cache<Guid, Author> _known = new(MaxBytes, versions, (id, author) =>
        author.Key is { } key
            ? Math.Max(versions.Of(id, CoreTables.Decision), versions.Of(key, CoreTables.Account))
            : versions.Of(CoreTables.Account, CoreTables.Decision)
    )
    {
        SizeOf = _ => AuthorBytes,
    };

    /// <summary>Null if it needs a query.</summary>
    public Author? Known(Guid account) => _known.TryGet(account, out var author) ? author : null;

    /// <summary>Accounts that have not arrived are left out.</summary>
    public Dictionary<Guid, Author> Of(DbConnection connection, IEnumerable<Guid> accounts)
    {
        var (since, found, missing) = (versions.Now, new Dictionary<Guid, Author>(), new HashSet<Guid>());
        foreach (var account in accounts)
            if (Known(account) is { } known)
                found[account] = known;
            else
                missing.Add(account);
        if (missing.Count == 0)
            return found;
        var rows = connection.QueryAmong(Sql, missing, row =>
            (Id: row.IdAt(0), Author: new Author(row.GetString(1), row.TextOrNullAt(2), row.GetInt64(3) != 0, row.GetString(4)))
        );
        var rare = NameQueries.Of(connection, [.. rows.Where(row => row.Author.Name.Length == 0).Select(row => row.Id)]);
        foreach (var (id, author) in rows)
        {
            found[id] = rare.TryGetValue(id, out var name) ? author with { Name = name, Key = null } : author;
            _known.Put(id, found[id], since);
        }
        return found;
    }
}
