using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Posts;

namespace Connect.BoardWeb.Moderation.People;

/// <summary>Warnings are decisions that take no right away. The person gets a notification, and sees them on their profile.</summary>
public sealed class PersonWarnings(DecisionReader reader, DecisionWriter writer, MergedAccounts merged, TimeProvider time)
{
    /// <summary>The same warning within this time is a form that was sent twice. 1 minute.</summary>
    private static readonly TimeSpan RepeatedWithin = TimeSpan.FromMinutes(1);

    /// <summary>Those that were not withdrawn, the oldest first. Empty except for the person and moderators.</summary>
    public async Task<List<Decision>> OfAsync(ClaimsPrincipal user, AccountView person, CancellationToken cancel)
    {
        var mayRead = user.May(Right.ReadRecords) || Identity.AccountOf(user) == person.Id;
        if (!mayRead || person.IsClosed)
            return [];
        List<Decision> all = [];
        foreach (var account in merged.WithParts(person.Id, isPrivate: !user.May(Right.ReadRecords)))
            if (account != person.Id || person.State[StaffProperty.Warned] is not null)
                all.AddRange(await reader.HistoryAsync(account, StaffProperty.Warned, cancel));
        var withdrawn = all.Select(d => d.Value).ToHashSet();
        return [.. all.Where(d => d.Value.Length == 0 && !withdrawn.Contains(DecisionProperty.IdText(d.Id))).OrderBy(d => d.Id)];
    }

    public async Task<Outcome> WarnAsync(ClaimsPrincipal user, AccountView person, string? text)
    {
        if (WhyNot(user, person) is { } refusal)
            return refusal;
        if (UserText.IsInvisible(text))
            return Refusal.Invalid("reason", T["Panel.WarningMissing"]);
        var isRepeated =
            person.State[StaffProperty.Warned] is { Value.Length: 0 } last
            && last.Reason == text
            && time.GetUtcNow() - last.At < RepeatedWithin;
        return await writer.SaveAsync(user, text, isRepeated ? [] : [new(person.Id, StaffProperty.Warned, "")]);
    }

    /// <summary>Repeating a call changes nothing.</summary>
    public async Task<Outcome> WithdrawAsync(ClaimsPrincipal user, AccountView person, Guid warning, CancellationToken cancel)
    {
        if (WhyNot(user, person) is { } refusal)
            return refusal;
        var (found, value) = ((await OfAsync(user, person, cancel)).Find(d => d.Id == warning), DecisionProperty.IdText(warning));
        return await writer.SaveAsync(user, null, found is null ? [] : [new(found.Subject, StaffProperty.Warned, value)]);
    }

    private static Refusal? WhyNot(ClaimsPrincipal user, AccountView person) =>
        person switch
        {
            _ when !user.May(Right.Ban, person) => Refusal.Forbidden(T["ReadOnlyNotAllowed"]),
            { IsClosed: true } => Refusal.Forbidden(T["Closing.IsClosed"]),
            _ => null,
        };
}
