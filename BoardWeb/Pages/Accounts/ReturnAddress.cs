using Microsoft.AspNetCore.WebUtilities;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>Where people continue after signing in or up.</summary>
internal static class ReturnAddress
{
    /// <summary>Each click between two ways in adds a level. More than this is no person's way, and only costs time.</summary>
    private const int MaxLevels = 10;

    private static readonly string[] WaysIn = ["/signin", "/signup", "/reset"];

    /// <summary>The links in the header name the current page. If that is a way in itself, its own return address counts.</summary>
    /// <returns>Null for the front page. It must still be checked for leading to this board.</returns>
    public static string? BehindWaysIn(string? url)
    {
        for (var level = 0; level < MaxLevels; level++)
        {
            if (url?.Split('?', 2) is not [var path, .. var query] || !WaysIn.Contains(path, StringComparer.OrdinalIgnoreCase))
                return url;
            url = QueryHelpers.ParseQuery(query.FirstOrDefault()).GetValueOrDefault("returnUrl").FirstOrDefault();
        }
        return null;
    }
}
