namespace Connect.BoardWeb.Web.Overload;

/// <summary>Who asks. On an overloaded node, the later ones give way to the earlier ones.</summary>
public enum Rank
{
    /// <summary>The request has a valid session or token.</summary>
    Member,

    /// <summary>A page on the way to a session, the query for a token that may be valid, or a small file that everybody needs.</summary>
    SigningIn,
    Guest,

    /// <summary>See <see cref="DeclaredCrawler"/>.</summary>
    Crawler,
}
