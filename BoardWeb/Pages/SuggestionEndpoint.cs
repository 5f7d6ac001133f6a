using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Web;

namespace Connect.BoardWeb.Pages;

/// <summary>The topics that <c>wwwroot/js/suggest.js</c> shows below a search field, the title of a new topic, or a picker.</summary>
internal static class SuggestionEndpoint
{
    public static void MapSuggestions(this WebApplication app) =>
        app.MapGet(RateLimits.Suggestions, SuggestAsync).ExcludeFromDescription().WithMetadata(new UsesAttribute(SharedResource.Searches));

    private static async Task<IResult> SuggestAsync(
        string? q,
        string? title,
        string? pick,
        ClaimsPrincipal user,
        TopicSuggestions topics,
        TopicPicker picker,
        CancellationToken cancel
    )
    {
        if (pick is not null)
            return Results.Ok(await picker.OfferAsync(pick, user, cancel));
        if ((title ?? q)?.Length > SearchQuery.MaxLength)
            return Results.Problem(T["SearchTooLong", SearchQuery.MaxLength], statusCode: StatusCodes.Status422UnprocessableEntity);
        return Results.Ok(
            await (title is null ? topics.ForSearchAsync(q ?? "", user, cancel) : topics.SimilarToAsync(title, user, cancel))
        );
    }
}
