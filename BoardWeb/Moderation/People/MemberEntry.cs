using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Accounts.External;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Reading.Search;
using Connect.Node.Database;

namespace Connect.BoardWeb.Moderation.People;

/// <summary>A member in the <see cref="MemberTable"/>.</summary>
/// <param name="Visit">As in <see cref="StoredMember"/>.</param>
/// <param name="Words">The keys of all their names, also without accents, from the beginning of each word on, sorted.</param>
/// <param name="Lists">Their groups, their role, and each standing that they have at some time, if it <see cref="HasList"/>.</param>
/// <param name="Decided">What decides their role and standing; null for an ordinary member.</param>
public sealed record MemberEntry(Guid Id, long Visit, string[] Words, object[] Lists, AccountView? Decided)
{
    public (long Visit, Guid Id) Place => (Visit, Id);

    public string Role => Decided?.Role ?? Roles.Member;

    /// <summary>False for the role and the standing that most people have.</summary>
    public static bool HasList(object key) => key is not (Roles.Member or Standing.Member);

    /// <summary>Null if the account is closed, or if its id is not valid.</summary>
    public static MemberEntry? Of(StoredMember stored, IEnumerable<Guid> groups, ProviderLink link = ProviderLink.NotNeeded)
    {
        var decisions = RowOrder.LatestFirst(stored.Decisions, d => d.Id).ToList();
        var account = new AccountView(stored.Id, stored.Name, null, new(decisions.DistinctBy(d => d.Property)))
        {
            Link = link,
            RoleHistory = [.. decisions.Where(d => d.Property == DecisionProperty.Role).Reverse()],
        };
        if (account.IsClosed || stored.Id < ValidId.First || stored.Id > ValidId.Last)
            return null;
        DateTimeOffset[] times = [DateTimeOffset.MinValue, account.BannedUntil ?? DateTimeOffset.MinValue, DateTimeOffset.MaxValue];
        List<object> decided = [account.Role, .. times.Select(time => (object)Standings.Of(account, time)).Distinct()];
        if (account.State.Text(AccountProperty.Merged) is not null)
            decided.Add(Standing.Merged);
        decided.RemoveAll(key => !HasList(key));
        var names = decisions.Where(d => d.Property == DecisionProperty.Name).Select(d => NameQueries.NameIn(d.Value)).Append(stored.Name);
        return new(
            stored.Id,
            stored.Visit,
            [.. names.SelectMany(SpellingsOf).Select(AccountName.KeyOf).SelectMany(WordsOf).Distinct().Order(StringComparer.Ordinal)],
            [.. decided, .. groups.Cast<object>()],
            decided.Count == 0 ? null : account
        );
    }

    /// <summary>The first of <see cref="Words"/> that begins like this; null if none does.</summary>
    public string? WordWith(string key) => Array.Find(Words, word => word.StartsWith(key, StringComparison.Ordinal));

    private static string[] SpellingsOf(string name) => [name, SearchWords.Joined(SearchWords.Of(name))];

    private static IEnumerable<string> WordsOf(string key) =>
        Enumerable.Range(0, key.Length).Where(i => i == 0 || !char.IsLetterOrDigit(key[i - 1])).Select(i => key[i..]);
}
