using Connect.BoardWeb.Api.Feeds;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Accounts;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Events;

/// <summary>Creates, shows and revokes the personal address of the calendar.</summary>
[Authorize]
[RequiresRecentSignIn]
public sealed class AccountCalendarModel(CalendarAddresses addresses, NodeSettings settings) : BoardPage
{
    public const string Here = "/account/calendar";

    public List<string> Addresses { get; private set; } = [];

    protected override bool AllowsReadOnlyUsers => true;

    /// <summary>The scheme with which browsers pass an address on to a calendar app.</summary>
    public static string ForApps(string address) => "webcal" + address[address.IndexOf(':', StringComparison.Ordinal)..];

    /// <summary>Some apps fetch <see cref="ForApps"/> without TLS, which would show the key. So such an address is only copied.</summary>
    public static bool IsEncrypted(string address) => address.StartsWith("https:", StringComparison.Ordinal);

    public async Task OnGetAsync(CancellationToken cancel)
    {
        var root = FeedEndpoints.RootOf(HttpContext, settings);
        Addresses = (await addresses.OfAsync(Me!.Value, cancel)).ConvertAll(address => new Uri(root, address.Path).AbsoluteUri);
    }

    public async Task<IActionResult> OnPostCreateAsync(CancellationToken cancel) =>
        Written(Here, await addresses.CreateAsync(Me!.Value, cancel));

    public async Task<IActionResult> OnPostRevokeAsync(CancellationToken cancel) =>
        IsConfirmed
            ? Written(Here, await addresses.RevokeAsync(Me!.Value, cancel))
            : Ask(new(T["Calendar.Revoke"], T["Calendar.RevokeEffect"], T["Calendar.Revoke"]));
}
