using System.Collections.Frozen;
using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>The channels that one reader follows or mutes.</summary>
/// <param name="Followed">The id of the choice, by channel.</param>
/// <param name="Unmuted">The topics with a level of their own that is not "mute". Empty if no channel is muted.</param>
public sealed record ChannelChoices(IReadOnlyDictionary<Guid, Guid> Followed, IReadOnlySet<Guid> Muted, IReadOnlySet<Guid> Unmuted)
{
    public static readonly ChannelChoices None = new(new Dictionary<Guid, Guid>(), new HashSet<Guid>(), new HashSet<Guid>());

    /// <summary>The channels with a level of their own, also if that is "normal".</summary>
    internal HashSet<Guid> Chosen { get; init; } = [];

    /// <summary>See <see cref="Commitments.OfAsync"/>. Empty if no channel is muted.</summary>
    internal IReadOnlyDictionary<Guid, Guid?> Committed { get; init; } = FrozenDictionary<Guid, Guid?>.Empty;

    /// <summary>One of <see cref="NotificationLevel.All"/>.</summary>
    public string LevelOf(Guid channel)
    {
        if (Muted.Contains(channel))
            return NotificationLevel.Mute;
        return Followed.ContainsKey(channel) ? NotificationLevel.Follow : NotificationLevel.Normal;
    }

    /// <summary>True if the channel is muted, and the topic is no exception.</summary>
    public bool Mutes(Guid topic, Guid channel) =>
        Muted.Contains(channel) && !Unmuted.Contains(topic) && Committed.GetValueOrDefault(topic) is null;

    /// <summary>Gives subchannels without a level of their own that of their parent.</summary>
    internal ChannelChoices WithSubchannels(ChannelTree tree)
    {
        return Chosen.Any(channel => Heirs(channel).Any())
            ? this with
            {
                Followed = Followed.SelectMany(own => Heirs(own.Key).Append(own.Key).Select(id => (id, own.Value))).ToDictionary(),
                Muted = Muted.Concat(Muted.SelectMany(Heirs)).ToHashSet(),
            }
            : this;

        IEnumerable<Guid> Heirs(Guid channel) => tree.SubchannelsOf(channel).Where(below => !Chosen.Contains(below));
    }
}

/// <summary>Reads the notification levels of channels. <see cref="NotificationLevels"/> writes them.</summary>
public sealed class ChannelLevels(BoardDatabase database, TopicDirectory directory, Commitments commitments, Versions versions)
{
    /// <summary>16 MiB: 30,000 people with a few choices each.</summary>
    private const int MaxBytes = 16 << 20;

    /// <summary>The number of a reader's latest choices among which exceptions from muted channels are found.</summary>
    private const int MaxChoices = 10_000;

    private static readonly string Latest =
        $"SELECT topic_id, id, level FROM attention WHERE account_id = @me AND {ValidId.Is("id")} ORDER BY id DESC LIMIT {MaxChoices}";

    private readonly Cache<Guid, ChannelChoices> _known = new(MaxBytes, versions, (account, _) =>
        Math.Max(versions.Of(account, CoreTables.Attention), versions.Of(CoreTables.Channel))
    )
    {
        SizeOf = choices => 500 + (40 * ((2 * choices.Chosen.Count) + choices.Unmuted.Count)),
    };

    private ChannelTree Tree => directory.Known.Tree;

    /// <summary>As of the feed's last step, mostly without a query.</summary>
    /// <param name="reader">Null for a guest.</param>
    public async ValueTask<ChannelChoices> OfAsync(Guid? reader, CancellationToken cancel)
    {
        if (reader is not { } account)
            return ChannelChoices.None;
        var choices = (await _known.GetAsync(account, () => database.ReadAsync(c => Read(c, account)), cancel)).WithSubchannels(Tree);
        return choices.Muted.Count == 0 ? choices : choices with { Committed = await commitments.OfAsync(account, cancel) };
    }

    private static ChannelChoices Read(DbConnection connection, Guid account)
    {
        var channels = Rows(
            $"""
            SELECT a.topic_id, a.id, a.level FROM channel c JOIN attention a ON a.account_id = @me AND a.topic_id = c.id
            WHERE {ValidId.Is("a.id")}
            """
        );
        if (channels.Count == 0)
            return ChannelChoices.None;
        var levels = channels.ToLookup(NotificationLevel.Of);
        var muted = levels[NotificationLevel.Mute].Select(c => c.Key).ToHashSet();
        var topics = muted.Count == 0 ? [] : Rows(Latest);
        return new(
            levels[NotificationLevel.Follow].ToDictionary(c => c.Key, c => RowOrder.Latest(c, row => row.Id).Id),
            muted,
            topics.Where(t => NotificationLevel.Of(t) != NotificationLevel.Mute).Select(t => t.Key).ToHashSet()
        )
        {
            Chosen = [.. channels.Select(c => c.Key)],
        };

        List<IGrouping<Guid, (Guid Id, string Level)>> Rows(string sql) =>
            [
                .. connection
                    .Query<(byte[] Subject, byte[] Id, string Level)>(sql, new { me = Ids.Bytes(account) })
                    .GroupBy(row => Ids.Of(row.Subject), row => (Ids.Of(row.Id), row.Level)),
            ];
    }
}
