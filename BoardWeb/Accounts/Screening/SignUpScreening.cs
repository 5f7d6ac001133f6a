using System.Net;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Accounts.Screening;

/// <summary>Records a sign-up without an invitation. If the checker has doubts or is down, the person waits for approval.</summary>
public sealed class SignUpScreening(
    SpamCheckers checkers,
    BlockList blocks,
    SignUps signUps,
    SignUpRules rules,
    BoardSettingsReader settings
)
{
    /// <summary>Why an account cannot change to this address; null if it can. Otherwise a change would get around the blocks.</summary>
    public async Task<string?> FaultOfLaterAsync(Guid account, string address, CancellationToken cancel) =>
        blocks.FaultOf(address) is { } fault && await signUps.OfAsync(account, cancel) is not null ? fault : null;

    /// <returns>Makes the rows from the source of ids and the id of the account.</returns>
    public async Task<Func<Func<Guid>, Guid, IEnumerable<NewRow>>> PlanAsync(IPAddress? client, string? address, CancellationToken cancel)
    {
        var verdict = await checkers.OfSignUpAsync(client, address, cancel);
        var network = settings.Current.Spam.HasRules ? SignUps.NetworkOf(client) : 0;
        var appliesAnyway = rules.NeedsAddress || settings.Current.SignUp == SignUpPolicy.Approval;
        return Rows;

        IEnumerable<NewRow> Rows(Func<Guid> next, Guid account)
        {
            yield return new NewRow(next(), CoreTables.SignUp, [account, network, (int)verdict]);
            if (verdict != Verdict.Clean && !appliesAnyway)
                yield return new NewDecision(next(), account, DecisionProperty.Role, Roles.Reader, account, "");
        }
    }
}
