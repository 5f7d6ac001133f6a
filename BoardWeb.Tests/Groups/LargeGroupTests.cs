using System.Net;
using System.Text;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Groups;
using Connect.BoardWeb.Tests.Access;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.Node.Tables;
using Xunit;

namespace Connect.BoardWeb.Tests.Groups;

/// <summary>These tests have boards of their own, because their rows would slow down others.</summary>
public sealed class LargeGroupTests
{
    [Fact, Trait("Run", "all")]
    public async Task Pages_for_a_member_of_a_group_of_50000_need_no_more_statements_than_for_one_of_5()
    {
        await using var board = await AccessBoard.StartAsync(Engine.MariaDB);
        var (person, group, pages) = await MemberAsync(board);
        await AddAsync(4);
        var few = await CountAsync(Enumerable.Max);
        await AddAsync(49_995);
        var many = await CountAsync(Enumerable.Min);

        Assert.Equal(50_000, (int)(await board.CallAsync($"GET groups/{group}"))["members"]!);
        Assert.All(few, page => Assert.InRange(many[page.Key], 0, page.Value));
        Assert.True(many[("/", true)] > 0, "The trace must see statements.");

        async Task AddAsync(int people)
        {
            var (writes, ids) = (board.Node.Service<WriteBatcher>(), board.Node.Service<Uuid7>());
            foreach (var some in Enumerable.Range(0, people).Chunk(MemberWriter.MaxAtOnce))
                await writes.WriteAsync(
                    new(next => [.. some.Select(_ => new NewRow(next(), CoreTables.GroupMember, [group, ids.Next(), true, group]))])
                );
            await board.Node.StepAsync();
        }

        // Each page with empty caches, and again with full ones. Background work can take a load over or outdate a cache, so there are
        // several rounds. The step of the feed is left out: it is shared, and heartbeats decide how many statements it has.
        async Task<Dictionary<(string Page, bool IsCold), int>> CountAsync(Func<IEnumerable<int>, int> choose)
        {
            var counts = new List<((string, bool) Request, int Statements)>();
            foreach (var page in Enumerable.Repeat(pages, 3).SelectMany(round => round))
            {
                board.Node.Service<Versions>().AddAll();
                foreach (var isCold in new[] { true, false })
                {
                    using var trace = new SqlTrace();
                    await person.Browser.GoAsync(page);
                    Assert.Equal(HttpStatusCode.OK, person.Browser.Status);
                    counts.Add(((page, isCold), trace.Statements.Count(sql => !sql.Contains("@@gtid") && !sql.Contains("FROM heartbeat"))));
                }
            }
            return counts.GroupBy(c => c.Request, c => c.Statements).ToDictionary(g => g.Key, g => choose(g));
        }
    }

    [Fact, Trait("Run", "all")]
    public async Task Thousands_of_people_are_added_at_once_and_an_import_keeps_groups_rights_and_subchannels()
    {
        await using var board = await AccessBoard.StartAsync(Engine.MariaDB);
        await using var other = await AccessBoard.StartAsync(Engine.MariaDB);
        var (stays, removed) = (await MemberAsync(board), await board.PersonAsync());
        string[] names = [.. Enumerable.Range(0, MemberWriter.MaxAtOnce - 1).Select(i => $"p{i}")];
        await board.Node.Service<WriteBatcher>().WriteAsync(new(next => [.. names.Select(name => new NewAccount(next(), name, name))]));
        var members = $"PATCH groups/{stays.Group}/members";
        Assert.Equal(MemberWriter.MaxAtOnce, (int)(await board.CallAsync(members, new { add = names.Append(removed.Name) }))["added"]!);
        await board.CallAsync(members, new { remove = names.Skip(300).Append(removed.Name) });
        var slug = stays.Pages[1]["/c/".Length..];
        await board.CallAsync($"PATCH channels/{slug}", new { start = new { audience = "moderators" } });
        var wanted = new { account = removed.Name };

        // An import can stop after any request.
        var lines = (await board.TextAsync("GET export")).Split('\n', StringSplitOptions.RemoveEmptyEntries);
        var types = lines.Select(line => (string)JsonNode.Parse(line)!["type"]!).ToList();
        Assert.True(types.LastIndexOf("groupMember") < types.IndexOf("channel"));
        foreach (var some in lines.Chunk(250))
            await other.CallAsync("POST import", new StringContent(string.Join('\n', some), Encoding.UTF8, "application/jsonl"));

        Assert.Equal(301, (int)(await other.CallAsync($"GET groups/{stays.Group}"))["members"]!);
        using var outsider = other.Node.Client((string)(await other.CallAsync("POST tokens", wanted))["token"]!);
        using var insider = other.Node.Client(
            (string)(await other.CallAsync("POST tokens", new { account = stays.Person.Name }))["token"]!
        );
        await outsider.ExpectAsync(404, $"GET channels/{slug}/topics");
        Assert.Contains("A topic", await insider.ExpectAsync(200, $"GET channels/{slug}/topics"));
        await insider.ExpectAsync(403, $"POST channels/{slug}/topics", "{'title':'Hello','body':'Hello'}");

        // A new board reads all members at its start.
        await using var fresh = await BoardNode.StartAsync(board.Server, "n2");
        await fresh.ReadyAsync();
        using var admin = fresh.Client(board.Token);
        Assert.Contains("\"members\":301", await admin.ExpectAsync(200, $"GET groups/{stays.Group}"));
    }

    /// <summary>Somebody in a new group. It has a channel with a subchannel, and was mentioned there.</summary>
    private static async Task<(Person Person, Guid Group, string[] Pages)> MemberAsync(AccessBoard board)
    {
        var (person, name) = (await board.PersonAsync(), "crew");
        var group = (Guid)(await board.CallAsync("POST groups", new { name }))["id"]!;
        await board.CallAsync($"PATCH groups/{group}/members", new { add = new[] { person.Id } });
        var (parent, slug) = (await board.ChannelAsync("moderators"), await board.ChannelAsync("everybody"));
        await board.CallAsync(
            $"PATCH channels/{parent}",
            new
            {
                audience = "people",
                groups = new[] { name },
                allowMoreReaders = true,
            }
        );
        await board.CallAsync($"PATCH channels/{slug}", new { parent, reply = new { audience = "people", groups = new[] { name } } });
        var (topic, _) = await board.TopicAsync(slug, $"Hello @{name}");
        return (person, group, ["/", $"/c/{slug}", "/notifications", "/channels", $"/t/{topic}", "/groups", $"/g/{group}"]);
    }
}
