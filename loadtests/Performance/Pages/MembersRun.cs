using System.Net;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;
using Dapper;

namespace Connect.LoadTests.Performance.Pages;

/// <summary>The medians of a page on the small and on the large board, in milliseconds.</summary>
public sealed record MembersTimes(string Page, double Small, double Large);

/// <summary>Fills a new board with members, and measures the administrator's pages. Each member has a post, half have a visit, a tenth are
/// in a group, and 1% each are banned and moderators.</summary>
public sealed class MembersRun(RingUnderTest ring)
{
    private const int Small = 10_000,
        Large = 100_000;

    /// <summary>The requests for each page. The first half is left out.</summary>
    private const int Requests = 100;

    private readonly Random _random = new(1);
    private readonly Guid _group = Guid.CreateVersion7();
    private readonly long _start = DateTimeOffset.UtcNow.AddDays(-20).ToUnixTimeMilliseconds();

    /// <exception cref="MeasurementException">The node did not do its part.</exception>
    public async Task<List<MembersTimes>> RunAsync(CancellationToken cancel)
    {
        string[] lists = ["", "?q=member+5", "?q=nobody", "?standing=banned", "?role=moderator", "?visit=never", $"?group={_group}"];
        string[] pages = ["/admin", .. lists.Select(query => $"/admin/members{query}")];
        using var browser = new Browser(ring.Nodes[0].Settings.Web.Url, TimeSpan.FromMinutes(1));
        await browser.SignInAsync("administrator", ring.BoardToken, cancel);
        var medians = new List<double>();
        foreach (var (first, end) in new[] { (0, Small), (Small, Large) })
        {
            var last = await FillAsync(first, end, cancel);
            var deadline = Clock.After(Clock.Now, TimeSpan.FromMinutes(10));
            while (!(await browser.TextAsync($"/u/{last}", cancel)).Contains("Ahoy", StringComparison.Ordinal))
                await Task.Delay(Clock.Now < deadline ? 500 : throw new MeasurementException("The posts were not indexed."), cancel);
            foreach (var page in pages)
                medians.Add(await MedianAsync(browser, page, cancel));
        }
        return [.. pages.Select((page, i) => new MembersTimes(page.Replace($"{_group}", "ID"), medians[i], medians[pages.Length + i]))];
    }

    private static async Task<double> MedianAsync(Browser browser, string page, CancellationToken cancel)
    {
        var times = new List<double>();
        while (times.Count < Requests)
        {
            var began = Clock.Now;
            var (status, _) = await browser.PageAsync(page, cancel);
            if (status != HttpStatusCode.OK)
                throw new MeasurementException($"{page}: {status}");
            times.Add(Clock.Milliseconds(began, Clock.Now));
        }
        return Summary.Of(times.Skip(Requests / 2)).P50;
    }

    /// <summary>The rows have a new origin, like those of another node. A member joins every 10 s.</summary>
    /// <returns>The last account.</returns>
    private async Task<Guid> FillAsync(int first, int end, CancellationToken cancel)
    {
        const string Channel = "SELECT HEX(id) FROM channel WHERE slug = 'general'";
        using var database = ring.Nodes[0].OpenDatabase(driverSeconds: 60);
        var channel = await database.RunAsync(c => c.ExecuteScalar<string>(Channel), TimeSpan.FromMinutes(1), cancel);
        string[] decided = ["'role', 'moderator'", "'banned', '2999-01-01'"];
        var (origin, last) = (4_000_000 + first, Guid.Empty);
        foreach (var numbers in Enumerable.Range(first, end - first).Chunk(1000))
        {
            var people = numbers.Select(i => (I: i, Id: IdOf(i))).ToList();
            var (topic, by) = ($"0x{IdOf(numbers[0]):N}", $"0x{people[0].Id:N}");
            await AddAsync("account", people.Select(p => $"(0x{p.Id:N}, {origin}, 'Member {p.I}', 'member-{p.I}')"));
            await AddAsync("topic (id, node, channel_id, author_id, title)", [$"({topic}, {origin}, 0x{channel}, {by}, 'Hello')"]);
            await AddAsync("post (id, node, topic_id, author_id, body)", Every(1, (_, id) => $"{topic}, {id}, 'Ahoy'"));
            await AddAsync("last_visit", Every(2, (i, id) => $"{id}, {_start + (i * 10_000L)}"));
            await AddAsync("group_member", Every(10, (_, id) => $"0x{_group:N}, {id}, TRUE, {by}"));
            await AddAsync("decision", Every(50, (i, id) => $"{id}, {decided[i / 50 % 2]}, {by}, ''"));
            last = people[^1].Id;

            IEnumerable<string> Every(int step, Func<int, string, string> values) =>
                people.Where(p => p.I % step == 0).Select(p => $"(0x{IdOf(p.I):N}, {origin}, {values(p.I, $"0x{p.Id:N}")})");
        }
        await AddAsync("decision", [$"(0x{IdOf(end - 1, 1):N}, {origin}, 0x{_group:N}, 'group', 'crew', 0x{last:N}, '')"]);
        return last;

        Task AddAsync(string into, IEnumerable<string> rows) => BulkRows.InsertAsync(database, into, rows, cancel);
    }

    private Guid IdOf(int member, int counter = 0) => BulkRows.Id(_start + (member * 10_000L), counter, _random);
}
