using System.Buffers;

namespace Connect.BoardWeb.Web;

/// <summary>Recognizes crawlers that say in <c>User-Agent</c> what they are. Anybody can send any name, so it gives no rights.</summary>
public static class DeclaredCrawler
{
    /// <summary>Most crawlers have one of the first words, or name a page about themselves. No browser does.</summary>
    private static readonly SearchValues<string> Words = SearchValues.Create(
        ["bot", "crawl", "spider", "scrap", "slurp", "archiver", "http://", "https://", "externalagent", "GoogleOther"],
        StringComparison.OrdinalIgnoreCase
    );

    /// <summary>A maker of phones, whose name is in the header of their browsers.</summary>
    private const string Phone = "Cubot";

    public static bool Sent(HttpRequest request) => IsNamedBy(request.Headers.UserAgent.ToString());

    public static bool IsNamedBy(string userAgent) =>
        userAgent.Replace(Phone, "", StringComparison.OrdinalIgnoreCase).AsSpan().ContainsAny(Words);
}
