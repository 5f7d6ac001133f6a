using System.Net;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Tests.Histories.Model;
using Microsoft.Extensions.DependencyInjection;

namespace Connect.BoardWeb.Tests.Histories.Leaks;

/// <summary>
/// What a reader may not see changes no answer (docs/internals/histories.md). Each reader gets a new second board, because one that
/// remembered hidden rows would have the same leaks as the first.
/// </summary>
/// <param name="whole">It has all rows of the history.</param>
/// <param name="part">Its rows are replaced for each reader.</param>
/// <param name="bug">Changes the services of both boards.</param>
internal sealed partial class LeakCheck(Replica whole, Replica part, Scene scene, Random random, Action<IServiceCollection>? bug = null)
{
    private readonly Arrivals _arrivals = new(scene);
    private readonly Differences _differences = new();
    private readonly List<Row> _rows = [];

    /// <summary>If set, it compares only these lines of <c>reading-routes.txt</c>, and no streams or emails.</summary>
    public IReadOnlyList<string>? OnlyRoutes { get; init; }

    /// <returns>The number of compared answers.</returns>
    /// <exception cref="LeakException">It names all routes that differ.</exception>
    public async Task<int> RunAsync(IReadOnlyList<Person> readers)
    {
        await whole.ApplyAsync(_arrivals.Begin(readers));
        _rows.AddRange(await whole.AllAsync());
        await using var first = await SendingBoard.StartAsync(whole, bug);
        foreach (var reader in readers)
            await CheckAsync(first, reader, withCrowd: reader == readers.Last(each => each != Person.Guest));
        _differences.ThrowIfAny();
        return _differences.Compared;
    }

    /// <summary>A moderator or the administrator, some others, and a guest. A crowd of posts that is hidden from the last of the
    /// others is hidden from the guest too, so nobody has to page through it.</summary>
    public static List<Person> ReadersOf(Scene scene, int others)
    {
        var staff = scene.Chance() ? scene.Administrator : scene.OneOf<Person>(scene.All<Person>(person => person.Moderates));
        var rest = scene.All<Person>(person => !person.Moderates).OrderBy(_ => scene.Number(100)).Take(others);
        return [staff, .. rest, Person.Guest];
    }

    private static string? NextOf(string address, Answer answer)
    {
        if (Cursor().Match(answer.Body) is { Success: true } cursor)
            return With(address, $"after={Uri.EscapeDataString(cursor.Groups[1].Value)}");
        return NextPage().Match(answer.Body) is { Success: true } link ? WebUtility.HtmlDecode(link.Groups[1].Value) : null;
    }

    private static string With(string address, string parameter) => $"{address}{(address.Contains('?') ? '&' : '?')}{parameter}";

    [GeneratedRegex("\"next\":\"([^\"]+)\"")]
    private static partial Regex Cursor();

    [GeneratedRegex("rel=\"next\" href=\"([^\"#]+)")]
    private static partial Regex NextPage();

    [GeneratedRegex("data-after=\"([^\"]*)")]
    private static partial Regex PositionInPage();

    private bool IsWanted((string Route, string Address) question) => OnlyRoutes?.Contains(question.Route) != false;

    private async Task CheckAsync(SendingBoard first, Person reader, bool withCrowd)
    {
        var (visible, sight) = (new VisibleRows(_rows, reader), new Sight(new(_rows), reader));
        await part.ClearAsync();
        await part.ApplyAsync(_rows.Select(visible.Of).OfType<Row>());
        await part.ExecuteAsync($"INSERT INTO heartbeat SELECT * FROM {whole.Schema}.heartbeat WHERE name <> 'n1'");
        await using var second = await SendingBoard.StartAsync(part, bug);
        await using OpenPages pagesOfFirst = new(first.Board, reader),
            pagesOfSecond = new(second.Board, reader);

        var topics = scene.All<Topic>().OrderBy(_ => random.Next()).ToLookup(t => sight.SeesTopic(t.Id.Replace("-", "")));
        // In a held topic, its author sees no posts of others.
        List<Guid> open = [_arrivals.LastTopic, .. topics[true].Where(t => !t.IsHeld).Take(2).Select(t => Guid.Parse(t.Id))];
        List<Guid> closed =
        [
            .. topics[false].Select(t => Guid.Parse(t.Id)).Where(id => !sight.SeesTopic($"{id:N}", withNewPost: true)).Take(2),
        ];
        await Task.WhenAll(pagesOfFirst.OpenAsync(open), pagesOfSecond.OpenAsync(open));

        // Moderators of a channel see its held posts, which change the number of their queue.
        var arriving = _arrivals.Hidden(reader, closed, open, withCrowd);
        if (arriving.Select(new VisibleRows([.. _rows, .. arriving], reader).Of).Any(row => row is not null))
            await WaitForNumbersAsync();
        // The streams have time to show hidden rows while the pages are compared.
        await ArriveAsync(arriving);
        var hidden = _rows.Where(row => visible.Of(row) is null).Select(row => row["id"]).ToHashSet();
        foreach (var (route, address) in new ReadingRoutes(new(_rows), visible, random).Addresses().Where(IsWanted))
            if (await AskAsync(route, address) is { Body: ['{', ..] list } && list.Contains("\"next\":"))
                await AskAsync(With(route, "limit=1"), With(address, "limit=1"));
        if (OnlyRoutes is not null)
            return;

        await WaitForNumbersAsync();
        var word = $"last{_rows.Count}post";
        await ArriveAsync(_arrivals.Visible(reader, open, word));
        await CompareAsync(pagesOfFirst.ReadAsync(word, _arrivals.LastTopic), pagesOfSecond.ReadAsync(word, _arrivals.LastTopic));
        if (reader != Person.Guest)
        {
            await CompareAsync(first.MailAsync(reader), second.MailAsync(reader));
            await ArriveAsync([
                .. _arrivals.Subscribe(reader, _rows.Where(row => row.Table == "channel")),
                .. _arrivals.Hidden(reader, closed, open, withCrowd: false),
                .. _arrivals.Visible(reader, open, word),
            ]);
            await CompareAsync(first.BulkMailAsync(reader), second.BulkMailAsync(reader));
        }
        var last = Guid.Parse(_rows.Last(row => row.Table == "post")["id"]);
        if (reader == scene.Administrator)
            await CompareAsync(first.HookAsync(reader, _arrivals, last), second.HookAsync(reader, _arrivals, last));

        Task WaitForNumbersAsync() => Task.WhenAll(pagesOfFirst.WaitForNumbersAsync(), pagesOfSecond.WaitForNumbersAsync());

        Task ArriveAsync(List<Row> rows)
        {
            _rows.AddRange(rows);
            visible = new(_rows, reader);
            return Task.WhenAll(first.ApplyAsync(rows), second.ApplyAsync([.. rows.Select(visible.Of).OfType<Row>()]));
        }

        async Task CompareAsync(params Task<List<(string Route, string Text)>>[] both)
        {
            var found = await Task.WhenAll(both);
            foreach (var (all, seen) in found[0].Zip(found[1]))
                _differences.Compare(all.Route, reader, "", all.Text, seen.Text);
        }

        // Follows the pages to the end, or to the first difference. Returns the first page.
        async Task<Answer> AskAsync(string route, string start)
        {
            var pages = new OrderedDictionary<string, Answer>();
            for (var address = start; address is not null && !pages.ContainsKey(address); )
            {
                var login = reader.LoginFor(address);
                var both = await Task.WhenAll(first.Board.GetAsync(login, address), second.Board.GetAsync(login, address));
                if (both[0].Status >= 500)
                    throw new InvalidOperationException($"{address} fails for {login}: {both[0].Comparable}");
                pages.Add(address, both[0]);
                // This position depends on the clock, so the two can differ. But it must name no hidden row.
                if (PositionInPage().Match(both[0].Body).Groups[1].Value.Split('.', ',').FirstOrDefault(hidden.Contains) is { } named)
                    _differences.Compare("data-after in pages", reader, address, named, "");
                address = _differences.Compare(route, reader, address, both[0].Whole, both[1].Whole) ? NextOf(start, both[0]) : null;
            }
            return pages[start];
        }
    }
}
