using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Moderation.Spam;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Profiles;

/// <summary>A change of a profile. Null keeps a field.</summary>
/// <param name="About">One paragraph of plain text; empty removes it.</param>
/// <param name="Reason">For the moderation log.</param>
public sealed record ProfileChange(string? Name = null, string? About = null, string? Reason = null);

/// <summary>Changes names and the texts of profiles. Pages and the API share these rules.</summary>
public sealed class ProfileWriter(
    AccountReader accounts,
    DecisionReader decisions,
    ReviewPolicy review,
    BlockedIdentities blocked,
    WriteBatcher writes,
    ChangeFeed feed,
    TimeProvider time
)
{
    /// <summary>In characters. The value of a decision has 400.</summary>
    public const int MaxAbout = BoardLimits.MaxValue;

    /// <summary>How often people can change their own name in <see cref="RenameDays"/>. Each name stays theirs.</summary>
    public const int MaxRenames = 3,
        RenameDays = 30;

    /// <summary>People change their own profile, and moderators those of the people whom they can ban.</summary>
    public static bool MayChange(ClaimsPrincipal user, AccountView account) => !account.IsClosed && user.May(Right.EditProfile, account);

    /// <summary>Repeating a call changes nothing.</summary>
    /// <exception cref="NodeBusyException">The node accepts no writes.</exception>
    public async Task<Outcome> ChangeAsync(ClaimsPrincipal user, AccountView account, ProfileChange change, CancellationToken cancel)
    {
        if (!MayChange(user, account))
            return Refusal.Forbidden(T["Profile.NotYours"]);
        var name = Unless(change.Name?.Trim(), account.Name);
        var about = Unless(
            change.About?.ReplaceLineEndings(" ").Replace('\t', ' ').Trim(),
            account.State.Text(DecisionProperty.About) ?? ""
        );
        // Otherwise a rewind of the moderator who has removed the text would bring it back.
        if (
            change.About is ""
            && Identity.AccountOf(user) == account.Id
            && account.State[DecisionProperty.About] is { } last
            && last.ById != account.Id
        )
            about = "";
        if (name is not null && writes.Closed is { } why)
            throw new NodeBusyException(why);
        var refusal = Refusal.OfFields(
            ("name", name is null ? null : AccountName.Fault(name) ?? await FaultAsync(user, name, default, cancel)),
            ("about", about is null ? null : AboutFault(about) ?? await FaultAsync(user, about, ReviewPolicy.OnBoard(), cancel)),
            ("reason", PostRules.Reason(change.Reason))
        );
        if ((refusal ?? (name is null ? null : await WhyNotRenameAsync(user, account, name, cancel))) is { } refused)
            return refused;
        if (name is null && about is null)
            return await writes.WriteAsync(Write.Nothing);

        // Everywhere, so that nobody can sign up with the name on another node afterwards.
        var result = await writes.WriteAsync(new(next => [.. Rows(next)]) { Everywhere = name is not null });
        await feed.LatestAsync(cancel);
        return result;

        IEnumerable<NewRow> Rows(Func<Guid> next)
        {
            var (by, reason) = (Identity.AccountOf(user)!.Value, change.Reason ?? "");
            if (about is not null)
                yield return new NewDecision(next(), account.Id, DecisionProperty.About, about, by, reason);
            if (name is not null)
                yield return new NewDecision(next(), account.Id, DecisionProperty.Name, NameQueries.ValueOf(name), by, reason);
        }
    }

    /// <summary>Oldest first. A closed account has none.</summary>
    public async Task<List<string>> EarlierNamesAsync(AccountView account, CancellationToken cancel)
    {
        if (account.IsClosed || account.State[DecisionProperty.Name] is null)
            return [];
        var later = await decisions.HistoryAsync(account.Id, DecisionProperty.Name, cancel);
        return [.. later.Select(decision => NameQueries.NameIn(decision.Value)).Prepend(account.FirstName).Except([account.Name])];
    }

    private static string? Unless(string? wanted, string current) => wanted == current ? null : wanted;

    private static string? AboutFault(string about) =>
        about switch
        {
            { Length: > MaxAbout } => T["Profile.AboutTooLong", MaxAbout, about.Length],
            _ when about.Any(char.IsControl) || about != UserText.ForXml(about) => T["Profile.AboutControl"],
            _ => null,
        };

    private Task<string?> FaultAsync(ClaimsPrincipal user, string text, TextPlace place, CancellationToken cancel) =>
        review.FaultAsync(user, text, place, cancel, word => T["Profile.WordRefused", word]);

    private async Task<Refusal?> WhyNotRenameAsync(ClaimsPrincipal user, AccountView account, string name, CancellationToken cancel)
    {
        var isOther = AccountName.KeyOf(name) != AccountName.KeyOf(account.Name);
        if (
            (await accounts.NamedAsync(name, cancel) is [var owner, ..] && owner.Id != account.Id)
            || (isOther && await accounts.GroupNamedAsync(name, cancel) is not null)
        )
            return new(StatusCodes.Status409Conflict, [("name", T["NameTaken"])]);
        if (await blocked.HolderOfNameAsync(name, cancel) is not null)
            return new(StatusCodes.Status409Conflict, [("name", T["NameTaken"])]);
        if (user.May(Right.SkipLimits))
            return null;
        var earlier = await decisions.HistoryAsync(account.Id, DecisionProperty.Name, cancel);
        var own = earlier.FindAll(decision => decision.ById == account.Id);
        if (own.Count < MaxRenames || own[^MaxRenames].At.AddDays(RenameDays) is var free && free <= time.GetUtcNow())
            return null;
        var message = T["Profile.TooManyNames", MaxRenames, RenameDays, $"{Times.Format(free)} UTC"];
        return new(StatusCodes.Status429TooManyRequests, [("name", message)], free - time.GetUtcNow());
    }
}
