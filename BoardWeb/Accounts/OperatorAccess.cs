using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Decisions;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Accounts;

/// <summary>Lets an operator with the cluster key act as the first administrator, or as a new account of that kind. It never gives a role
/// to the account of a person, and never opens one.</summary>
public sealed class OperatorAccess(
    BoardDatabase database,
    AccountReader accounts,
    BlockedIdentities blocked,
    WriteBatcher writes,
    TimeProvider time
)
{
    /// <summary>Uses a proof up, and logs that.</summary>
    /// <param name="proof">Its signature must have been checked.</param>
    /// <param name="name">The valid name of the account that will get a token.</param>
    /// <returns>The administrator as whom the operator acts, or why there is none.</returns>
    public async Task<(AccountView? Administrator, string? Fault)> EnterAsync(OperatorProof proof, string name, CancellationToken cancel)
    {
        var founders = (await accounts.FindAsync(await database.ReadAsync(Delegation.Founders, cancel), cancel))
            .Where(account => account is { IsClosed: false, MergedInto: null })
            .ToList();
        var named = await accounts.NamedAsync(name, cancel) is [var first, ..] ? first : null;
        var own = founders.Find(account => account.Id == named?.Id);
        if (
            proof.Administrator
            && own is null
            && (named?.Id ?? await accounts.GroupNamedAsync(name, cancel) ?? await blocked.HolderOfNameAsync(name, cancel)) is not null
        )
            return (null, $"The name '{name}' is in use. With --administrator, name the first administrator or a new account.");
        var chosen = own ?? (proof.Administrator ? null : founders.Find(account => !Lacks(account).Any()));
        if (!proof.Administrator && (chosen is null || Lacks(chosen).Any()))
            return (
                null,
                "The first administrator has lost that role, or cannot write. Add --administrator, and name it or a new account."
            );

        using var acting = Actor.OfJob("operator").Begin();
        var result = await writes.WriteAsync(
            new(next => [.. Rows(next)], new(CoreTables.UsedCode.Name, "code_hash", proof.Signature!)) { Everywhere = true }
        );
        return result.Existing is null
            ? (await accounts.FindAsync(chosen?.Id ?? result.Ids[0], cancel), null)
            : (null, "This request was used before. Run the command again.");

        IEnumerable<NewRow> Rows(Func<Guid> next)
        {
            var id = chosen?.Id ?? next();
            if (chosen is null)
                yield return new NewAccount(id, name, AccountName.KeyOf(name));
            yield return new NewRow(next(), CoreTables.UsedCode, [proof.Signature]);
            yield return new NewDecision(next(), id, CredentialKinds.OperatorToken, OperatorName.Cleaned(proof.Operator) ?? "?", id, "");
            foreach (var (property, value) in Lacks(chosen))
                yield return new NewDecision(next(), id, property, value, id, "by an operator with the cluster key");
        }
    }

    /// <summary>The decisions that an account needs to administer.</summary>
    private IEnumerable<(string Property, string Value)> Lacks(AccountView? account)
    {
        if (account?.Role != Roles.Administrator)
            yield return (AccountKinds.Role, Roles.Administrator);
        if (account?.BannedUntil > time.GetUtcNow())
            yield return (AccountKinds.Banned, "");
        if (account?.ReadOnlyUntil > time.GetUtcNow())
            yield return (AccountKinds.ReadOnly, "");
    }
}
