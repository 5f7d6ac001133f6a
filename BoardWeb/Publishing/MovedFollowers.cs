using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Publishing;

/// <summary>Somebody who follows a topic whose posts are moved.</summary>
/// <param name="Chosen">An id with the time from which they have followed it.</param>
/// <param name="Read">The new id of the last moved post that they have read; the empty id for none.</param>
internal sealed record MovedFollower(Guid Account, Guid Chosen, Guid Read);

/// <summary>Says from when people follow a topic that has got posts from one of theirs: from the first post of both that is news for
/// them. So the topic's old posts do not notify them. No query is for a single person.</summary>
public sealed class MovedFollowers(
    BoardDatabase database,
    TopicDirectory directory,
    ReaderTopics reader,
    Commitments commitments,
    IEnumerable<IFollowedTopics> followed,
    RowDates dates
)
{
    private static readonly string Addressed = $"""
        SELECT e.account_id, e.post_id FROM mention e FORCE INDEX (by_post) WHERE e.post_id IN @posts
          AND e.kind IN ('{NotificationKind.Reply}', '{NotificationKind.Mention}') AND {ValidId.Is("e.id")}
        """;

    /// <summary>By account, the id for the row of their level. Those who may follow the target through a commitment or a feature are left
    /// out, because a later time would end their news.</summary>
    /// <param name="target">As it was before the move.</param>
    /// <param name="moved">Each post with its new id, oldest first.</param>
    internal async Task<Dictionary<Guid, Guid>> SinceAsync(
        List<MovedFollower> followers,
        TopicView target,
        List<(PostEntry Post, Guid Place)> moved,
        CancellationToken cancel
    )
    {
        var accounts = followers.ConvertAll(follower => follower.Account);
        var others = await commitments.PeopleAsync(new HashSet<Guid> { target.Id }, cancel);
        foreach (var source in followed)
            others.UnionWith(await source.AmongAsync(accounts, cancel));
        var (ofChannel, addressed) = await database.ReadAsync(
            c => (FollowersOf(c, target.Channel, accounts), AddressedIn(c, moved.Select(each => each.Post.Id))),
            cancel
        );
        var marks = await reader.OfAsync(accounts.Select(a => (a, a)).Concat(ofChannel.Keys.Select(a => (a, target.Channel))), cancel);
        return followers.Where(follower => !others.Contains(follower.Account)).ToDictionary(follower => follower.Account, StartOf);

        Guid StartOf(MovedFollower follower)
        {
            var (account, chosen, read) = follower;
            var (since, seen) = (dates.Of(chosen), marks[(account, account)].Marks);
            List<Guid> starts = [Ids.Highest(chosen, After(target.LastPost))];
            // Replies and mentions do not count, because their own notifications move with them.
            var first = moved
                .Where(each => each.Place > read && each.Post.Author != account && each.Post.Published > since)
                .Select(each => each.Post)
                .FirstOrDefault(post => !seen.CoversNewsOf(post, dates) && !addressed.Contains((account, post.Id)));
            if (first is not null)
                starts.Add(Ids.Highest(chosen, Before(first.Date)));
            if (ofChannel.TryGetValue(account, out var choice))
                starts.Add(After(Ids.Highest(dates.Of(choice), marks[(account, target.Channel)].Mark)));
            return starts.Min();
        }
    }

    private static Guid Before(Guid id) => Guid.CreateVersion7(Uuid7.TimeOf(id).AddMilliseconds(-1));

    private static Guid After(Guid id) => Guid.CreateVersion7(Uuid7.TimeOf(id).AddMilliseconds(1));

    private static HashSet<(Guid Account, Guid Post)> AddressedIn(DbConnection connection, IEnumerable<Guid> posts) =>
        connection
            .Query<(byte[] Account, byte[] Post)>(Addressed, new { posts = posts.Select(Ids.Bytes) })
            .Select(row => (Ids.Of(row.Account), Ids.Of(row.Post)))
            .ToHashSet();

    /// <summary>By account, the id of the choice to follow the channel. Without a choice about it, that about its parent counts.</summary>
    private Dictionary<Guid, Guid> FollowersOf(DbConnection connection, Guid channel, List<Guid> accounts)
    {
        var topics = new[] { channel, directory.Known.Tree.ParentOf(channel) ?? channel }.Select(Ids.Bytes);
        var rows = connection
            .Query<(byte[] Account, byte[] Subject, byte[] Id, string Level)>(
                MovedReaders.Levels,
                new { accounts = accounts.Select(Ids.Bytes), topics }
            )
            .GroupBy(r => Ids.Of(r.Account), r => (IsOwn: Ids.Of(r.Subject) == channel, Id: Ids.Of(r.Id), r.Level));
        var found = new Dictionary<Guid, Guid>();
        foreach (var all in rows)
        {
            var hasOwn = all.Any(row => row.IsOwn);
            var choices = all.Where(row => row.IsOwn == hasOwn).Select(row => (row.Id, row.Level)).ToList();
            if (NotificationLevel.Of(choices) == NotificationLevel.Follow)
                found[all.Key] = RowOrder.Latest(choices, row => row.Id).Id;
        }
        return found;
    }
}
