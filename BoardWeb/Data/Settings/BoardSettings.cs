using System.Globalization;
using System.Text.Json;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Languages;
using Connect.Node.Decisions;
using Connect.Node.Files;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Data.Settings;

/// <summary>Who can create an account.</summary>
public enum SignUpPolicy
{
    Everybody,

    /// <summary>Everybody, but new people can only read until a moderator approves them. An invitation replaces the approval.</summary>
    Approval,

    /// <summary>Only people with an invitation.</summary>
    Invitation,
}

/// <summary>The settings that administrators change on the board. They are replicated, unlike the settings file of a node.</summary>
/// <param name="Name">The name of the board; null until an administrator chose one.</param>
/// <param name="Welcome">A text for guests on the front page; may be empty.</param>
/// <param name="Accent">The number of a color in the stylesheet, as earlier releases chose it; null for none.</param>
/// <param name="SignUp">Who can create an account.</param>
/// <param name="MembersCreateChannels">False if only moderators can create channels.</param>
/// <param name="DefaultLanguage">For readers whose browser asks for no supported language; null for the one in the node's settings.</param>
/// <param name="Logo">The address of the logo for light colors, as <c>/f/ID/NAME</c>; null for the default.</param>
/// <param name="NewMembers">The limits for new members as JSON; null for those in the node's settings.</param>
/// <param name="HasRules">The board has a page with rules.</param>
/// <param name="HasStarted">An administrator has closed the list of first steps.</param>
/// <param name="Revocation">The latest decision that revoked all invitations; the empty id if there is none.</param>
public sealed record BoardSettings(
    string? Name,
    string Welcome,
    int? Accent,
    SignUpPolicy SignUp,
    bool MembersCreateChannels,
    string? DefaultLanguage,
    string? Logo = null,
    string? NewMembers = null,
    bool HasRules = false,
    bool HasStarted = false,
    Guid Revocation = default
)
{
    public const int MaxName = 40,
        MaxWelcome = 400;

    /// <summary>The number of colors in the stylesheet.</summary>
    public const int Accents = 10;

    /// <summary>The property for <see cref="HasOwner"/>.</summary>
    public const string OwnerProperty = EntryKinds.Owner;

    /// <summary>The colors of links and buttons in the light color scheme, as in the stylesheet. The last one is the default.</summary>
    private static readonly string[] Colors =
    [
        "#a6490a",
        "#3a711e",
        "#1f5fa6",
        "#b2304f",
        "#6a4bb0",
        "#0b7077",
        "#8a5a00",
        "#9c3391",
        "#47618c",
        "#56671f",
        "#0c6565",
    ];

    /// <summary>The subject of the decisions that contain the settings.</summary>
    public static readonly Guid Subject = EntryKinds.Board;

    public static readonly BoardSettings Default = Of(SubjectState.Empty);

    /// <summary>The settings for people who are not members. They are not part of <see cref="Values"/>.</summary>
    public EntrySettings Entry { get; init; } = EntrySettings.Default;

    /// <summary>The owner has created an account of their own.</summary>
    public bool HasOwner { get; init; }

    /// <summary>It is not part of <see cref="Values"/>, and neither are <see cref="Accent"/> and <see cref="Logo"/>.</summary>
    public Appearance Look { get; init; } = Appearance.Default;

    /// <summary>The limits for uploads. They are not part of <see cref="Values"/>.</summary>
    public FileChoices Files { get; init; } = FileChoices.Default;

    /// <summary>They are not part of <see cref="Values"/>.</summary>
    public ProviderRules Providers { get; init; } = ProviderRules.Default;

    public SpamSettings Spam { get; init; }

    /// <summary>The sites whose scripts may read feeds, with spaces between them. They are not part of <see cref="Values"/>.</summary>
    public string FeedSites { get; init; } = "";

    /// <summary>False if a release before schema step 22 has created the board.</summary>
    public bool IsFoundedNew { get; init; }

    /// <summary>Posts can have formulas. On older boards it is off until somebody chooses it, because it can change old posts.</summary>
    public bool HasFormulas { get; init; }

    /// <summary>Where <c>#123</c> in a post leads; null if it stays text.</summary>
    public Repository? Repository { get; init; }

    public bool HasLogo => Look.Logo is not null;

    /// <summary>The board has an imprint or a privacy page. Under another address, it is a page that guests can always read.</summary>
    public bool HasPages => Look.Pages.Any(p => p.Slug is FreePage.Imprint or FreePage.Privacy || p.Readers == PageReaders.Everybody);

    /// <summary>The welcome text for places that everybody can read, also if the board is for members only.</summary>
    public string PublicWelcome => Entry.MembersOnly ? "" : Welcome;

    /// <summary>The board is for members only, but everybody can become one, and nobody has chosen that.</summary>
    public bool AdmitsStrangers =>
        Entry is { MembersOnly: true, IsSignUpChosen: false } && SignUp == SignUpPolicy.Everybody && !Providers.IsOn;

    /// <summary>The name that pages show.</summary>
    public string Title => Name ?? "Connect";

    /// <summary>The color of links and buttons, for icons and other places without the stylesheet.</summary>
    public string Color => Look.Accent?.InLight.ToString() ?? Colors[Accent ?? Accents];

    /// <summary>The class of the chosen color in the stylesheet; null for the default.</summary>
    public string? AccentClass => Accent is null ? null : $"accent-{Accent}";

    /// <summary>Reads the settings. Invalid values count as not set.</summary>
    public static BoardSettings Of(SubjectState state) =>
        new(
            state.Text(DecisionProperty.BoardName),
            state.Text(DecisionProperty.BoardWelcome) ?? "",
            int.TryParse(state.Text(DecisionProperty.BoardAccent), CultureInfo.InvariantCulture, out var accent)
            && accent is >= 0 and < Accents
                ? accent
                : null,
            Enum.TryParse<SignUpPolicy>(state.Text(DecisionProperty.BoardSignUp), out var policy) && Enum.IsDefined(policy)
                ? policy
                : SignUpPolicy.Everybody,
            state.Is(DecisionProperty.BoardChannels),
            LanguageTag.Of(state.Text(DecisionProperty.BoardLanguage)),
            FileAddress.Of(state.Text(DecisionProperty.BoardLogo) ?? "") is null ? null : state.Text(DecisionProperty.BoardLogo),
            LimitsOf(state.Text(DecisionProperty.BoardNewMembers)) is null ? null : state.Text(DecisionProperty.BoardNewMembers),
            state.Is(DecisionProperty.BoardRules),
            state.Is(DecisionProperty.BoardStarted),
            state[DecisionProperty.InvitationsRevoked]?.Id ?? Guid.Empty
        )
        {
            Entry = EntrySettings.Of(state),
            Look = Appearance.Of(state),
            Files = FileChoices.Of(state),
            Providers = ProviderRules.Of(state),
            Spam = SpamSettings.Of(state),
            FeedSites = state.Text(SettingKinds.FeedSites) ?? "",
            IsFoundedNew = state.Text(EntryKinds.Founded) is not null,
            HasFormulas = state.Text(SettingKinds.Formulas) is { } formulas
                ? formulas == DecisionProperty.Yes
                : int.TryParse(state.Text(EntryKinds.Founded), CultureInfo.InvariantCulture, out var step)
                    && step >= SettingKinds.FormulasStep,
            Repository = Repository.Of(state.Text(SettingKinds.Repository)),
            HasOwner = state.Is(OwnerProperty),
        };

    /// <summary>Reads limits for new members; null if there are none, or if they are not valid.</summary>
    public static NewMemberSettings? LimitsOf(string? json)
    {
        try
        {
            return json is not null && JsonSerializer.Deserialize<NewMemberSettings>(json) is { } limits && !limits.Faults().Any()
                ? limits
                : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    /// <summary>The properties and values of these settings.</summary>
    public IEnumerable<(string Property, string Value)> Values =>
        [
            (DecisionProperty.BoardName, Name ?? ""),
            (DecisionProperty.BoardWelcome, Welcome),
            (DecisionProperty.BoardSignUp, SignUp.ToString()),
            (DecisionProperty.BoardChannels, MembersCreateChannels ? DecisionProperty.Yes : ""),
            (DecisionProperty.BoardLanguage, DefaultLanguage ?? ""),
            (DecisionProperty.BoardNewMembers, NewMembers ?? ""),
            (SettingKinds.Formulas, HasFormulas ? DecisionProperty.Yes : SettingKinds.NoFormulas),
            (SettingKinds.Repository, Repository?.Address ?? ""),
        ];
}
