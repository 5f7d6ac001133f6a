using System.Text.RegularExpressions;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Settings;
using Microsoft.AspNetCore.Cors.Infrastructure;
using Microsoft.Net.Http.Headers;

namespace Connect.BoardWeb.Api.Feeds;

/// <summary>The sites whose scripts may read feeds. Each is an origin, or a host without a scheme, which stands for HTTP and HTTPS.
/// </summary>
public static partial class FeedSites
{
    /// <summary>The name of the CORS policy.</summary>
    public const string Policy = "feeds";

    /// <summary>In characters, for all sites together. They are the value of one decision.</summary>
    private const int MaxLength = 400;

    /// <summary>The number of characters of a wrong entry that an error repeats.</summary>
    private const int MaxQuoted = 60;

    /// <summary>The policy allows neither cookies nor the header <c>Authorization</c>, so a script reads only as a guest.</summary>
    public static void Add(IServiceCollection services) =>
        services
            .AddCors()
            .AddOptions<CorsOptions>()
            .Configure<BoardSettingsReader>(
                (cors, board) =>
                    cors.AddPolicy(Policy, policy =>
                        policy
                            .SetIsOriginAllowed(origin => Allows(board.Current.FeedSites, origin))
                            .WithMethods(HttpMethods.Get)
                            .WithHeaders(HeaderNames.IfNoneMatch)
                            .WithExposedHeaders(HeaderNames.ETag)
                    )
            );

    /// <param name="sites">As <see cref="Parse"/> returns them.</param>
    /// <param name="origin">The header of a request.</param>
    public static bool Allows(string sites, string origin) =>
        Array.Exists(sites.Split(' ', StringSplitOptions.RemoveEmptyEntries), site =>
            origin == site || origin == $"https://{site}" || origin == $"http://{site}"
        );

    /// <summary>Reads addresses as people type or paste them.</summary>
    /// <returns>The sites with spaces between them, or what is wrong as a message for the user.</returns>
    public static (string Sites, string? Fault) Parse(string? typed)
    {
        var entries = Separator()
            .Split(typed ?? "")
            .Select(entry => entry.Trim('"', '\'', '<', '>', '.'))
            .Where(entry => entry.Length > 0)
            .ToList();
        if (entries.Find(entry => SiteOf(entry) is null) is { } wrong)
            return ("", T["FeedSites.Invalid", UserText.Cut(wrong, MaxQuoted)]);
        var sites = string.Join(' ', entries.Select(SiteOf).Distinct());
        return sites.Length > MaxLength ? ("", T["FeedSites.TooLong", MaxLength]) : (sites, null);
    }

    /// <summary>In the form in which browsers send it: in lower case and ASCII, and without the default port.</summary>
    private static string? SiteOf(string entry)
    {
        var hasScheme = entry.Split('?', '#')[0].Contains("://", StringComparison.Ordinal);
        if (
            !Uri.TryCreate(hasScheme ? entry : $"https://{entry.TrimStart('/')}", UriKind.Absolute, out var url)
            || url is not { Scheme: "http" or "https", UserInfo: "", HostNameType: not UriHostNameType.Basic }
        )
            return null;
        // Any word would pass as a host name.
        if (!url.Host.Contains('.', StringComparison.Ordinal) && !url.IsLoopback && !entry.Contains(':', StringComparison.Ordinal))
            return null;
        var host = url.HostNameType == UriHostNameType.IPv6 ? url.Host : url.IdnHost;
        var authority = url.IsDefaultPort ? host : $"{host}:{url.Port}";
        return hasScheme ? $"{url.Scheme}://{authority}" : authority;
    }

    [GeneratedRegex(@"[\s,;]+")]
    private static partial Regex Separator();
}
