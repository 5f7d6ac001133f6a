using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Performance.Pages;

/// <param name="Requests">For each kind of page and board.</param>
/// <param name="Only">Parts of the names of the kinds that are measured; empty for all.</param>
public sealed record PagesOptions(int Requests, IReadOnlyList<string> Only, bool WithSearch);

/// <summary>Requests each kind of page from a small and a large board in turns, so that both meet the same state of the machine.</summary>
public sealed class PagesRun(MeasuredBoard small, MeasuredBoard large, PagesOptions options, int constantPort, TextWriter progress)
{
    /// <summary>The requests of each kind that do not count.</summary>
    private const int WarmUp = 10;

    private readonly MeasuredBoard[] _boards = [small, large];
    private readonly PageKinds[] _kinds = [new(small), new(large)];
    private int _asked;

    public async Task<PagesNumbers> RunAsync(CancellationToken cancel)
    {
        var wanted = _kinds[0].All().Zip(_kinds[1].All()).Where(pair => IsWanted(pair.First)).ToList();
        if (wanted.Count == 0)
            throw new MeasurementException("No kind of page has such a name.");
        foreach (var board in _boards)
            await PrepareAsync(board, cancel);
        // Only now, because some pages need a recent sign-in.
        foreach (var board in _boards)
            await board.SignInAsync(cancel);
        var (kinds, failures) = (new List<PageKindTimes>(), new List<string>());
        foreach (var (ofSmall, ofLarge) in wanted)
        {
            PageTimes[] times;
            try
            {
                times = await MeasureAsync([ofSmall, ofLarge], cancel);
            }
            catch (MeasurementException e)
            {
                failures.Add($"{ofSmall.Name}: {e.Message.TrimEnd('.')}");
                await progress.WriteLineAsync(failures[^1], cancel);
                continue;
            }
            kinds.Add(new(ofSmall.Name, times[0], times[1], ofSmall.HasTarget));
            await progress.WriteLineAsync(
                $"{kinds[^1].Ratio, 5:0.00} times: {times[0].Latency.P50, 5:0.0} and {times[1].Latency.P50, 5:0.0} ms, "
                    + $"{times[0].RowsRead, 6} and {times[1].RowsRead, 6} rows: {ofSmall.Name}",
                cancel
            );
        }
        BoardNumbers[] boards = [await small.NumbersAsync(cancel), await large.NumbersAsync(cancel)];
        var hot = new List<HotPage>();
        foreach (var encoding in options.Only.Count == 0 ? (string[])["br", "identity"] : [])
            hot.Add(await HotPageRun.RunAsync(large.Node, $"/t/{large.Samples.Topics[0]}?end=1", encoding, constantPort, cancel));
        return new(large.Node.Settings.Database.Engine.ToString(), boards, kinds, hot, failures);
    }

    private bool IsWanted(PageKind kind) =>
        (options.WithSearch || !kind.NeedsSearch)
        && (options.Only.Count == 0 || options.Only.Any(part => kind.Name.Contains(part, StringComparison.OrdinalIgnoreCase)));

    private async Task PrepareAsync(MeasuredBoard board, CancellationToken cancel)
    {
        await progress.WriteLineAsync($"Inserting {board.Size.Posts:n0} posts", cancel);
        await board.FillAsync(cancel);
        await board.StartAsync(options.WithSearch, cancel);
        if (options.WithSearch)
        {
            await progress.WriteLineAsync("Waiting for the search index", cancel);
            await board.WaitForIndexAsync(cancel);
            await board.StartAsync(withSearch: true, cancel); // so that both boards have run the same code
        }
    }

    /// <param name="kind">For each board.</param>
    private async Task<PageTimes[]> MeasureAsync(PageKind[] kind, CancellationToken cancel)
    {
        var requests = Math.Min(options.Requests, kind[0].MaxRequests);
        if (kind[0].IsStream)
            await Task.WhenAll(_boards.Select(board => board.LoadPageAsync(cancel)));
        await RepeatAsync(WarmUp);
        var before = await RowsReadAsync();
        var answers = await RepeatAsync(requests);
        var after = await RowsReadAsync();
        return
        [
            .. answers.Select(
                (of, b) =>
                    new PageTimes(
                        Summary.Of(of.Select(a => a.Milliseconds)),
                        (int)of.Median(a => a.Bytes),
                        (after[b] - before[b]) / requests,
                        string.Join(' ', of.Select(a => a.Milliseconds.ToString("0.#")))
                    )
            ),
        ];

        Task<long[]> RowsReadAsync() => Task.WhenAll(_boards.Select(board => board.RowsReadAsync(cancel)));

        Task<List<(double Milliseconds, int Bytes)>[]> RepeatAsync(int times) =>
            Enumerable.Range(0, kind.Length).ToList().RunTrialsAsync(times, board => RequestAsync(board, kind[board], cancel));
    }

    private async Task<(double Milliseconds, int Bytes)> RequestAsync(int board, PageKind kind, CancellationToken cancel)
    {
        if (kind.AfterPostIn is { } topic)
            await _boards[board].PostAsync(topic(), cancel);
        if (kind.IsCold)
            await _boards[board].AddAccountAsync(cancel);
        var (path, http) = (kind.Address(), _boards[board].ClientOf(kind.Reader, _kinds[board].Random));
        // A new address for each request, so that cached pages are not used.
        var address = $"{path}{(path.Contains('?', StringComparison.Ordinal) ? '&' : '?')}n={++_asked}";
        var since = Clock.Now;
        using var answer = await http.GetAsync(address, HttpCompletionOption.ResponseHeadersRead, cancel);
        var bytes = kind.IsStream ? 0 : (await answer.Content.ReadAsByteArrayAsync(cancel)).Length;
        var took = Clock.Milliseconds(since, Clock.Now);
        return answer.IsSuccessStatusCode && answer.RequestMessage!.RequestUri!.AbsolutePath != "/signin"
            ? (took, bytes)
            : throw new MeasurementException($"{path} ended at {answer.RequestMessage!.RequestUri} with {(int)answer.StatusCode}.");
    }
}
