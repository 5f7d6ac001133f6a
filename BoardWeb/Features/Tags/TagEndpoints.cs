using System.ComponentModel;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Lists;
using Connect.Node.Database;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Features.Tags;

/// <param name="Topics">The number of its topics that you can see.</param>
public sealed record TagItem(string Name, int Topics, bool Followed);

/// <param name="To">Null if the tag was removed.</param>
public sealed record TagChangeItem(Guid Id, string From, string? To, DateTimeOffset CreatedAt);

/// <param name="Tags">All tags that the topic should have.</param>
public sealed record TopicTagsBody(IReadOnlyList<string?>? Tags);

/// <param name="Name">The new name. If another tag has it, the two are merged.</param>
public sealed record TagBody(string? Name, string? Reason);

public sealed record TagsSaved(string Node, int Copies);

/// <param name="Id">Names the change in order to undo it; null if the tag was so already.</param>
public sealed record TagChanged(Guid? Id, string Node, int Copies);

internal static class TagEndpoints
{
    public static void Map(RouteGroupBuilder api)
    {
        api.MapPut("/topics/{id:guid}/tags", SetAsync)
            .Changes<TagsSaved>(403, 404, 422)
            .WithSummary("Replace the tags of a topic (its author and moderators)");
        api.MapGet("/tags", ListAsync).Returns<Listing<TagItem>>(422).WithSummary("List the tags of the topics that you can see, by name");
        api.MapGet("/tags/{name}", GetAsync).Returns<TagItem>(404).WithSummary("Get a tag by any spelling, or by a former name");
        api.MapGet("/tags/{name}/topics", ListTopicsAsync)
            .Returns<Listing<ListedTopicItem>>(404, 422)
            .WithSummary("List the topics of a tag, latest activity first");
        api.MapPut("/tags/{name}/follow", FollowAsync)
            .NeedsReader()
            .Changes<TagsSaved>(404)
            .WithSummary("Get notifications about the topics of a tag");
        api.MapDelete("/tags/{name}/follow", FollowAsync).NeedsReader().Changes<TagsSaved>(404).WithSummary("Stop following a tag");
        api.MapPatch("/tags/{name}", RenameAsync).Changes<TagChanged>(403, 404, 422).WithSummary("Rename or merge a tag (moderators)");
        api.MapDelete("/tags/{name}", RemoveAsync).Changes<TagChanged>(403, 404, 422).WithSummary("Take a tag off all topics (moderators)");
        api.MapGet("/tag-changes", ListChangesAsync)
            .Returns<Listing<TagChangeItem>>(403, 422)
            .WithSummary("List the renamed, merged and removed tags, latest first (moderators)");
        api.MapDelete("/tag-changes/{id:guid}", UndoAsync)
            .Changes<TagsSaved>(403, 404, 422)
            .WithSummary("Undo a change of a tag (moderators)");
    }

    private static IResult NoTag() => Problem(404, T["Tags.NotFound"]);

    private static TagItem ItemOf(TagView tag, IReadOnlySet<Guid> followed) =>
        new(tag.Name.Text, tag.Topics.Count, followed.Contains(tag.Name.Id));

    private static IResult Saved(Outcome outcome, ApiCall call) =>
        call.Done(outcome, null, result => new TagsSaved(call.Node, result.Copies));

    private static IResult Changed(Outcome outcome, ApiCall call) =>
        call.Done(outcome, null, result => new TagChanged(result.Ids is [var id, ..] ? id : null, call.Node, result.Copies));

    private static async Task<IResult> SetAsync(Guid id, TopicTagsBody body, ApiCall call, TopicReader topics, TagWriter writer)
    {
        if (body.Tags is null)
            return Invalid((TagWriter.Field, "Name all tags of the topic. An empty list takes them off."))!;
        return await topics.FindAsync(id, call.User, call.Cancel) is { } topic
            ? Saved(await writer.SetAsync(call.User, topic, body.Tags, call.Cancel), call)
            : NoTopic();
    }

    private static async Task<IResult> ListAsync(
        [Description("A part of the name")] string? q,
        string? after,
        int? limit,
        ApiCall call,
        TagDirectory tags,
        TagFollowing following
    )
    {
        if (Page(null, limit, out _, out var count) is { } invalid)
            return invalid;
        var (visible, last) = (await tags.VisibleAsync(call.User, call.Cancel), TagName.Of(after)?.Key);
        var followed = await following.FollowedAsync(call.User, visible, call.Cancel);
        var found = visible
            .All(q)
            .Where(tag => string.CompareOrdinal(tag.Name.Key, last) > 0)
            .OrderBy(tag => tag.Name.Key, StringComparer.Ordinal)
            .ToList();
        var next = found.Count > count ? Uri.EscapeDataString(found[count - 1].Name.Text) : null;
        return Listed(found.Take(count).Select(tag => ItemOf(tag, followed)), next);
    }

    private static async Task<IResult> GetAsync(string name, ApiCall call, TagDirectory tags, TagFollowing following)
    {
        var visible = await tags.VisibleAsync(call.User, call.Cancel);
        return await visible.FindAsync(name, call.Cancel) is { } tag
            ? Results.Ok(ItemOf(tag, await following.FollowedAsync(call.User, visible, call.Cancel)))
            : NoTag();
    }

    private static async Task<IResult> ListTopicsAsync(
        string name,
        string? after,
        int? limit,
        ApiCall call,
        TagDirectory tags,
        TopicReader topics,
        TopicRows rows
    )
    {
        var (user, cancel) = (call.User, call.Cancel);
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        if (await (await tags.VisibleAsync(user, cancel)).FindAsync(name, cancel) is not { } tag)
            return NoTag();
        var (page, next) = tags.PageOf(tag, user, cursor, count);
        var shown = await rows.OfAsync(await topics.FindAsync(page, user, cancel), user, cancel);
        return Listed(shown.Select(row => ListedTopicItem.Of(row, call.Names)), next?.ToString());
    }

    private static async Task<IResult> FollowAsync(string name, ApiCall call, TagDirectory tags, TagFollowing following)
    {
        var visible = await tags.VisibleAsync(call.User, call.Cancel);
        return await visible.FindAsync(name, call.Cancel) is { } tag
            ? Saved(await following.SetAsync(call.User, visible, tag, call.IsPut, call.Cancel), call)
            : NoTag();
    }

    private static async Task<IResult> RenameAsync(string name, TagBody body, ApiCall call, TagModeration tags) =>
        Changed(await tags.RenameAsync(call.User, name, body.Name, body.Reason, call.Cancel), call);

    private static async Task<IResult> RemoveAsync(string name, string? reason, ApiCall call, TagModeration tags) =>
        Changed(await tags.RemoveAsync(call.User, name, reason, call.Cancel), call);

    private static async Task<IResult> UndoAsync(Guid id, bool? allowMoreReaders, ApiCall call, TagModeration tags) =>
        Saved(await Outcome.OfAsync(allowMoreReaders == true, () => tags.UndoAsync(call.User, id, call.Cancel)), call);

    private static async Task<IResult> ListChangesAsync(string? after, int? limit, ApiCall call, TagDirectory tags)
    {
        if (!call.User.May(Right.ChangeTags))
            return OnlyModerators();
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        var found = (await tags.VisibleAsync(call.User, call.Cancel))
            .Table.Changes.Where(c => cursor is null || c.Id < cursor)
            .Reverse()
            .ToList();
        return Listed(found, count, c => c.Id, c => new TagChangeItem(c.Id, c.From.Text, c.To?.Text, Uuid7.TimeOf(c.Id)));
    }
}
