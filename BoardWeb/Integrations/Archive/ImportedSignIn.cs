using System.Data.Common;
using System.Security.Cryptography;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Mail;
using Connect.Node.Moving;
using Connect.Node.Security;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>A password, an address or a link to a provider opens an account. So an import writes them only for imported accounts that
/// nobody has used here. Otherwise an administrator could take over an account, and a newer dump could bring back what its owner has
/// replaced.</summary>
public abstract class ImportedSignIn : IImportRule
{
    public abstract string Type { get; }

    public abstract Table Table { get; }

    public IEnumerable<SkippedRow> Skip(DbConnection connection, IReadOnlyList<ImportedRow> rows)
    {
        var own = rows.Where(r => r.Table == Table).ToList();
        var added = rows.Where(r => r.Table == CoreTables.Account).Select(r => r.Id).ToHashSet();
        // The first password or link would make a program's account a person's, and so free the tokens that it has handed out.
        var sql = $"""
            SELECT a.id, a.node, {Delegation.IsUsed} OR NOT {NameQueries.IsOpen("a.id")}
              OR EXISTS (SELECT 1 FROM mail_address m WHERE m.account_id = a.id AND m.node <> {ImportedRow.Origin})
              OR {Folding.Ever("a.id", AccountProperty.Merged)}
              OR {Folding.Ever("a.id", DecisionProperty.Token, $"d.node <> {ImportedRow.Origin}")}
                AND NOT {UnconfirmedTokens.HasSignInMethod}
            FROM account a WHERE a.id IN @ids
            """;
        var known = connection
            .Query<(byte[] Id, long Node, bool IsSettled)>(sql, new { ids = own.Select(r => (byte[])r["account_id"]!) })
            .ToDictionary(a => Ids.Of(a.Id));
        foreach (var row in own)
        {
            var isKnown = known.TryGetValue(row.IdIn("account_id"), out var account);
            if (Fault(row) is { } fault)
                yield return new(row, fault);
            else if (!isKnown && !added.Contains(row.IdIn("account_id")))
                yield return new(row, "The account does not exist. Import it first.");
            else if (isKnown && account.Node != ImportedRow.Origin)
                yield return new(row, "An import cannot change how somebody signs in to an account of this board.");
            else if (account.IsSettled && !OnlyEnds(connection, row))
                yield return new(row, null);
        }
    }

    protected abstract string? Fault(ImportedRow row);

    /// <summary>True if the row ends a way in on which nobody here relies. It is written also for an account that is in use.</summary>
    protected virtual bool OnlyEnds(DbConnection connection, ImportedRow row) => false;
}

public sealed class ImportedPasswords : ImportedSignIn
{
    public override string Type => "password";

    public override Table Table => CoreTables.LoginKey;

    protected override string? Fault(ImportedRow row) =>
        row["password_hash"] is string { Length: > 0 } hash && !OldPasswordHash.IsSupported(hash)
            ? "'passwordHash' has an unknown form, or checking it would need too much time or memory."
            : null;
}

/// <summary>The first sign-in with an imported link replaces it by a row of this board, which wins. So an import can always end its
/// own.</summary>
public sealed class ImportedLogins : ImportedSignIn
{
    public override string Type => "sign-in";

    public override Table Table => CoreTables.ExternalLogin;

    protected override string? Fault(ImportedRow row)
    {
        if (OldProvider.Named((string?)row["provider"]) is null)
            return $"'provider' must be one of {string.Join(", ", OldProvider.All.Select(provider => provider.Name))}.";
        return row["subject_hash"] is byte[] { Length: SHA256.HashSizeInBytes } ? null : "'subjectHash' is not a SHA-256 hash.";
    }

    protected override bool OnlyEnds(DbConnection connection, ImportedRow row) =>
        !row.Is("linked")
        && connection.ExecuteScalar<bool>(
            $"SELECT EXISTS (SELECT 1 FROM external_login WHERE subject_hash = @hash AND account_id = @id AND node = {ImportedRow.Origin})",
            new { hash = (byte[])row["subject_hash"]!, id = (byte[])row["account_id"]! }
        );
}

public sealed class ImportedAddresses : ImportedSignIn
{
    public override string Type => "mail-address";

    public override Table Table => CoreTables.MailAddress;

    protected override string? Fault(ImportedRow row) =>
        row["address"] is string { Length: > 0 } address && !MailAddressForm.IsValid(address)
            ? "'address' is not a valid email address."
            : null;
}
