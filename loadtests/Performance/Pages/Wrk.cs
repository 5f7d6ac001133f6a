using System.Globalization;
using System.Text.RegularExpressions;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Performance.Pages;

/// <summary>What <see cref="Wrk"/> has measured.</summary>
public sealed record WrkResult(long Requests, double Seconds)
{
    /// <summary>Requests per second.</summary>
    public double Rate => Requests / Seconds;
}

/// <summary>Runs <c>wrk</c>, which sends one request after the other on each connection and needs little processor time.</summary>
public static partial class Wrk
{
    private const string Report = """
        function done(all)
          local e = all.errors
          local errors = e.connect + e.read + e.write + e.status + e.timeout
          io.write(string.format("result %d %d %d\n", all.requests, all.duration, errors))
        end
        """;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>A script that requests a page as a guest.</summary>
    public static string Reading(string encoding) => $"""wrk.headers["Accept-Encoding"] = [[{encoding}]]""";

    /// <param name="script">In Lua. It is in a private file, because it can have secrets.</param>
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
            return numbers is [> 0 and var requests, var microseconds, 0]
                ? new(requests, microseconds / 1e6)
                : throw new MeasurementException($"wrk did not get only valid responses from {url}:\n{said}");
        }
        finally
        {
            File.Delete(file);
        }
    }

    [GeneratedRegex(@"result(?: (\d+)){3}")]
    private static partial Regex Result();
}
