using System.ComponentModel;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Mvc;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Api;

/// <summary>The API for programs: <c>/api/v1</c> with a bearer token. Errors are problem documents.</summary>
public static class ApiEndpoints
{
    public static RouteGroupBuilder MapApi(this WebApplication app)
    {
        var api = app.MapGroup("/api/v1")
            .RequireAuthorization(Identity.Bearer)
            .ProducesProblem(401)
            .ProducesProblem(429)
            .ProducesProblem(503)
            .AddEndpointFilter(TokenLimits.ExplainAsync)
            .AddEndpointFilter(WriterQuestions.AskAsync)
            .AddEndpointFilter(
                (context, next) =>
                    !HttpMethods.IsGet(context.HttpContext.Request.Method)
                    && context.HttpContext.User.WhyBarred(Right.Contribute) is { } why
                        ? ValueTask.FromResult<object?>(Problem(403, why))
                        : next(context)
            );
        api.MapModeration();
        api.MapStandings();
        api.MapHeldGrants();
        api.MapFigures();
        api.MapErasure();
        api.MapWords();
        api.MapApprovals();
        api.MapNotifications();
        api.MapUnread();
        api.MapPresence();
        api.MapFiles();
        api.MapArchive();
        api.MapFileMoves();
        api.MapImportedPosts();
        api.MapMail();
        api.MapWebhooks();
        api.MapTopicLists();
        api.MapGroup("").NotUnconfirmed().MapConversations();
        api.MapChannels();
        api.MapGet("/channels/{slug}/topics", ListTopics)
            .Returns<Listing<TopicItem>>(404, 422)
            .WithSummary("List a channel's topics, the pinned ones first");
        api.MapPost("/channels/{slug}/topics", CreateTopic)
            .Creates<TopicCreated>(404, 413, 422)
            .WithSummary("Create a topic with its first post");
        api.MapGet("/search", Search)
            .WithMetadata(new UsesAttribute(SharedResource.Searches))
            .Returns<ListingOfSearchItem>(404, 422)
            .WithSummary(
                "Search posts, newest or best first: all words must match, also in other forms; "
                    + "\"quotes\" find an exact phrase, -word excludes a word, begin* finds words that start with \"begin\", "
                    + "and in:channel, from:name, after:2026-05 and before:2026-05-01 are filters. "
                    + "The first page has results of other kinds in 'others'"
            );
        api.MapGet("/topics/{id:guid}/posts", ListPosts).Returns<Listing<PostItem>>(404).WithSummary("List a topic's posts, oldest first");
        api.MapPost("/topics/{id:guid}/posts", CreatePost)
            .Creates<PostCreated>(404, 413, 422)
            .WithSummary("Create a post; 202 while copies on other nodes are pending");
        api.MapGet("/posts/{id:guid}", GetPost).Returns<PostItem>(404).WithSummary("Get a post");
        api.MapPut("/posts/{id:guid}", EditPost)
            .Changes<PostChanged>(403, 404, 409, 413, 422)
            .WithSummary("Edit a post (its author and moderators)");
        api.MapDelete("/posts/{id:guid}", DeletePost)
            .Changes<PostChanged>(403, 404, 422)
            .WithSummary("Delete a post (its author and moderators)");
        api.MapPost("/posts/{id:guid}/restore", RestorePost)
            .Changes<PostChanged>(403, 404, 422)
            .WithSummary("Restore a deleted post (moderators, and its author unless another user deleted it)");
        api.MapGet("/posts/{id:guid}/revisions", ListRevisions)
            .Returns<Listing<RevisionItem>>(403, 404)
            .WithSummary("List a post's edits, deletions and restores, oldest first");
        api.MapPut("/posts/{id:guid}/versions/{version:guid}", HideVersion)
            .Changes<PostChanged>(403, 404, 409, 422)
            .WithSummary("Hide an earlier version of a post, or undo it; the original has the id of the post (its author and moderators)");
        api.MapOwnAccess();
        return api;
    }

    private static async Task<IResult> ListTopics(
        string slug,
        [Description(
            "'activity' (default) or 'created'. With 'created', following the cursor returns every topic, also if people reply meanwhile."
        )]
            string? sort,
        [Description("Also list the topics of its subchannels")] bool? subchannels,
        string? after,
        int? limit,
        ApiCall call,
        ChannelReader channels,
        TopicReader topics,
        [FromServices] IEnumerable<ITopicPart> parts
    )
    {
        var (user, cancel) = (call.User, call.Cancel);
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        if (sort is not (null or "activity" or "created"))
            return Invalid(("sort", "Use 'activity' or 'created'."))!;
        if (await channels.FindAsync(slug, user, cancel) is not { } channel)
            return NoChannel();
        var pinned = cursor is null ? await topics.PinnedAsync(channel.Id, user, cancel, subchannels == true) : [];
        var byCreation = sort == "created";
        var found = byCreation
            ? await topics.NewestAsync(channel.Id, user, cursor, count + 1, cancel, subchannels == true)
            : await topics.RecentAsync(channel.Id, user, cursor, count + 1, cancel, subchannels == true);
        var shown = await parts.DescribeAsync([.. pinned, .. found.Take(count)], cancel);
        var next = Next(found, count, topic => byCreation ? topic.Id : topic.LastPost);
        return Listed(shown.Select(t => TopicItem.Of(t, call.Names)), next);
    }

    private static async Task<IResult> Search(
        string? q,
        Guid? topic,
        [Description("The slug of a channel")] string? channel,
        [Description("The name of an author")] string? author,
        [Description("The first day, month or year in UTC, such as 2026-05-01, 2026-05 or 2026")] string? since,
        [Description("The last day, month or year in UTC")] string? until,
        [Description("Only results of this kind of 'others', and no posts. Then 'after' is the 'next' of that kind.")] string? kind,
        [Description("'newest' (default), or 'best' for the best topics first with one post each. In one topic, posts come newest first.")]
            string? order,
        [Description("'all' (default) words in one post, or 'some' for the results of the search page, whose default order is 'best'.")]
            string? match,
        [Description("With match=some: false searches only for the words as they were typed.")] bool? typos,
        string? after,
        int? limit,
        ClaimsPrincipal user,
        BoardSearch search,
        RankedSearch ranked,
        ItemSearch items,
        NameSearch names,
        TopicReader topics,
        ApiCall call,
        CancellationToken cancel
    )
    {
        var isQuestion = match == "some";
        var isBest = order == RankedSearch.Best || (isQuestion && string.IsNullOrEmpty(order) && topic is null);
        var isRanked = isBest && topic is null && string.IsNullOrEmpty(kind);
        if (Page(isRanked ? null : after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        var cursorFault = isRanked ? RankedSearch.CursorFault(after) : null;
        if (Invalid(("kind", items.KindFault(kind)), ("order", RankedSearch.OrderFault(order)), ("after", cursorFault)) is { } refused)
            return refused;
        if (match is not (null or "" or "all" or "some"))
            return Invalid(("match", "The match must be “all” or “some”."))!;
        var (filters, wrong) = SearchFilters.Of(channel, author, since, until);
        if (filters is null)
            return Invalid(wrong!.Value)!;
        var (query, fault) = search.Parse(q, filters);
        if (query is null)
            return Invalid(("q", fault ?? "Enter at least one word to search for."))!;
        if (topic is { } id && await topics.FindAsync(id, user, cancel) is null)
            return NoTopic();
        var (scope, unknown) = await search.ScopeAsync(query.Filters, topic, user, cancel);
        if (scope is null)
            return Invalid(("q", unknown))!;
        if (scope.Conversations is not null && Identity.IsUnconfirmed(user))
            return TokenLimits.Refused(user);
        var (found, asked) = (SearchResult.Empty, isQuestion ? Question.Of(query, matchesSome: isBest, typos != false) : query);
        if (isRanked)
            found = await ranked.FindAsync(asked, scope with { Counts = true }, RankCursor.Of(after), count, user, cancel);
        else if (string.IsNullOrEmpty(kind))
            found = await search.FindAsync(asked, scope with { Counts = true }, cursor, count, user, cancel);
        if (found.Fault is { } why)
            return Problem(503, why);
        var others = isRanked && after is not null ? [] : await items.FindAsync(query, scope, (kind, cursor, count), user, cancel);
        var titled = await call.TitlesAsync(found.Hits.SelectMany(hit => hit.Passages(), (_, passage) => passage.Post));
        var hits = found.Hits.Select(hit => SearchItem.Of(hit, found, isBest, post => PostItem.Of(titled(post), call.Names))).ToList();
        var next = found.NextRank?.ToString() ?? found.Next?.ToString();
        var named = topic is null && string.IsNullOrEmpty(kind + after) ? await names.FindAsync(query, user, cancel) : [];
        return Results.Ok(
            new ListingOfSearchItem(hits, next, others)
            {
                Names = named,
                Partial = isBest ? found.IsPartial : null,
                Corrections = isQuestion ? found.Corrections : null,
                LeftOut = found.LeftOutWith(others.Count > 0 || kind is { Length: > 0 } ? query : null) is [_, ..] surplus ? surplus : null,
                UnknownFilters = query.UnknownFilters.Count > 0 ? query.UnknownFilters : null,
            }
        );
    }

    private static async Task<IResult> CreateTopic(
        string slug,
        NewTopicBody body,
        [FromHeader(Name = "Idempotency-Key")] string? key,
        ApiCall call,
        Posting posting
    ) => call.Opened(await posting.CreateTopicAsync(call.User, slug, body.Title, body.Body, body.Audience, key, call.Cancel, body.Fields));

    private static async Task<IResult> ListPosts(Guid id, string? after, int? limit, ApiCall call, TopicReader topics, PostReader posts)
    {
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        if (await topics.FindAsync(id, call.User, call.Cancel) is not { } topic)
            return NoTopic();
        var found = await posts.AfterAsync(topic.Id, cursor, count + 1, call.User, call.Cancel);
        var titled = await call.TitlesAsync(found);
        return Listed(found, PostReader.CountFitting(found, count), p => p.Id, p => PostItem.Of(titled(p), call.Names));
    }

    private static async Task<IResult> CreatePost(
        Guid id,
        NewPostBody body,
        [FromHeader(Name = "Idempotency-Key")] string? key,
        ApiCall call,
        Posting posting
    ) => call.Replied(await posting.ReplyAsync(call.User, id, body.Body, body.InReplyTo, key, call.Cancel));

    private static async Task<IResult> GetPost(Guid id, ApiCall call, PostReader posts)
    {
        if (await posts.FindAsync(id, call.User, call.Cancel) is not { } post)
            return NoPost();
        var titled = await call.TitlesAsync([post]);
        return Results.Ok(PostItem.Of(titled(post), call.Names));
    }

    private static async Task<IResult> EditPost(Guid id, EditBody body, ApiCall call, Posting posting)
    {
        var result = await posting.EditAsync(call.User, id, body.Body, body.Reason, body.Version, call.Cancel);
        if (result.Refusal is { } refusal)
            return call.Refused(refusal);
        var (post, _, version, write) = result.Posted;
        return Done($"/p/{post}", new PostChanged(post, version, call.Node, write.Copies), write);
    }

    private static Task<IResult> DeletePost(Guid id, string? reason, ApiCall call, PostReader posts, PostDeletion deletion) =>
        ChangeAsync(id, call, posts, post => deletion.DeleteAsync(call.User, post, reason));

    private static Task<IResult> RestorePost(Guid id, bool? allowMoreReaders, ApiCall call, PostReader posts, PostDeletion deletion) =>
        ChangeAsync(id, call, posts, post => deletion.RestoreAsync(call.User, post, allowMoreReaders == true, call.Cancel));

    private static async Task<IResult> ListRevisions(Guid id, ApiCall call, PostReader posts, PostHistory history)
    {
        if (await posts.Uncounted.FindAsync(id, call.User, call.Cancel) is not { } post)
            return NoPost();
        if (!PostPermissions.MaySeeHistory(post, call.User))
            return Problem(403, post.IsErased ? T["PostErasedForever"] : T["OnlyAuthorAndModerators"]);
        return Listed((await history.ChangesAsync(post, call.User, call.Cancel)).Skip(1).Select(RevisionItem.Of));
    }

    private static async Task<IResult> HideVersion(
        Guid id,
        Guid version,
        VersionBody body,
        ApiCall call,
        PostReader posts,
        VersionHiding hiding
    )
    {
        if (body.Hidden is not { } hidden)
            return Invalid(("hidden", "Use true or false."))!;
        if (await posts.Uncounted.FindAsync(id, call.User, call.Cancel) is not { } post)
            return NoPost();
        var outcome = await hiding.HideAsync(call.User, post, version, hidden, call.Cancel);
        return call.Done(outcome, $"/p/{id}", result => new PostChanged(id, post.Version, call.Node, result.Copies));
    }

    /// <param name="change">The first row that it writes is the new version.</param>
    private static async Task<IResult> ChangeAsync(Guid id, ApiCall call, PostReader posts, Func<PostView, Task<Outcome>> change) =>
        await posts.Uncounted.FindAsync(id, call.User, call.Cancel) is { } post
            ? call.Done(await change(post), $"/p/{post.Id}", result => new PostChanged(
                post.Id,
                result.Ids is [var version, ..] ? version : post.Version,
                call.Node,
                result.Copies
            ))
            : NoPost();
}
