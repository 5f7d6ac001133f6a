namespace Connect.BoardWeb.Tests.Histories.Actions;

internal static class MemberListActions
{
    [Action(1)]
    public static Task NoteAboutPerson(Scene s)
    {
        var by = s.Moderator();
        return s.SendAsync(by, $"POST /u/{s.User(p => p != by).Id}?handler=note", ("note", $"Seen {s.Number(1000)} times"));
    }

    [Action(1)]
    public static Task WarnPerson(Scene s)
    {
        s.Changes("/moderation/log");
        return s.SendAsync(s.Administrator, $"POST /u/{s.User().Id}?handler=warn", ("reason", $"Keep rule {s.Number(1000)}"));
    }

    [Action(1)]
    public static async Task AskForAddresses(Scene s)
    {
        var who = s.User();
        s.Changes("/moderation/log");
        await s.SendAsync(s.Administrator, $"POST /u/{who.Id}?handler=address");
        await s.SendAsync(s.Administrator, $"POST /admin/members?handler=address&person={who.Id}");
        await s.SendAsync(s.Administrator, $"POST /admin/members?handler=search", ("q", "nobody@example.org"));
        await s.SendAsync(s.Administrator, $"POST /admin/members?handler=export");
    }

    [Action(1)]
    public static async Task ChangeReadOnlyOfSelection(Scene s)
    {
        var who = s.User(p => p.Name != "Mona");
        var answer = await s.SendAsync(
            s.Administrator,
            $"POST /admin/members?handler=act",
            ("act", who.IsReadOnly ? "lift-read-only" : "read-only"),
            ("selected", who.Id),
            ("days", 3),
            ("confirmed", "true")
        );
        if (answer.Body.Contains("<li><bdi>", StringComparison.Ordinal))
            throw new NotPossibleException("The person was skipped.");
        who.IsReadOnly = !who.IsReadOnly;
    }
}
