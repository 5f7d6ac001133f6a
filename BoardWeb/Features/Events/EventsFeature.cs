using System.Security.Claims;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Forum;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Features.Events;

/// <summary>Topics with a time and a place (docs/use/events.md).</summary>
internal sealed class EventsFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddProjection<EventDirectory>().AddSingleton<ITopicPart>(p => p.GetRequiredService<EventDirectory>());
        services.AddSingleton<Attendance>().AddSingleton<EventReader>().AddSingleton<EventWriter>();
        services.AddSingleton<IPostPart, EventsInPosts>().AddSingleton<IReportedPart, EventsInPosts>();
        services.AddSingleton<ITopicField, EventField>().AddSingleton<IUndoRule, EventUndoing>();
        services.AddWithJobs<EventNotices>().AddSingleton<IErasingStep>(p => p.GetRequiredService<EventNotices>());
        services.AddSingleton<EventEndings>().AddSingleton<NoticeWriter>();
        services.AddSingleton<INoticeDetails, EventNoticeDetails>();
        services.AddSingleton(EventNotices.Reminder).AddSingleton(EventNotices.Changed).AddSingleton(EventNotices.Cancelled);
        services.AddSingleton(EventNotices.DateReminder).AddSingleton(EventNotices.DateCancelled).AddSingleton(EventNotices.DateRestored);
        services.AddSingleton(EventNotices.DateChanged);
        services.AddSingleton<ISearchedPart, EventsInSearch>().AddSingleton<ISearchedPart, EventsInSearch.OfVariants>();
        EventHooks.Add(services);
        PersonalCalendar.Add(services);
        services.AddProjection<EventCommitments>().AddSingleton<ICommitments>(p => p.GetRequiredService<EventCommitments>());
        services.AddSingleton(new PagePart(PageSlot.NewTopic, "/Features/Events/_NewEvent.cshtml"));
        services.AddSingleton(new TypedFields("EventPlace"));
        services.AddSingleton(new PagePart(PageSlot.BelowThePost, "/Features/Events/_EventLink.cshtml"));
        services.AddSingleton(new PagePart(PageSlot.AboveThePosts, "/Features/Events/_EventFiles.cshtml") { Applies = HasEvent });
        services.AddSingleton(p => TabOf(p.GetRequiredService<EventDirectory>()));
        services.AddSingleton(NextEvents.View).AddSingleton(NextEvents.Box);
        AddTopicField<EventBody>(services, EventField.Field);
        AddJsonField(services, EventEndpoints.AddField);
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write)
    {
        EventEndpoints.Map(api);
        CalendarFiles.Map(app);
        PersonalCalendar.Map(app);
    }

    private static bool HasEvent(object? model, ClaimsPrincipal user) =>
        model is TopicPage page
        && (page.Topic.Details.Items.Any(detail => detail is EventOfTopic) || page.Posts.Posts.Any(post => PostEvent.Of(post) is not null));

    private static PagePart TabOf(EventDirectory events) =>
        new(PageSlot.Tabs, "/Features/Events/_EventsTab.cshtml")
        {
            Shape = (_, user) => events.HasComing(user),
            Applies = (_, user) => events.HasComing(user),
        };
}
