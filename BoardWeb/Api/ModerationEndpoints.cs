using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing;
using Microsoft.AspNetCore.Mvc;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Api;

/// <summary>API endpoints for moderation: decisions of moderators and administrators, reports and the log.</summary>
internal static class ModerationEndpoints
{
    public static void MapModeration(this RouteGroupBuilder api)
    {
        api.MapGet("/topics/{id:guid}", GetTopic).Returns<TopicItem>(404).WithSummary("Get a topic");
        api.MapPatch("/topics/{id:guid}", ChangeTopic)
            .NeedsScope(TokenScopes.Moderate)
            .Changes<DecisionsMade>(403, 404, 422)
            .WithSummary("Rename, lock, pin, hide or move a topic, or choose who can see it (moderators; authors can rename their topics)");
        api.MapPost("/topics/{id:guid}/move", MovePosts)
            .NeedsScope(TokenScopes.Moderate)
            .Changes<MovedItem>(403, 404, 422)
            .WithSummary("Move posts to a new or an existing topic (moderators)");
        api.MapGet("/accounts/{id:guid}", GetAccount).Returns<AccountItem>(404).WithSummary("Get an account");
        api.MapPut("/accounts/{id:guid}/role", GiveRole)
            .NeedsScope(TokenScopes.Administer)
            .Changes<DecisionsMade>(403, 404, 422)
            .WithSummary("Change an account's role (administrators)");
        api.MapPut("/accounts/{id:guid}/ban", Ban)
            .NeedsScope(TokenScopes.Moderate)
            .Changes<DecisionsMade>(403, 404, 422)
            .WithSummary("Ban an account for a time, or lift the ban (moderators)");
        api.MapPost("/accounts/{id:guid}/reset", Reset)
            .NeedsScope(TokenScopes.Administer)
            .Changes<ResetCode>(403, 404)
            .WithSummary("Create a password reset code for an account (administrators)");
        api.MapPost("/posts/{id:guid}/reports", CreateReport)
            .Creates<ReportCreated>(404, 422)
            .WithSummary("Report a post to the moderators");
        api.MapGet("/reports", ListReports)
            .NeedsScope(TokenScopes.Moderate)
            .Returns<Listing<ReportItem>>(403)
            .WithSummary("List open reports, oldest first (moderators)");
        api.MapPost("/reports/{id:guid}/handled", HandleReport)
            .NeedsScope(TokenScopes.Moderate)
            .Changes<DecisionsMade>(403, 404, 422)
            .WithSummary("Close a report (moderators)");
        api.MapSelections();
        api.MapGet("/decisions", ListDecisions)
            .NeedsScope(TokenScopes.Moderate)
            .Returns<Listing<DecisionItem>>(403)
            .WithSummary("List moderation decisions with their reasons, latest first (moderators)");
    }

    private static async Task<IResult> GetTopic(
        Guid id,
        ApiCall call,
        TopicReader topics,
        [FromServices] IEnumerable<ITopicPart> parts,
        ChangeFeed feed
    )
    {
        if (await topics.FindAsync(id, call.User, call.Cancel) is not { } topic)
            return NoTopic();
        await feed.CurrentAsync(call.Cancel);
        return Results.Ok(TopicItem.Of((await parts.DescribeAsync([topic], call.Cancel))[0], call.Names));
    }

    private static async Task<IResult> ChangeTopic(
        Guid id,
        TopicChangesBody body,
        ApiCall call,
        TopicReader topics,
        ChannelReader channels,
        TopicEditing editing
    )
    {
        if (Invalid(("audience", Audiences.Fault(body.Audience, call.User))) is { } invalid)
            return invalid;
        if (await topics.FindAsync(id, call.User, call.Cancel) is not { } topic)
            return NoTopic();
        var to = body.Channel is null ? null : await channels.FindAsync(body.Channel, call.User, call.Cancel);
        if (body.Channel is not null && to is null)
            return Invalid(("channel", "This channel does not exist."))!;
        var wanted = new TopicChanges(body.Title, body.Locked, body.Pinned, body.Hidden, to?.Id, Audiences.Named(body.Audience));
        return call.Decided(await editing.ChangeAsync(call.User, topic, wanted, body.Reason, body.AllowMoreReaders == true, call.Cancel));
    }

    private static async Task<IResult> MovePosts(
        Guid id,
        MoveBody body,
        ApiCall call,
        TopicReader topics,
        ChannelReader channels,
        PostMoving moving
    )
    {
        if (await topics.FindAsync(id, call.User, call.Cancel) is not { } topic)
            return NoTopic();
        var channel = body.Channel is null ? null : await channels.FindAsync(body.Channel, call.User, call.Cancel);
        var moved = await moving.MoveAsync(
            call.User,
            topic,
            body.Posts,
            new(body.To, body.Title, channel?.Id, body.AllowMoreReaders == true),
            body.Reason,
            call.Cancel
        );
        return moved.Refusal is { } refusal
            ? call.Refused(refusal)
            : Done(
                $"/t/{moved.Topic}",
                new MovedItem(moved.Topic, moved.Posts, call.Node, moved.Write.Copies, Audiences.NameOf(moved.Audience)),
                moved.Write
            );
    }

    private static async Task<IResult> GetAccount(Guid id, ApiCall call, AccountReader accounts, NewMembers members, TimeProvider time)
    {
        if (await accounts.FindAsync(id, call.Cancel) is not { } account)
            return NoAccount();
        var item = AccountItem.Of(account, time.GetUtcNow());
        if (Identity.AccountOf(call.User) != id && !call.User.May(Right.ReadRecords))
            return Results.Ok(item);
        var standing = Standings.NameOf(await members.StandingOfAsync(account, call.Cancel));
        var why = Standings.WhyNotWrite(account, time.GetUtcNow());
        var banReason = item.BannedUntil is null ? null : account.Ban!.Reason;
        return Results.Ok(item with { Standing = standing, StandingReason = why, BanReason = banReason });
    }

    private static Task<IResult> GiveRole(Guid id, RoleBody body, ApiCall call, AccountModeration moderation) =>
        DecideAsync(id, call, account => moderation.GiveRoleAsync(call.User, account, body.Role, body.Reason));

    private static Task<IResult> Ban(Guid id, BanBody body, ApiCall call, AccountModeration moderation) =>
        DecideAsync(id, call, account => moderation.BanAsync(call.User, account, body.Until, body.Reason));

    private static async Task<IResult> Reset(
        Guid id,
        ApiCall call,
        AccountReader accounts,
        PasswordResets resets,
        AccessMails mails,
        TimeProvider time
    )
    {
        if (await accounts.FindAsync(id, call.Cancel) is not { } account)
            return NoAccount();
        if (!call.User.May(Right.GiveRole, account))
            return Problem(403, "Only administrators can do this, and not for themselves.");
        var by = Identity.ActorOf(call.User, id);
        var (code, result) = await resets.MakeAsync(account, by);
        await mails.TellAsync(id, DecisionProperty.Reset, by);
        return Done(null, new ResetCode(code, time.GetUtcNow() + PasswordResets.Lifetime, call.Node, result.Copies), result);
    }

    private static async Task<IResult> CreateReport(Guid id, ReasonBody body, ApiCall call, PostReader posts, Reports reports)
    {
        if (await posts.Uncounted.FindAsync(id, call.User, call.Cancel) is not { } post)
            return NoPost();
        var outcome = await reports.ReportAsync(call.User, post, body.Reason, call.Cancel);
        return call.Created(outcome, null, result => new ReportCreated(result.Existing ?? result.Ids[0], call.Node, result.Copies));
    }

    private static async Task<IResult> ListReports(ClaimsPrincipal user, Reports reports, ReportCopies copies, CancellationToken cancel)
    {
        if (!user.MaySomewhere(Right.ReadQueue))
            return OnlyModerators();
        var open = await reports.OpenAsync(user, cancel);
        var held = await copies.OfAsync(open.ConvertAll(report => report.Id), cancel);
        return Listed(open.Select(report => ReportItem.Of(report, held.GetValueOrDefault(report.Id))));
    }

    private static async Task<IResult> HandleReport(
        Guid id,
        ReasonBody body,
        ApiCall call,
        Reports reports,
        DecisionReader decisions,
        DecisionWriter writer
    )
    {
        if (!call.User.MaySomewhere(Right.CloseReport))
            return OnlyModerators();
        if (await reports.ExistingAsync([id], call.User, call.Cancel) is [])
            return Problem(404, "Report not found. If it was created just now, try again in a few seconds.");
        var changes = DecisionWriter.Flag(id, await decisions.OfAsync(id, call.Cancel), DecisionProperty.Handled, wanted: true);
        return call.Decided(await writer.SaveAsync(call.User, body.Reason, changes));
    }

    private static async Task<IResult> ListDecisions(string? after, int? limit, ApiCall call, ModerationLog log)
    {
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        if (!call.User.May(Right.ReadLog))
            return OnlyModerators();
        var (entries, next) = await log.PageAsync(call.User, cursor, count, call.Cancel);
        return Listed(entries.Select(DecisionItem.Of), next?.ToString());
    }

    /// <summary>The response to an action on an account.</summary>
    internal static async Task<IResult> DecideAsync(Guid id, ApiCall call, Func<AccountView, Task<Outcome>> act) =>
        await call.Http.RequestServices.GetRequiredService<AccountReader>().FindAsync(id, call.Cancel) is { } account
            ? call.Decided(await act(account))
            : NoAccount();

    internal static IResult NoAccount() => Problem(404, "Account not found. If it was created just now, try again in a few seconds.");
}
