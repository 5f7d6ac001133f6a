using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Reading.Lists;
using Connect.BoardWeb.Web;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>All channels, each with its latest topic.</summary>
[GuestPage]
public sealed class ChannelsModel(BoardOverviewReader overview, TopicDirectory directory, TopicReader topics, ChannelCreation creation)
    : BoardPage
{
    public bool MayCreate => creation.MayCreate(User);

    public BoardOverview Overview { get; private set; } = null!;

    /// <summary>The topic with the latest visible post by channel, also of its subchannels. Channels without topics are left out.</summary>
    public IReadOnlyDictionary<Guid, TopicView> Latest { get; private set; } = new Dictionary<Guid, TopicView>();

    public async Task OnGetAsync(CancellationToken cancel)
    {
        Overview = await overview.ReadAsync(User, cancel);
        var table = await directory.CurrentAsync(cancel);
        var latest = Overview.Channels.ToLookup(c => table.LatestTopic(c.Id, User)?.Topic, c => c.Id);
        var found = await topics.FindAsync([.. latest.Select(channels => channels.Key).OfType<Guid>()], User, cancel);
        Latest = found.SelectMany(topic => latest[topic.Id].Select(channel => (channel, topic))).ToDictionary();
    }
}
