using Connect.BoardWeb.Tests.Applications;
using Connect.BoardWeb.Tests.Histories.Model;
using OtpNet;

namespace Connect.BoardWeb.Tests.Histories.Actions;

internal static class AccountActions
{
    /// <summary>The start of every history: a moderator, two members and a public topic.</summary>
    public static async Task Begin(Scene s, string token)
    {
        var first = s.Add(s.Administrator);
        (first.Password, first.Program) = (token, new(first, token));
        await SignIn(s, first);
        first.Id = await IdOf(s, first);
        s.Add(new Channel((await s.GetAsync(first, "/api/v1/channels")).Find("\"id\":\"([^\"]+)"), "general", null));
        await SetRole(s, await Join(s, "Mona"), "moderator");
        await Join(s, "Ann");
        await Join(s, "Ben");
        await PostActions.Open(s, s.Any<Channel>(), s.Writer(), "everybody");
    }

    [Action(3)]
    public static Task SignUp(Scene s) => Join(s, $"Person{s.Model.Subjects.Count}");

    [Action(2, Needs.TwoSides)]
    public static async Task TakeOneNameTwice(Scene s)
    {
        var first = await Join(s, $"Twin{s.Model.Subjects.Count}");
        var (second, topic) = (new Person(first.Name), s.Any<Topic>(t => t.IsOpenTo(Person.Guest)));
        s.ChangeSides();
        await s.SendAsync(second, $"POST /signup", ("name", second.Name), ("password", second.Password));
        await s.SendAsync(second, $"POST /t/{topic.Id}/{""}", ("body", "My name will change."));
    }

    [Action(2)]
    public static async Task SignOut(Scene s)
    {
        var who = s.User();
        await s.SendAsync(who, $"POST /signout");
        await SignInAgain(s, who);
    }

    [Action(1)]
    public static async Task SignOutEverywhere(Scene s)
    {
        var who = s.User();
        await s.SendAsync(who, $"POST /account?handler=everywhere");
        await ReplaceAllLogins(s, who);
    }

    [Action(1)]
    public static async Task ChangePassword(Scene s)
    {
        var who = s.User();
        var elsewhere = new Person(who.Name) { Password = who.Password };
        await SignIn(s, elsewhere);
        await s.SendAsync(elsewhere, $"POST /account?handler=password", ("old", who.Password), ("new", who.Password + "!"));
        who.Password += "!";
        await SignInAgain(s, who);
    }

    [Action(1)]
    public static async Task ResetPassword(Scene s)
    {
        var who = s.User();
        var code = (await s.SendAsync(s.Administrator, $"POST /api/v1/accounts/{who.Id}/reset"))["code"];
        await s.SendAsync(new(who.Name), $"POST /reset", ("name", who.Name), ("code", code), ("password", who.Password));
        await ReplaceAllLogins(s, who);
    }

    [Action(1)]
    public static Task MistypePassword(Scene s) => SignIn(s, new(s.User().Name) { Password = "something else" });

    [Action(1)]
    public static async Task TrySecondFactor(Scene s)
    {
        var who = s.User();
        var page = await s.GetAsync(who, "/account/two-factor");
        var code = new Totp(Base32Encoding.ToBytes(page.Find("class=\"secret\">(\\w+)"))).ComputeTotp();
        var ticket = page.Find("name=\"Ticket\" value=\"([^\"]+)");
        await s.SendAsync(who, $"POST /account/two-factor?handler=on", ("ticket", ticket), ("code", code), ("password", who.Password));
        await s.SendAsync(who, $"POST /account/two-factor?handler=off", ("password", who.Password));
    }

    [Action(2)]
    public static async Task ReplaceToken(Scene s)
    {
        var who = s.User();
        var id = (await s.GetAsync(who, "/api/v1/tokens")).Find("\"id\":\"([^\"]+)\",\"label\":\"own\"");
        await s.SendAsync(who, s.Either($"DELETE /api/v1/tokens/{id}", $"POST /account/tokens?handler=revoke&token={id}"));
        End(s, who.Program);
        await MakeToken(s, who);
    }

    [Action(1)]
    public static Task GiveToken(Scene s) =>
        s.SendAsync(s.Administrator, $"POST /api/v1/tokens", ("account", s.OneOf("Robot", s.User().Name)), ("label", "given"));

    [Action(1, Needs.Nothing)]
    public static Task ChooseAvatar(Scene s) =>
        s.SendAsync(s.Touch(s.Any<Post>(p => p.Author.Writes).Author), $"POST /account?handler=picture", ("picture", TestChannel.Photo()));

    [Action(1, Needs.Nothing)]
    public static Task RemoveAvatar(Scene s) => s.SendAsync(s.Administrator, $"POST /u/{s.User().Id}?handler=picture");

    [Action(1, Needs.Nothing)]
    public static async Task ChoosePresence(Scene s)
    {
        s.Changes("/account", "/api/v1/account/here");
        var (who, call) = (s.Writer(), s.Either($"PUT /api/v1/account/here", $"POST /account?handler=shown"));
        // Being shown is the default, so choosing only that writes no row.
        await s.SendAsync(who, call, ("shown", false));
        if (s.Chance(25))
            await s.SendAsync(who, call, ("shown", true));
    }

    [Action(1, Needs.Nothing)]
    public static Task ChooseDigest(Scene s)
    {
        s.Changes("/api/v1/mail");
        return s.SendAsync(s.Writer(), $"PUT /api/v1/mail/digest", ("frequency", s.OneOf("daily", "weekly")));
    }

    [Action(3)]
    public static Task ChangeRole(Scene s) =>
        SetRole(s, s.User(p => p.IsApproved && p.Name != "Mona"), s.OneOf("reader", "member", "member", "moderator"));

    [Action(3)]
    public static async Task BanOrLiftBan(Scene s)
    {
        var who = s.User(p => p.Name != "Mona");
        var call = s.Either($"PUT /api/v1/accounts/{who.Id}/ban", $"POST /u/{who.Id}?handler=ban&days={(who.IsBanned ? 0 : 3)}");
        await s.SendAsync(s.Administrator, call, ("until", who.IsBanned ? null : DateTimeOffset.UtcNow.AddDays(3)), ("reason", "rude"));
        who.IsBanned = !who.IsBanned;
    }

    [Action(1)]
    public static async Task ChangeReadOnly(Scene s)
    {
        var who = s.User(p => p.Name != "Mona");
        var days = who.IsReadOnly ? 0 : 3;
        var call = s.Either($"PUT /api/v1/accounts/{who.Id}/read-only", $"POST /u/{who.Id}?handler=readOnly&readOnlyDays={days}");
        await s.SendAsync(s.Administrator, call, ("until", who.IsReadOnly ? null : DateTimeOffset.UtcNow.AddDays(days)));
        who.IsReadOnly = !who.IsReadOnly;
    }

    [Action(2)]
    public static async Task Apply(Scene s)
    {
        await BoardActions.SaveSettings(s, needsApproval: true);
        await SignUp(s);
    }

    [Action(4, After = nameof(Apply))]
    public static async Task DecideOnApplicant(Scene s)
    {
        var (who, approved) = (s.User(p => !p.IsApproved && !p.IsBanned), s.Chance(60));
        var refuse = approved ? "" : "&refuse=1";
        var call = s.Either($"PUT /api/v1/accounts/{who.Id}/admission", $"POST /u/{who.Id}?handler=approve{refuse}");
        await s.SendAsync(s.Moderator(), call, ("approved", approved));
        (who.IsApproved, who.IsRefused) = (approved, !approved);
    }

    [Action(1)]
    public static Task Invite(Scene s) =>
        s.SendAsync(
            s.Moderator(),
            s.Either($"POST /admin/invitations?handler=invite", $"POST /admin/invitations?handler=revokeAll"),
            ("confirmed", true)
        );

    internal static async Task<Person> Join(Scene s, string name)
    {
        var who = new Person(name) { IsApproved = !s.Model.NeedsApproval };
        s.Changes("/people", "/moderation");
        await s.SendAsync(who, $"POST /signup", ("name", name), ("password", who.Password));
        await MakeToken(s, who);
        who.Id = await IdOf(s, who);
        return s.Add(who);
    }

    private static async Task<string> IdOf(Scene s, Person who) => (await s.GetAsync(who, "/signin")).Find("href=\"/u/([^\"]+)");

    private static async Task ReplaceAllLogins(Scene s, Person who)
    {
        await SignInAgain(s, who);
        End(s, who.Program);
        await MakeToken(s, who);
    }

    private static async Task MakeToken(Scene s, Person who)
    {
        string[] scopes = ["read", "write", "moderate", "administer"];
        var page = await s.SendAsync(who, $"POST /account/tokens?handler=make&label=own", ("scopes", scopes), ("password", who.Password));
        who.Program = new(who, page.Find(@"(connect\w*_[\w-]{43,})"));
    }

    private static async Task SetRole(Scene s, Person who, string role)
    {
        var call = s.Either($"PUT /api/v1/accounts/{who.Id}/role", $"POST /u/{who.Id}?handler=role");
        await s.SendAsync(s.Administrator, call, ("role", role));
        who.Role = role;
    }

    private static Task<Answer> SignIn(Scene s, Person who) =>
        s.SendAsync(who, $"POST /signin", ("name", who.Name), ("password", who.Password));

    private static Task<Answer> SignInAgain(Scene s, Person who)
    {
        End(s, who.Browser);
        who.Browser = new(who);
        return SignIn(s, who);
    }

    private static void End(Scene s, Login login)
    {
        login.HasEnded = true;
        s.EndedLogins.Add(login);
    }
}
