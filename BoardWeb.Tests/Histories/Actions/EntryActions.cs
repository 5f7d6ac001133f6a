using Connect.BoardWeb.Tests.Histories.Model;
using Connect.Node.Database;

namespace Connect.BoardWeb.Tests.Histories.Actions;

/// <summary>Who can get in. After each action guests can read and sign up, as the model and other actions expect.</summary>
internal static class EntryActions
{
    private const string Settings = "/api/v1/settings/entry";

    /// <summary>The rows of both steps can arrive at different times, so the running board is also compared while it is closed.</summary>
    [Action(1)]
    public static async Task CloseBoardAndOpenIt(Scene s)
    {
        s.Changes("/", "/people", "/feed", "/signin", "/robots.txt", Settings);
        var signUp = s.Model.NeedsApproval ? "approval" : "everybody";
        await s.SendAsync(s.Administrator, $"PATCH /api/v1/settings/entry", ("membersOnly", true), ("signUp", signUp));
        await s.SendAsync(s.Administrator, $"PATCH /api/v1/settings/entry", ("membersOnly", false), ("allowMoreReaders", true));
    }

    [Action(1, Needs.Nothing)]
    public static Task NameContact(Scene s)
    {
        s.Changes("/reset", Settings);
        return s.SendAsync(s.Administrator, $"PATCH /api/v1/settings/entry", ("contact", $"Room {s.Number(100)}"));
    }

    /// <summary>The group has no channel, so the model need not know it. An invitation from a clock far ahead has expired.</summary>
    [Action(1)]
    public static async Task InviteToGroup(Scene s)
    {
        var (admin, member) = (s.Administrator, s.Writer());
        s.Changes("/admin/invitations", "/moderation/log");
        var group = (await s.SendAsync(admin, $"POST /api/v1/groups", ("name", $"Invited{s.Number(100_000)}"))).Id;
        var made = await s.SendAsync(admin, $"POST /admin/invitations?handler=invite", ("group", group), ("allowMoreReaders", true));
        var id = made.Location.Split("made=")[1][..36];
        if (Guid.Parse(id) <= Uuid7.Horizon(DateTimeOffset.UtcNow))
        {
            var code = (await s.GetAsync(admin, made.Location)).Find(@"id=""made""[\s\S]*?/invite/(\w+)");
            await s.SendAsync(member, $"POST /invite/{code}");
        }
        var end = s.Either($"POST /admin/invitations?handler=revoke&invitation={id}", $"POST /admin/invitations?handler=revokeAll");
        await s.SendAsync(admin, end, ("confirmed", true));
    }

    [Action(1)]
    public static async Task AskQuestion(Scene s)
    {
        var (admin, who) = (s.Administrator, new Person($"Asked{s.Number(100_000)}"));
        s.Changes("/admin/sign-up", "/people", "/moderation");
        await s.SendAsync(admin, $"POST /admin/sign-up", ("signUp", s.Model.NeedsApproval ? "Approval" : "Everybody"));
        await s.SendAsync(admin, $"POST /admin/sign-up?handler=question", ("text", "Which boat?"));
        await s.SendAsync(who, $"POST /signup", ("name", who.Name), ("password", who.Password), ("Asked-a", "A small one"));
        await s.SendAsync(admin, $"POST /admin/sign-up?handler=remove", ("key", "a"));
    }

    [Action(1)]
    public static async Task CloseDuringBanAndLiftIt(Scene s)
    {
        var (admin, who) = (s.Administrator, new Person($"Rude{s.Number(100_000)}"));
        await s.SendAsync(who, $"POST /signup", ("name", who.Name), ("password", who.Password));
        var id = (await s.GetAsync(who, "/signin")).Find("href=\"/u/([^\"]+)");
        s.Changes("/people", "/moderation", $"/u/{id}");
        await s.SendAsync(admin, $"PUT /api/v1/accounts/{id}/ban", ("until", DateTimeOffset.UtcNow.AddDays(3)));
        await s.SendAsync(admin, $"POST /api/v1/accounts/{id}/close", ("name", who.Name), ("posts", "anonymous"));
        await s.SendAsync(admin, $"POST /u/{id}/unblock");
    }

    [Action(1)]
    public static async Task CreateOwnAccount(Scene s)
    {
        var (first, name) = (s.Touch(s.Administrator), $"Owner{s.Model.Subjects.Count}");
        var browser = new Person(first.Name) { Password = first.Password };
        s.Changes("/", "/people", $"/people?q={name}");
        await s.SendAsync(browser, $"POST /signin", ("name", browser.Name), ("password", browser.Password));
        await s.SendAsync(browser, $"POST /settings/owner", ("name", name), ("password", "four words are enough"));
    }
}
