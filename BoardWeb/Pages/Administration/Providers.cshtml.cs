using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.Node.Decisions;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>Adds, changes, tests and removes the sign-in providers of the ring.</summary>
[Needs(nameof(Right.ChangeSettings))]
public sealed class ProvidersModel(BoardSettings board) : GuardedPage
{
    private ProviderForm? _typed;

    public ProviderRules Rules => board.Providers;

    /// <summary>False for a provider from this node's own settings.</summary>
    public bool IsShared(SignInSettings provider) =>
        Stored(provider.Name) is not null && !Settings.Overrides.Contains(ProviderForm.GroupOf(provider.Name));

    /// <summary>The board sends the provider the address under which the user has opened it.</summary>
    public string CallbackOf(string? name) => $"{Request.Scheme}://{Request.Host}/signin/callback/{name}";

    /// <summary>The fields of the form with this id: what was typed, or else <paramref name="first"/>.</summary>
    public ProviderFields FieldsOf(string id, ProviderForm first, bool isNew) =>
        new(this, id, WasRefused(id) ? _typed ?? first : first, isNew);

    /// <summary>A form for a further provider, with a name that is not used yet, or for one that a rule misses.</summary>
    public ProviderForm NewForm(string kind)
    {
        var missing = Rules.MissingIn(Settings).Find(rule => kind == SignInSettings.Oidc && !IsUsed(rule.Provider));
        return new()
        {
            Kind = kind,
            Title = ProviderForm.BrandOf(kind),
            Authority = missing?.Site,
            Name = missing?.Provider
                ?? Enumerable.Range(1, int.MaxValue).Select(n => n == 1 ? kind : $"{kind}-{n}").First(name => !IsUsed(name)),
        };
    }

    public Task<IActionResult> OnPostAddAsync(ProviderForm typed, CancellationToken cancel)
    {
        typed.Tidy();
        if (IsUsed(typed.Name))
            AddError(nameof(typed.Name), T["Provider.NameUsed"]);
        return SetAsync(typed, null, cancel);
    }

    public async Task<IActionResult> OnPostChangeAsync(ProviderForm typed, CancellationToken cancel)
    {
        typed.Tidy();
        return Stored(typed.Name) is { } stored ? await SetAsync(typed, stored, cancel) : NotFound();
    }

    public async Task<IActionResult> OnPostTestAsync(string? name, CancellationToken cancel)
    {
        if (Stored(name) is not { } stored)
            return NotFound();
        // The daemon tries the groups that a change names.
        var unchanged = new Dictionary<string, string> { [$"{ProviderForm.GroupOf(name)}:clientId"] = stored.ClientId };
        return await TestAsync(new(unchanged), T["Provider.Tested", stored.ShownAs], cancel);
    }

    public async Task<IActionResult> OnPostRemoveAsync(string? name, CancellationToken cancel) =>
        IsRequired(Stored(name))
            ? Refused(T["Ours.InUse"])
            : await RemoveAsync(ProviderForm.GroupOf(name), (SettingKinds.ProviderRemoved, $"{name} ({Stored(name)?.Site()})"), cancel);

    private Task<IActionResult> SetAsync(ProviderForm typed, SignInSettings? stored, CancellationToken cancel)
    {
        _typed = typed;
        foreach (var fault in typed.Faults(stored))
            AddError(nameof(typed), fault);
        if (IsRequired(stored) && (stored!.Kind, stored.Site()) != (typed.Kind, typed.Site()))
            AddError(nameof(typed), T["Ours.InUse"]);
        return ChangeAsync(
            ProviderForm.GroupOf(typed.Name),
            new(typed.Values()),
            (SettingKinds.Provider, $"{typed.Name} ({typed.Site()})"),
            Confirmation.ProviderSet,
            cancel
        );
    }

    private SignInSettings? Stored(string? name) => Array.Find(OptionalSettings.Of(Shared).SignIn, provider => provider.Name == name);

    private bool IsRequired(SignInSettings? provider) => provider is not null && Rules.Required.Any(rule => rule.IsFor(provider));

    private bool IsUsed(string? name) =>
        !Shared.ValuesOf(ProviderForm.GroupOf(name)).IsEmpty || Array.Exists(Settings.Web.SignIn, provider => provider.Name == name);
}

/// <summary>The model of <c>_ProviderFields</c>.</summary>
/// <param name="Id">That of the form.</param>
public sealed record ProviderFields(ProvidersModel Page, string Id, ProviderForm Values, bool IsNew);
