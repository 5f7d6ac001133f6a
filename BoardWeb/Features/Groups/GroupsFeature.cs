using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Publishing.Undoing;

namespace Connect.BoardWeb.Features.Groups;

/// <summary>The pages and calls that show and change groups (docs/groups.md). The core decides what their members can read.</summary>
internal sealed class GroupsFeature : Feature
{
    public override void AddServices(IServiceCollection services)
    {
        services.AddSingleton<GroupWriter>().AddSingleton<MemberReader>().AddSingleton<PeopleList>();
        services.AddSingleton<MemberWriter>().AddSingleton<IClosingStep>(p => p.GetRequiredService<MemberWriter>());
        services.AddSingleton<IUndoRule, GroupUndoing>();
        services.AddSingleton(new PagePart(PageSlot.Person, "/Features/Groups/_OfPerson.cshtml"));
        services.AddSingleton(new PagePart(PageSlot.People, "/Features/Groups/_GroupsLink.cshtml"));
    }

    public override void Map(WebApplication app, RouteGroupBuilder api, RouteGroupBuilder write) => GroupEndpoints.Map(api);
}
