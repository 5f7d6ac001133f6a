using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages.Triage;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>Assigns ideas and requests. On a large board many names begin alike, so the staff comes before other people.</summary>
public sealed class AssigneeMenu(IdeaWriter writer, AccountReader accounts, BoardDatabase database, DecisionReader decisions) : ITopicMenu
{
    /// <summary>So many people fit into the menu.</summary>
    private const int MaxPeople = 8;

    public string Name => "assignee";

    public char Key => 'a';

    public string Title => T["Ideas.Assign"];

    public Refusal? WhyNot(TopicView topic, ClaimsPrincipal user)
    {
        if (!user.May(IdeaKinds.Triage, topic) || topic.IsConversation)
            return Refusal.Forbidden(T["Ideas.OnlyModeratorsAssign"]);
        return Idea.Of(topic) is null ? IdeaWriter.OtherChannel : null;
    }

    public async Task<List<MenuChoice>> ChoicesAsync(
        IReadOnlyList<TopicView> topics,
        string typed,
        ClaimsPrincipal user,
        CancellationToken cancel
    )
    {
        var me = Identity.AccountOf(user)!.Value;
        var assigned = topics.Select(topic => Idea.Of(topic)?.Assignee?.Id).Distinct().ToList();
        List<MenuChoice> people =
        [
            .. from person in await PeopleAsync(typed, me, cancel)
            select new MenuChoice($"{person.Id}", person.UniqueName) { Person = person.Id, IsCurrent = IsAssignee(person.Id) },
        ];
        MenuChoice[] mine = [new($"{me}", T["Ideas.AssignToMe"]) { IsCurrent = IsAssignee(me) }];
        MenuChoice[] nobody = assigned is [null] ? [] : [new("nobody", T["Ideas.Unassigned"]) { Takes = true }];
        if (typed.Length == 0)
            return [.. mine, .. nobody, .. people];
        if (typed.Equals("me", StringComparison.OrdinalIgnoreCase))
            return [.. mine, .. people];
        // Enter must not assign a topic to somebody whom the text does not name.
        people.AddRange(nobody.Where(choice => choice.Text.StartsWith(typed, StringComparison.OrdinalIgnoreCase)));
        return people.Count > 0 || mine[0].Text.Split(' ').Contains(typed, StringComparer.OrdinalIgnoreCase) ? [.. people, .. mine] : [];

        bool IsAssignee(Guid person) => assigned is [var only] && only == person;
    }

    public Task<Outcome> ChooseAsync(TopicView topic, string value, bool takes, ClaimsPrincipal user, CancellationToken cancel) =>
        writer.ChangeAsync(user, topic.Id, null, takes ? "" : value, cancel);

    /// <summary>Without a text, the other members of the staff. A whole name comes first.</summary>
    private async Task<IEnumerable<AccountView>> PeopleAsync(string typed, Guid me, CancellationToken cancel)
    {
        var name = typed.TrimStart('@');
        var key = AccountName.KeyOf(name);
        if (key.Length == 0 && typed.Length > 0)
            return [];
        var staff = await database.ReadAsync(c => decisions.WithRole(c, Roles.Moderator, Roles.Administrator), cancel);
        var known = await accounts.FindAsync([.. typed.Length == 0 ? staff.Except([me]) : staff.Union([me])], cancel);
        var others = typed.Length == 0 ? [] : await accounts.NamedLikeAsync(name, MaxPeople, cancel);
        return known
            .Where(person => AccountName.KeyOf(person.Name).StartsWith(key, StringComparison.Ordinal))
            .OrderBy(person => person.Name, StringComparer.OrdinalIgnoreCase)
            .UnionBy(others, person => person.Id)
            .Where(person => person is { IsClosed: false, IsUnclaimed: false, MergedInto: null })
            .OrderByDescending(person => AccountName.KeyOf(person.Name) == key)
            .Take(MaxPeople);
    }
}
