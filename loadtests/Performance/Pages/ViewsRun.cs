using Connect.LoadTests.Harness;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Performance.Pages;

/// <summary>Medians of the pages per second, and of each round's ratio of the times.</summary>
public sealed record ViewsCost(string Readers, double Counted, double Plain, double Ratio);

/// <summary>Requests a short topic from the caches, where counting has its largest share. The baseline says that it fetches in advance, so
/// the counter passes it on at once. Each guest has a new address, and so is a new view.</summary>
public static class ViewsRun
{
    private const int Rounds = 11,
        WarmUpSeconds = 6,
        Connections = 16;

    public static async Task<List<ViewsCost>> RunAsync(string board, string token, CancellationToken cancel)
    {
        using var api = PostingClient.Connect(board, token);
        using var member = new Browser(board, TimeSpan.FromMinutes(1));
        await member.SignInAsync("administrator", token, cancel);
        var url = $"{board}/t/{(await BoardTopic.CreateAsync(api, "Views", cancel)).Id}";
        var turn = 0;
        // The member comes first, because the board slows a busy client after it has seen others.
        return [await CompareAsync("a member who reloads", member.CookieHeader), await CompareAsync("new guests", null)];

        async Task<ViewsCost> CompareAsync(string readers, string? cookie)
        {
            string[] headers = ["Any-Purpose", "Sec-Purpose"];
            var rates = await headers.RunTrialsAsync(Rounds, header => RateAsync(header, 1), header => RateAsync(header, WarmUpSeconds));
            return new(readers, rates[0].Median(r => r), rates[1].Median(r => r), rates[0].Zip(rates[1]).Median(r => r.Second / r.First));

            async Task<double> RateAsync(string header, int seconds) =>
                (await Wrk.RunAsync(url, Script(header, cookie, ++turn), Connections, seconds, cancel)).Rate;
        }
    }

    private static string Script(string header, string? cookie, int turn) =>
        $"""
            wrk.headers["Accept-Encoding"], wrk.headers["{header}"] = "gzip", "prefetch"
            wrk.headers["User-Agent"] = "{Browser.Firefox}"
            local cookie, sent = [[{cookie}]], 0
            function request()
              sent = sent + 1
              if cookie ~= "" then wrk.headers["Cookie"] = cookie
              else wrk.headers["X-Forwarded-For"] = "10.{turn}." .. math.floor(sent / 256) % 256 .. "." .. sent % 256 end
              return wrk.format()
            end
            """;
}
