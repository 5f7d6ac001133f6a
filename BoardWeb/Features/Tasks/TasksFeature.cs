using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Forum;

namespace Connect.BoardWeb.Features.Tasks;

/// <summary>Ticks the tasks in a post with one click, and shows who did it (docs/use/shared-posts.md). It stores nothing but
/// edits.</summary>
internal sealed class TasksFeature : Feature
{
    private const string Form = "/Features/Tasks/_TickForm.cshtml";

    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<TaskReader>().AddSingleton<IPostPart, TaskMarks>();
        services.AddSingleton(
            new PagePart(PageSlot.AboveThePosts, Form)
            {
                Applies = (model, user) =>
                    Identity.AccountOf(user) is not null && model is TopicPage page && page.Posts.Posts.Any(HasTasks),
                ShapeInTopic = (_, _) => null,
            }
        );
        services.AddSingleton(
            new PagePart(PageSlot.BelowThePost, Form) { Applies = (model, _) => model is PostView post && HasTasks(post) }
        );
    }

    private static bool HasTasks(PostView post) => TaskLines.MayBeIn(post.Body);
}
