using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Publishing;
using Connect.Node.Decisions;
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
            .Changes<DecisionsMade>(403, 404, 409, 422)
            .WithSummary("Change a channel's texts, slug, emoji, position, parent or rights, or archive or delete it (administrators)");
    }

    private static async Task<IResult> ListChannels(ApiCall call, ChannelReader channels, GroupDirectory groups)
    {
        var all = await channels.AllAsync(call.User, call.Cancel);
        return Listed(all.ConvertAll(c => ChannelItem.Of(c, call.User, groups.Known, call.Names)));
    }

    private static async Task<IResult> CreateChannel(NewChannelBody body, ApiCall call, ChannelCreation creation)
    {
        var access = new AccessChoice(new(body.Audience, body.People, body.Groups), body.Start, body.Reply, body.Parent);
        var outcome = await creation.CreateAsync(call.User, body.Slug, body.Title, access, body.Kind, call.Cancel, body.TimeZone);
        return call.Created(outcome, $"/c/{body.Slug}", result => new ChannelCreated(result.Ids[0], body.Slug!, call.Node, result.Copies));
    }

    private static async Task<IResult> ChangeChannel(
        string slug,
        ChannelChangesBody body,
        ApiCall call,
        ChannelReader channels,
        ChannelEditing editing
    )
    {
        if (await channels.FindAsync(slug, call.User, call.Cancel) is not { } channel)
            return NoChannel();
        var access = new AccessChoice(new(body.Audience, body.People, body.Groups), body.Start, body.Reply, body.Parent)
        {
            Moderators = body.Moderators,
        };
        var wanted = new ChannelChanges(access, body.Title, body.Description, body.Place, body.Archived, body.Deleted, body.TimeZone)
        {
            Slug = body.Slug,
            Emoji = body.Emoji,
            Picture = body.Emoji is null ? null : "",
        };
        var outcome = await editing.ChangeAsync(call.User, channel, wanted, body.Reason, body.AllowMoreReaders == true, call.Cancel);
        return call.Done(outcome, null, result => new DecisionsMade(
            [.. outcome.Decided.SelectMany(FieldsOf).Distinct()],
            call.Node,
            result.Copies
        ));

        string[] FieldsOf((string Property, string Value) change) =>
            change.Property switch
            {
                DecisionProperty.TimeZone => ["timeZone"],
                ChannelKinds.Slug => ["slug"],
                ChannelKinds.Emoji => ["emoji"],
                ChannelKinds.Picture => ["picture"],
                ChannelRules.Openers => ["start"],
                ChannelRules.Writers => ["reply"],
                var named when NamedPeople.IsProperty(named) => ["people"],
                var named when NamedPeople.IsProperty(named, NamedPeople.OfOpeners) => ["start"],
                var named when NamedPeople.IsProperty(named, NamedPeople.OfWriters) => ["reply"],
                var named when NamedPeople.IsProperty(named, NamedPeople.OfModerators) => ["moderators"],
                DecisionProperty.ChannelAudience when ChannelRules.Parse(change.Value).Parent != channel.Rules.Parent =>
                [
                    change.Property,
                    "parent",
                ],
                _ => [change.Property],
            };
    }
}
