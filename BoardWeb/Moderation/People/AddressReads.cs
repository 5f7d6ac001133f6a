using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;

namespace Connect.BoardWeb.Moderation.People;

/// <summary>Logs that an administrator gets a person's email address through a token that they have made for that person.</summary>
public sealed class AddressReads(DecisionReader decisions, WriteBatcher writes, TimeProvider time)
{
    private const string Reason = "with an API token";

    /// <summary>One entry stands for all reads within this time, so that a program which polls does not fill the log. 1 hour.</summary>
    private static readonly TimeSpan OneEntry = TimeSpan.FromHours(1);

    /// <summary>Call it before the user gets the address of their own account.</summary>
    public async Task LogAsync(ClaimsPrincipal user, CancellationToken cancel)
    {
        if (!Identity.IsDelegated(user) || Identity.GiverOf(user) is not { } giver)
            return;
        var (account, now) = (Identity.AccountOf(user)!.Value, time.GetUtcNow());
        var earlier = await decisions.HistoryAsync(account, StaffProperty.AddressShown, cancel);
        if (!earlier.Exists(d => d is { Reason: Reason, IsImported: false } && d.ById == giver && (now - d.At).Duration() < OneEntry))
            await writes.WriteAsync(new(next => [new NewDecision(next(), account, StaffProperty.AddressShown, "", giver, Reason)]));
    }
}
