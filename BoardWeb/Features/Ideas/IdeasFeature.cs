using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Integrations.Webhooks;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Forum;
using Connect.BoardWeb.Pages.Triage;
using Connect.BoardWeb.Publishing.Gate;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Reading.Search;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>Channels for ideas and for support, and templates for new topics (docs/use/ideas.md).</summary>
internal sealed class IdeasFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton(IdeaVotes.Declaration).AddSingleton(TopicTemplates.Declaration);
        services.AddSingleton(IdeaChannels.Ideas).AddSingleton(IdeaChannels.Support);
        services.AddSingleton<IdeaChannels>().AddSingleton<IUndoRule, KindUndoing>();
        services.AddProjection<IdeaDirectory>().AddProjection<IdeaVotes>().AddSingleton<ICommitments, IdeaCommitments>();
        services.AddSingleton<SupportRequests>().AddSingleton<ISearchFilter, UnsolvedFilter>().AddSingleton<IDoneTopics, DoneTopics>();
        services.AddSingleton<ITopicPart, IdeaDetails>().AddSingleton<IdeaLists>().AddSingleton<IdeaWriter>();
        services.AddJobs<AssignmentNotices>().AddSingleton<AssignmentEndings>().AddSingleton<INoticeDetails, AssignmentTitles>();
        services.AddSingleton(AssignmentNotices.Ended).AddSingleton(AssignmentNotices.Resumed);
        services.AddSingleton<TopicTemplates>().AddSingleton<ITopicTemplates>(p => p.GetRequiredService<TopicTemplates>());
        services.AddSingleton<IReturningWords>(p => p.GetRequiredService<TopicTemplates>());

        services.AddSingleton<StatusMenu>().AddSingleton<ITopicMenu>(p => p.GetRequiredService<StatusMenu>());
        services.AddSingleton<AssigneeMenu>().AddSingleton<ITopicMenu>(p => p.GetRequiredService<AssigneeMenu>());
        services.AddSingleton(new PagePart(PageSlot.ChannelSettings, "/Features/Ideas/_ChannelRows.cshtml"));
        services.AddSingleton(
            new PagePart(PageSlot.BelowTheTitle, "/Features/Ideas/_IdeaBar.cshtml")
            {
                Applies = (model, _) => model is TopicPage page && Idea.Of(page.Topic) is not null,
            }
        );
        services.AddSingleton(
            new PagePart(PageSlot.Tabs, "/Features/Ideas/_AssignedTab.cshtml")
            {
                Shape = (p, user) => p.GetRequiredService<IdeaLists>().HasAssigned(user),
            }
        );

        services.AddSingleton(
            new FeatureEvent("idea.voted", IdeaVotes.Declaration, "topic_id", () => T["Hook.IdeaVoted"])
            {
                DescribeAsync = (row, _) => Described(row, idea => T.Count("Ideas.Votes", idea.Votes ?? 0)),
            }
        );
        services.AddSingleton(
            new FeatureEvent("idea.status", CoreTables.Decision, "subject_id", () => T["Hook.IdeaStatus"])
            {
                Where = $"e.property = '{IdeaKinds.Status}'",
                DescribeAsync = (row, _) => Described(row, idea => Idea.NameOf(idea.Status)),
            }
        );
        services.AddSingleton(
            new FeatureEvent("idea.assigned", CoreTables.Decision, "subject_id", () => T["Hook.IdeaAssigned"])
            {
                Where = $"e.property = '{IdeaKinds.Assignee}'",
                DescribeAsync = (row, _) => Described(row, idea => idea.Assignee?.Name ?? T["Ideas.Unassigned"]),
            }
        );
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => IdeaEndpoints.Map(api);

    private static Task<EventDetail?> Described(EventRow row, Func<Idea, string> text) =>
        Task.FromResult(
            Idea.Of(row.Topic) is { } idea
                ? new EventDetail(
                    "idea",
                    new
                    {
                        votes = idea.Votes,
                        status = idea.Status,
                        assignee = idea.Assignee,
                    },
                    text(idea)
                )
                : null
        );
}
