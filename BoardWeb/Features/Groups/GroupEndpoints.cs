using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Features.Groups;

public sealed record GroupSaved(Guid Id, string Node, int Copies);

/// <param name="Added">The number of people who were not in the group before.</param>
/// <param name="Removed">The number of people who were.</param>
public sealed record GroupMembersChanged(int Added, int Removed, string Node, int Copies);

internal static class GroupEndpoints
{
    public static void Map(RouteGroupBuilder api)
    {
        api.MapGet("/groups", ListAsync).Returns<Listing<GroupItem>>().WithSummary("List the groups that you can see, by name");
        api.MapPost("/groups", CreateAsync)
            .NeedsScope(TokenScopes.Administer)
            .Creates<GroupSaved>(403, 409, 422)
            .WithSummary("Create a group (administrators)");
        api.MapGet("/groups/{id:guid}", GetAsync).Returns<GroupItem>(404).WithSummary("Get a group");
        api.MapPatch("/groups/{id:guid}", ChangeAsync)
            .NeedsScope(TokenScopes.Administer)
            .Changes<GroupSaved>(403, 404, 409, 422)
            .WithSummary("Change or restore a group (administrators; owners change its description)");
        api.MapDelete("/groups/{id:guid}", DeleteAsync)
            .NeedsScope(TokenScopes.Administer)
            .Changes<GroupSaved>(403, 404, 422)
            .WithSummary("Delete a group; its members lose its channels (administrators)");
        api.MapGet("/groups/{id:guid}/members", ListMembersAsync)
            .Returns<Listing<GroupMemberItem>>(403, 404, 422)
            .WithSummary("List the members of a group, latest first");
        api.MapPatch("/groups/{id:guid}/members", ChangeMembersAsync)
            .NeedsScope(TokenScopes.Administer)
            .Changes<GroupMembersChanged>(403, 404, 422)
            .WithSummary($"Add and remove up to {MemberWriter.MaxAtOnce} people at once, which accepts requests (administrators, owners)");
        api.MapPatch("/groups/{id:guid}/owners", ChangeOwnersAsync)
            .NeedsScope(TokenScopes.Administer)
            .Changes<GroupSaved>(403, 404, 422)
            .WithSummary("Appoint and dismiss owners (administrators; owners can step down)");
        api.MapGet("/groups/{id:guid}/requests", ListRequestsAsync)
            .Returns<Listing<JoinRequestItem>>(403, 404)
            .WithSummary($"List the {MemberReader.MaxRequests} oldest requests to join (administrators, owners)");
        api.MapDelete("/groups/{id:guid}/requests/{account:guid}", EndRequestAsync)
            .Changes<GroupSaved>(403, 404)
            .WithSummary("Withdraw your request to join, or decline another one (administrators, owners)");
        api.MapPut("/groups/{id:guid}/membership", JoinAsync)
            .Changes<GroupSaved>(403, 404)
            .WithSummary("Join an open group, or ask to join one that takes requests");
        api.MapDelete("/groups/{id:guid}/membership", LeaveAsync).Changes<GroupMembersChanged>(404).WithSummary("Leave a group");
    }

    private static async Task<IResult> ListAsync(ClaimsPrincipal user, GroupDirectory groups, CancellationToken cancel) =>
        Listed(GroupItem.AllOf(await groups.CurrentAsync(cancel), user));

    private static async Task<IResult> GetAsync(Guid id, ClaimsPrincipal user, GroupDirectory groups, CancellationToken cancel)
    {
        var (table, viewer) = (await groups.CurrentAsync(cancel), Viewer.Of(user));
        return table.Find(id) is { } group && table.MaySee(viewer, group) ? Results.Ok(GroupItem.Of(group, table, viewer)) : NoGroup();
    }

    private static async Task<IResult> CreateAsync(GroupBody body, ApiCall call, GroupWriter writer)
    {
        var (result, refusal) = await writer.SaveAsync(call.User, null, body, call.Cancel);
        return result is null
            ? call.Refused(refusal!)
            : Created(Group.AddressOf(result.Ids[0]), new GroupSaved(result.Ids[0], call.Node, result.Copies), result);
    }

    private static async Task<IResult> ChangeAsync(Guid id, GroupBody body, ApiCall call, GroupWriter writer) =>
        Saved(id, await writer.SaveAsync(call.User, id, body, call.Cancel), call);

    private static Task<IResult> DeleteAsync(Guid id, string? reason, ApiCall call, GroupWriter writer) =>
        ChangeAsync(id, new(Deleted: true, Reason: reason), call, writer);

    private static async Task<IResult> ListMembersAsync(
        Guid id,
        string? after,
        int? limit,
        ApiCall call,
        GroupDirectory groups,
        MemberReader members
    )
    {
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        var (table, viewer) = (await groups.CurrentAsync(call.Cancel), Viewer.Of(call.User));
        if (table.Find(id) is not { } group || !table.MaySee(viewer, group))
            return NoGroup();
        if (!table.MaySeeMembers(viewer, group))
            return Problem(403, T["Groups.MembersHidden"]);
        var (items, next) = await members.PageAsync(group, viewer, cursor, count, call.Cancel);
        return Listed(items, next?.ToString());
    }

    private static async Task<IResult> ChangeMembersAsync(Guid id, GroupMembersBody body, ApiCall call, MemberWriter writer)
    {
        var (result, refusal) = await writer.ChangeAsync(call.User, id, body, call.Cancel);
        return result is null ? call.Refused(refusal!) : Changed(id, result, call);
    }

    private static async Task<IResult> ChangeOwnersAsync(Guid id, GroupMembersBody body, ApiCall call, OwnerWriter writer) =>
        Saved(id, await writer.ChangeAsync(call.User, id, body, call.Cancel), call);

    private static async Task<IResult> ListRequestsAsync(Guid id, ApiCall call, GroupDirectory groups, MemberReader members)
    {
        var table = await groups.CurrentAsync(call.Cancel);
        if (table.Find(id) is not { } group || !table.MaySee(call.User, group))
            return NoGroup();
        return call.User.May(Right.RunGroup) || table.ActsAsOwner(call.User, group)
            ? Listed((await members.RequestsAsync([group], call.Cancel))[id].Take(MemberReader.MaxRequests))
            : Problem(403, T["Groups.OnlyOwners"]);
    }

    private static async Task<IResult> EndRequestAsync(Guid id, Guid account, ApiCall call, JoinWriter writer) =>
        account != call.Me && TokenScopes.WhyLacking(call.User, TokenScopes.Administer) is { } why
            ? Problem(403, why)
            : Saved(id, await writer.EndRequestAsync(call.User, id, account, call.Cancel), call);

    private static async Task<IResult> JoinAsync(Guid id, ApiCall call, JoinWriter writer) =>
        Saved(id, await writer.JoinAsync(call.User, id, call.Cancel), call);

    private static async Task<IResult> LeaveAsync(Guid id, ApiCall call, MemberWriter writer) =>
        await writer.LeaveAsync(call.User, id, call.Cancel) is { } result ? Changed(id, result, call) : NoGroup();

    private static IResult Saved(Guid id, Outcome outcome, ApiCall call) =>
        call.Done(outcome, Group.AddressOf(id), result => new GroupSaved(id, call.Node, result.Copies));

    private static IResult Changed(Guid id, MembersWritten result, ApiCall call) =>
        Done(Group.AddressOf(id), new GroupMembersChanged(result.Added, result.Removed, call.Node, result.Write.Copies), result.Write);

    private static IResult NoGroup() => Problem(404, T["Groups.NotFound"]);
}
