using System.Security.Claims;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>
/// Decides who can see a topic with its posts. Everything that shows content asks this type or reads lists that <see cref="TopicTable"/>
/// has filtered with the same rule: pages, the API, searches, feeds, streams, notifications, emails, files, exports and webhooks. It
/// answers from memory. If the topics are not loaded or too old, it asks the database, and nobody can see anything until that answers.
/// </summary>
/// <remarks>A change takes effect at once on the node that made it, and on the others about a second after it arrived there.</remarks>
public sealed class ReadAccess(TopicDirectory directory)
{
    /// <summary>True if the user belongs to the audience of the topic and of its channel. Hidden and held topics are not special
    /// here.</summary>
    /// <exception cref="Node.Database.DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<bool> MaySeeAsync(Guid topic, ClaimsPrincipal user, CancellationToken cancel) =>
        (await directory.ContainingAsync([topic], [], cancel)).IsOpenTo(Viewer.Of(user), topic);

    /// <summary>Those of these topics that the user can see.</summary>
    /// <inheritdoc cref="MaySeeAsync"/>
    public async Task<IReadOnlySet<Guid>> VisibleAsync(IReadOnlyCollection<Guid> topics, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (topics.Count == 0)
            return new HashSet<Guid>();
        var (table, viewer) = (await directory.ContainingAsync(topics, [], cancel), Viewer.Of(user));
        return topics.Where(t => table.IsOpenTo(viewer, t)).ToHashSet();
    }

    /// <summary>Those of these posts that the user can see.</summary>
    /// <inheritdoc cref="MaySeeAsync"/>
    public async Task<List<PostView>> VisibleAsync(IReadOnlyList<PostView> posts, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (posts.Count == 0)
            return [];
        var table = await directory.ContainingAsync(posts.Topics(), posts.Select(p => (p.Origin, p.Id)), cancel);
        var viewer = Viewer.Of(user);
        return [.. posts.Where(p => table.IsOpenTo(viewer, p.Topic) && !table.IsRepetition(p.Topic, p.Id))];
    }

    /// <summary>The page if the user can see it, else an empty one.</summary>
    /// <inheritdoc cref="MaySeeAsync"/>
    public async Task<PostPage> VisibleAsync(PostPage page, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (page.Posts.Count == 0)
            return page;
        var (topics, viewer) = (page.Posts.Topics(), Viewer.Of(user));
        var table = await directory.ContainingAsync(topics, LastOfOrigins(page.Posts), cancel);
        // Only the first post of a topic can be a repetition, and it would be the first one of its page.
        return topics.All(topic => table.IsOpenTo(viewer, topic)) && !table.IsRepetition(page.Posts[0].Topic, page.Posts[0].Id)
            ? page
            : new([], false, false);
    }

    /// <summary>The participants of a private conversation; empty for other topics.</summary>
    /// <inheritdoc cref="MaySeeAsync"/>
    public async Task<IReadOnlySet<Guid>> PeopleAsync(Guid topic, CancellationToken cancel) =>
        (await directory.ContainingAsync([topic], [], cancel)).PeopleOf(topic);

    /// <summary>A check for topics that are not known yet. It includes everything that this node's server had when the method was
    /// called.</summary>
    /// <inheritdoc cref="MaySeeAsync"/>
    public async Task<Func<Guid, bool>> CheckAsync(ClaimsPrincipal user, CancellationToken cancel)
    {
        var (table, viewer) = (await directory.CurrentAsync(cancel), Viewer.Of(user));
        return topic => table.IsOpenTo(viewer, topic);
    }

    /// <summary>Leaves out posts that are followed by a later one of their origin. A node that has that one has them too.</summary>
    private static IEnumerable<(long Origin, Guid Id)> LastOfOrigins(IReadOnlyList<PostView> posts)
    {
        for (var i = 0; i < posts.Count; i++)
            if (i + 1 == posts.Count || posts[i + 1].Origin != posts[i].Origin || posts[i + 1].Id < posts[i].Id)
                yield return (posts[i].Origin, posts[i].Id);
    }
}
