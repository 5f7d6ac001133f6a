using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Files;

namespace Connect.BoardWeb.Features.SharedPosts;

/// <summary>Everybody who can reply to a shared post can edit its text.</summary>
internal sealed class Coauthors(
    SharingDirectory sharing,
    TopicReader topics,
    ChannelReader channels,
    PostHistory history,
    FileReader files,
    NewMembers members,
    BoardDatabase database,
    EditLocks locks,
    ReplacedEdits replaced
) : ICoauthors
{
    public async ValueTask<bool> IncludeAsync(ClaimsPrincipal user, PostView post, CancellationToken cancel) =>
        Identity.AccountOf(user) is not null
        && user.WhyBarred(Right.EditText) is null
        && post is { IsDeleted: false, IsHeld: false }
        && await sharing.IsSharedNowAsync(post, cancel)
        && await topics.FindAsync(post.Topic, user, cancel) is { } topic
        && await channels.FindAsync(topic.Channel, user, cancel) is { } channel
        && TopicRules.ClosedReason(topic, channel, user) is null;

    /// <summary>A post shows each file that its owner ever put there, as soon as it has the address again. So the files of others return
    /// only from versions that are not hidden. The rest get the address of <see cref="VisibleFiles.WithoutNewReadersAsync"/>.</summary>
    public async Task<string> WithoutNewReadersAsync(string text, ClaimsPrincipal user, PostView post, CancellationToken cancel)
    {
        if (FilesIn(text).Except(FilesIn(post.Body)).ToList() is not [_, ..] added)
            return text;
        var open = (await history.ChangesAsync(post, user, cancel)).Where(c => !c.IsHidden).SelectMany(c => FilesIn(c.Revision.Body));
        foreach (var file in await files.FindAsync([.. added.Except(open)], cancel))
            if (!file.BelongsTo(Identity.AccountOf(user)))
                text = text.Replace($"/f/{file.Id}", $"/F/{file.Id}", StringComparison.Ordinal);
        return text;

        static IEnumerable<Guid> FilesIn(string? body) => FileAddress.In(body ?? "", int.MaxValue);
    }

    public Task<Refusal?> CountAsync(ClaimsPrincipal user, CancellationToken cancel) => members.CountAsync(user, "body", cancel);

    public async Task<PostingResult> InTurnAsync(PostView post, Func<bool, Task<PostingResult>> edit, CancellationToken cancel) =>
        await locks.RunAsync(post.Id, SharingDirectory.Shares(await sharing.DecisionOnAsync(post, cancel)), edit, cancel);

    public async Task TellOverruledAsync(PostView post, Guid editor, Guid began, Guid shown, string text, CancellationToken cancel)
    {
        if (await sharing.IsSharedNowAsync(post, cancel))
            await replaced.TellOverruledAsync(post, editor, began, shown, text, cancel);
    }

    /// <summary>Also after the sharing has ended, because the other side of a partition may not know that.</summary>
    public async ValueTask<Func<Guid, IEnumerable<NewRow>>> PlanEditAsync(PostView post, CancellationToken cancel)
    {
        if (await sharing.DecisionOnAsync(post, cancel) is null)
            return _ => [];
        return await PlanTickAsync(post, cancel);
    }

    /// <summary>In every post, for <see cref="LateTicks"/>.</summary>
    public async ValueTask<Func<Guid, IEnumerable<NewRow>>> PlanTickAsync(PostView post, CancellationToken cancel)
    {
        var parent = SharingDirectory.HasCopies(post)
            ? (await database.ReadAsync(c => PostFamilies.Of(c, [post.Id]), cancel)).GetValueOrDefault(post.Id)?.Edit
            : post.State.Edit;
        return edit => [new(edit, EditParents.Declaration, [parent?.Id])];
    }
}
