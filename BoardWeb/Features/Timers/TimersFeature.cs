using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Integrations.Webhooks;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Forum;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Timers;

/// <summary>Locks or unpins a topic later (docs/use/timers.md). The log, undoing, repair and export follow from
/// <see cref="TimerKinds"/>.</summary>
internal sealed class TimersFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<TimerReader>().AddSingleton<TimerWriter>();
        services.AddSingleton<DueTopics>().AddSingleton<TimerRights>().AddJobs<TimerJob>();
        services.AddSingleton(new PagePart(PageSlot.TopicSettings, "/Features/Timers/_TimersRow.cshtml"));
        services.AddSingleton(new PagePart(PageSlot.ChannelSettings, "/Features/Timers/_ChannelTimerRow.cshtml"));
        services.AddSingleton(p => NoticeOf(p.GetRequiredService<TimeProvider>()));
        services.AddSingleton(p => HookOfSetting(p.GetRequiredService<TimerReader>()));
        services.AddSingleton(
            new FeatureEvent("timer.fired", CoreTables.ImportNote, "topic_id", () => T["Timers.HookFired"])
            {
                Where = IdMarks.Has("e.id", NewImportNote.OfEffect), // the decision itself has no origin to follow
                DescribeAsync = (row, _) =>
                    Task.FromResult<EventDetail?>(new("timer", new { locked = row.Topic.IsLocked, pinned = row.Topic.IsPinned })),
            }
        );
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => TimerEndpoints.Map(api);

    private static PagePart NoticeOf(TimeProvider time) =>
        new(PageSlot.AboveThePosts, "/Features/Timers/_TimerNotice.cshtml")
        {
            Applies = (model, _) => model is TopicPage page && TopicTimer.Next(page.Topic, page.Channel, time.GetUtcNow()).Any(),
        };

    private static FeatureEvent HookOfSetting(TimerReader timers) =>
        new("timer.set", CoreTables.Decision, "subject_id", () => T["Timers.HookSet"])
        {
            Where = $"e.property IN ('{TimerKinds.LockAt}', '{TimerKinds.UnpinAt}', '{TimerKinds.AfterAnswer}')",
            DescribeAsync = async (row, cancel) =>
                new("timers", await timers.ItemAsync(row.Topic, cancel), await timers.TextAsync(row.Topic, cancel)),
        };
}
