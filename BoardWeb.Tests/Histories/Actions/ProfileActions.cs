using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories.Actions;

internal static class ProfileActions
{
    /// <summary>The model keeps the first name, which must still work for signing in, mentions and messages.</summary>
    [Action(2, Needs.Nothing)]
    public static Task ChangeProfile(Scene s)
    {
        var who = s.Touch(s.Any<Post>(p => p.Author.Writes && p.Author != s.Administrator).Author);
        var call = s.Either($"PATCH /api/v1/accounts/{who.Id}", $"POST /account/profile");
        return s.SendAsync(who, call, ("name", $"Renamed{s.Number(1_000_000)}"), ("about", s.OneOf("", "Keeps bees.")));
    }

    [Action(1, Needs.TwoSides)]
    public static async Task RenameTwoPeopleAlike(Scene s)
    {
        var first = s.Touch(s.Any<Post>(p => p.Author.Writes && p.Author != s.Administrator).Author);
        var (second, name) = (s.User(p => p.Writes && p != first), $"Alike{s.Number(1_000_000)}");
        await s.SendAsync(first, $"PATCH /api/v1/accounts/{first.Id}", ("name", name));
        s.ChangeSides();
        await s.SendAsync(second, $"PATCH /api/v1/accounts/{second.Id}", ("name", name));
    }

    [Action(1, After = nameof(AccountActions.SignUp))]
    public static async Task CloseAccount(Scene s)
    {
        var who = s.User(p => p.Name is not ("Mona" or "Ann") && s.All<Person>().Count > 4);
        var (erases, name) = (s.Chance(), (await s.GetAsync(who, $"/api/v1/accounts/{who.Id}"))["name"]);
        s.All<Post>(p => p.Author == who).ForEach(p => s.Touch(p));
        var call = s.Either($"POST /api/v1/accounts/{who.Id}/close", $"POST /account/close");
        var password = call.Format.Contains("/api/") ? null : who.Password;
        await s.SendAsync(who, call, ("name", name), ("posts", erases ? "erased" : "anonymous"), ("password", password));

        s.Model.Subjects.Remove(who);
        (who.IsBanned, who.Browser.HasEnded, who.Program.HasEnded) = (true, true, true);
        s.EndedLogins.AddRange([who.Browser, who.Program]);
        foreach (var item in s.All<Item>(i => i.Owner == who && (i.Kind == "ride" || (erases && i.Kind is "file" or "picture"))))
            item.IsRemoved = item.IsErased = true;
        if (!erases)
            return;
        s.All<Post>(p => p.Author == who).ForEach(p => p.IsErased = true);
        s.All<Topic>(t => t.Author == who).ForEach(t => t.Titles.Add("maybe erased"));
    }
}
