using System.Text.Json;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Operations;

/// <summary>The settings of the board, for administrators. All nodes apply them within seconds.</summary>
[Authorize(Roles = Roles.Administrator)]
[TakesFiles]
public sealed class SettingsModel(
    BoardSettingsReader settings,
    DecisionWriter decisions,
    BoardRules boardRules,
    NewMembers newMembers,
    AvatarStorage pictures,
    WriteBatcher writes
) : BoardPage
{
    public string? CurrentLogo => settings.Current.Logo;

    /// <summary>A new logo; null keeps the current one.</summary>
    [BindProperty]
    public IFormFile? Logo { get; set; }

    [BindProperty]
    public bool RemoveLogo { get; set; }

    /// <summary>The rules in Markdown.</summary>
    [BindProperty]
    public string? Rules { get; set; }

    /// <summary>The limits for new members.</summary>
    [BindProperty]
    public NewMemberSettings NewMembers { get; set; } = new();

    [BindProperty]
    public string? Name { get; set; }

    [BindProperty]
    public string? Welcome { get; set; }

    [BindProperty]
    public int? Accent { get; set; }

    [BindProperty]
    public SignUpPolicy SignUp { get; set; }

    [BindProperty]
    public bool MembersCreateChannels { get; set; }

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
    public string? SignUpQuestion { get; set; }

    [BindProperty]
    public string? SignUpAnswers { get; set; }

    public async Task OnGetAsync(CancellationToken cancel)
    {
        await settings.ReadAsync(cancel);
        var current = settings.Current;
        (Name, Welcome, Accent) = (current.Title, current.Welcome, current.Accent);
        (SignUp, MembersCreateChannels, DefaultLanguage) = (current.SignUp, current.MembersCreateChannels, current.DefaultLanguage);
        (var membersOnly, Contact, SignUpQuestion, SignUpAnswers) = current.Entry;
        MembersOnly = WasMembersOnly = membersOnly;
        (NewMembers, Rules) = (newMembers.Limits, await boardRules.ReadAsync(cancel));
    }

    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        var (name, welcome) = (Name?.Trim() ?? "", Welcome?.ReplaceLineEndings("\n").Trim() ?? "");
        if (name.Length is 0 or > BoardSettings.MaxName || name.Any(char.IsControl))
            ModelState.AddModelError(nameof(Name), T["BoardNameFault", BoardSettings.MaxName]);
        if (welcome.Length > BoardSettings.MaxWelcome || welcome.Any(c => char.IsControl(c) && c != '\n'))
            ModelState.AddModelError(nameof(Welcome), T["BoardWelcomeFault", BoardSettings.MaxWelcome]);
        if (Rules?.Trim().Length > 0 && PostRules.Body(Rules).Fault is { } rules)
            ModelState.AddModelError(nameof(Rules), rules);
        if (NewMembers.Faults().Any())
            ModelState.AddModelError(nameof(NewMembers), T["NewMembersFault"]);
        await settings.ReadAsync(cancel);
        var before = settings.Current.Entry;
        var entry = before.With(
            MembersOnly == WasMembersOnly ? null : MembersOnly,
            Sent(nameof(Contact)),
            Sent(nameof(SignUpQuestion)),
            Sent(nameof(SignUpAnswers))
        );
        foreach (var (field, message) in entry.Faults())
            ModelState.AddModelError(field, message);
        var logo = RemoveLogo ? null : CurrentLogo;
        if (ModelState.IsValid && Logo is not null)
        {
            (var address, var fault) = await pictures.StoreAsync(User, Logo, "logo", cancel);
            logo = address;
            AddError(nameof(Logo), fault);
        }
        if (!ModelState.IsValid)
            return FormWithErrors();
        // The question sends the form again without its logo, so everything else is saved first.
        var question = AllowMoreReaders ? null : MoreReaders.Of(ReadersOf(before), ReadersOf(entry), T["MoreReadersOfBoard"]);
        var ofEntry = EntryEndpoints.ChangesOf(before, question is null ? entry : entry with { MembersOnly = true }, writes);
        var accent = Accent is >= 0 and < BoardSettings.Accents ? Accent : null;
        // Limits that were not changed stay in the settings of each node.
        var limits = JsonSerializer.Serialize(NewMembers);
        var wanted = new BoardSettings(
            name,
            welcome,
            accent,
            SignUp,
            MembersCreateChannels,
            Sent(nameof(DefaultLanguage)) is null ? settings.Current.DefaultLanguage : LanguageTag.Of(DefaultLanguage),
            logo,
            limits == JsonSerializer.Serialize(newMembers.Limits) ? settings.Current.NewMembers : limits
        );
        if (Sent(nameof(Rules))?.Trim() is { } text && text != await boardRules.ReadAsync(cancel))
            Remember(await boardRules.SaveAsync(User, text));
        var changes = wanted
            .Values.Except(settings.Current.Values)
            .Select(v => new Change(BoardSettings.Subject, v.Property, v.Value))
            .Concat(ofEntry);
        var result = (await decisions.SaveAsync(User, null, [.. changes])).Result!;
        await settings.ReadAsync(cancel);
        return question is null ? Written("/", result, result.Ids.Count == 0 ? null : Confirmation.SettingsSaved) : Refused(question);
    }

    private static ChannelAudience ReadersOf(EntrySettings entry) => new(entry.MembersOnly ? Audience.Members : Audience.Everybody);

    /// <summary>The text of a field; null if the form does not have it. A bound property is also null for an empty one.</summary>
    private string? Sent(string field) => Request.HasFormContentType ? Request.Form[field].FirstOrDefault() : null;
}
