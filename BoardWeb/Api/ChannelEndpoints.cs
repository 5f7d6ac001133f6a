using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing;
using Connect.Node.Settings;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Api;

/// <summary>API endpoints that list, create and change channels.</summary>
internal static class ChannelEndpoints
{
    public static void MapChannels(this RouteGroupBuilder api)
    {
        api.MapGet("/channels", ListChannels)
            .Produces<Listing<ChannelItem>>()
            .WithSummary("List all channels; subchannels follow their parent");
        api.MapPost("/channels", CreateChannel).Creates<ChannelCreated>(403, 409, 422).WithSummary("Create a channel");
        api.MapPatch("/channels/{slug}", ChangeChannel)
            .NeedsScope(TokenScopes.Administer)
            .Changes<DecisionsMade>(403, 404, 422)
            .WithSummary("Change a channel's texts, position, parent, readers or writers, or archive or delete it (administrators)");
    }

    private static async Task<IResult> ListChannels(
        ClaimsPrincipal user,
        ChannelReader channels,
        GroupDirectory groups,
        NodeNames names,
        CancellationToken cancel
    )
    {
        var all = await channels.AllAsync(user, cancel);
        return Results.Ok(new Listing<ChannelItem>(all.ConvertAll(c => ChannelItem.Of(c, user, groups.Known, names)), null));
    }

    private static async Task<IResult> CreateChannel(
        NewChannelBody body,
        HttpContext context,
        ChannelCreation creation,
        NodeSettings settings
    )
    {
        var access = new AccessChoice(new(body.Audience, body.People, body.Groups), body.Start, body.Reply, body.Parent);
        var (result, refusal) = await creation.CreateAsync(
            context.User,
            body.Slug,
            body.Title,
            access,
            body.Kind,
            context.RequestAborted,
            body.TimeZone
        );
        return refusal is null
            ? Created($"/c/{body.Slug}", new ChannelCreated(result!.Ids[0], body.Slug!, settings.Name, result.Copies), result)
            : Refused(refusal, context);
    }

    private static async Task<IResult> ChangeChannel(
        string slug,
        ChannelChangesBody body,
        HttpContext context,
        ChannelReader channels,
        ChannelEditing editing,
        DecisionWriter writer,
        NodeSettings settings,
        CancellationToken cancel
    )
    {
        if (await channels.FindAsync(slug, context.User, cancel) is not { } channel)
            return NoChannel();
        var access = new AccessChoice(new(body.Audience, body.People, body.Groups), body.Start, body.Reply, body.Parent);
        var wanted = new ChannelChanges(access, body.Title, body.Description, body.Place, body.Archived, body.Deleted, body.TimeZone);
        var plan = await editing.PlanAsync(context.User, channel, wanted, body.Reason, cancel);
        if (plan.Refusal is { } refusal)
            return Refused(refusal, context);
        if (plan.Changes.Count == 0)
            return Results.Ok(new DecisionsMade([], settings.Name, 0));
        var result = await writer.DecideAsync(context.User, body.Reason, plan.Changes);
        return Done(null, new DecisionsMade([.. plan.Changes.SelectMany(FieldsOf).Distinct()], settings.Name, result.Copies), result);

        string[] FieldsOf(Change change) =>
            change.Property switch
            {
                DecisionProperty.TimeZone => ["timeZone"],
                ChannelRules.Openers => ["start"],
                ChannelRules.Writers => ["reply"],
                var named when NamedPeople.IsProperty(named) => ["people"],
                var named when NamedPeople.IsProperty(named, NamedPeople.OfOpeners) => ["start"],
                var named when NamedPeople.IsProperty(named, NamedPeople.OfWriters) => ["reply"],
                DecisionProperty.ChannelAudience when ChannelRules.Parse(change.Value).Parent != channel.Rules.Parent =>
                [
                    change.Property,
                    "parent",
                ],
                _ => [change.Property],
            };
    }
}
