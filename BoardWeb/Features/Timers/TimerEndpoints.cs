using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Decisions;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Features.Timers;

/// <param name="LockDaysAfterAnswer">Up to 365; null for no timer.</param>
public sealed record ChannelTimersBody(int? LockDaysAfterAnswer = null);

internal static class TimerEndpoints
{
    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/topics/{id:guid}/timers", OfTopicAsync).Returns<TimersItem>(404).WithSummary("Get the timers of a topic");
        api.MapPut("/topics/{id:guid}/timers", SetOfTopicAsync)
            .NeedsScope(TokenScopes.Moderate)
            .Changes<DecisionsMade>(403, 404, 422)
            .WithSummary("Replace the timers that lock or unpin a topic (moderators)");
        api.MapGet("/channels/{slug}/timers", OfChannelAsync).Returns<ChannelTimersBody>(404).WithSummary("Get the timer of a channel");
        api.MapPut("/channels/{slug}/timers", SetOfChannelAsync)
            .NeedsScope(TokenScopes.Administer)
            .Changes<DecisionsMade>(403, 404, 422)
            .WithSummary("Lock the topics of a channel some days after their accepted answer (administrators)");
    }

    private static async Task<IResult> OfTopicAsync(Guid id, ApiCall call, TopicReader topics, TimerReader timers) =>
        await topics.FindAsync(id, call.User, call.Cancel) is { } topic
            ? Results.Ok(await timers.ItemAsync(topic, call.Cancel))
            : NoTopic();

    private static async Task<IResult> SetOfTopicAsync(Guid id, TimersBody body, ApiCall call, TopicReader topics, TimerWriter writer) =>
        await topics.FindAsync(id, call.User, call.Cancel) is { } topic
            ? call.Decided(await writer.SetAsync(call.User, topic, body, call.Cancel))
            : NoTopic();

    private static async Task<IResult> OfChannelAsync(string slug, ApiCall call, ChannelReader channels) =>
        await channels.FindAsync(slug, call.User, call.Cancel) is { } channel
            ? Results.Ok(new ChannelTimersBody(TimerKinds.DaysIn(channel.State.Text(TimerKinds.OfChannel))))
            : NoChannel();

    private static async Task<IResult> SetOfChannelAsync(
        string slug,
        ChannelTimersBody body,
        ApiCall call,
        ChannelReader channels,
        TimerWriter writer
    ) =>
        await channels.FindAsync(slug, call.User, call.Cancel) is { } channel
            ? call.Decided(await writer.SetAsync(call.User, channel, body.LockDaysAfterAnswer))
            : NoChannel();
}
