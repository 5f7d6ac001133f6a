using Connect.BoardWeb.Pages;

namespace Connect.BoardWeb.Features.StaffNotes;

/// <summary>Notes for staff inside a topic (docs/use/moderation.md). A note is a post that <see cref="Forum.Access.AccessRule"/> gives only
/// to moderators, so this folder reads nothing.</summary>
internal sealed class StaffNotesFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<NoteWriter>();
        services.AddSingleton(
            new PagePart(PageSlot.AboveThePosts, "/Features/StaffNotes/_NotesInTopic.cshtml")
            {
                Applies = (_, user) => user.May(Right.WriteStaffNote),
                ShapeInTopic = (page, user) => NoteWriter.WhyNot(page.Channel, user) is null,
            }
        );
        services.AddSingleton(
            new PagePart(PageSlot.Composer, "/Features/StaffNotes/_NotesInComposer.cshtml")
            {
                Applies = (_, user) => user.May(Right.WriteStaffNote),
            }
        );
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => NoteEndpoints.Map(api);
}
