using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Moderation.Spam;
using Connect.BoardWeb.Publishing;
using Microsoft.AspNetCore.Html;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Moderation;

/// <summary>The moderation queue: posts that are held for review and reported posts, oldest first.</summary>
[Needs(nameof(Right.ReadQueue))]
public sealed class ModerationModel(
    PostReview approvals,
    Reports reports,
    ReportCopies copies,
    PostReader posts,
    TopicReader topics,
    Selections selections,
    DecisionReader decisions,
    ModerationBacklog backlog,
    BoardDatabase database
) : SelectionPage
{
    /// <summary>The maximum number of listed people that wait for approval.</summary>
    private const int MaxNewPeople = 200;

    /// <summary>The length of a text in the list of a wave, in characters.</summary>
    private const int BeginningLength = 1000;

    public IReadOnlyList<Wave> Waves { get; private set; } = [];

    /// <summary>The decisions with which new people became readers until a moderator approves them, oldest first.</summary>
    public IReadOnlyList<Decision> NewPeople { get; private set; } = [];

    public IReadOnlyList<HeldPost> Waiting { get; private set; } = [];

    public IReadOnlyList<HeldPost> HeldByReports { get; private set; } = [];

    public IReadOnlyList<(PostView Post, IReadOnlyList<Report> Reports)> Queue { get; private set; } = [];

    /// <summary>The open reports of the posts in <see cref="Waves"/>, by post. They are not in <see cref="Queue"/>.</summary>
    public Dictionary<Guid, IReadOnlyList<Report>> ReportsInWaves { get; private set; } = [];

    /// <summary>The topics of the reported posts.</summary>
    public IReadOnlyDictionary<Guid, TopicView> Topics { get; private set; } = new Dictionary<Guid, TopicView>();

    /// <summary>What was reported, by report.</summary>
    public Dictionary<Guid, ReportedPost> Copies { get; private set; } = [];

    /// <summary>One of the lists is full, so later entries may wait.</summary>
    public bool HasMore { get; private set; }

    [BindProperty]
    public Guid Post { get; set; }

    public static IHtmlContent LinkTo(Decision application) =>
        new HtmlFormattableString("<a href=\"/u/{0}#approve\" dir=\"auto\">{1}</a>", application.Subject, application.By);

    /// <summary>As it was typed, so that the addresses of links show.</summary>
    public static string BeginningOf(PostView post) => UserText.Cut(UserText.OneLine(post.Source), BeginningLength);

    /// <summary>The copy as plain text; null if the queue shows all of it anyway.</summary>
    /// <param name="title">The present one of the topic.</param>
    public static string? TextOf(ReportedPost copy, PostView post, string? title) =>
        (copy.Author, copy.Title, copy.Body, copy.Details) == (post.Author, title, post.Body, "")
            ? null
            : $"{copy.Title}\n\n{copy.Body}\n\n{copy.Details}".Trim();

    public Task OnGetAsync(CancellationToken cancel) => LoadAsync(cancel);

    public Task<IActionResult> OnPostSelectionAsync(CancellationToken cancel) => ActAsync(cancel);

    public Task<IActionResult> OnPostWaveAsync(CancellationToken cancel) => ActAsync(cancel, isWave: true);

    protected override async Task<bool> LoadAsync(CancellationToken cancel)
    {
        var applicants = (await backlog.CurrentAsync(User, cancel)).Applicants.MayInclude("d.subject_id");
        NewPeople = await database.ReadAsync(c => decisions.ReadersByChoice(c, applicants, MaxNewPeople), cancel);
        Waiting = await approvals.ListAsync(User, cancel);
        if (Waiting.Count > 0)
            Waves = await HttpContext.RequestServices.GetRequiredService<Waves>().FindAsync(User, cancel);
        // They are listed only in their wave, and leave room in the queue for other posts.
        List<Guid> folded = [.. Waves.SelectMany(wave => wave.Held)];
        if (folded.Count > 0)
            Waiting = await approvals.ListAsync(User, cancel, folded);
        var open = (await reports.OpenAsync(User, cancel)).GroupBy(r => r.Post).ToList();
        HasMore = Math.Max(Waiting.Count, open.Sum(ofPost => ofPost.Count())) >= Undecided.MaxCounted || NewPeople.Count >= MaxNewPeople;
        var found = await posts.FindAsync([.. open.Select(g => g.Key)], User, cancel);
        // A report can arrive before its post.
        Topics = (await topics.FindAsync([.. found.Values.Select(p => p.Topic).Distinct()], User, cancel)).ToDictionary(t => t.Id);
        Queue = [.. open.Where(g => found.ContainsKey(g.Key)).Select(g => (found[g.Key], (IReadOnlyList<Report>)[.. g]))];
        Copies = await copies.OfAsync([.. Queue.SelectMany(item => item.Reports, (_, report) => report.Id)], cancel);
        var inWaves = Waves.SelectMany(wave => wave.Listed, (_, listed) => listed.Post.Id).ToHashSet();
        ReportsInWaves = Queue.Where(item => inWaves.Contains(item.Post.Id)).ToDictionary(item => item.Post.Id, item => item.Reports);
        Queue = [.. Queue.Where(item => !inWaves.Contains(item.Post.Id))];
        // A post that its reports have held is listed once, with them.
        HeldByReports =
        [
            .. Waiting.Where(held => Queue.Any(item => item.Post.Id == held.Post.Id) && held.Post.Approval?.Value == Approval.OfReports),
        ];
        Actions =
        [
            .. Waiting.Count > 0 ? new[] { SelectionAction.Approve, SelectionAction.Reject } : [],
            .. Queue.Count > 0 ? new[] { SelectionAction.Close } : [],
            SelectionAction.Delete,
            .. User.May(Right.Ban) ? new[] { SelectionAction.RemoveAuthors } : [],
        ];
        return true;
    }

    /// <summary>Approves or rejects a post, with its topic if it is the first post.</summary>
    public async Task<IActionResult> OnPostApproveAsync(string? act, bool overrule, CancellationToken cancel) =>
        act is "approve" or "reject"
            ? WrittenOrErrorPage("/moderation", await approvals.DecideAsync(Post, act == "approve", User, Reason, cancel, overrule))
            : BadRequest();

    /// <summary>Closes the reports of a post, and deletes the post if requested.</summary>
    public async Task<IActionResult> OnPostAsync(string? act, CancellationToken cancel)
    {
        var action = act == "delete" ? SelectionAction.Delete : SelectionAction.Close;
        var outcome = await selections.ActAsync(User, new(action, [Post], Reason, null, false), cancel);
        // The id is a hidden field. A missing post and one that this user cannot moderate both get 403.
        return outcome.Refusal is { Errors: [("ids", var why)] } ? Refused(why) : WrittenOrErrorPage("/moderation", outcome);
    }
}
