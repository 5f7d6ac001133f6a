using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Accounts.External;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Moderation.Providers;
using Connect.BoardWeb.Pages.Accounts;
using Connect.Node.Decisions;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.RazorPages;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>Changes the <see cref="ProviderRules"/>. A requirement takes three steps: the form, the administrator's own sign-in at the
/// provider, and the list of people who would lose access.</summary>
[Needs(nameof(Right.ChangeSettings))]
public sealed class OurPeopleModel(
    BoardSettingsReader settings,
    DecisionWriter decisions,
    ProviderPeople people,
    AccountReader accounts,
    GroupDirectory groups,
    TrialProofs proofs,
    NodeSettings node,
    TimeProvider time
) : BoardPage
{
    public const string Address = "/admin/sign-in/people";

    /// <summary>The number of people on one page of the list.</summary>
    private const int PageSize = 100;

    public ProviderRules Rules { get; private set; } = ProviderRules.Default;

    /// <summary>Only OpenID Connect has claims.</summary>
    public IReadOnlyList<SignInSettings> Providers => Array.FindAll(node.Web.SignIn, entry => entry.Kind == SignInSettings.Oidc);

    public GroupTable Groups => groups.Known;

    /// <summary>The rule for which the administrator must sign in next.</summary>
    public ClaimRule? ToTry { get; private set; }

    /// <summary>The rule that they have met, and must confirm next.</summary>
    public ClaimRule? Tried { get; private set; }

    [BindProperty(SupportsGet = true)]
    public string? Proof { get; set; }

    /// <summary>The provider that they want to stop accepting, while others stay.</summary>
    [BindProperty(SupportsGet = true)]
    public string? Without { get; set; }

    public ClaimForm? Typed { get; private set; }

    public string? Fault { get; private set; }

    /// <summary>The people without access, those who must sign in soon, and programs. Null if the page lists nobody.</summary>
    public List<ProviderPerson>? Affected { get; private set; }

    public List<(ProviderPerson Person, AccountView Account)> Listed { get; private set; } = [];

    /// <summary>The address of the next page of the list.</summary>
    public string? Next { get; private set; }

    /// <summary>The requirements after the change that this request is about.</summary>
    private List<ClaimRule> Wanted =>
        [.. Rules.Required.Where(rule => rule.Provider != (Tried?.Provider ?? Without)).Append(Tried).OfType<ClaimRule>()];

    public string TitleOf(string provider) => Providers.FirstOrDefault(entry => entry.Name == provider)?.ShownAs ?? provider;

    public async Task<IActionResult> OnGetAsync(int skip, CancellationToken cancel)
    {
        if (Proof is not null && Tried is null)
            return Invalid(T["Ours.TryAgain"]);
        if (Wanted is not [_, ..] wanted)
            return Page();
        var (keys, now) = (wanted.ConvertAll(rule => rule.Key), time.GetUtcNow());
        Affected =
        [
            .. from person in await people.AllAsync(wanted, cancel)
            where Tried is null || person.Id != Me
            where !person.HasAccess || !keys.Contains(person.Check.RuleKey) || person.Check.StepAt(now, Rules) != CheckStep.None
            orderby person.IsProgram, person.HasAccess
            select person,
        ];
        skip = Math.Clamp(skip, 0, Affected.Count);
        var shown = Affected.Skip(skip).Take(PageSize).ToDictionary(person => person.Id);
        Listed = [.. (await accounts.FindAsync(shown.Keys, cancel)).Select(account => (shown[account.Id], account))];
        if (skip + PageSize < Affected.Count)
            Next = Address + QueryString.Create(Request.Query.Where(part => part.Key != "skip")).Add("skip", $"{skip + PageSize}");
        return Page();
    }

    public IActionResult OnPostTry(ClaimForm typed, [FromServices] WriteBatcher writes)
    {
        // The trial links a login to the account.
        if (RequiresRecentSignInAttribute.Redirect(HttpContext) is { } signIn)
            return signIn;
        Typed = typed with { Group = null };
        var (rule, fault) = Typed.Read(Providers);
        if ((fault ?? writes.Closed) is { } why)
            return Invalid(why);
        ToTry = rule;
        return Page();
    }

    public async Task<IActionResult> OnPostRequireAsync(CancellationToken cancel)
    {
        var me = await people.FindAsync(Me!.Value, Wanted, cancel);
        if (Tried is not { } rule || me is { IsLinked: false })
            return Invalid(T["Ours.TryAgain"]);
        var check = new ProviderCheck(Me.Value, rule.Key, time.GetUtcNow().ToUnixTimeMilliseconds());
        Change[] resumed = me is { HasAccess: false } ? [new(me.Id, ProviderKinds.Suspended, "")] : [];
        return await SaveAsync([ChangeOf(rule.Property, rule.Value), .. resumed], next => [check.ToRow(next())]);
    }

    public async Task<IActionResult> OnPostDropAsync(CancellationToken cancel)
    {
        if (await people.FindAsync(Me!.Value, Wanted, cancel) is { HasAccess: false } && Without is not null)
            return Invalid(T["Ours.LocksOut"]);
        return await SaveAsync(Rules.RequiredOf(Without) is { } rule ? [ChangeOf(rule.Property, "")] : []);
    }

    public Task<IActionResult> OnPostOffAsync() => SaveAsync([.. Rules.Decisions.Select(decision => ChangeOf(decision.Property, ""))]);

    public async Task<IActionResult> OnPostDaysAsync(int days) =>
        days is >= 1 and <= ProviderKinds.MaxDays
            ? await SaveAsync(days == Rules.Days ? [] : [ChangeOf(ProviderKinds.Days, $"{days}")])
            : Invalid(T["Ours.DaysFault", ProviderKinds.MaxDays]);

    public async Task<IActionResult> OnPostMapAsync(ClaimForm typed)
    {
        Typed = typed;
        if (Groups.Find(typed.Group ?? Guid.Empty) is not { IsDeleted: false })
            return Invalid(T["Groups.NotFound"]);
        if (Rules.Mappings.Count(mapping => mapping.Rule.Group != typed.Group) >= ProviderRules.MaxMappings)
            return Invalid(T["Ours.TooManyMappings", ProviderRules.MaxMappings]);
        var (rule, fault) = typed.Read(Providers);
        if (rule is null)
            return Invalid(fault!);
        return await SaveAsync(Rules.All.Any(other => other.Key == rule.Key) ? [] : [ChangeOf(rule.Property, rule.Value)]);
    }

    public Task<IActionResult> OnPostUnmapAsync(Guid group) =>
        SaveAsync([.. Rules.All.Where(rule => rule.Group == group).Select(rule => ChangeOf(rule.Property, ""))]);

    protected override async Task<bool> FindAsync(CancellationToken cancel)
    {
        await settings.ReadAsync(cancel);
        Rules = settings.Current.Providers;
        Tried = proofs.Read(Me!.Value, Proof) is { } rule && Providers.Any(rule.IsFor) ? rule : null;
        Without = Rules.Required.Count > 1 ? Rules.RequiredOf(Without)?.Provider : null;
        return true;
    }

    private static Change ChangeOf(string property, string value) => new(BoardSettings.Subject, property, value);

    private PageResult Invalid(string fault)
    {
        Fault = fault;
        Tried = null;
        Without = null;
        return FormWithErrors();
    }

    private async Task<IActionResult> SaveAsync(List<Change> changes, Func<Func<Guid>, IEnumerable<NewRow>>? with = null) =>
        Written(Address, await decisions.DecideAsync(User, null, changes, with), changes.Count == 0 ? null : Confirmation.SettingsSaved);
}
