using Connect.BoardWeb.Accounts;
using Connect.Node.Moving;

namespace Connect.BoardWeb.Pages.Site;

/// <summary>Adds pages to the static site. It must read as <see cref="Identity.Guest"/>. A feature registers it as a scoped
/// service.</summary>
public interface ISitePart
{
    /// <summary>Stands for it in cursors. It has only letters.</summary>
    string Name { get; }

    /// <summary>The things that can have pages, in any order. Each batch asks for them, so they must come from memory.</summary>
    Task<IEnumerable<Guid>> SubjectsAsync(CancellationToken cancel);

    /// <summary>Reads about one page of a subject.</summary>
    /// <param name="host">The host name of the request.</param>
    Task<SiteStep> ReadAsync(SitePlace place, string host, CancellationToken cancel);
}

/// <param name="Page">Null for none.</param>
/// <param name="Next">The <see cref="SitePlace.After"/> of the subject's next step; null after its last one.</param>
public sealed record SiteStep(SitePage? Page, string? Next = null)
{
    public static readonly SiteStep None = new(Page: null);

    public IReadOnlyList<SiteRedirect> Redirects { get; init; } = [];
}

/// <summary>Where an export of the static site continues. Any node can continue there.</summary>
/// <param name="Number">The number of the subject's step, from 1.</param>
/// <param name="After">The part's own cursor; empty for the first step.</param>
public sealed record SitePlace(string Part, Guid Subject, int Number = 1, string After = "")
{
    public string Cursor => $"{Part}.{Subject:N}.{Number}.{After}";

    public Guid? AfterId => Guid.TryParse(After, out var id) ? id : null;

    /// <summary>Null if the text is no <see cref="Cursor"/>.</summary>
    public static SitePlace? Of(string? cursor) =>
        cursor?.Split('.', 4) is [var part, var subject, var number, var after]
        && Guid.TryParse(subject, out var id)
        && int.TryParse(number, out var step)
            ? new(part, id, step, after)
            : null;
}
