namespace Connect.BoardWeb.Tests.Compatibility.Recording;

/// <summary>What moderators hold, hide, erase and forbid.</summary>
internal static class SampleModeration
{
    /// <summary>A ban cannot be longer than ten years.</summary>
    private static readonly TimeSpan Longest = TimeSpan.FromDays(3650);

    public static async Task AddAsync(Recorder board)
    {
        var topic = await board.TopicAsync(board.Admin, "Moderated");
        board.Answers.Add($"topics/{topic}/posts");
        await HoldAsync(board, topic);
        await HideAsync(board, topic);
        await BanAsync(board);
        await AddStaffAsync(board);
        await board.CallAsync(board.Admin, "PATCH settings/entry", """{"membersOnly":true,"contact":"board@example.org"}""");
        await board.CallAsync(
            board.Admin,
            "PATCH settings/entry",
            """{"membersOnly":false,"signUp":"everybody","allowMoreReaders":true}"""
        );
        board.Answers.Add("settings/entry");
    }

    private static async Task HoldAsync(Recorder board, Guid topic)
    {
        await board.CallAsync(board.Admin, "PUT words", """{"word":"lottery","effect":"wait","reason":"Often spam"}""");
        var (opener, replier) = (await board.SignUpAsync("Gambler", unlimited: false), await board.SignUpAsync("Lucky", unlimited: false));
        var held = await board.TopicAsync(opener.Token, "A lottery");
        var reply = await board.ReplyAsync(replier.Token, topic, "I won the lottery");
        board.Answers.Add("waiting");
        board.Reads(board.Admin, "words"); // after an import, the author of the entry has a suffix
        board.Hidden.AddRange([$"/t/{held}", $"/p/{reply}"]);
        board.Reads(opener.Token, $"topics/{held}", $"posts/{reply}");
    }

    private static async Task HideAsync(Recorder board, Guid topic)
    {
        var author = await board.SignUpAsync("Hasty");
        var edited = await board.ReplyAsync(author.Token, topic, "With an address");
        await board.CallAsync(author.Token, $"PUT posts/{edited}", """{"body":"Without it"}""");
        await board.CallAsync(board.Admin, $"PUT posts/{edited}/versions/{edited}", """{"hidden":true}""");
        var erased = await board.ReplyAsync(author.Token, topic, "With a name");
        await board.CallAsync(board.Admin, $"POST posts/{erased}/erase", """{"reason":"It names somebody"}""");
        var hidden = await board.TopicAsync(author.Token, "Outdated");
        await board.CallAsync(board.Admin, $"PATCH topics/{hidden}", """{"hidden":true,"locked":true,"reason":"Outdated"}""");
        board.Answers.Add($"topics/{hidden}");
        board.Hidden.Add($"/t/{hidden}");
    }

    /// <summary>A note for staff, and a group that moderates one channel.</summary>
    private static async Task AddStaffAsync(Recorder board)
    {
        var (warden, visitor) = (await board.SignUpAsync("Warden"), await board.SignUpAsync("Visitor"));
        var group = await board.CreateAsync(board.Admin, "groups", """{"name":"wardens"}""");
        await board.CallAsync(board.Admin, $"PATCH groups/{group}", """{"joining":"request","title":"Dock warden"}""");
        await board.CallAsync(board.Admin, $"PATCH groups/{group}/members", $$"""{"add":["{{warden.Id}}"]}""");
        await board.CallAsync(board.Admin, $"PATCH groups/{group}/owners", $$"""{"add":["{{warden.Id}}"]}""");
        await board.CreateAsync(board.Admin, "channels", """{"slug":"dock","title":"Dock"}""");
        await board.CallAsync(board.Admin, "PATCH channels/dock", $$"""{"moderators":{"groups":["{{group}}"]},"allowMoreReaders":true}""");
        var topic = await board.TopicAsync(board.Admin, "Berths", "dock");
        var note = await board.CreateAsync(board.Admin, $"topics/{topic}/notes", """{"body":"I have asked the office."}""");
        board.Answers.AddRange([$"posts/{note}", $"groups/{group}"]);
        board.Hidden.Add($"/p/{note}");
        board.Reads(warden.Token, "waiting", $"posts/{note}");
        board.Reads(visitor.Token, "waiting", $"posts/{note}");
    }

    private static async Task BanAsync(Recorder board)
    {
        var until = DateTimeOffset.UtcNow + Longest;
        foreach (var (name, limit) in new[] { ("Rude", "ban"), ("Loud", "read-only") })
        {
            var person = await board.SignUpAsync(name);
            await board.CallAsync(board.Admin, $"PUT accounts/{person.Id}/{limit}", $$"""{"until":"{{until:O}}","reason":"Insults"}""");
            board.Calls.Add(new(board.Admin, $"GET /api/v1/accounts/{person.Id}") { Until = until });
            board.Calls.Add(new(person.Token, "GET /api/v1/tags/tide") { Until = until });
        }
        var blocked = await board.SignUpAsync("Blocked");
        await board.CallAsync(board.Admin, $"PUT accounts/{blocked.Id}/ban", $$"""{"until":"{{until:O}}"}""");
        await board.CallAsync(board.Admin, $"POST accounts/{blocked.Id}/close", """{"name":"Blocked","posts":"anonymous"}""");
        var spammer = await board.SignUpAsync("Spammer");
        board.Hidden.Add($"/t/{await board.TopicAsync(spammer.Token, "Cheap watches")}");
        await board.CallAsync(board.Admin, $"PUT accounts/{spammer.Id}/removal", """{"reason":"Spam"}""");
    }
}
