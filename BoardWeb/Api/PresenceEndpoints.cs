using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Presence;
using Connect.Node.Presence;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Api;

/// <param name="People">At most 12 people, sorted by name. Empty unless the caller is a member.</param>
/// <param name="More">The number of other people.</param>
/// <param name="Guests">The number of open pages of guests.</param>
public sealed record TopicReadersItem(Guid Topic, IReadOnlyList<PresentPerson> People, int More, int Guests);

/// <param name="Shown">Whether other users can see which topics the account has open.</param>
public sealed record PresenceVisibilityBody(bool? Shown);

/// <param name="Shown">Whether other users can see which topics the account has open.</param>
public sealed record PresenceVisibilityItem(bool Shown) : LimitedItem;

/// <summary>The result of a change.</summary>
public sealed record PresenceVisibilityChanged(Guid Account, string Node, int Copies);

/// <summary>API endpoints for the readers of a topic, and for the visibility of the user's own account.</summary>
internal static class PresenceEndpoints
{
    public static void AddPresence(this IServiceCollection services) =>
        services.AddSingleton<PresenceVisibility>().AddWithJobs<PresenceWatch>();

    public static void MapPresence(this RouteGroupBuilder api)
    {
        api.MapGet("/topics/{id:guid}/here", Get).Returns<TopicReadersItem>(404).WithSummary("List who has a topic open now, on all nodes");
        api.MapGet("/account/here", GetChoice)
            .Produces<PresenceVisibilityItem>()
            .WithSummary("Get whether others can see which topics you have open");
        api.MapPut("/account/here", Choose)
            .NeedsReader()
            .Changes<PresenceVisibilityChanged>(422)
            .WithSummary("Choose whether others can see which topics you have open");
    }

    private static async Task<IResult> Get(Guid id, ApiCall call, TopicReader topics, PresenceWatch readers)
    {
        if (await topics.FindAsync(id, call.User, call.Cancel) is not { } topic)
            return NoTopic();
        if (!readers.IsOn)
            return Problem(404, "This board does not show who has a topic open.");
        var now = await readers.NowAsync(topic.Id, call.User, call.Cancel);
        return Results.Ok(new TopicReadersItem(topic.Id, now.People, now.More, now.Guests));
    }

    private static async Task<IResult> GetChoice(ClaimsPrincipal user, PresenceVisibility visibility, CancellationToken cancel) =>
        Results.Ok(
            Identity.ReaderOf(user) is { } me
                ? new PresenceVisibilityItem(await visibility.IsShownAsync(me, cancel))
                : new(Shown: true) { Limited = true }
        );

    private static async Task<IResult> Choose(PresenceVisibilityBody body, ApiCall call, PresenceVisibility visibility)
    {
        if (Invalid(("shown", body.Shown is null ? "The value must be true or false." : null)) is { } invalid)
            return invalid;
        var me = call.Me;
        var result = await visibility.ChooseAsync(me, body.Shown!.Value, call.Cancel);
        return Done(null, new PresenceVisibilityChanged(me, call.Node, result.Copies), result);
    }
}
