using System.Security.Claims;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Features.Help;

/// <summary>The help and its pages for members.</summary>
internal sealed class HelpInSearch : INameSource
{
    public Task<IEnumerable<FoundName>> CandidatesAsync(SearchQuery query, ClaimsPrincipal user, CancellationToken cancel) =>
        Task.FromResult(
            HelpArticle
                .ForMembers.Select(name => new FoundName("help", HelpArticle.Of(name, Language.Current).Title, $"/help/{name}", T["Help"]))
                .Prepend(new("help", T["Help"], "/help", T["SearchIs.Page"]))
        );
}
