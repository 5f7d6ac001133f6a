using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Web;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Features.Removals;

/// <param name="Until">The end of the ban; without it, ten years.</param>
public sealed record RemovalBody(DateTimeOffset? Until, string? Reason);

/// <param name="By">The name of the moderator; null unless <paramref name="Removed"/>, like the time and the reason.</param>
/// <param name="Items">The account's posts in channels, newest first, also the removed ones.</param>
public sealed record RemovalItem(bool Removed, string? By, DateTimeOffset? At, string? Reason, IReadOnlyList<PostItem> Items, string? Next);

internal static class RemovalEndpoints
{
    public static void Map(RouteGroupBuilder api)
    {
        var removal = api.MapGroup("/accounts/{id:guid}/removal").WithMetadata(new NeededScope(TokenScopes.Moderate));
        removal
            .MapGet("", GetAsync)
            .WithMetadata(new UsesAttribute(SharedResource.Searches))
            .Returns<RemovalItem>(403, 404, 422)
            .WithSummary("See whether everything that an account wrote is removed, and its posts (moderators)");
        removal
            .MapPut("", RemoveAsync)
            .Changes<DecisionsMade>(403, 404, 422)
            .WithSummary("Ban an account and remove everything that it wrote (moderators)");
        removal
            .MapDelete("", RestoreAsync)
            .Changes<DecisionsMade>(403, 404, 422)
            .WithSummary("Restore everything that was removed, and lift the ban unless keepBan is true (moderators)");
    }

    private static async Task<IResult> GetAsync(
        Guid id,
        string? after,
        int? limit,
        ApiCall call,
        AccountReader accounts,
        RemovedPosts posts
    )
    {
        if (!call.User.May(Right.Ban))
            return OnlyModerators();
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        if (await accounts.FindAsync(id, call.Cancel) is not { } account)
            return ModerationEndpoints.NoAccount();
        var (removal, found) = (RemovalRules.Of(account), await posts.OfAsync(id, cursor, count, call.User, call.Cancel));
        var titled = await call.TitlesAsync(found.Hits.Select(hit => hit.Post));
        List<PostItem> items = [.. found.Hits.Select(hit => PostItem.Of(titled(hit.Post), call.Names))];
        return found.Fault is { } fault
            ? Problem(503, fault)
            : Results.Ok(new RemovalItem(removal is not null, removal?.By, removal?.At, removal?.Reason, items, found.Next?.ToString()));
    }

    private static Task<IResult> RemoveAsync(Guid id, RemovalBody body, ApiCall call, RemovalRules rules) =>
        SaveAsync(id, call, body.Reason, account => rules.RemoveAsync(call.User, account, body.Until, body.Reason, call.Cancel));

    private static async Task<IResult> RestoreAsync(
        Guid id,
        bool? keepBan,
        string? reason,
        bool? allowMoreReaders,
        ApiCall call,
        RemovalRules rules
    )
    {
        using var consent = ActorScope.AllowMoreReaders(allowMoreReaders == true);
        return await SaveAsync(id, call, reason, account => rules.RestoreAsync(call.User, account, keepBan == true, reason, call.Cancel));
    }

    private static Task<IResult> SaveAsync(Guid id, ApiCall call, string? reason, Func<AccountView, Task<(Change[], Refusal?)>> plan) =>
        ModerationEndpoints.DecideAsync(id, call, async account =>
        {
            var (changes, refusal) = await plan(account);
            return refusal ?? await call.Http.RequestServices.GetRequiredService<DecisionWriter>().SaveAsync(call.User, reason, changes);
        });
}
