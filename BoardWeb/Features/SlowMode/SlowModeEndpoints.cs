using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Features.SlowMode;

/// <param name="Seconds">The time between two posts of a member, up to a week; 0 turns slow mode off.</param>
public sealed record SlowModeBody(int? Seconds, string? Reason = null);

/// <param name="Seconds">The time between two posts of a member; 0 if slow mode is off.</param>
public sealed record SlowModeItem(int Seconds);

internal static class SlowModeEndpoints
{
    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/topics/{id:guid}/slow-mode", GetAsync).Returns<SlowModeItem>(404).WithSummary("Get the slow mode of a topic");
        api.MapPut("/topics/{id:guid}/slow-mode", SetAsync)
            .NeedsScope(TokenScopes.Moderate)
            .Changes<DecisionsMade>(403, 404, 422)
            .WithSummary("Make members wait between their posts in a topic; earlier posts get 429 (moderators)");
    }

    private static async Task<IResult> GetAsync(Guid id, ApiCall call, TopicReader topics) =>
        await topics.FindAsync(id, call.User, call.Cancel) is { } topic
            ? Results.Ok(new SlowModeItem(SlowPace.SecondsOf(topic)))
            : call.Refused(Refusal.NotFound(T["TopicNotFound"]));

    private static async Task<IResult> SetAsync(Guid id, SlowModeBody body, ApiCall call, SlowModeWriter writer) =>
        call.Decided(await writer.SetAsync(call.User, id, body.Seconds, body.Reason, call.Cancel));
}
