using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Moderation.People;

/// <summary>Finds people by any word of their names. Authors of imported emails are left out until they take over their account, because
/// they may have written only to a private list.</summary>
internal sealed class PeopleInSearch(MemberDirectory members, AccountReader accounts, TimeProvider time) : INameSource
{
    /// <summary>The accounts of one query, and of one search. Further ones are read only in place of those that are left out.</summary>
    private const int ReadAtOnce = 20,
        MaxRead = 200;

    public async Task<IEnumerable<FoundName>> CandidatesAsync(SearchQuery query, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (await members.SoonAsync(cancel) is not { } table)
            return Listed(await accounts.NamedLikeAsync(query.Text, ReadAtOnce, cancel));
        var found = new List<FoundName>();
        foreach (var some in table.WithWords([.. query.Wanted.Select(KeysOf)], MaxRead).Chunk(ReadAtOnce))
            if (found.Count < ReadAtOnce)
                found.AddRange(NameSearch.Matching(query, Listed(await accounts.FindAsync(some, cancel))));
        return found.Take(ReadAtOnce);

        List<FoundName> Listed(IEnumerable<AccountView> all) =>
            [
                .. all.Where(a => IsListed(a, query))
                    .Select(a => new FoundName("person", a.Name, $"/u/{a.Id}", T["SearchIs.Person"]) { Face = a.Id }),
            ];
    }

    private static string[] KeysOf(SearchTerm term) =>
        [.. term.Alternatives.Prepend(term).Select(spelling => AccountName.KeyOf(string.Join(' ', spelling.Words)))];

    /// <remarks>The name of a spammer must not stand above all posts that share a word with it.</remarks>
    private bool IsListed(AccountView account, SearchQuery query) =>
        account is { IsClosed: false, IsUnclaimed: false, MergedInto: null }
        && !account.IsRemovedAt(time.GetUtcNow())
        && (Standings.IsSuggested(account, time.GetUtcNow()) || AccountName.KeyOf(account.Name) == AccountName.KeyOf(query.Text));
}
