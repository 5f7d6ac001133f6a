using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Integrations.Archive;
using Connect.BoardWeb.Integrations.Webhooks;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Forum;
using Connect.BoardWeb.Pages.Site;
using Connect.BoardWeb.Pages.Triage;
using Connect.BoardWeb.Publishing.Gate;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Features.Tags;

/// <summary>Tags on topics (docs/use/tags.md).</summary>
internal sealed class TagsFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddProjection<TagDirectory>().AddSingleton<ITopicPart>(p => p.GetRequiredService<TagDirectory>());
        services.AddProjection<TagFollowing>().AddSingleton<IFollowedTopics>(p => p.GetRequiredService<TagFollowing>());
        services.AddSingleton<TagWriter>().AddSingleton<ITopicField>(p => p.GetRequiredService<TagWriter>());
        services.AddSingleton<TagModeration>().AddSingleton<ISearchFilter, TagFilter>().AddSingleton<INameSource, TagsInSearch>();
        services
            .AddSingleton<IReportedPart, ReportedTags>()
            .AddSingleton<IWebhookTags, WebhookTags>()
            .AddSingleton<ITagIds, TagIds>()
            .AddSingleton<IUndoRule, TagUndoing>()
            .AddSingleton<IReturningWords, ReturningTags>();
        services.AddScoped<ISitePart, TagsInSite>();
        AddTopicField<IReadOnlyList<string?>>(services, TagWriter.Field);
        AddTopicDetail<IReadOnlyList<string>>(services, TagWriter.Field, details =>
            [.. details.OfType<TagsOfTopic>().SelectMany(tags => tags.Names.Items, (_, name) => name.Text)]
        );
        services.AddSingleton(new PagePart(PageSlot.BelowNewTopic, "/Features/Tags/_NewTags.cshtml"));
        services.AddSingleton(
            new PagePart(PageSlot.BelowTheTitle, "/Features/Tags/_TagsOfTopic.cshtml")
            {
                Applies = (model, user) => model is TopicPage page && (TagsOfTopic.Of(page.Topic) is not [] || TagMenu.IsShown(page, user)),
                ShapeInTopic = (page, _) => TagsOfTopic.Of(page.Topic).Length,
            }
        );
        services.AddSingleton<TagMenu>().AddSingleton<ITopicMenu>(p => p.GetRequiredService<TagMenu>());
        services.AddSingleton(
            new PagePart(PageSlot.Tabs, "/Features/Tags/_TagsTab.cshtml")
            {
                Shape = (p, user) => p.GetRequiredService<TagDirectory>().KnownTo(user).HasAny,
            }
        );
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write)
    {
        TagEndpoints.Map(api);
        TagFeed.Map(app);
    }
}
