using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Data;

/// <summary>A row of <c>invitation</c>, with what was decided about it.</summary>
/// <param name="Label">Empty once an account that used it is closed, because it can have the name of that person.</param>
/// <param name="ExpiresAt">Null for no end.</param>
/// <param name="MaxUses">Null for no limit.</param>
/// <param name="Uses">The number of people who have used it.</param>
/// <param name="Revocation">The latest revocation of all invitations that its creator's node knew.</param>
public sealed record StoredInvitation(
    Guid Id,
    Guid Creator,
    string SealedCode,
    string Label,
    DateTimeOffset? ExpiresAt,
    int? MaxUses,
    int Uses,
    Guid? Group,
    Guid Revocation,
    bool IsRevoked
);

/// <summary>Reads invitations and their uses. The code is only in the table, so the log and exports show the decisions safely.</summary>
public sealed class InvitationTable(BoardDatabase database)
{
    /// <summary>Decision on an invitation: <see cref="DecisionProperty.Yes"/> when it is created; empty if it was revoked.</summary>
    public const string Valid = EntryKinds.Invitation;

    /// <summary>Decision on an invitation: its author has used it. The value is empty.</summary>
    public const string Used = EntryKinds.InvitationUsed;

    private static readonly string Uses = $"decision u FORCE INDEX (by_subject) WHERE u.property = '{Used}' AND {ValidId.Is("u.id")}";

    private static readonly string Select = $"""
        SELECT x.id, x.author_id, x.sealed_code, x.expires_at, x.max_uses, x.group_id, x.revocation_id,
          {ErasedContent.Value(CoreTables.Invitation, "label")} AS label,
          {Folding.Decided("x.id", Valid)} AS valid, (SELECT COUNT(DISTINCT u.author_id) FROM {Uses} AND u.subject_id = x.id) AS uses
        FROM invitation x WHERE {ValidId.Is("x.id")}
        """;

    public async Task<StoredInvitation?> FindAsync(Guid id, CancellationToken cancel) =>
        (await ReadAsync("x.id = @id", new { id = Ids.Bytes(id) }, cancel)).FirstOrDefault();

    public Task<List<StoredInvitation>> FindAsync(IEnumerable<Guid> ids, CancellationToken cancel) =>
        ReadAsync("x.id IN @ids", new { ids = ids.Select(Ids.Bytes) }, cancel);

    public async Task<StoredInvitation?> WithHashAsync(byte[] hash, CancellationToken cancel) =>
        (await ReadAsync("x.code_hash = @hash ORDER BY x.id LIMIT 1", new { hash }, cancel)).FirstOrDefault();

    /// <summary>The latest first.</summary>
    public Task<List<StoredInvitation>> PageAsync(Guid? before, int limit, CancellationToken cancel) =>
        ReadAsync($"x.id < @before ORDER BY x.id DESC LIMIT {limit}", new { before = Ids.Bytes(before ?? Guid.AllBitsSet) }, cancel);

    /// <summary>The accounts that have used it first, in that order.</summary>
    public Task<List<Guid>> UsersAsync(Guid id, int limit, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
                c.Query<byte[]>(
                        $"SELECT u.author_id FROM {Uses} AND u.subject_id = @id GROUP BY u.author_id ORDER BY MIN(u.id) LIMIT {limit}",
                        new { id = Ids.Bytes(id) }
                    )
                    .Select(Ids.Of)
                    .ToList(),
            cancel
        );

    /// <summary>The accounts that have used these invitations, by invitation.</summary>
    public Task<ILookup<Guid, Guid>> UsersAsync(IEnumerable<Guid> ids, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
                c.Query<(byte[] Id, byte[] User)>(
                        $"SELECT u.subject_id, u.author_id FROM {Uses} AND u.subject_id IN @ids",
                        new { ids = ids.Select(Ids.Bytes) }
                    )
                    .ToLookup(use => Ids.Of(use.Id), use => Ids.Of(use.User)),
            cancel
        );

    private static StoredInvitation View(dynamic row)
    {
        var (end, maxUses) = ((long)row.expires_at, (long)row.max_uses);
        return new(
            Ids.Of((byte[])row.id),
            Ids.Of((byte[])row.author_id),
            (string)row.sealed_code,
            (string)row.label,
            end == 0 ? null : DateTimeOffset.FromUnixTimeMilliseconds(Math.Clamp(end, 0, Uuid7.LatestTime.ToUnixTimeMilliseconds())),
            maxUses == 0 ? null : (int)Math.Min(maxUses, int.MaxValue),
            (int)(long)row.uses,
            Ids.OrNull((byte[]?)row.group_id),
            Ids.Of((byte[])row.revocation_id),
            (string)row.valid != DecisionProperty.Yes
        );
    }

    private Task<List<StoredInvitation>> ReadAsync(string which, object values, CancellationToken cancel) =>
        database.ReadAsync(c => c.Query($"{Select} AND {which}", values).Cast<object>().Select(View).ToList(), cancel);
}
