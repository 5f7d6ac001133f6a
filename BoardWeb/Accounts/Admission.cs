using Connect.BoardWeb.Accounts.Screening;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;

namespace Connect.BoardWeb.Accounts;

/// <summary>Gives a new account its standing. One that must confirm its address is stored as an applicant.</summary>
public sealed class Admission(
    SignUpRules rules,
    InvitationUses uses,
    SignUps signUps,
    BoardSettingsReader settings,
    AccountReader accounts,
    WriteBatcher writes
)
{
    /// <summary>A value of <see cref="AccountProperty.Unconfirmed"/>: the account needs no approval afterwards.</summary>
    private const string Invited = "invited";

    /// <summary>Null if only invited people can sign up, and the invitation does not work.</summary>
    /// <param name="create">Writes the account. It gets further rows, and whether to write <see cref="Write.Everywhere"/>.</param>
    public Task<WriteResult?> EnterAsync(string? code, Func<Func<Func<Guid>, Guid, IEnumerable<NewRow>>, bool, Task<WriteResult>> create) =>
        uses.InTurnAsync<WriteResult?>(code, async invitation =>
        {
            var isInvited = invitation is { IsOpen: true };
            var (policy, needsAddress, used) = (settings.Current.SignUp, rules.NeedsAddress, isInvited ? invitation : null);
            if (policy == SignUpPolicy.Invitation && !isInvited)
                return null;
            var result = await create(Rows, used is not null);
            if (used is null || result.Ids is not [var created, ..] || !await uses.IsTooLateAsync(used, created))
                return result;
            using var acting = Actors.OfProof(created).Begin();
            // The account has no session yet, so it has read nothing.
            return await writes.WriteAsync(new(next => [.. Uninvited(next, used, created)])) with { Ids = result.Ids };

            IEnumerable<NewRow> Rows(Func<Guid> next, Guid account)
            {
                if (needsAddress || (policy == SignUpPolicy.Approval && !isInvited))
                    yield return Own(next(), account, DecisionProperty.Role, Roles.Reader);
                if (needsAddress)
                    yield return Own(next(), account, AccountProperty.Unconfirmed, isInvited ? Invited : DecisionProperty.Yes);
                foreach (var row in used is null ? [] : InvitationUses.Rows(next, used, account))
                    yield return row;
            }

            IEnumerable<NewRow> Uninvited(Func<Guid> next, Invitation late, Guid account)
            {
                if (needsAddress)
                    yield return Own(next(), account, AccountProperty.Unconfirmed, DecisionProperty.Yes);
                else if (policy != SignUpPolicy.Everybody)
                    yield return Own(next(), account, DecisionProperty.Role, Roles.Reader);
                foreach (var row in InvitationUses.GroupRows(next, late, account, isPresent: false))
                    yield return row;
            }
        });

    /// <summary>Ends an account's wait for its address, if it waits. It becomes a member if it was invited or everybody can sign up now,
    /// and otherwise waits for approval. A refusal stays.</summary>
    /// <param name="more">Further rows of the transaction.</param>
    public async Task<WriteResult> EndWaitAsync(Guid id, Func<Func<Guid>, IEnumerable<NewRow>> more, CancellationToken cancel)
    {
        var account = await accounts.FindAsync(id, cancel);
        var wait = account?.State.Text(AccountProperty.Unconfirmed);
        var admits =
            account is not null
            && Standings.AwaitsAddress(account)
            && await signUps.OfAsync(id, cancel) is null or { Verdict: Verdict.Clean }
            && (wait == Invited || settings.Current.SignUp == SignUpPolicy.Everybody);
        return await writes.WriteAsync(new(next => [.. more(next), .. Rows(next)]) { Everywhere = admits });

        IEnumerable<NewRow> Rows(Func<Guid> next)
        {
            if (wait is not null)
                yield return Own(next(), id, AccountProperty.Unconfirmed, "");
            if (admits)
                yield return Own(next(), id, DecisionProperty.Role, Roles.Member);
        }
    }

    private static NewDecision Own(Guid id, Guid account, string property, string value) => new(id, account, property, value, account, "");
}
