using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Integrations.Webhooks;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.SharedPosts;

/// <summary>Posts that all writers of their channel can edit (docs/use/shared-posts.md).</summary>
internal sealed class SharedPostsFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton(EditParents.Declaration);
        services.AddProjection<SharingDirectory>().AddProjection<SharedPostChecks>().AddJobs<SharedPostWatch>();
        services.AddSingleton<ISharedPosts>(p => p.GetRequiredService<SharingDirectory>());
        services.AddSingleton<ICoauthors, Coauthors>().AddSingleton<IPostPart, SharingMarks>().AddSingleton<SharingWriter>();
        services.AddSingleton<EditLocks>().AddSingleton<WithdrawnEdits>().AddSingleton<LateTicks>().AddSingleton(ReplacedEdits.Notice);
        services.AddSingleton<ReplacedEdits>().AddSingleton<INoticeDetails>(p => p.GetRequiredService<ReplacedEdits>());
        services.AddSingleton(new PagePart(PageSlot.BelowThePost, "/Features/SharedPosts/_Sharing.cshtml"));
        services.AddSingleton(p => new FeatureEvent("post.shared", CoreTables.Decision, "subject_id", () => T["Hook.PostShared"])
        {
            IsAboutPost = true,
            Where = $"e.property = '{SharedPostKinds.Shared}'",
            DescribeAsync = async (row, cancel) =>
            {
                var isShared = await p.GetRequiredService<SharingDirectory>().IsSharedNowAsync(row.Post, cancel);
                return new("shared", isShared, isShared ? T["Sharing.Mark"] : T["OnlyAuthorAndModerators"]);
            },
        });
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => SharingEndpoints.Map(api);
}
