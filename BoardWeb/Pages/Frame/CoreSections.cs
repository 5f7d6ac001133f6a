using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Moderation.Holds;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Pages.Frame;

/// <summary>The sections whose pages belong to the core. Features register their own.</summary>
internal static class CoreSections
{
    private static readonly Section[] All =
    [
        new(SectionGroup.Account, 10, "/account", () => T["YourAccount"]) { Help = "/help/account" },
        new(SectionGroup.Account, 20, "/account/mail", () => T["Mail"]) { Help = "/help/notifications#email" },
        new(SectionGroup.Account, 30, "/account/sign-in", () => T["SignInMethods"]) { Also = ["/account/two-factor"] },
        new(SectionGroup.Account, 40, "/account/sessions", () => T["Sessions"]),
        new(SectionGroup.Account, 50, "/files", () => T["YourFiles"]),
        new(SectionGroup.Account, 60, "/account/tokens", () => T["ApiTokens"]),
        new(SectionGroup.Staff, 10, "/admin", () => T["Overview"]) { Help = "/help/setup" },
        new(SectionGroup.Staff, 20, "/moderation", () => T["Moderation"])
        {
            Help = "/help/moderation",
            IsFor = user => user.MaySomewhere(Right.ReadQueue),
            Count = c => c.RequestServices.GetRequiredService<ModerationCount>().OfAsync(c.User, c.RequestAborted),
        },
        new(SectionGroup.Staff, 30, "/admin/figures", () => T["Figures"])
        {
            IsFor = user => user.MaySomewhere(Right.ReadFigures),
            Under = "/admin",
        },
        new(SectionGroup.People, 10, "/admin/members", () => T["Section.Members"]) { Help = "/help/members" },
        new(SectionGroup.People, 30, "/admin/invitations", () => T["Section.Invitations"])
        {
            IsFor = user => user.May(Right.Invite),
            Help = "/help/members#invitations",
        },
        new(SectionGroup.People, 35, "/admin/announcements", () => T["Announce.Title"])
        {
            Help = "/help/setup#announcements",
            Under = "/admin/members",
        },
        new(SectionGroup.People, 40, "/admin/sign-up", () => T["Section.SignUp"]) { Help = "/help/sign-up" },
        new(SectionGroup.People, 50, "/admin/sign-in", () => T["Section.SignIn"]) { Help = "/help/sign-up", Under = "/admin/sign-up" },
        new(SectionGroup.People, 60, "/admin/newcomers", () => T["Newcomers.Title"])
        {
            Help = "/help/setup#newcomers",
            Under = "/admin/sign-up",
        },
        new(SectionGroup.Content, 10, "/admin/channels", () => T["Channels"])
        {
            IsFor = user => user.May(Right.ReadChannelRules),
            Also = ["/new-channel", "/c/{slug}/settings", "/c/{slug}/color", "/c/{slug}/use"],
            Help = "/help/channels",
        },
        new(SectionGroup.Content, 20, "/moderation/select", () => T["Selection.Topics"])
        {
            IsFor = user => user.May(Right.SelectAcrossBoard),
            Under = "/moderation",
        },
        new(SectionGroup.Content, 30, "/moderation/words", () => T["WordList"])
        {
            IsFor = user => user.May(Right.ListWords),
            Under = "/moderation",
        },
        new(SectionGroup.Content, 40, "/admin/pages", () => T["Pages"]) { Help = "/help/setup#pages" },
        new(SectionGroup.Content, 50, "/admin/files", () => T["Space.Title"]) { Help = "/help/setup#files" },
        new(SectionGroup.Board, 10, "/settings", () => T["BoardSettings"]) { Help = "/help/setup" },
        new(SectionGroup.Board, 20, "/admin/appearance", () => T["Section.Appearance"]) { Help = "/help/setup#appearance" },
        new(SectionGroup.Board, 30, "/admin/languages", () => T["Section.Languages"]) { Help = "/help/setup#languages" },
        new(SectionGroup.Board, 40, "/admin/mail", () => T["Mail"]) { Help = "/help/setup#email" },
        new(SectionGroup.Board, 45, "/admin/inbox", () => T["Inbox.Title"]) { Help = "/help/setup#inbox", Under = "/admin/mail" },
        new(SectionGroup.Board, 50, "/hooks", () => T["Webhooks"]) { Under = "/settings" },
        new(SectionGroup.System, 10, "/moderation/log", () => T["Log"])
        {
            IsFor = user => user.May(Right.ReadLog),
            Help = "/help/moderation#undoing",
        },
        new(SectionGroup.System, 25, "/admin/held-grants", () => T["Held.Title"])
        {
            Help = "/help/moderation#held-access",
            Under = "/moderation/log",
            Count = c => Task.FromResult(c.RequestServices.GetRequiredService<WaitingGrants>().Count?.All),
        },
        new(SectionGroup.System, 28, "/admin/backups", () => T["Backups.Title"]) { Help = "/help/setup#backups" },
        new(SectionGroup.System, 30, "/ops", () => T["Section.Servers"]) { LeadsAway = true },
    ];

    public static void AddCoreSections(this IServiceCollection services)
    {
        foreach (var section in All)
            services.AddSingleton(section);
    }
}
