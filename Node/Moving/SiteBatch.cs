namespace Connect.Node.Moving;

/// <summary>A page of the static site. Its links are still addresses of the board.</summary>
/// <param name="Address">A path, escaped as in a link.</param>
public sealed record SitePage(string Address, string Html)
{
    /// <summary>Stands in a topic with several pages for the links to them. Their number is known only after the last one.</summary>
    public const string Numbers = "<!--numbers-->";

    /// <summary>A second address of the same page; null for none.</summary>
    public string? Alias { get; init; }

    /// <summary>The topic that it shows; null for other pages.</summary>
    public Guid? Topic { get; init; }

    /// <summary>Null unless it shows a topic.</summary>
    public Guid? FirstPost { get; init; }
}

/// <summary>An address that leads to a page of the static site. Both are paths, escaped as in a link.</summary>
public sealed record SiteRedirect(string From, string To);

/// <summary>A part of what guests can read, for <c>connect export --format html</c>.</summary>
/// <param name="Hosts">Links with one of these hosts and ports lead to the board itself.</param>
/// <param name="Next">The cursor of the next batch; null after the last one.</param>
public sealed record SiteBatch(
    IReadOnlyList<SitePage> Pages,
    IReadOnlyList<SiteRedirect> Redirects,
    IReadOnlyList<string> Hosts,
    string? Next
);
