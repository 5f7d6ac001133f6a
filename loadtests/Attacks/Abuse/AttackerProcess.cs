using System.Diagnostics;
using System.Net;
using System.Text.Json;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Attacks.Abuse;

/// <summary>
/// Runs the attacks in a process with the lowest priority. A real attacker has a machine of its own, so its processor time must not delay
/// the ring or the clients that measure it. The process reads orders and writes answers as lines of JSON, and ends with its input.
/// </summary>
internal sealed class AttackerProcess : IDisposable
{
    /// <summary>The hidden verb that calls <see cref="ServeAsync"/>.</summary>
    public const string Verb = "attacker";

    private const string LowestPriority = "19";

    /// <summary>For starting, and for closing thousands of connections.</summary>
    private static readonly TimeSpan AnswerTimeout = TimeSpan.FromMinutes(2);

    private readonly Process _process = Process.Start(
        new ProcessStartInfo("setsid", ["nice", "-n", LowestPriority, .. ChildProcess.OwnProgram(), Verb])
        {
            RedirectStandardInput = true,
            RedirectStandardOutput = true,
        }
    )!;

    /// <summary>Runs in the attacker's process.</summary>
    public static async Task ServeAsync()
    {
        // Linux shares the processors between sessions first, so the session needs the low priority too.
        const string SessionPriority = "/proc/self/autogroup";
        if (File.Exists(SessionPriority))
            await File.WriteAllTextAsync(SessionPriority, LowestPriority);
        while (Console.ReadLine() is { } line)
        {
            var order = JsonSerializer.Deserialize<Order>(line)!;
            using var stop = new CancellationTokenSource();
            using var attacker = new Attacker(order.Url, IPAddress.Parse(order.From), stop.Token);
            var attacks = Attack.All.Where(a => order.Attacks.Contains(a.Name));
            var attacking = Task.WhenAll(attacks.Select(a => a.RunAsync(attacker, order.Content)));
            Console.WriteLine(JsonSerializer.Serialize(attacker.Answers));
            Console.ReadLine();
            await stop.CancelAsync();
            await attacking;
            Console.WriteLine(JsonSerializer.Serialize(attacker.Answers));
        }
    }

    /// <summary>Returns when the attacks have begun.</summary>
    /// <exception cref="MeasurementException">The process has ended or does not answer.</exception>
    public Task BeginAsync(string url, IPAddress from, IEnumerable<Attack> attacks, HostileContent content, CancellationToken cancel) =>
        AskAsync(JsonSerializer.Serialize(new Order(url, from.ToString(), [.. attacks.Select(a => a.Name)], content)), cancel);

    /// <summary>Ends the attacks.</summary>
    /// <returns><see cref="Attacker.Answers"/>.</returns>
    /// <inheritdoc cref="BeginAsync" path="/exception"/>
    public Task<Dictionary<string, int>> EndAsync(CancellationToken cancel) => AskAsync("", cancel);

    public void Dispose()
    {
        _process.Kill();
        _process.Dispose();
    }

    private async Task<Dictionary<string, int>> AskAsync(string line, CancellationToken cancel)
    {
        try
        {
            await _process.StandardInput.WriteLineAsync(line);
            var answer = await _process.StandardOutput.ReadLineAsync(cancel).AsTask().WaitAsync(AnswerTimeout, cancel);
            return JsonSerializer.Deserialize<Dictionary<string, int>>(answer ?? throw new EndOfStreamException())!;
        }
        catch (Exception e) when (e is IOException or TimeoutException)
        {
            throw new MeasurementException($"The attacker's process does not answer: {e.Message}", e);
        }
    }

    private sealed record Order(string Url, string From, string[] Attacks, HostileContent Content);
}
