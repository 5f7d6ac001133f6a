using System.Globalization;
using System.Text.RegularExpressions;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Performance.Pages;

/// <summary>What <see cref="Wrk"/> has measured.</summary>
/// <param name="P99">The 99th percentile of the response times, in ms.</param>
public sealed record WrkResult(long Requests, double Seconds, double P99)
{
    /// <summary>Requests per second.</summary>
    public double Rate => Requests / Seconds;
}

/// <summary>Runs <c>wrk</c>, which sends one request after the other on each connection and needs little processor time.</summary>
public static partial class Wrk
{
    private const string Report = """
        function done(all, latency)
          local e = all.errors
          local errors = e.connect + e.read + e.write + e.status + e.timeout
          io.write(string.format("result %d %d %d %d\n", all.requests, all.duration, latency:percentile(99), errors))
        end
        """;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>A script that requests a page with each of these cookies in turn.</summary>
    /// <param name="cookies">Values of the header; none for guests.</param>
    public static string Reading(string encoding, IEnumerable<string> cookies) =>
        $$"""
            wrk.headers["Accept-Encoding"] = [[{{encoding}}]]
            local cookies, requests, sent = { {{string.Join(',', cookies.Select(c => $"[[{c}]]"))}} }, {}, 0
            function init()
              for i, cookie in ipairs(cookies) do
                wrk.headers["Cookie"] = cookie
                requests[i] = wrk.format()
              end
            end
            if #cookies > 0 then
              function request()
                sent = sent + 1
                return requests[sent % #requests + 1]
              end
            end
            """;

    /// <summary>A script that sends this text to the API again and again, each time with a new idempotency key.</summary>
    /// <param name="text">Needs no escapes in JSON.</param>
    public static string Posting(string token, string text) =>
        $$"""
            wrk.method, wrk.body = "POST", [[{"body":"{{text}}"}]]
            wrk.headers["Authorization"], wrk.headers["Content-Type"] = [[Bearer {{token}}]], "application/json"
            local sent = 0
            function request()
              sent = sent + 1
              wrk.headers["Idempotency-Key"] = "{{Guid.NewGuid():N}}" .. sent
              return wrk.format()
            end
            """;

    /// <param name="script">From <see cref="Reading"/> or <see cref="Posting"/>. It is in a private file, because it has secrets.</param>
    /// <exception cref="MeasurementException">A request failed.</exception>
    public static async Task<WrkResult> RunAsync(string url, string script, int connections, int seconds, CancellationToken cancel)
    {
        var file = Path.GetTempFileName();
        try
        {
            await File.WriteAllTextAsync(file, $"{script}\n{Report}\n", cancel);
            string[] load = ["--threads", "1", "--connections", $"{connections}", "--duration", $"{seconds}s", "--timeout", "10s"];
            using var wrk = ChildProcess.Start("wrk", [.. load, "--script", file, url]);
            var said = await wrk.Output.ReadToEndAsync(cancel).WaitAsync(TimeSpan.FromSeconds(seconds) + Timeout, cancel);
            long[] numbers = [.. Result().Match(said).Groups[1].Captures.Select(c => long.Parse(c.Value, CultureInfo.InvariantCulture))];
            return numbers is [> 0 and var requests, var microseconds, var p99, 0]
                ? new(requests, microseconds / 1e6, p99 / 1e3)
                : throw new MeasurementException($"wrk did not get only valid responses from {url}:\n{said}");
        }
        finally
        {
            File.Delete(file);
        }
    }

    [GeneratedRegex(@"result(?: (\d+)){4}")]
    private static partial Regex Result();
}
