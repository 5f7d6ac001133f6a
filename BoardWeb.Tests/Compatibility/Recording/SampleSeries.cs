using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Events;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Tests.Compatibility.Recording;

/// <summary>A weekly event with answers, a cancelled and a changed date, a ticked task, and a personal calendar.</summary>
internal static class SampleSeries
{
    public static async Task AddAsync(Recorder board)
    {
        var dora = await board.SignUpAsync("Dora");
        var made = await board.CallAsync(board.Admin, "POST channels/general/topics", """{"title":"Rowing","body":"- [ ] Bring oars"}""");
        var (topic, post) = ((Guid)made["id"]!, (Guid)made["postId"]!);
        var first = DateOnly.FromDateTime(DateTime.UtcNow).AddDays(30);
        var (path, second) = ($"posts/{post}/event", first.AddDays(7));
        var plan = $$"""{"startsAt":"{{first:O}}T09:00:00Z","timeZone":"UTC","repeats":"weekly","place":"At the slip"}""";

        // An event that returns after its removal begins a new round of answers.
        await board.CallAsync(board.Admin, $"PUT {path}", plan);
        await board.CallAsync(board.Admin, $"DELETE {path}");
        await board.CallAsync(board.Admin, $"PUT {path}", plan);
        await board.CallAsync(dora.Token, $"PUT {path}/answer", $$"""{"answer":"going","date":"{{first:O}}"}""");
        await board.CallAsync(dora.Token, $"PUT {path}/answer", $$"""{"answer":"cannot","date":"{{second:O}}"}""");
        await board.CallAsync(board.Admin, $"PUT {path}/date", $$"""{"date":"{{first:O}}","cancelled":true}""");
        await TellAsync(board, dora, post, first);
        await board.CallAsync(board.Admin, $"PUT {path}/date", $$"""{"date":"{{second:O}}","place":"At the lock"}""");
        await board.CallAsync(board.Admin, $"PUT posts/{post}/shared");
        await board.CallAsync(dora.Token, $"PUT posts/{post}", """{"body":"- [x] Bring oars"}""");

        await board.CallAsync(dora.Token, $"PUT posts/{await board.ReplyAsync(board.Admin, topic, "See you")}/unread");
        await board.Stage.A.Service<CalendarAddresses>().CreateAsync(dora.Id, default);
        await board.Stage.StepAsync();
        var calendar = (await board.Stage.A.Service<CalendarAddresses>().OfAsync(dora.Id, default))[0];
        board.Reads(dora.Token, $"{path}/answers?date={first:O}", $"{path}/answers?date={second:O}&cannot=true", $"posts/{post}/revisions");
        board.Pages.AddRange([new($"/t/{topic}", "At the slip"), new(calendar.Path, "At the slip")]);
    }

    /// <summary>The job for notifications writes these rows only five minutes after the cancellation.</summary>
    private static Task<WriteResult> TellAsync(Recorder board, Person person, Guid post, DateOnly day)
    {
        var cause = Guid.CreateVersion7();
        var kind = board.Stage.A.Service<IEnumerable<NoticeKind>>().Single(each => each.Name == "event-skip");
        return board
            .Stage.A.Service<WriteBatcher>()
            .WriteAsync(
                new(next =>
                    [
                        kind.For(next(), person.Id, cause).With("named", $"{post}"),
                        new NewRow(next(), CoreTables.NoticeDate, [person.Id, cause, $"{day:O}"]),
                    ]
                )
            );
    }
}
