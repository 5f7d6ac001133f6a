using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Accounts.External;

/// <summary>A login at another site that is linked to an account.</summary>
/// <param name="Provider">The name of the site in the settings when it was linked.</param>
/// <param name="Sharing">Other accounts that are linked to the same login. A partition or an import can cause this.</param>
/// <param name="IsActive">True if this login signs in to this account; false if the link of another account wins.</param>
public sealed record ExternalLogin(Guid Id, Guid Account, string Provider, byte[] SubjectHash, IReadOnlyList<string> Sharing, bool IsActive)
{
    public DateTimeOffset LinkedAt => Uuid7.TimeOf(Id);

    /// <summary>An import has written it, and nobody has signed in with it. <see cref="Provider"/> then names an
    /// <see cref="Node.Moving.OldProvider"/>.</summary>
    public bool IsImported { get; init; }
}

/// <summary>
/// Links logins at other sites to accounts. The latest row for a login and account is valid. During a partition, a login can be linked to
/// two accounts. Then the earlier link is used, and both accounts show a notice. Rows of this board win over imported ones.
/// </summary>
public sealed class ExternalLogins(BoardDatabase database, Registration registration, WriteBatcher writes, NodeSettings settings)
{
    /// <summary>The maximum number of links of an account.</summary>
    public const int MaxLinked = 20;

    private static readonly RowOrder Order = new(CoreTables.ExternalLogin, "account_id") { ImportsLose = true };

    internal static readonly string IsLinked = $"l.linked AND {Order.IsLatest("l")}";

    /// <summary>The account that is linked to a login; null if there is none.</summary>
    public Task<Guid?> OwnerAsync(byte[] subjectHash, CancellationToken cancel) =>
        database.ReadAsync(c => Linked(c, [subjectHash]).Select(l => (Guid?)l.Account).FirstOrDefault(), cancel);

    /// <summary>The text under which a provider's links to this person are stored: see <see cref="SignInSettings.SeparateLinks"/>.
    /// </summary>
    public async Task<string> IssuerAsync(SignInSettings entry, string issuer, string subject, CancellationToken cancel)
    {
        var separate = entry.LinksOf(issuer);
        if (entry.SeparateLinks == true || issuer.TrimEnd('/') == entry.Site())
            return separate;
        var links = await database.ReadAsync(c => Linked(c, [ExternalIdentity.Of(entry.Name, issuer, subject).SubjectHash]), cancel);
        if (links is not [var first, ..])
            return separate;
        // An authority that only claims an issuer gets none of its imported links, whatever else it shares.
        if (first.IsImported)
            return entry.OwnLinksOf(issuer);
        var isOwn = first.Provider == entry.Name || EarlierProviders.Read(settings)?.Shares(entry, Uuid7.TimeOf(first.Id)) == true;
        return isOwn ? issuer : separate;
    }

    /// <summary>The logins that are linked to an account, the earliest first.</summary>
    public Task<IReadOnlyList<ExternalLogin>> OfAsync(Guid account, CancellationToken cancel) =>
        database.ReadAsync<IReadOnlyList<ExternalLogin>>(
            c =>
            {
                var subjects = c.Query<byte[]>(
                        $"""
                        SELECT l.subject_hash
                        FROM external_login l
                        WHERE l.account_id = @account AND {IsLinked}
                        ORDER BY l.id LIMIT {MaxLinked}
                        """,
                        new { account = Ids.Bytes(account) }
                    )
                    .ToList();
                var all = Linked(c, subjects);
                return
                [
                    .. all.Where(l => l.Account == account)
                        .Select(mine =>
                        {
                            var same = all.Where(l => l.SubjectHash.AsSpan().SequenceEqual(mine.SubjectHash)).ToList();
                            return new ExternalLogin(
                                mine.Id,
                                account,
                                mine.Provider,
                                mine.SubjectHash,
                                [.. same.Where(l => l.Account != account).Select(l => l.Name)],
                                same[0].Account == account
                            )
                            {
                                IsImported = mine.IsImported,
                            };
                        }),
                ];
            },
            cancel
        );

    /// <summary>
    /// Creates an account with a linked login. <see cref="WriteResult.Existing"/> is set if the name exists on this node.
    /// </summary>
    /// <inheritdoc cref="Registration.SignUpAsync"/>
    public Task<WriteResult?> SignUpAsync(
        string name,
        string? invitation,
        ExternalIdentity who,
        Func<Func<Guid>, Guid, IEnumerable<NewRow>> more
    ) =>
        registration.SignUpAsync(name, invitation, (next, account) =>
            [new NewExternalLogin(next(), account, who.Provider, who.SubjectHash, Linked: true), .. more(next, account)]
        );

    /// <summary>If a provider has rules, the link can decide whether the next node accepts the session.</summary>
    public Task<WriteResult> LinkAsync(Guid account, ExternalIdentity who) =>
        writes.WriteAsync(
            new(next => [new NewExternalLogin(next(), account, who.Provider, who.SubjectHash, Linked: true)])
            {
                Everywhere = who.Results.Count > 0,
            }
        );

    /// <summary>Replaces an imported link at its first use, so that no later import can remove it. Other links stay as they are.</summary>
    public async Task AdoptAsync(Guid account, ExternalIdentity who, CancellationToken cancel)
    {
        if (await database.ReadAsync(c => Linked(c, [who.SubjectHash]), cancel) is not [{ IsImported: true }, ..])
            return;
        using var acting = Actors.OfProof(account).Begin();
        try
        {
            // The account gets no new way in. A NewExternalLogin would tell its owner so by email.
            await writes.WriteAsync(
                new(next => [new NewRow(next(), CoreTables.ExternalLogin, [account, who.Provider, who.SubjectHash, true])])
            );
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            // The next sign-in tries again.
        }
    }

    /// <summary>All links of these logins: those of this board first, and then the earliest first.</summary>
    private static List<(Guid Id, Guid Account, string Provider, byte[] SubjectHash, string Name, bool IsImported)> Linked(
        DbConnection connection,
        List<byte[]> subjects
    )
    {
        if (subjects.Count == 0)
            return [];
        return connection
            .Query(
                $"""
                SELECT l.id, l.node, l.account_id, l.provider, l.subject_hash, {NameQueries.Shown("a")} AS name
                FROM external_login l LEFT JOIN account a ON a.id = l.account_id WHERE l.subject_hash IN @subjects AND {IsLinked}
                  AND (l.node <> {ImportedRow.Origin} OR a.node = {ImportedRow.Origin})
                ORDER BY l.node = {ImportedRow.Origin}, l.id LIMIT 200
                """,
                new { subjects }
            )
            .Select(r =>
            {
                var (id, account) = (Ids.Of((byte[])r.id), Ids.Of((byte[])r.account_id));
                var name = AccountName.DisplayName((string?)r.name, account);
                return (id, account, (string)r.provider, (byte[])r.subject_hash, name, (long)r.node == ImportedRow.Origin);
            })
            .ToList();
    }
}
