using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Languages;
using Connect.BoardWeb.Moderation;
using Microsoft.AspNetCore.Html;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Moderation;

/// <summary>How the log describes a decision of a feature, which registers it as a service. The first one that fits counts.</summary>
/// <param name="Value">Null for any value.</param>
/// <param name="Words">Gets the link to the subject.</param>
public sealed record LogText(string Property, string? Value, Func<object, IHtmlContent> Words)
{
    /// <summary>What <see cref="Words"/> gets instead of the link, for a subject that the log does not know.</summary>
    public Func<Decision, object>? About { get; init; }
}

/// <summary>The moderation log, for moderators.</summary>
[Needs(nameof(Right.ReadLog))]
public sealed class ModerationLogModel(ModerationLog log, GroupDirectory groups, IEnumerable<LogText> texts) : SelectionPage
{
    public IReadOnlyList<LoggedDecision> Log { get; private set; } = [];

    public Guid? Next { get; private set; }

    [FromQuery]
    public Guid? Before { get; set; }

    public Task OnGetAsync(CancellationToken cancel) => LoadAsync(cancel);

    protected override async Task<bool> LoadAsync(CancellationToken cancel)
    {
        (Log, Next) = await log.PageAsync(User, Before, ModerationLog.PageSize, cancel);
        return true;
    }

    public IHtmlContent Words(LoggedDecision entry) => Words(entry, groups, texts);

    /// <summary>Describes a decision, with a link to its subject.</summary>
    public static IHtmlContent Words(LoggedDecision entry, GroupDirectory groups, IEnumerable<LogText> texts)
    {
        object about = entry switch
        {
            { Address: null } => entry.About,
            { IsUserText: true } => new HtmlFormattableString("<a href=\"{0}\" dir=\"auto\">{1}</a>", entry.Address, entry.About),
            _ => new HtmlFormattableString("<a href=\"{0}\">{1}</a>", entry.Address, entry.About),
        };
        if (
            texts.FirstOrDefault(t => t.Property == entry.Decision.Property && (t.Value is null || t.Value == entry.Decision.Value)) is
            { } own
        )
            return own.Words(own.About?.Invoke(entry.Decision) ?? about);
        if (AccessLog.Words(entry.Decision, about, groups.Known) is { } access)
            return access;
        if (AppearanceLog.Words(entry.Decision, about) is { } look)
            return look;
        return (entry.Decision.Property, entry.Decision.Value) switch
        {
            (DecisionProperty.Role, var role) => T.Html("Log.Role", about, T["Role." + role]),
            (DecisionProperty.Banned, "") => T.Html("Log.Unbanned", about),
            (DecisionProperty.Banned, var until) => T.Html(
                "Log.Banned",
                about,
                DateTimeOffset.TryParse(until, out var at) ? Times.Element(at) : until
            ),
            (DecisionProperty.ReadOnly, "") => T.Html("Log.WritesAgain", about),
            (DecisionProperty.ReadOnly, var until) when DateTimeOffset.TryParse(until, out var end) => T.Html(
                "Log.ReadOnly",
                about,
                Times.Element(end)
            ),
            (DecisionProperty.Refused, _) => T.Html("Log.Refused", about),
            (DecisionProperty.Token or DecisionProperty.ProgramToken, _) => T.Html("Log.Token", about),
            (Node.Database.UnconfirmedTokens.Confirmation, _) => T.Html("Log.TokenConfirmed", about),
            (DecisionProperty.Imported, _) => T.Html("Log.Imported", about),
            (AccountProperty.AccessEnded, _) => T.Html("Log.AccessEnded", about),
            (AccountProperty.Homonym, _) => T.Html("Log.Homonym", about),
            (AccountProperty.ImportedSignIn, _) when entry.Decision.Subject == entry.Decision.ById => T.Html("Log.ImportedSignIns"),
            (AccountProperty.ImportedSignIn, _) => T.Html("Log.ImportedSignIn", about),
            (DecisionProperty.Version, [HiddenVersions.Hides, ..]) => T.Html("Log.VersionHidden", about),
            (DecisionProperty.Version, _) => T.Html("Log.VersionShown", about),
            (DecisionProperty.Avatar, "") => T.Html("Log.AvatarRemoved", about),
            (DecisionProperty.Avatar, _) => T.Html("Log.AvatarChanged", about),
            (DecisionProperty.Reset, _) => T.Html("Log.Reset", about),
            (DecisionProperty.SignedOut, _) => T.Html("Log.SignedOut", about),
            (DecisionProperty.Locked, DecisionProperty.Yes) => T.Html("Log.Locked", about),
            (DecisionProperty.Locked, _) => T.Html("Log.Unlocked", about),
            (DecisionProperty.Pinned, DecisionProperty.Yes) => T.Html("Log.Pinned", about),
            (DecisionProperty.Pinned, _) => T.Html("Log.Unpinned", about),
            (DecisionProperty.Hidden, DecisionProperty.Yes) => T.Html("Log.Hidden", about),
            (DecisionProperty.Hidden, _) => T.Html("Log.Shown", about),
            (DecisionProperty.Channel, _) => T.Html("Log.Moved", about),
            (DecisionProperty.ChannelAudience or DecisionProperty.TopicAudience, var audience) => T.Html(
                "Log.Audience",
                about,
                T[$"Audience.{Audiences.Of(audience)}"]
            ),
            (DecisionProperty.Title, var title) => T.Html("Log.Named", about, title),
            (DecisionProperty.Description, _) => T.Html("Log.Described", about),
            (DecisionProperty.Place, var place) => T.Html("Log.Placed", about, place),
            (DecisionProperty.Deleted, "") => T.Html("Log.Restored", about),
            (DecisionProperty.Deleted, _) => T.Html("Log.Deleted", about),
            (DecisionProperty.Archived, DecisionProperty.Yes) => T.Html("Log.Archived", about),
            (DecisionProperty.Archived, _) => T.Html("Log.Unarchived", about),
            (DecisionProperty.PostsMoved, var moved) when moved.Split(' ') is [var to, var number] => T.Html(
                "Log.PostsMoved",
                about,
                number,
                to,
                entry.Decision.Subject
            ),
            (DecisionProperty.SplitFrom, var source) => T.Html("Log.Split", about, source),
            (DecisionProperty.MergedInto, "") => T.Html("Log.Unmerged", about),
            (DecisionProperty.MergedInto, var target) => T.Html("Log.Merged", about, target),
            (DecisionProperty.InvitationsRevoked, _) => T.Html("Log.InvitationsRevoked"),
            (DecisionProperty.Kind, var kind) => T.Html("Log.Kind", about, T["ChannelTab." + kind]),
            (DecisionProperty.Removed, var key) => T.Html("Log.Removed", about, key),
            (DecisionProperty.Handled, "") => T.Html("Log.Reopened", about),
            (DecisionProperty.Handled, _) => T.Html("Log.Handled", about),
            (DecisionProperty.Word, var value) => WordList.Read(value) switch
            {
                (var word, WordEffect.Refuse) => T.Html("Log.WordOn", about, word),
                (var word, WordEffect.Wait) => T.Html("Log.WordHeld", about, word),
                var (word, _) => T.Html("Log.WordOff", about, word),
            },
            (DecisionProperty.Review, _) when ReviewHistory.EndsDispute(entry.Decision) => T.Html("Log.Approved", about),
            (DecisionProperty.Review, Approval.Approved) => T.Html("Log.Approved", about),
            (DecisionProperty.Review, Approval.Rejected) => T.Html("Log.Rejected", about),
            (DecisionProperty.Review, var value) when Approval.WordOf(value) is { } word => T.Html("Log.HeldForWord", about, word),
            (DecisionProperty.Review, var value) when Approval.Waits(value) => T.Html("Log.HeldForNewMember", about),
            (DecisionProperty.Review, Approval.Disputed) => T.Html("Log.HeldForDispute", about),
            (DecisionProperty.Review, _) => T.Html("Log.ForModerators", about),
            (DecisionProperty.Erased, _) => T.Html("Log.Erased", about),
            (DecisionProperty.Post, RevisionKind.Edit) => T.Html("Log.Edited", about),
            (DecisionProperty.Post, RevisionKind.Delete) => T.Html("Log.Deleted", about),
            (DecisionProperty.Post, RevisionKind.Restore) => T.Html("Log.Restored", about),
            var (property, value) when property.StartsWith("board-", StringComparison.Ordinal) => T.Html(
                "Log.Settings",
                about,
                property[6..],
                value
            ),
            var (property, value) => T.Html("Log.Other", about, property, value),
        };
    }
}
