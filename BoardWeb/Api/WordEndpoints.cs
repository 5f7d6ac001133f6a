using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing;
using Connect.Node.Settings;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Api;

/// <param name="Word">The word or phrase.</param>
/// <param name="Effect"><c>refuse</c> (default): texts that contain it are refused. <c>wait</c>: they are held for review.</param>
public sealed record WordBody(string? Word, string? Effect, string? Reason);

/// <param name="Effect"><c>refuse</c> or <c>wait</c>.</param>
/// <param name="By">The moderator who added it.</param>
public sealed record WordItem(string Word, string Effect, string By, DateTimeOffset At, string Reason)
{
    public static WordItem Of(ListedWord w) => new(w.Text, w.Effect, w.Decision.By, w.Decision.At, w.Decision.Reason);
}

/// <summary>API endpoints for the word list.</summary>
internal static class WordEndpoints
{
    public static void AddReview(this IServiceCollection services) =>
        services
            .AddSingleton<WordList>()
            .AddSingleton<NewMembers>()
            .AddSingleton<TextQuota>()
            .AddSingleton<ReviewPolicy>()
            .AddSingleton<VersionHiding>();

    public static void MapWords(this RouteGroupBuilder api)
    {
        api.MapGet("/words", ListAsync)
            .NeedsScope(TokenScopes.Moderate)
            .Produces<Listing<WordItem>>()
            .ProducesProblem(403)
            .WithSummary("List the words and phrases that block a post or hold it for review (moderators)");
        api.MapPut("/words", (WordBody body, ClaimsPrincipal user, WordList words, NodeSettings settings, CancellationToken cancel) =>
                DecideAsync(body.Word, body.Reason, body.Effect ?? WordEffect.Refuse, user, words, settings, cancel)
            )
            .NeedsScope(TokenScopes.Moderate)
            .Produces<DecisionsMade>()
            .Produces<DecisionsMade>(202)
            .ProducesProblem(403)
            .ProducesProblem(409)
            .ProducesValidationProblem(422)
            .WithSummary("Add a word or phrase that blocks a post or holds it for review (moderators)");
        api.MapDelete(
                "/words",
                (string? word, string? reason, ClaimsPrincipal user, WordList words, NodeSettings settings, CancellationToken cancel) =>
                    DecideAsync(word, reason, null, user, words, settings, cancel)
            )
            .NeedsScope(TokenScopes.Moderate)
            .Produces<DecisionsMade>()
            .Produces<DecisionsMade>(202)
            .ProducesProblem(403)
            .ProducesValidationProblem(422)
            .WithSummary("Remove a word or phrase from the list (moderators)");
    }

    private static async Task<IResult> ListAsync(ClaimsPrincipal user, WordList words, CancellationToken cancel) =>
        Identity.MayModerate(user)
            ? Results.Ok(new Listing<WordItem>([.. (await words.AllAsync(cancel)).Select(WordItem.Of)], null))
            : OnlyModerators();

    private static async Task<IResult> DecideAsync(
        string? word,
        string? reason,
        string? effect,
        ClaimsPrincipal user,
        WordList words,
        NodeSettings settings,
        CancellationToken cancel
    )
    {
        if (
            Invalid(
                ("word", WordList.Fault(word)),
                ("effect", effect is null ? null : WordEffect.Fault(effect)),
                ("reason", PostRules.Reason(reason))
            ) is
            { } invalid
        )
            return invalid;
        if (!Identity.MayModerate(user))
            return OnlyModerators();
        try
        {
            return await words.DecideAsync(word!, effect, user, reason, cancel) is { } result
                ? Done(null, new DecisionsMade([DecisionProperty.Word], settings.Name, result.Copies), result)
                : Results.Ok(new DecisionsMade([], settings.Name, 0));
        }
        catch (InvalidOperationException full)
        {
            return Problem(409, full.Message);
        }
    }
}
