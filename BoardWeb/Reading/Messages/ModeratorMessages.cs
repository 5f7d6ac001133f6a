using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Reading.Messages;

/// <summary>The conversations that people have started with all moderators. Reported conversations count as reports instead.</summary>
public sealed class ModeratorMessages(
    BoardDatabase database,
    TopicDirectory directory,
    TopicReader topics,
    Unread unread,
    Versions versions
)
{
    /// <summary>The maximum number of moderators whose result is cached, about 2 KB each.</summary>
    private const int MaxKnown = 1000;

    private static readonly string Latest = $"""
        SELECT topic_id FROM mention m WHERE account_id = 0x{Conversations.Moderators:N} AND {ValidId.Is("m.id")} AND {Removal.Spares("m")}
        ORDER BY id DESC LIMIT {ModerationCount.MaxCounted}
        """;

    private readonly Cache<int, List<Guid>> _topics = new(1, versions, (_, _) =>
        Math.Max(versions.Of(Conversations.Moderators, CoreTables.Mention), versions.Of(CoreTables.Decision))
    );

    private readonly Cache<Viewer, (List<Guid> All, List<Guid> Unread)> _known = new(MaxKnown, versions, (viewer, known) =>
        known
            .All.Select(topic => versions.Of(topic, CoreTables.Post, CoreTables.Topic))
            .Append(versions.Of(Conversations.Moderators, CoreTables.Mention))
            .Append(versions.Of(CoreTables.Decision))
            .Append(
                known.All.Count > 0
                    ? versions.Of(viewer.Account!.Value, CoreTables.ReadMark, CoreTables.UnreadMark, CoreTables.Attention)
                    : 0
            )
            .Max()
    );

    /// <summary>Those with posts that this moderator has not read, also of people whom they ignore. The newest topic is first.</summary>
    public async ValueTask<IReadOnlyList<Guid>> UnreadAsync(ClaimsPrincipal user, CancellationToken cancel) =>
        Viewer.Of(user) is { Account: not null } viewer && viewer.May(Right.ReadMessagesToStaff)
            ? (await _known.GetAsync(viewer, () => ReadAsync(viewer), cancel)).Unread
            : [];

    /// <summary>As <see cref="UnreadAsync"/>, for a page.</summary>
    public async Task<List<TopicView>> ListAsync(ClaimsPrincipal user, CancellationToken cancel)
    {
        await directory.CurrentAsync(cancel);
        return await topics.FindAsync(await UnreadAsync(user, cancel), user, cancel);
    }

    private async Task<(List<Guid> All, List<Guid> Unread)> ReadAsync(Viewer viewer)
    {
        var all = await _topics.GetAsync(
            0,
            () => database.ReadAsync(c => c.Query<byte[]>(Latest).Select(Ids.Of).Distinct().ToList()),
            default
        );
        var posts = await unread.OfEverybodyAsync(viewer.Account!.Value, directory.Known.Places(all, viewer), default);
        return (all, all.FindAll(posts.ContainsKey));
    }
}
