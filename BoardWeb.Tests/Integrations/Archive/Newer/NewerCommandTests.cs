using System.Net;
using Connect.BoardWeb.Tests.Integrations.Archive.Forums;
using Connect.Cli.Output;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Archive.Newer;

/// <summary>Repeated imports of dumps, with the command.</summary>
[Trait("Run", "all")]
public sealed class NewerCommandTests
{
    [Fact]
    public async Task The_command_reports_the_changes_and_stops_at_an_older_dump()
    {
        await using var board = await NewBoard.StartAsync();
        using var guest = board.Node.Client();
        var forum = new SmallPhpbb();
        forum.User(10, "Ann");
        forum.PublicForum(1, "Boats");
        forum.Topic(1, 1, "Oars");
        forum.Post(1, 1, 10, "Wood");
        var second = forum.Post(2, 1, 10, "Carbon");
        var older = forum.Save(Path.Combine(board.Server.Folder, "older.sql"));
        second.With(new { post_visibility = 2 });
        forum.Post(3, 1, 10, "Steel").With(new { post_time = SmallPhpbb.Start + 1_000_000 });
        var newer = forum.Save(Path.Combine(board.Server.Folder, "newer.sql"));

        Assert.Null((await board.ImportAsync(older, "--open"))["changes"]);
        Assert.Matches(@"posts added +1 +will be applied\s+posts deleted +1", (await board.RunAsync("import", newer, "--dry-run")).Output);
        Assert.Equal(HttpStatusCode.MovedPermanently, (await guest.GetAsync("/viewtopic.php?p=2")).StatusCode);
        Assert.Equal(2, (await board.ImportAsync(newer))["changes"]!.AsArray().Count);
        Assert.Equal(HttpStatusCode.NotFound, (await guest.GetAsync("/viewtopic.php?p=2")).StatusCode);
        Assert.Contains("Nothing has changed", (await board.RunAsync("import", newer)).Output);

        var (code, _, error) = await board.RunAsync("import", older);
        Assert.NotEqual(ExitCodes.Done, code);
        Assert.Contains("--newest", error);
        await board.ImportAsync(older, "--newest");
        Assert.Equal(HttpStatusCode.MovedPermanently, (await guest.GetAsync("/viewtopic.php?p=2")).StatusCode);
    }

    [Fact]
    public async Task The_samples_share_a_board_and_their_repetition_writes_nothing()
    {
        (string First, string Again, string Address)[] samples =
        [
            ("phpbb/admin-panel-backup.sql.gz", "phpbb/mariadb-dump.sql.gz", "/viewtopic.php?f=3&t=2"),
            ("flarum/mariadb-dump.sql.gz", "flarum/mariadb-dump.sql.gz", "/d/1-ropes/2"),
            ("nodebb/pg_dump.sql.gz", "nodebb/pg_dump.sql.gz", "/topic/1"),
        ];
        var folder = Samples.At(".");
        await using var board = await NewBoard.StartAsync();
        using var guest = board.Node.Client();
        foreach (var (first, _, _) in samples)
            await board.ImportAsync(Samples.At(first), "--files", Path.Combine(folder, first.Split('/')[0]), "--open");
        foreach (var (_, again, address) in samples)
        {
            var report = await board.ImportAsync(Samples.At(again));
            Assert.Equal((again, "[]", 0), (again, report["changes"]!.ToJsonString(), (int)report["written"]!));
            Assert.Equal((address, HttpStatusCode.MovedPermanently), (address, (await guest.GetAsync(address)).StatusCode));
        }
    }
}
