using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Pages.Frame;

/// <summary>The sections whose pages belong to the core. Features register their own.</summary>
internal static class CoreSections
{
    private static readonly Section[] All =
    [
        new(SectionGroup.Account, 10, "/account", () => T["YourAccount"]),
        new(SectionGroup.Account, 20, "/account/mail", () => T["Mail"]),
        new(SectionGroup.Account, 30, "/account/sign-in", () => T["SignInMethods"]) { Also = ["/account/two-factor"] },
        new(SectionGroup.Account, 40, "/account/sessions", () => T["Sessions"]),
        new(SectionGroup.Account, 50, "/files", () => T["YourFiles"]),
        new(SectionGroup.Account, 60, "/account/tokens", () => T["ApiTokens"]),
        new(SectionGroup.Staff, 10, "/admin", () => T["Overview"]),
        new(SectionGroup.Staff, 20, "/moderation", () => T["Moderation"])
        {
            IsFor = user => Viewer.Of(user).ModeratesAny,
            Count = c => c.RequestServices.GetRequiredService<ModerationCount>().OfAsync(c.User, c.RequestAborted),
        },
        new(SectionGroup.People, 10, "/admin/members", () => T["Section.Members"]),
        new(SectionGroup.People, 30, "/admin/invitations", () => T["Section.Invitations"]) { IsFor = Identity.MayModerate },
        new(SectionGroup.People, 40, "/admin/sign-up", () => T["Section.SignUp"]),
        new(SectionGroup.People, 50, "/admin/sign-in", () => T["Section.SignIn"]),
        new(SectionGroup.Content, 10, "/admin/channels", () => T["Channels"]) { IsFor = Identity.MayModerate, Also = ["/new-channel"] },
        new(SectionGroup.Content, 20, "/moderation/select", () => T["Selection.Topics"]) { IsFor = Identity.MayModerate },
        new(SectionGroup.Content, 30, "/moderation/words", () => T["WordList"]) { IsFor = Identity.MayModerate },
        new(SectionGroup.Content, 40, "/admin/pages", () => T["Pages"]),
        new(SectionGroup.Board, 10, "/settings", () => T["BoardSettings"]),
        new(SectionGroup.Board, 20, "/admin/appearance", () => T["Section.Appearance"]),
        new(SectionGroup.Board, 30, "/admin/languages", () => T["Section.Languages"]),
        new(SectionGroup.Board, 40, "/admin/mail", () => T["Mail"]),
        new(SectionGroup.Board, 50, "/hooks", () => T["Webhooks"]),
        new(SectionGroup.System, 10, "/moderation/log", () => T["Log"]) { IsFor = Identity.MayModerate },
        new(SectionGroup.System, 30, "/ops", () => T["OpsTitle"]) { LeadsAway = true },
    ];

    public static void AddCoreSections(this IServiceCollection services)
    {
        foreach (var section in All)
            services.AddSingleton(section);
    }
}
