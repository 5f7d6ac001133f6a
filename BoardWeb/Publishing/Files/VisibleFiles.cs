using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Files;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>Shows files outside of posts.</summary>
public interface IFileDisplay
{
    /// <summary>True if the user can see the file now in one of these topics and channels.</summary>
    Task<bool> ShowsAsync(StoredFile file, IReadOnlyList<Guid> places, ClaimsPrincipal user, CancellationToken cancel);
}

/// <summary>Decides who can see a file: the readers of the places that show it now, its owner, and moderators. Moderators do not see a file
/// that was used only in conversations of others. <see cref="FilePermissions"/> adds the rules for deleted files.</summary>
public sealed class VisibleFiles(
    KnownFiles known,
    FileReader files,
    FileMentions mentions,
    TopicDirectory directory,
    ChannelReader channels,
    PostReader posts,
    IEnumerable<IFileDisplay> displays
)
{
    /// <summary>Null if the file does not exist on this node, or if the user cannot see it.</summary>
    public async Task<StoredFile?> FindAsync(Guid id, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (await known.FindAsync(id, cancel) is not { } file)
            return null;
        if (await IfSeenAsync(file, await known.PlacesAsync(file, again: false, cancel), user, cancel) is { } seen)
            return seen;
        // The file can have a place that is new, or that was never recorded.
        await mentions.UpdateAsync(cancel);
        return await IfSeenAsync(file, await known.PlacesAsync(file, again: true, cancel), user, cancel);
    }

    /// <summary>Those of a few files that the user can see.</summary>
    public async Task<List<StoredFile>> FindAsync(IReadOnlyCollection<Guid> wanted, ClaimsPrincipal user, CancellationToken cancel)
    {
        var found = new List<StoredFile>();
        foreach (var id in wanted.Order())
            if (await FindAsync(id, user, cancel) is { } file)
                found.Add(file);
        return found;
    }

    /// <summary>Those of these files that belong to the user's account, but that their token cannot see. It must not give them
    /// readers.</summary>
    public async Task<List<Guid>> ClosedToTokenAsync(IReadOnlyCollection<Guid> among, ClaimsPrincipal user, CancellationToken cancel)
    {
        List<Guid> closed = [];
        foreach (var file in Identity.MayBeDelegated(user) ? await files.FindAsync(among, cancel) : [])
            if (file.BelongsTo(Identity.AccountOf(user)) && await FindAsync(file.Id, user, cancel) is null)
                closed.Add(file.Id);
        return closed;
    }

    /// <summary>The text to store for a user. Files that are <see cref="ClosedToTokenAsync"/> get the address <c>/F/</c>. It works for
    /// their readers, but no release counts it as a place of the file, also not after a move, a later edit or an import.</summary>
    public async ValueTask<string> WithoutNewReadersAsync(string text, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (Identity.MayBeDelegated(user))
            foreach (var file in await ClosedToTokenAsync(FileAddress.In(text, int.MaxValue), user, cancel))
                text = text.Replace($"/f/{file}", $"/F/{file}", StringComparison.Ordinal);
        return text;
    }

    private async Task<StoredFile?> IfSeenAsync(StoredFile file, FilePlaces places, ClaimsPrincipal user, CancellationToken cancel)
    {
        await directory.DecidedAsync(cancel);
        var (table, viewer) = (await directory.ContainingAsync(places.Ever, [], cancel), Viewer.Of(user));
        if (places.IsOfBoard || places.Showing.Any(topic => table.IsSeenBy(Viewer.Guest, topic)))
            return file with { IsForEverybody = true };
        var pictured = await ChannelsWithPictureAsync(file, places.Ever.Where(place => !table.Contains(place)), viewer, cancel);
        if (pictured.Count > 0)
            return file with { IsForEverybody = pictured.Exists(channel => channel.IsOpenTo(Viewer.Guest)) };
        var wasInConversation = places.Ever.Any(place => table.ChannelOf(place) == Conversations.Channel);
        var isWithheld = file.IsUnsent && file.BelongsTo(viewer.Account) && Identity.IsLimited(user);
        var isPrivate = isWithheld || (wasInConversation && Identity.MayBeDelegated(user));
        var isSeen =
            (file.BelongsTo(viewer.Account) && (file.IsFromToken || !isPrivate))
            || places.Showing.Any(topic => table.IsSeenBy(viewer, topic))
            || (viewer.May(Right.ReadRemoved) && !isWithheld && await IsModeratedAsync(places.Ever, table, user, cancel))
            || (!viewer.Channels.IsEmpty && await IsInReviewAsync(places, viewer, cancel))
            || await displays.ToAsyncEnumerable().AnyAsync(async (d, c) => await d.ShowsAsync(file, places.Ever, user, c), cancel);
        return isSeen ? file : null;
    }

    /// <summary>Those of these places that are channels of the reader, and have the file as their picture now.</summary>
    private async ValueTask<List<ChannelView>> ChannelsWithPictureAsync(
        StoredFile file,
        IEnumerable<Guid> places,
        Viewer viewer,
        CancellationToken cancel
    )
    {
        var found = new List<ChannelView>();
        foreach (var place in places)
            if (await channels.FindToWriteAsync(place, viewer, cancel) is { } channel && FileAddress.Of(channel.Picture)?.Id == file.Id)
                found.Add(channel);
        return found;
    }

    /// <summary>Moderators of a channel need the files of its held posts, but not those of notes and earlier versions.</summary>
    private async Task<bool> IsInReviewAsync(FilePlaces places, Viewer viewer, CancellationToken cancel) =>
        (await posts.Uncounted.FindAsync(places.Unpublished, viewer, cancel)).Values.Any(post => viewer.May(Right.Review, post));

    /// <summary>A place that has not arrived on this node does not count, because it can be a conversation.</summary>
    private async Task<bool> IsModeratedAsync(
        IReadOnlyList<Guid> places,
        TopicTable table,
        ClaimsPrincipal user,
        CancellationToken cancel
    ) =>
        places.Count == 0
        || places.Any(place => table.IsOpenTo(user, place))
        || (await channels.AllAsync(user, cancel)).Any(channel => places.Contains(channel.Id));
}
