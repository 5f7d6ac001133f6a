using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Moderation.People;
using Connect.BoardWeb.Pages.Accounts;
using Connect.Node.Mail;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.RazorPages;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>The list of all members, with the panel of one of them. Administrators search faster than they may post.</summary>
[Needs(nameof(Right.ListMembers))]
[RateLimit("members", burst: 60, everySeconds: 1)]
public sealed class AdminMembersModel(
    MemberDirectory directory,
    MemberListing listing,
    MemberAddresses addresses,
    MemberExport export,
    AccountReader accounts,
    IEnumerable<IMemberActions> offers,
    TimeProvider time
) : BoardPage
{
    public const int PageSize = 50;

    public MemberQuery Query { get; private set; } = null!;

    /// <summary>The number of all members.</summary>
    public int Total { get; private set; }

    public IReadOnlyList<ListedMember> Members { get; private set; } = [];

    /// <summary>Null on the last page.</summary>
    public MemberQuery? Next { get; private set; }

    public PersonPanel? Panel { get; private set; }

    /// <summary>The email address that was searched for. It is part of no link.</summary>
    public string? TypedAddress { get; private set; }

    public IEnumerable<MemberAction> Actions => offers.SelectMany(offer => offer.All);

    /// <summary>What an action on the selection has done; null if there was none.</summary>
    public (string Title, int Done, IReadOnlyList<(string Name, string Why)> Skipped)? Result { get; private set; }

    /// <summary>The error of the form that was sent.</summary>
    public string? Fault { get; private set; }

    [BindProperty]
    public List<Guid> Selected { get; set; } = [];

    /// <summary>The <see cref="MemberAction.Name"/>.</summary>
    [BindProperty]
    public string? Act { get; set; }

    [BindProperty]
    public int? Days { get; set; }

    [BindProperty]
    public string? Reason { get; set; }

    protected override bool AllowsReadOnlyUsers => Request.Query["handler"] == "search";

    public async Task<IActionResult> OnGetAsync(CancellationToken cancel) => await ListAsync(null, cancel);

    /// <summary>The form is posted, so that an email address gets into no URL, and its search can be logged.</summary>
    public async Task<IActionResult> OnPostSearchAsync(CancellationToken cancel)
    {
        var wanted = MemberQuery.Of(name => Request.HasFormContentType ? Request.Form[name].FirstOrDefault() : null);
        if (!wanted.Filter.Name.Contains('@', StringComparison.Ordinal))
            return LocalRedirect(wanted.Address);
        if (User.WhyBarred(Right.ListMembers) is { } why)
            return Refused(why);
        Query = new(new MemberFilter());
        TypedAddress = wanted.Filter.Name;
        // Mail programs copy an address with its name.
        var address = TypedAddress[(TypedAddress.LastIndexOf('<') + 1)..].TrimEnd('>').Trim();
        if (!MailAddressForm.IsValid(address))
            return await FailAsync(T["Members.WholeAddress"], cancel);
        var found = await addresses.SearchAsync(User, address, cancel);
        Query = Query with { Person = found is [var only] ? only : null };
        return await ListAsync(found, cancel);
    }

    /// <summary>Shows the email address in the panel, and logs this.</summary>
    public async Task<IActionResult> OnPostAddressAsync(CancellationToken cancel)
    {
        var page = await ListAsync(null, cancel);
        if (Panel is { } panel)
            Panel = panel with { Address = await addresses.ShowAsync(User, panel.Person, cancel) };
        return page;
    }

    public async Task<IActionResult> OnGetExportAsync(CancellationToken cancel)
    {
        await export.WriteAsync(Response, User, Query.Filter, withAddresses: false, cancel);
        return new EmptyResult();
    }

    public async Task<IActionResult> OnPostExportAsync(CancellationToken cancel)
    {
        if (RequiresRecentSignInAttribute.Redirect(HttpContext) is { } again)
            return again;
        await export.WriteAsync(Response, User, Query.Filter, withAddresses: true, cancel);
        return new EmptyResult();
    }

    /// <summary>Asks, and then acts on each selected person. One who is refused does not stop the others.</summary>
    public async Task<IActionResult> OnPostActAsync([FromServices] DecisionWriter decisions, CancellationToken cancel)
    {
        if (Actions.FirstOrDefault(each => each.Name == Act) is not { } action)
            return await FailAsync(T["Members.NoAction"], cancel);
        if (FaultOf(action) is { } fault)
            return await FailAsync(fault, cancel);
        if (action.NeedsRecentSignIn && RequiresRecentSignInAttribute.Redirect(HttpContext) is { } again)
            return again;
        List<Guid> ids = [.. Selected.Distinct()];
        var people = await accounts.FindAsync(ids, cancel);
        if (!IsConfirmed)
        {
            var names = string.Join(", ", people.Select(person => person.Name));
            var hint = action.NeedsDays ? T.Count("Members.ForDays", Days.GetValueOrDefault()) : null;
            return Ask(new(action.Title, T["Members.AppliesTo", names], action.Title) { Hint = hint });
        }
        DateTimeOffset? until = action.NeedsDays ? time.GetUtcNow().AddDays(Days.GetValueOrDefault()) : null;
        var done = WriteProgress.Count(people.Count);
        var refusals = await Task.WhenAll(people.Select(person => WhyNotAsync(action, new(User, person, until, Reason), done)));
        var skipped = people.Zip(refusals, (person, why) => (person.Name, Why: why)).Where(each => each.Why.Length > 0).ToList();
        skipped.AddRange(ids.Except(people.Select(person => person.Id)).Select(id => ($"{id}", T["Members.Unknown"])));
        Result = (action.Title, ids.Count - skipped.Count, skipped);
        // Its position and its copies include all these writes.
        var written = await decisions.DecideAsync(User, null, []);
        Remember(written);
        ViewData["Pending"] = !written.Satisfied;
        Selected = [];
        return await ListAsync(null, cancel);
    }

    protected override Task<bool> FindAsync(CancellationToken cancel)
    {
        Query = MemberQuery.Of(name => Request.Query[name].FirstOrDefault());
        return Task.FromResult(true);
    }

    /// <returns>Empty if it was done.</returns>
    private static async Task<string> WhyNotAsync(MemberAction action, MemberOrder order, ChangeCount done)
    {
        var why = order.Account.IsClosed ? T["Closing.IsClosed"] : (await action.RunAsync(order)).Refusal?.Reason;
        if (why is null)
            done.Add();
        return why ?? "";
    }

    private string? FaultOf(MemberAction action)
    {
        if (Selected.Count is 0 or > PageSize)
            return T["Members.SelectSome", PageSize];
        return action.NeedsDays && Days is not (>= 1 and <= PersonPanel.MaxDays)
            ? T["Members.DaysWrong", PersonPanel.MaxDays]
            : PostRules.Reason(Reason);
    }

    private async Task<PageResult> FailAsync(string fault, CancellationToken cancel)
    {
        Fault = fault;
        await ListAsync(TypedAddress is null ? null : [], cancel);
        return FormWithErrors();
    }

    /// <param name="only">These are listed instead of those of the query.</param>
    private async Task<PageResult> ListAsync(List<Guid>? only, CancellationToken cancel)
    {
        var table = await directory.CurrentAsync(cancel);
        var found = only?.Select(id => table.Find(id)).OfType<MemberEntry>().ToList()
            ?? table.Find(Query.Filter, time.GetUtcNow(), Query.After, PageSize + 1);
        Total = table.Count;
        Next = found.Count > PageSize ? new(Query.Filter, found[PageSize - 1].Place) : null;
        Members = await listing.OfAsync([.. found.Take(PageSize)], User, cancel);
        if (Query.Person is { } open && table.Find(open) is { } entry && await listing.OfAsync([entry], User, cancel) is [var person])
            Panel = new(User, person.Account, person.Standing) { Back = Query.Address, Listed = person };
        return Page();
    }
}
