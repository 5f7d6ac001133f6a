using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Triage;

/// <summary>Shows the choices of an <see cref="ITopicMenu"/> for one or more topics, and saves one. The burst of its limit is a page of a
/// list with three changes in each row.</summary>
[Authorize]
[RateLimit("triage", burst: 3 * TopicReader.PageSize, everySeconds: 1)]
public sealed class TriageModel(IEnumerable<ITopicMenu> menus, TopicReader reader, IEnumerable<ITopicPart> parts, WriteBatcher writes)
    : BoardPage
{
    /// <summary>A reason names this many of its topics, so that the message stays readable.</summary>
    private const int MaxNamed = 3;

    /// <summary>An <see cref="ITopicMenu.Name"/>.</summary>
    [BindProperty(SupportsGet = true)]
    public string? Menu { get; set; }

    [BindProperty(SupportsGet = true)]
    public List<Guid> Selected { get; set; } = [];

    /// <summary>The typed text, which narrows the choices.</summary>
    [BindProperty(SupportsGet = true)]
    public string? Q { get; set; }

    [BindProperty(SupportsGet = true)]
    public string? Back { get; set; }

    public ITopicMenu Opened { get; private set; } = null!;

    /// <summary>Those of <see cref="Selected"/> that the user can see.</summary>
    public IReadOnlyList<TopicView> Topics { get; private set; } = [];

    public List<MenuChoice> Choices { get; private set; } = [];

    public string Return => SafeReturn(Back ?? (Topics is [var only] ? $"/t/{only.Id}" : null));

    /// <summary>What both forms of the page send again.</summary>
    public IEnumerable<KeyValuePair<string, string?>> Parameters =>
        [
            new("menu", Opened.Name),
            .. Topics.Select(topic => new KeyValuePair<string, string?>("selected", $"{topic.Id}")),
            new("back", Return),
        ];

    public string Address => $"/triage{QueryString.Create(Parameters.Append(new("q", Q)))}";

    public async Task<IActionResult> OnGetAsync(CancellationToken cancel) =>
        await LoadChoicesAsync(cancel) is { } refusal ? ErrorPage(refusal) : Page();

    /// <summary>Changes each topic on its own, so one that is refused does not stop the others. A form with checkboxes sends neither value,
    /// and gets the choices.</summary>
    public async Task<IActionResult> OnPostAsync(string? give, string? take, CancellationToken cancel)
    {
        if ((give ?? take) is not { } value || WhyNotSelection() is not null)
            return await OnGetAsync(cancel);
        var (user, done) = (User, WriteProgress.Count(Topics.Count));
        var outcomes = await Task.WhenAll(Topics.Select(ChooseAsync));
        var refused = Topics.Zip(outcomes).Where(each => each.Second.Refusal is not null).ToList();
        if (done.Done > 0)
        {
            // The position and the copies of an empty write include all earlier ones.
            var written = outcomes is [{ Result: { } result }] ? result : await writes.WriteAsync(Write.Nothing);
            if (done.Done == Selected.Count)
                return Written(Return, written);
            Remember(written);
        }
        var refusal = RefusalOf(refused.ConvertAll(each => (each.First.Title, each.Second.Refusal!)), done.Done);
        return await LoadChoicesAsync(cancel) is null ? Refused(refusal) : ErrorPage(refusal);

        async Task<Outcome> ChooseAsync(TopicView topic)
        {
            var outcome = await Outcome.OfAsync(false, () => Opened.ChooseAsync(topic, value, give is null, user, cancel));
            if (outcome.Refusal is null)
                done.Add();
            return outcome;
        }
    }

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        Selected = [.. Selected.Distinct()];
        if (menus.FirstOrDefault(menu => menu.Name == Menu) is not { } opened)
            return false;
        Opened = opened;
        if (WhyNotSelection() is not null)
            return true;
        Topics = await parts.DescribeAsync(await reader.FindAsync(Selected, User, cancel), cancel);
        return Topics.Count > 0;
    }

    private Refusal? WhyNotSelection() =>
        Selected.Count is 0 or > Selections.MaxIds ? Refusal.Invalid("", T["Selection.Size", Selections.MaxIds]) : null;

    /// <returns>The reason if the user gets the menu for none of the topics.</returns>
    private async Task<Refusal?> LoadChoicesAsync(CancellationToken cancel)
    {
        if (Topics.Where(topic => Opened.WhyNot(topic, User) is null).ToList() is not [_, ..] open)
            return WhyNotSelection() ?? Opened.WhyNot(Topics[0], User);
        Choices = await Opened.ChoicesAsync(open, Q?.Trim() ?? "", User, cancel);
        return null;
    }

    private Refusal RefusalOf(List<(string Title, Refusal Why)> refused, int changed)
    {
        if (Selected.Count == 1)
            return refused[0].Why;
        List<string> lines = [T["Triage.NotAll", Selected.Count - changed, Selected.Count]];
        foreach (var same in refused.GroupBy(each => each.Why.Reason, each => each.Title))
        {
            var titles = same.Take(MaxNamed).Select(title => T["Triage.Title", title]);
            lines.Add($"{string.Join(", ", same.Count() > MaxNamed ? titles.Append("…") : titles)}: {same.Key}");
        }
        if (Topics.Count < Selected.Count)
            lines.Add(T.Count("Triage.Missing", Selected.Count - Topics.Count));
        var status = changed == 0 && refused is [var first, ..] ? first.Why.Status : StatusCodes.Status409Conflict;
        return new(status, string.Join(' ', lines));
    }
}
