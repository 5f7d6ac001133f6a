using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Reading.Lists;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>A person in a list.</summary>
/// <param name="Posts">The number of posts during the last seven days; 0 if it was not counted.</param>
public sealed record ListedPerson(AccountView Account, int Posts);

/// <summary>The people of the board: who posted most this week, the newest members, and a search by name.</summary>
[GuestPage]
public sealed class PeopleModel(AccountReader accounts, WeekActivity week, BoardOverviewReader overview) : BoardPage
{
    private const int MaxFound = 100,
        MaxNewest = 24;

    /// <summary>The beginning of a name; null shows the active and the newest people.</summary>
    [BindProperty(SupportsGet = true)]
    public string? Q { get; set; }

    public BoardOverview Overview { get; private set; } = null!;

    public IReadOnlyList<(string Title, IReadOnlyList<ListedPerson> People)> Groups { get; private set; } = [];

    public async Task OnGetAsync(CancellationToken cancel)
    {
        Overview = await overview.ReadAsync(User, cancel);
        if (Q?.Trim() is { Length: > 0 } name)
        {
            Groups = [(T["PeopleFound", name], Listed(await accounts.NamedLikeAsync(name, MaxFound, cancel)))];
            return;
        }
        var active = (await week.PeopleAsync(cancel)).ToDictionary(p => p.Id, p => p.Posts);
        var newest = Listed(await accounts.NewestAsync(MaxNewest, cancel));
        IReadOnlyList<ListedPerson> people =
        [
            .. (await accounts.FindAsync([.. active.Keys], cancel))
                .Where(a => !a.IsClosed && a.MergedInto is null)
                .Select(a => new ListedPerson(a, active[a.Id])),
        ];
        Groups = people.Count == 0 ? [(T["NewestMembers"], newest)] : [(T["ActiveThisWeek"], people), (T["NewestMembers"], newest)];
    }

    private static IReadOnlyList<ListedPerson> Listed(IReadOnlyList<AccountView> found) => [.. found.Select(a => new ListedPerson(a, 0))];
}
