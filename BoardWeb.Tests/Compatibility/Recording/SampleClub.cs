using Connect.BoardWeb.Tests.Stage;

namespace Connect.BoardWeb.Tests.Compatibility.Recording;

/// <summary>An idea with an event, a shared post and views, and a webhook for its channel.</summary>
internal static class SampleClub
{
    public static async Task AddAsync(Recorder board, Person member)
    {
        await board.CreateAsync(board.Admin, "channels", """{"slug":"wishes","title":"Wishes","kind":"ideas"}""");
        await board.CallAsync(board.Admin, "PUT channels/wishes/template", """{"body":"What is missing?"}""");
        var made = await board.CallAsync(board.Admin, "POST channels/wishes/topics", """{"title":"Lights","body":"Who helps?"}""");
        var (topic, post) = ((Guid)made["id"]!, (Guid)made["postId"]!);
        await board.CallAsync(member.Token, $"PUT topics/{topic}/vote");
        await board.CallAsync(board.Admin, $"PATCH topics/{topic}/idea", """{"status":"planned"}""");
        await board.CallAsync(board.Admin, $"PUT posts/{post}/shared");
        await board.CallAsync(member.Token, $"PUT posts/{post}", """{"body":"Who helps? I do."}""");
        var start = DateTimeOffset.UtcNow.AddDays(30);
        await board.CallAsync(board.Admin, $"PUT posts/{post}/event", $$"""{"startsAt":"{{start:O}}","place":"At the crane"}""");
        await board.CallAsync(member.Token, $"PUT posts/{post}/event/answer", """{"answer":"going"}""");
        await board.Stage.A.ViewAsync(topic, 3);
        board.Reads(
            member.Token,
            "channels/wishes/template",
            $"topics/{topic}/idea",
            $"posts/{post}/shared",
            $"posts/{post}/event/answers"
        );
        // The views of a period change with the date, so only their total is recorded.
        board.Pages.AddRange([new($"/t/{topic}", "3 views"), new($"/t/{topic}", "At the crane")]);

        var hook = (await board.CallAsync(board.Admin, "GET hooks"))["items"]![0]!["id"];
        const string Options = """{"events":["idea.voted"],"format":"slack","channels":["wishes"],"tags":["urgent"]}""";
        await board.CallAsync(board.Admin, $"PATCH hooks/{hook}", Options);
        board.Reads(board.Admin, $"hooks/{hook}");
    }
}
