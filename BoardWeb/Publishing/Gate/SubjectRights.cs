using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing.Files;

namespace Connect.BoardWeb.Publishing.Gate;

/// <summary>Reads the subjects of needed rights as the user sees them, and asks <see cref="Rights"/> about each.</summary>
internal sealed class SubjectRights(
    TopicDirectory directory,
    TopicReader topics,
    ChannelReader channels,
    PostReader posts,
    Reports reports,
    FileReader files,
    AccountReader accounts,
    MergedAccounts merged,
    GroupDirectory groups,
    ICoauthors coauthors,
    TimeProvider time
)
{
    /// <summary>True if no role alone gives the right: it depends on the rank of a person, or on whether a topic is open.</summary>
    public static bool NeedsSubject(NeededRight need) => need.Right.FollowsRank || (Contributes(need.Right) && need.Subject != Guid.Empty);

    /// <summary>Removes the rights that the user has from the list.</summary>
    public async ValueTask RemoveHeldAsync(ClaimsPrincipal user, List<NeededRight> open)
    {
        var (viewer, cancel) = (Viewer.Of(user), CancellationToken.None);
        foreach (var id in Subjects().Where(directory.Known.Contains))
        {
            // The first answer needs no query, but another node may just have unlocked the topic.
            RemoveOf(id, await topics.FindToWriteAsync(id, viewer, cancel));
            if (open.Exists(need => need.Subject == id))
                RemoveOf(id, await topics.FindAsync(id, viewer, cancel));
        }
        foreach (var id in Subjects(right => right == Right.Post))
            if (
                id == Conversations.Channel
                || MayStart(await channels.FindToWriteAsync(id, viewer, cancel))
                || MayStart(await channels.FindAsync(id, viewer, cancel))
            )
                open.RemoveAll(need => need.Subject == id && need.Right == Right.Post);
        if (open.Count == 0)
            return;
        var table = groups.Known;
        open.RemoveAll(need => table.Find(need.Subject) is { } group && user.May(need.Right, table.ActsAsOwner(viewer, group)));
        if (Subjects(right => right.FollowsRank) is [_, ..] people)
        {
            var found = (await accounts.FindAsync(people, cancel)).ToDictionary(account => account.Id);
            open.RemoveAll(need => need.Right.FollowsRank && Has(user, need, found.GetValueOrDefault(need.Subject)));
        }
        if (Subjects(right => right == Right.CloseReport && viewer.MaySomewhere(right)) is [_, ..] closed)
            foreach (var report in await reports.ExistingAsync(closed, viewer, cancel))
                open.RemoveAll(need => need.Subject == report && need.Right == Right.CloseReport);
        foreach (var (id, post) in await posts.Uncounted.FindAsync(Subjects(), viewer, cancel))
        {
            open.RemoveAll(need => need.Subject == id && Has(user, need, post));
            if (open.Exists(IsEdit) && await coauthors.IncludeAsync(user, post, cancel))
                open.RemoveAll(IsEdit);

            bool IsEdit(NeededRight need) => need.Subject == id && need.Right == Right.EditText;
        }
        foreach (var file in open.Count == 0 ? [] : await files.FindAsync(Subjects(), cancel))
            open.RemoveAll(need => need.Subject == file.Id && Has(user, need, file));

        List<Guid> Subjects(Func<Right, bool>? which = null) =>
            [.. open.Where(need => which?.Invoke(need.Right) != false).Select(need => need.Subject).Distinct()];

        bool MayStart(ChannelView? channel) => channel is not null && TopicRules.ClosedReason(channel, user) is null;

        void RemoveOf(Guid id, TopicView? topic) =>
            open.RemoveAll(need => need.Subject == id && topic is not null && Has(viewer, need, topic));
    }

    private static bool Contributes(Right right) => right == Right.Post || right == Right.Draw;

    private bool Has(Viewer viewer, NeededRight need, TopicView topic)
    {
        if (viewer.IsNamedFor(need.Right, topic, merged))
            return true;
        if (Contributes(need.Right) && topic.IsLocked)
            return viewer.May(Right.WriteWhenLocked, topic);
        // The review of a topic is that of its first post.
        return viewer.May(need.Right, topic) && !(need.Right == Right.Review && viewer.Account == topic.AuthorId);
    }

    private static bool Has(ClaimsPrincipal user, NeededRight need, PostView post) =>
        user.May(need.Right, post) && (need.Value != RevisionKind.Restore || !post.IsDeleted || PostPermissions.MayRestore(post, user));

    private static bool Has(ClaimsPrincipal user, NeededRight need, StoredFile file) =>
        user.May(need.Right, isOwner: file.BelongsTo(Identity.AccountOf(user)))
        && (need.Right != Right.DeleteFile || need.Value is not "" || !file.IsHidden || FilePermissions.MayRestore(file, user));

    /// <param name="person">Null if the write creates the account.</param>
    private bool Has(ClaimsPrincipal user, NeededRight need, AccountView? person)
    {
        if (person is null)
            return user.May(need.Right);
        // Another moderator can just have admitted the applicant.
        var admits =
            need.Right == Right.GiveRole
            && need.Value == Roles.Member
            && (person.Role == Roles.Member || Standings.Of(person, time.GetUtcNow()) is Standing.Applicant or Standing.Refused);
        return user.May(admits ? Right.Admit : need.Right, person);
    }
}
