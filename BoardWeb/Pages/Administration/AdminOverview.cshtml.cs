using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation.People;
using Connect.BoardWeb.Pages.Ops;
using Connect.BoardWeb.Reading.Activity;
using Connect.BoardWeb.Ring;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>How the board grows, what needs attention, and whether it works.</summary>
[Needs(nameof(Right.ChangeSettings))]
public sealed class AdminOverviewModel(
    BoardGrowth growth,
    MemberDirectory members,
    OpenWork work,
    TopicReader topics,
    ChannelReader channels,
    ConsoleClient daemon,
    TimeProvider time
) : BoardPage
{
    /// <summary>The number of listed topics without a reply.</summary>
    private const int ShownUnanswered = 10;

    public GrowthPeriod Period { get; private set; } = null!;

    /// <summary>Null while posts cannot be counted.</summary>
    public Growth? Figures { get; private set; }

    public Trend Joined { get; private set; } = null!;

    public IReadOnlyList<OpenItem> Work { get; private set; } = [];

    public IReadOnlyList<(TopicView Topic, BusyTopic Counts)> Busiest { get; private set; } = [];

    public IReadOnlyList<TopicView> Unanswered { get; private set; } = [];

    public IReadOnlyList<ChannelView> Channels { get; private set; } = [];

    /// <summary>Null if the daemon does not answer.</summary>
    public RingState? Servers { get; private set; }

    public async Task OnGetAsync(int? days, CancellationToken cancel)
    {
        Period = GrowthPeriod.Of(days, time.GetUtcNow());
        await Task.WhenAll(ReadServersAsync(cancel), ReadBoardAsync(cancel));
    }

    private async Task ReadBoardAsync(CancellationToken cancel)
    {
        Joined = Period.Sum((await members.CurrentAsync(cancel)).JoinedOn);
        Work = await work.OfAsync(User, cancel);
        Channels = await channels.AllAsync(User, cancel);
        Figures = await growth.OfAsync(Period, cancel);
        if (Figures is not { } written)
            return;
        var busiest = await topics.FindAsync([.. written.Busiest.Select(topic => topic.Id)], User, cancel);
        Busiest = [.. written.Busiest.Join(busiest, figures => figures.Id, topic => topic.Id, (figures, topic) => (topic, figures))];
        Unanswered = await topics.FindAsync([.. written.Unanswered.Take(ShownUnanswered)], User, cancel);
    }

    private async Task ReadServersAsync(CancellationToken cancel)
    {
        try
        {
            Servers = new(await daemon.RingAsync(cancel), [], time.GetUtcNow());
        }
        catch (RingDaemonException)
        {
            Servers = null;
        }
    }
}
