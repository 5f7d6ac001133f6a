using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Api;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Code;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Integrations;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Moderation.People;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Administration;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Publishing.Gate;
using Connect.BoardWeb.Publishing.Moves;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.BoardWeb.Reading.Lists;
using Connect.BoardWeb.Reading.Live;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Reading.Search;
using Connect.BoardWeb.Web;
using Connect.Node.Tables;

namespace Connect.BoardWeb;

/// <summary>The services that read, write and moderate channels, topics and posts.</summary>
internal static class CoreServices
{
    public static void AddCore(this IServiceCollection services)
    {
        foreach (var table in CoreTables.All)
            services.AddSingleton(table);
        services.AddSingleton(PageLag.Usual).AddSingleton<Versions>().AddSingleton<ChangeFeed>().AddSingleton<LatestRows>();
        services.AddSingleton<FeedPace>().AddHostedService(p => p.GetRequiredService<FeedPace>());
        BoardSettingsReader.Add(services);
        ChannelModerators.Add(services);
        services.AddSingleton<ChannelReader>().AddSingleton<TopicReader>().AddSingleton<ReadAccess>().AddSingleton<MoreReaders>();
        ActingGate.Add(services);
        services.AddProjection<RowDates>().AddHostedService<RowDating>();
        services.AddSingleton<SchemaFloor>().AddSingleton<RightsKeeper>().AddHostedService(p => p.GetRequiredService<RightsKeeper>());
        services
            .AddProjection<MergedAccounts>()
            .AddProjection<NameChanges>()
            .AddProjection<GroupDirectory>()
            .AddProjection<ArrivedRows>() // before the posts, so that a new mark covers all that lists show
            .AddProjection<TopicDirectory>();
        services
            .AddProjection<ChannelColors>()
            .AddSingleton<AppearanceTexts>()
            .AddSingleton<BoardTextFiles>()
            .AddSingleton<AppearanceEditing>()
            .AddSingleton<ThemeEditing>();
        services.AddSingleton<TopicRenewal>().AddHostedService(p => p.GetRequiredService<TopicRenewal>());
        services
            .AddSingleton<TopicActivityReader>()
            .AddSingleton<TopicRows>()
            .AddSingleton<ChannelCards>()
            .AddSingleton<WeekActivity>()
            .AddSingleton<BoardOverviewReader>();
        services
            .AddSingleton<DecisionReader>()
            .AddSingleton<DecisionWriter>()
            .AddSingleton<AccountModeration>()
            .AddSingleton<DecisionNotices>()
            .AddSingleton<Reports>()
            .AddSingleton<ReportCopies>()
            .AddSingleton<ReportedContent>()
            .AddJobs<ReportCopyWatch>()
            .AddSingleton<EarlierReaders>()
            .AddSingleton<IPostPart, DeletionReasons>()
            .AddProjection<ModerationBacklog>()
            .AddSpamProtection()
            .AddSingleton<ModerationLog>()
            .AddSingleton<BoardRules>()
            .AddSingleton<PostErasure>()
            .AddSingleton<PostReview>();
        services
            .AddSingleton<MarkdownText>()
            .AddProjection<PostsWithParts>()
            .AddSingleton<PostReader>()
            .AddSingleton<TopicLinks>()
            .AddSingleton<PostPages>()
            .AddSingleton<PostPositionReader>()
            .AddSingleton<PublicTopics>()
            .AddSingleton<PostHistory>()
            .AddSingleton<RepeatedForms>()
            .AddSingleton<Participants>()
            .AddSingleton<Addressees>()
            .AddSingleton<MessagesToStaff>()
            .AddSingleton<Posting>()
            .AddSingleton<TopicEditing>()
            .AddSingleton<TopicLocks>()
            .AddSingleton<Selections>()
            .AddSingleton<DecisionUndoing>()
            .AddSingleton<GrantConfirmation>()
            .AddSingleton<PostMoving>()
            .AddSingleton<MoveWriter>()
            .AddSingleton<MovedPlaces>()
            .AddSingleton<TopicRestrictions>()
            .AddSingleton<ChannelCreation>()
            .AddSingleton<FreeSlugs>()
            .AddSingleton<ChannelPeople>()
            .AddSingleton<ChannelAccess>()
            .AddSingleton<ChannelEditing>()
            .AddSingleton<GroupMentions>()
            .AddSingleton<PostDeletion>()
            .AddSingleton<Withdrawals>();
        services.AddNotifications();
        services.AddProjection<UnreadMarks>().AddSingleton<UnreadMarkWriter>();
        services.AddSingleton(new PagePart(PageSlot.BelowThePost, "/Pages/Forum/_MarkUnread.cshtml"));
        services.AddSingleton<LiveStreams>().AddSingleton<StreamPositions>();
        services.AddProjection<ArrivalWatch>().AddProjection<AccessWatch>();
        services.AddPresence();
        services.AddSingleton<SearchIndexer>().AddHostedService(p => p.GetRequiredService<SearchIndexer>()).AddSingleton<BoardSearch>();
        services.AddSingleton<ItemSearch>().AddSingleton<TopicTitles>().AddSingleton<RankedSearch>().AddSingleton<TopicSuggestions>();
        services.AddSingleton<TopicPicker>();
        services.AddSingleton<LinkingTopics>();
        services.AddSingleton<NameSearch>().AddSingleton<INameSource, PlacesInSearch>().AddSingleton<INameSource, PeopleInSearch>();
        services.AddSingleton<UnreadPace>();
        services.AddSingleton<PostHtml>().AddSingleton<CodeColors>().AddSingleton<LiveListHtml>().AddSingleton<LastWrite>();
    }
}
