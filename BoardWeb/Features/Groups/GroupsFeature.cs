using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation.People;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Pages.Administration;
using Connect.BoardWeb.Pages.Frame;
using Connect.BoardWeb.Publishing.Undoing;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Reading.Search;

namespace Connect.BoardWeb.Features.Groups;

/// <summary>The pages and calls that show and change groups (docs/use/groups.md). The core decides what their members can read.</summary>
internal sealed class GroupsFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<GroupWriter>().AddSingleton<MemberReader>().AddSingleton<PeopleList>();
        services.AddSingleton<INameSource, GroupsInSearch>();
        services.AddSingleton<MemberWriter>().AddSingleton<IClosingStep>(p => p.GetRequiredService<MemberWriter>());
        services.AddSingleton<JoinWriter>().AddSingleton<OwnerWriter>().AddSingleton<TitleWriter>();
        services.AddProjection<GroupTitles>().AddSingleton<IPostPart>(p => p.GetRequiredService<GroupTitles>());
        services.AddSingleton<INoticeDetails, GroupNotices>().AddSingleton<IOpenWork, OpenRequests>();
        foreach (var kind in GroupNotices.Kinds)
            services.AddSingleton(kind);
        services.AddSingleton(
            new Section(SectionGroup.People, 20, "/admin/groups", () => T["Groups"])
            {
                Also = ["/new-group", "/g"],
                Help = "/help/channels#groups",
            }
        );
        services.AddSingleton(new PagePart(PageSlot.BesideName, "/Features/Groups/_Title.cshtml"));
        services.AddSingleton(new PagePart(PageSlot.OwnProfile, "/Features/Groups/_TitleRow.cshtml"));
        services.AddSingleton<IMemberActions, GroupSelectionActions>();
        services.AddSingleton<IUndoRule, GroupUndoing>();
        services.AddSingleton(new PagePart(PageSlot.Person, "/Features/Groups/_OfPerson.cshtml"));
        services.AddSingleton(new PagePart(PageSlot.People, "/Features/Groups/_GroupsLink.cshtml"));
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => GroupEndpoints.Map(api);
}
