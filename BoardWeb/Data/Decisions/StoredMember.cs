using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Data.Decisions;

/// <summary>What the list of members needs of an account. It is cheap enough to read for all accounts.</summary>
/// <param name="Name">The name with which it was created.</param>
/// <param name="Decisions">All on its <see cref="Properties"/>, in no order, and without reasons and the names of their authors.</param>
/// <param name="Visit">The last one, in milliseconds since 1970; 0 if none is known.</param>
public sealed record StoredMember(Guid Id, string Name, IReadOnlyList<Decision> Decisions, long Visit)
{
    /// <summary>The number of accounts in one query.</summary>
    public const int ReadAtOnce = 2000;

    /// <summary>What decides the names, the role and the standing.</summary>
    public static readonly IReadOnlyList<string> Properties =
    [
        DecisionProperty.Name,
        DecisionProperty.Role,
        DecisionProperty.Banned,
        DecisionProperty.ReadOnly,
        DecisionProperty.Refused,
        DecisionProperty.Erased,
        AccountProperty.Merged,
        ProviderKinds.Suspended,
    ];

    /// <summary>The next accounts in the order of their ids.</summary>
    /// <param name="visitsUpTo">Later visits are from a wrong clock.</param>
    public static List<StoredMember> After(DbConnection connection, Guid after, DateTimeOffset visitsUpTo)
    {
        var ids = connection.QueryOnce<byte[]>($"SELECT id FROM account WHERE id > 0x{after:N} ORDER BY id LIMIT {ReadAtOnce}");
        return ids.Count == 0 ? [] : Read(connection, $"a.id > 0x{after:N} AND a.id <= 0x{Ids.Of(ids[^1]):N}", visitsUpTo);
    }

    /// <summary>Those of these accounts that have arrived.</summary>
    /// <param name="visitsUpTo">As in <see cref="After"/>.</param>
    public static List<StoredMember> Of(DbConnection connection, IEnumerable<Guid> accounts, DateTimeOffset visitsUpTo) =>
        Read(connection, $"a.id IN ({string.Join(',', accounts.Select(id => $"0x{id:N}"))})", visitsUpTo);

    private static List<StoredMember> Read(DbConnection connection, string which, DateTimeOffset visitsUpTo)
    {
        var visit =
            "(SELECT MAX(v.visited_at) FROM last_visit v WHERE v.account_id = a.id AND v.visited_at BETWEEN 0 AND "
            + $"{visitsUpTo.ToUnixTimeMilliseconds()})";
        var accounts = connection.QueryOnce<(byte[] Id, string Name, long Visit)>(
            $"SELECT a.id, a.name, CAST(COALESCE({visit}, 0) AS SIGNED) FROM account a WHERE {which} ORDER BY a.id"
        );
        var decisions = connection
            .QueryOnce<(byte[] Id, byte[] Subject, string Property, string Value, byte[] Author)>(
                $"""
                SELECT d.id, d.subject_id, d.property, d.value, d.author_id
                FROM account a STRAIGHT_JOIN decision d FORCE INDEX (by_subject) ON d.subject_id = a.id
                WHERE {which} AND d.property IN ('{string.Join("', '", Properties)}') AND {ValidId.Is("d.id")}
                """
            )
            .Select(row => new Decision(Ids.Of(row.Id), Ids.Of(row.Subject), row.Property, row.Value, Ids.Of(row.Author), "", ""))
            .ToLookup(decision => decision.Subject);
        return accounts.ConvertAll(row => new StoredMember(Ids.Of(row.Id), row.Name, [.. decisions[Ids.Of(row.Id)]], row.Visit));
    }
}
