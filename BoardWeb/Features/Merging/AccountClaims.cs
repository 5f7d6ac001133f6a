using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Accounts.External;
using Connect.BoardWeb.Accounts.TwoFactor;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Reading.Notifications;
using Dapper;

namespace Connect.BoardWeb.Features.Merging;

/// <summary>Proves that another account is one's own: by its name and password, or by a reset code.</summary>
/// <param name="Name">The name or email address with which it signs in.</param>
/// <param name="Code">From a reset link or from an administrator. The link itself is accepted too.</param>
public sealed record AccountClaim(string? Name = null, string? Password = null, string? Code = null);

/// <summary>Lets people merge another account of theirs into the one that they use.</summary>
public sealed class AccountClaims(
    AccountReader accounts,
    Registration registration,
    PasswordResets resets,
    SecondFactors factors,
    AccountMerging merging,
    BoardDatabase database,
    WriteBatcher writes
)
{
    /// <summary>The number of conversations in one transaction.</summary>
    private const int JoinedAtOnce = 100;

    /// <inheritdoc cref="Passwords.VerifyAsync" path="/exception"/>
    public async Task<Outcome> ClaimAsync(HttpContext context, AccountClaim claim, DateTimeOffset now)
    {
        var cancel = context.RequestAborted;
        var me = await accounts.FindAsync(Identity.AccountOf(context.User)!.Value, cancel) ?? throw new NotArrivedException();
        var code = claim.Code?.Split("code=")[^1].Trim() ?? "";
        if (await ProvenAsync(claim, code, context.Request, cancel) is not var (other, isOwnProof))
            return Refusal.Invalid("", code.Length > 0 ? T["ResetCodeInvalid"] : T["SignInWrong"]);
        // Otherwise a banned person would get their conversations back, and a password would do more than at a sign-in.
        if (Standings.Of(other, now).IsExpelled())
            return Refusal.Conflict(T["Merging.Excluded"]);
        if (isOwnProof && other.Link == ProviderLink.Present)
            return Refusal.Conflict(T["Ours.LinkedAlready"]);
        if (isOwnProof && await factors.OfAsync(other.Id, cancel) is not null)
            return Refusal.Conflict(T["Merging.SecondFactor"]);
        using var acting = (ActorScope.Current with { Claimed = other.Id }).Begin();
        if (await merging.SaveAsync(other, me, me.Id, "", cancel) is { Refusal: { } refusal })
            return refusal;
        if (isOwnProof)
            await JoinAsync(other.Id, me.Id, cancel);
        // This ends the code, so it comes last. If an earlier step fails, the code can be used again.
        return await merging.SaveClaimAsync(other.Id, me.Id, isOwnProof, cancel);
    }

    /// <returns><c>IsOwnProof</c> is false for a code that an administrator has seen.</returns>
    private async Task<(AccountView Account, bool IsOwnProof)?> ProvenAsync(
        AccountClaim claim,
        string code,
        HttpRequest request,
        CancellationToken cancel
    )
    {
        if (code.Length > 0)
            return await resets.OwnerAsync(code, cancel) is var (owner, _, isMailed) ? (owner, isMailed) : null;
        if (claim is not { Name: { Length: > 0 } name, Password: { Length: > 0 } password })
            return null;
        return await registration.SignInAsync(name, password, request, cancel) is { } account ? (account, true) : null;
    }

    /// <summary>Adds the person to the conversations of their other account, as that account could do itself.</summary>
    private async Task JoinAsync(Guid other, Guid me, CancellationToken cancel)
    {
        var sql = $"""
            SELECT p.topic_id, p.account_id = @me AS is_me, p.present FROM participant p
            WHERE p.account_id IN (@other, @me) AND {RowOrder.Participants.IsLatest("p")}
            """;
        var rows = await database.ReadAsync(
            c => c.Query<(byte[] Topic, bool IsMe, bool IsPresent)>(sql, new { other = Ids.Bytes(other), me = Ids.Bytes(me) }),
            cancel
        );
        var present = rows.Where(row => row.IsPresent).ToLookup(row => row.IsMe, row => Ids.Of(row.Topic));
        foreach (var some in present[false].Except(present[true]).Chunk(JoinedAtOnce))
            await writes.WriteAsync(
                new(next =>
                    [
                        .. some.Select(topic => new NewParticipant(next(), topic, me, true, other)),
                        .. some.Select(topic => new NewNotificationLevel(next(), me, topic, NotificationLevel.Joined)),
                    ]
                )
            );
    }
}
