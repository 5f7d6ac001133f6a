using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Publishing;

/// <summary>Changes the <see cref="Appearance"/> and the colors of channels, for administrators.</summary>
public sealed class AppearanceEditing(
    BoardSettingsReader settings,
    AppearanceTexts texts,
    LogoStorage logos,
    BoardTextFiles files,
    DecisionReader decisions,
    DecisionWriter writer,
    WriteBatcher writes
)
{
    /// <summary>The number of versions of the CSS that are offered.</summary>
    private const int MaxVersions = 30;

    /// <summary>The appearance with all changes that have arrived on this node.</summary>
    public async Task<Appearance> CurrentAsync(CancellationToken cancel)
    {
        await settings.ReadAsync(cancel);
        return settings.Current.Look;
    }

    public async Task<Outcome> SetLogoAsync(ClaimsPrincipal by, IFormFile? file, bool dark, CancellationToken cancel)
    {
        var logo = await logos.StoreAsync(by, file, cancel);
        return logo.Fault is { } fault ? Refusal.Invalid("logo", fault) : await SaveAsync(by, ChangesOf(logo, dark), cancel);
    }

    public Task<Outcome> RemoveLogoAsync(ClaimsPrincipal by, bool dark, CancellationToken cancel) =>
        SaveAsync(by, ChangesOf(StoredLogo.None, dark), cancel);

    public async Task<Outcome> SetIconAsync(ClaimsPrincipal by, IFormFile? file, CancellationToken cancel)
    {
        var icon = await logos.StoreAsync(by, file, cancel);
        var fault = icon.Svg.Length > 0 ? T["Look.IconWithText"] : icon.Fault;
        return fault is null ? await SaveAsync(by, [Set(AppearanceKinds.Icon, icon.Picture)], cancel) : Refusal.Invalid("icon", fault);
    }

    public Task<Outcome> RemoveIconAsync(ClaimsPrincipal by, CancellationToken cancel) =>
        SaveAsync(by, [Set(AppearanceKinds.Icon, "")], cancel);

    /// <param name="typed">Empty for no message.</param>
    public async Task<Outcome> SetGreetingAsync(ClaimsPrincipal by, string? typed, CancellationToken cancel)
    {
        var body = typed?.ReplaceLineEndings("\n").TrimEnd() ?? "";
        if ((AppearanceTexts.Fault(body) ?? await files.FaultAsync(body, PageReaders.Members, cancel)) is { } fault)
            return Refusal.Invalid("body", fault);
        if (UserText.IsInvisible(body))
            return await SaveAsync(by, [Set(NewcomerKinds.Greeting, "")], cancel);
        var current = (await CurrentAsync(cancel)).Greeting;
        return await SaveTextAsync(by, body, current, id => [Set(NewcomerKinds.Greeting, DecisionProperty.IdText(id))], cancel);
    }

    public Task<Outcome> AskForConsentAsync(ClaimsPrincipal by, bool asks, CancellationToken cancel) =>
        SaveAsync(by, [Set(NewcomerKinds.Terms, asks ? DecisionProperty.Yes : "")], cancel);

    public Task<Outcome> ShowNameAsync(ClaimsPrincipal by, bool shown, CancellationToken cancel) =>
        SaveAsync(by, [Set(DecisionProperty.BoardLogoAlone, shown ? "" : DecisionProperty.Yes)], cancel);

    /// <param name="typed">Empty for the default.</param>
    public async Task<Outcome> SetColorAsync(ClaimsPrincipal by, ChannelView channel, string? typed) =>
        ColorValue(typed) is { } value
            ? await writer.SaveAsync(by, null, DecisionWriter.Text(channel.Id, DecisionProperty.ChannelColor, $"{channel.Color}", value))
            : Refusal.Invalid("color", T["Look.NoColor"]);

    /// <summary>The changes for the logo and the color that programs send to <c>/settings</c>, or why they are refused.</summary>
    /// <param name="accent">Null keeps it. One digit is a color of the stylesheet.</param>
    public async Task<(List<Change> Changes, string? Fault)> OfSettingsFormAsync(
        ClaimsPrincipal by,
        IFormFile? file,
        bool removesLogo,
        string? accent,
        CancellationToken cancel
    )
    {
        var changes = new List<Change>();
        if (accent is not null)
        {
            if ((accent is [>= '0' and <= '9'] ? accent : ColorValue(accent)) is not { } value)
                return ([], T["Look.NoColor"]);
            changes.Add(Set(DecisionProperty.BoardAccent, value));
        }
        if (file is not null)
        {
            var logo = await logos.StoreAsync(by, file, cancel);
            if (logo.Fault is not null)
                return ([], logo.Fault);
            changes.AddRange(ChangesOf(logo, dark: false));
        }
        else if (removesLogo)
        {
            changes.AddRange(ChangesOf(StoredLogo.None, dark: false).Concat(ChangesOf(StoredLogo.None, dark: true)));
        }
        return (await NewAmongAsync(changes, cancel), null);
    }

    /// <param name="typed">Empty turns the CSS off.</param>
    public async Task<Outcome> SetCssAsync(ClaimsPrincipal by, string? typed, CancellationToken cancel)
    {
        var css = typed?.ReplaceLineEndings("\n").TrimEnd() ?? "";
        if ((AppearanceTexts.Fault(css) ?? OwnCss.Fault(css)) is { } fault)
            return Refusal.Invalid("css", fault);
        if (css.Length == 0)
            return await SaveAsync(by, [Set(DecisionProperty.BoardCss, "")], cancel);
        var current = (await CurrentAsync(cancel)).Css;
        return await SaveTextAsync(by, css, current, id => [Set(DecisionProperty.BoardCss, DecisionProperty.IdText(id))], cancel);
    }

    /// <summary>The decisions that saved a version of the CSS, the latest first.</summary>
    public async Task<List<(Guid Text, Decision Saved)>> CssVersionsAsync(CancellationToken cancel)
    {
        var versions = new List<(Guid Text, Decision Saved)>();
        foreach (var decision in await decisions.HistoryAsync(BoardSettings.Subject, DecisionProperty.BoardCss, cancel))
            if (Guid.TryParse(decision.Value, out var text))
                versions.Add((text, decision));
        return [.. versions.DistinctBy(version => version.Text).Reverse().Take(MaxVersions)];
    }

    /// <param name="version">One of <see cref="CssVersionsAsync"/>; null turns the CSS off.</param>
    public async Task<Outcome> UseCssAsync(ClaimsPrincipal by, Guid? version, CancellationToken cancel) =>
        version is null || (await CssVersionsAsync(cancel)).Exists(known => known.Text == version)
            ? await SaveAsync(by, [Set(DecisionProperty.BoardCss, $"{version:N}")], cancel)
            : Refusal.Invalid("css", T["Look.NoVersion"]);

    /// <param name="typed">The link as it was typed.</param>
    /// <param name="replaced">The property of the link that it replaces; null for a new one.</param>
    public async Task<Outcome> SetLinkAsync(ClaimsPrincipal by, BoardLink typed, string? replaced, CancellationToken cancel)
    {
        var address = LinkAddress.Of(typed.Address.Trim())?.Replace(" ", "%20", StringComparison.Ordinal) ?? "";
        var link = typed with { Address = address, Text = typed.Text.Trim() };
        var others = (await CurrentAsync(cancel)).Links.ToList();
        var old = others.Find(other => other.Property == replaced);
        var refusal = Refusal.OfFields(
            ("label", LineFault(link.Text, BoardLink.MaxText)),
            ("address", BoardLink.Allows(address) ? null : T["Look.NoAddress"]),
            ("address", address.Length > BoardLink.MaxAddress ? T["Look.AddressTooLong", BoardLink.MaxAddress] : null),
            ("address", others.Exists(o => o != old && o.Property == link.Property && o.Text != link.Text) ? T["Look.LinkExists"] : null),
            ("position", link.Position is < 0 or > BoardLink.MaxPosition ? T["Look.NoPosition", BoardLink.MaxPosition] : null)
        );
        return refusal ?? await SaveAsync(by, Replacing(old?.Property, link.Property, link.Value), cancel);
    }

    public async Task<Outcome> RemoveLinkAsync(ClaimsPrincipal by, string? property, CancellationToken cancel)
    {
        var links = (await CurrentAsync(cancel)).Links.Where(link => link.Property == property);
        return await SaveAsync(by, [.. links.Select(link => Set(link.Property, ""))], cancel);
    }

    /// <param name="page">The page as it was typed, without the id of a text.</param>
    /// <param name="replaced">The slug of the page that it replaces; null for a new one.</param>
    public async Task<Outcome> SetPageAsync(
        ClaimsPrincipal by,
        FreePage page,
        string? typed,
        string? replaced,
        bool allowMoreReaders,
        CancellationToken cancel
    )
    {
        var (look, body) = (await CurrentAsync(cancel), typed?.ReplaceLineEndings("\n").TrimEnd() ?? "");
        var (old, there) = (look.PageAt(replaced), look.PageAt(page.Slug));
        // A form that is sent twice finds its own page.
        if (old is null && there is not null && there == (page with { Text = there.Text }))
            old = await texts.FindAsync(there.Text, cancel) == body ? there : null;
        var refusal = Refusal.OfFields(
            ("title", LineFault(page.Title, FreePage.MaxTitle)),
            ("slug", there is not null && there != old ? T["FreePage.Taken"] : PostRules.Slug(page.Slug)),
            (
                "body",
                UserText.IsInvisible(body)
                    ? T["BodyMissing"]
                    : AppearanceTexts.Fault(body) ?? await files.FaultAsync(body, page.Readers, cancel)
            )
        );
        if (refusal is not null)
            return refusal;
        if (page.Readers < old?.Readers && !allowMoreReaders)
            return Refusal.Invalid(MoreReaders.Field, T["MoreReadersOf", page.Title]);
        return await SaveTextAsync(by, body, old?.Text, ChangesFor, cancel);

        List<Change> ChangesFor(Guid text) => Replacing(old?.Property, page.Property, (page with { Text = text }).Value);
    }

    public Task<Outcome> DeletePageAsync(ClaimsPrincipal by, FreePage? page, CancellationToken cancel) =>
        SaveAsync(by, page is null ? [] : [Set(page.Property, "")], cancel);

    private static Change Set(string property, string value) => new(BoardSettings.Subject, property, value);

    private static List<Change> Replacing(string? old, string property, string value) =>
        old is null || old == property ? [Set(property, value)] : [Set(old, ""), Set(property, value)];

    private static List<Change> ChangesOf(StoredLogo logo, bool dark)
    {
        var (picture, svg) = BoardLogo.PropertiesOf(dark);
        return [Set(picture, logo.Picture), Set(svg, logo.Svg)];
    }

    /// <summary>Null if the text is no color.</summary>
    private static string? ColorValue(string? typed) => string.IsNullOrWhiteSpace(typed) ? "" : BoardColor.Of(typed)?.ToString();

    internal static string? LineFault(string text, int max) =>
        UserText.IsInvisible(text) || text.Length > max || text.Any(char.IsControl) ? T["Look.NoLine", max] : null;

    internal async Task<List<Change>> NewAmongAsync(List<Change> changes, CancellationToken cancel)
    {
        var state = await decisions.OfAsync(BoardSettings.Subject, cancel);
        return changes.FindAll(change => change.Value != (state.Text(change.Property) ?? ""));
    }

    internal async Task<Outcome> SaveAsync(ClaimsPrincipal by, List<Change> changes, CancellationToken cancel)
    {
        var outcome = await writer.SaveAsync(by, null, await NewAmongAsync(changes, cancel));
        await settings.ReadAsync(cancel);
        return outcome;
    }

    /// <summary>Saves a text together with the changes that name it. If the current text is the same, they name that one.</summary>
    internal async Task<Outcome> SaveTextAsync(
        ClaimsPrincipal by,
        string body,
        Guid? current,
        Func<Guid, List<Change>> changesFor,
        CancellationToken cancel
    )
    {
        if (current is { } same && await texts.FindAsync(same, cancel) == body)
            return await SaveAsync(by, changesFor(same), cancel);
        var author = Identity.AccountOf(by)!.Value;
        var result = await writes.WriteAsync(
            new(next =>
            {
                var text = new NewAppearanceText(next(), author, body);
                return [text, .. changesFor(text.Id).Select(c => new NewDecision(next(), c.Subject, c.Property, c.Value, author, ""))];
            })
        );
        await settings.ReadAsync(cancel);
        return result;
    }
}
