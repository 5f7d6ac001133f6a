using Connect.BoardWeb.Api;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Files;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Operations;

/// <summary>The settings of the board, for administrators. It also accepts the fields that other pages show now, because
/// programs send them here.</summary>
[Needs(nameof(Right.ChangeSettings))]
[TakesFiles]
public sealed class SettingsModel(
    BoardSettingsReader settings,
    DecisionWriter decisions,
    BoardRules boardRules,
    AppearanceEditing appearance,
    BoardTextFiles files
) : SettingsPage
{
    /// <summary>How much of a text its row shows, in characters.</summary>
    private const int MaxShown = 100;

    /// <summary>The fields that show their own errors.</summary>
    private static readonly string[] Shown = [nameof(Name), nameof(Welcome), nameof(Rules), nameof(Contact), nameof(Repository)];

    /// <summary>A new logo; null keeps the current one.</summary>
    [BindProperty]
    public IFormFile? Logo { get; set; }

    [BindProperty]
    public bool RemoveLogo { get; set; }

    /// <summary>The rules in Markdown.</summary>
    [BindProperty]
    public string? Rules { get; set; }

    [BindProperty]
    public string? Name { get; set; }

    [BindProperty]
    public string? Welcome { get; set; }

    [BindProperty]
    public bool? MembersCreateChannels { get; set; }

    [BindProperty]
    public bool? Formulas { get; set; }

    [BindProperty]
    public string? DefaultLanguage { get; set; }

    /// <summary>Null keeps the setting.</summary>
    [BindProperty]
    public bool? MembersOnly { get; set; }

    /// <summary>What the form showed first. A form from before the board was closed must not open it again.</summary>
    [BindProperty]
    public bool? WasMembersOnly { get; set; }

    [BindProperty]
    public string? Contact { get; set; }

    [BindProperty]
    public string? Repository { get; set; }

    /// <summary>The errors of fields that have no row on this page.</summary>
    public IEnumerable<string> OtherFaults =>
        ModelState.Where(each => !Shown.Contains(each.Key)).SelectMany(each => each.Value!.Errors, (_, error) => error.ErrorMessage);

    /// <summary>What the row of a text shows.</summary>
    public static string StateOf(string text) => text.Length == 0 ? T["Entry.None"] : UserText.Cut(text, MaxShown);

    public async Task OnGetAsync(CancellationToken cancel)
    {
        await ReadSettingsAsync(cancel);
        (Name, Welcome, Contact) = (Sent(nameof(Name)) ?? Current.Title, Sent(nameof(Welcome)) ?? Current.Welcome, Wanted.Entry.Contact);
        Rules = Sent(nameof(Rules)) ?? await boardRules.ReadAsync(cancel);
        Repository = Sent(nameof(Repository)) ?? Current.Repository?.Address;
    }

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        await OnGetAsync(cancel);
        var (name, welcome) = (Name?.Trim() ?? "", Welcome?.ReplaceLineEndings("\n").Trim() ?? "");
        welcome = TypedNumbers.Keep(welcome, Current.Welcome);
        if (name.Length is 0 or > BoardSettings.MaxName || name.Any(char.IsControl))
            ModelState.AddModelError(nameof(Name), T["BoardNameFault", BoardSettings.MaxName]);
        if (welcome.Length > BoardSettings.MaxWelcome || welcome.Any(c => char.IsControl(c) && c != '\n'))
            ModelState.AddModelError(nameof(Welcome), T["BoardWelcomeFault", BoardSettings.MaxWelcome]);
        if (Rules?.Trim().Length > 0 && PostRules.Body(Rules).Fault is { } rules)
            ModelState.AddModelError(nameof(Rules), rules);
        var repository = Data.Settings.Repository.Of(Repository);
        if (repository is null && !string.IsNullOrWhiteSpace(Repository))
            ModelState.AddModelError(nameof(Repository), T["Repository.Fault"]);
        // The form always sends both texts. A file that has lost its readers since must not block the other settings.
        var storedRules = await boardRules.ReadAsync(cancel);
        foreach (var (field, saved) in new[] { (nameof(Welcome), Current.Welcome), (nameof(Rules), storedRules) })
            AddError(field, await files.FaultAsync(Sent(field) ?? "", PageReaders.Board, cancel, publisher: Me, saved));
        var before = Current.Entry;
        var entry = Wanted.Entry.With(MembersOnly == WasMembersOnly ? null : MembersOnly, null, null, null);
        if (!ModelState.IsValid)
            return FormWithErrors();
        var (ofLook, lookFault) = await appearance.OfSettingsFormAsync(User, Logo, RemoveLogo, Sent("Accent"), cancel);
        if (lookFault is not null)
            return Refused(Refusal.Invalid(nameof(Logo), lookFault));
        // The question sends the form again without its logo, so everything else is saved first.
        var question = AllowMoreReaders ? null : MoreReaders.Of(ReadersOf(before), ReadersOf(entry), T["MoreReadersOfBoard"]);
        var ofEntry = EntryEndpoints.ChangesOf(before, question is null ? entry : entry with { MembersOnly = true });
        var wanted = Wanted with
        {
            Name = Sent(nameof(Name)) is null ? Current.Name : name,
            Welcome = welcome,
            MembersCreateChannels = MembersCreateChannels ?? Current.MembersCreateChannels,
            HasFormulas = Formulas ?? Current.HasFormulas,
            Repository = repository,
            DefaultLanguage = Sent(nameof(DefaultLanguage)) is null ? Current.DefaultLanguage : LanguageTag.Of(DefaultLanguage),
        };
        if (Sent(nameof(Rules))?.Trim() is { } text && text != storedRules)
            Remember(await boardRules.SaveAsync(User, TypedNumbers.Keep(text, storedRules)));
        var result = (await decisions.SaveAsync(User, null, [.. ChangesTo(wanted), .. ofEntry, .. ofLook])).Result!;
        await settings.ReadAsync(cancel);
        var done = result.Ids.Count == 0 && Sent(nameof(Rules)) is null ? (Confirmation?)null : Confirmation.SettingsSaved;
        return question is null ? Written("/settings", result, done) : Refused(question);
    }

    private static ChannelAudience ReadersOf(EntrySettings entry) => new(entry.MembersOnly ? Audience.Members : Audience.Everybody);
}
