using System.Collections.Concurrent;
using System.Net;
using System.Net.Http.Json;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json.Nodes;
using Connect.Cli.Local;
using Connect.LoadTests.Harness;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Ring;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>Three nodes of <c>connect run</c>, with small disks, clocks that can be set, and people who post. Needs root.</summary>
internal sealed class UnattendedRing(string engine, SteppedClocks clocks) : IAsyncDisposable
{
    /// <summary>The nodes' clocks are set this near to the end of their certificates, and then wait for the new ones.</summary>
    private static readonly TimeSpan LastDays = TimeSpan.FromDays(20);

    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false, UseCookies = false }.WrapSocketErrors())
    {
        Timeout = TimeSpan.FromSeconds(5),
    };

    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentQueue<string> _acknowledged = new();
    private readonly ForegroundNode[] _nodes = [new("first"), new("second"), new("third")];
    private Task _posting = Task.CompletedTask;
    private string _topic = "";
    private string _token = "";
    private TimeSpan _ahead;

    public IReadOnlyList<ForegroundNode> Nodes => _nodes;

    public int Acknowledged => _acknowledged.Count;

    /// <param name="settings">The settings of the ring, as <c>connect settings set</c> takes them.</param>
    public async Task UpAsync(string[] settings)
    {
        SetClocks(TimeSpan.Zero);
        foreach (var node in _nodes)
        {
            Directory.CreateDirectory(node.Folder);
            Assert.True(await Shell.TryAsync("mount", "-t", "tmpfs", "-o", "size=1500m,mode=700", "tmpfs", node.Folder));
            foreach (var (name, value) in clocks.Environment)
                node.Variables[name] = value;
            node.Variables["CONNECT__SenderSettleSeconds"] = "2";
            node.WaitLess();
            Start(node);
        }
        foreach (var node in _nodes)
            await node.ReadyAsync();
        var (exitCode, output) = await _nodes[0].CommandAsync(["settings", "set", "--no-check", .. settings]);
        Assert.True(exitCode == 0, output);
        _token = _nodes[0].Token;
        _topic = await _nodes[0].TopicAsync(_token);
        _posting = Task.Run(PostAsync);
    }

    public void Start(ForegroundNode node) => node.Start([.. node.Among(_nodes), "--engine", engine]);

    /// <summary>Waits until each node calls the ring healthy, takes a post, and has all that were acknowledged before.</summary>
    public async Task<RingReport> WholeAsync()
    {
        foreach (var node in _nodes)
            await node.RingAsync(_nodes.Length);
        var before = Acknowledged;
        await Eventually.IsTrueAsync(() => Acknowledged > before, () => $"No post is acknowledged.\n{_nodes[0].Output}");
        string[] posts = [.. _acknowledged];
        foreach (var node in _nodes)
        {
            await Eventually.RowsAsync(
                async () => !posts.Except(await StoredPostsAsync(node)).Any(),
                () => $"An acknowledged post is missing.\n{node.Output}",
                pause: TimeSpan.FromSeconds(1)
            );
        }
        return await _nodes[0].RingAsync(_nodes.Length);
    }

    /// <summary>Sets all clocks ahead, but does not skip the days in which certificates are renewed.</summary>
    public async Task LetPassAsync(TimeSpan time)
    {
        var (goal, renewal) = (_ahead + time, FirstCertificateEnd() - LastDays - DateTime.UtcNow);
        if (renewal < goal)
        {
            await StepAsync(renewal);
            var later = DateTime.UtcNow + goal + LastDays;
            await _nodes[0].UntilAsync(() => Task.FromResult(FirstCertificateEnd() > later), "new certificates");
            await WholeAsync();
        }
        await StepAsync(goal);
    }

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await _posting;
        foreach (var node in _nodes)
        {
            new ProcessFile($"{node.Folder}/run/supervisor.pid").Running?.Send(Signal.Kill);
            await Shell.TryAsync("umount", "--lazy", node.Folder);
            await node.DisposeAsync();
        }
        _http.Dispose();
        _stop.Dispose();
    }

    /// <summary>From the node's own server: its load balancer could pass a request to another node.</summary>
    private static async Task<IEnumerable<string>> StoredPostsAsync(ForegroundNode node)
    {
        var (_, output) = await node.CommandAsync("sql", NameOf(node), "SELECT LOWER(HEX(id)) FROM post");
        return output.Split((char[])[' ', '\n']);
    }

    /// <summary>Like <c>n2</c>. The nodes get their names in the order in which they join.</summary>
    public static string NameOf(ForegroundNode node) =>
        (string)JsonNode.Parse(File.ReadAllText($"{node.Folder}/settings/node.json"))!["name"]!;

    private DateTime FirstCertificateEnd() =>
        _nodes.Min(node =>
        {
            using var certificate = X509Certificate2.CreateFromPem(File.ReadAllText($"{node.Folder}/settings/{NameOf(node)}.crt"));
            return certificate.NotAfter.ToUniversalTime();
        });

    /// <summary>Returns when the ring uses the new time.</summary>
    private async Task StepAsync(TimeSpan ahead)
    {
        SetClocks(ahead);
        var earliest = DateTimeOffset.UtcNow + ahead - TimeSpan.FromHours(1);
        await _nodes[0]
            .UntilAsync(
                () => Task.FromResult(_acknowledged.TakeLast(6).All(id => Uuid7.TimeOf(Guid.Parse(id)) > earliest)),
                "posts with the new time"
            );
    }

    /// <summary>A process has the clock of the folder in which it starts.</summary>
    private void SetClocks(TimeSpan ahead)
    {
        _ahead = ahead;
        foreach (var folder in _nodes.SelectMany(node => (string[])[node.Root, node.Folder]))
            clocks.Set(Path.GetFileName(folder), ahead);
    }

    private async Task PostAsync()
    {
        for (var n = 0; !_stop.IsCancellationRequested; n++)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, $"{_nodes[n % _nodes.Length].Url}/api/v1/topics/{_topic}/posts")
            {
                Content = JsonContent.Create(new { body = $"ledger {Guid.NewGuid()}" }),
                Headers = { Authorization = new("Bearer", _token) },
            };
            try
            {
                using var answer = await _http.SendAsync(request, _stop.Token);
                if (answer.StatusCode == HttpStatusCode.Created)
                    _acknowledged.Enqueue($"{Guid.Parse((string)JsonNode.Parse(await answer.Content.ReadAsStringAsync())!["id"]!):N}");
                await Task.Delay(TimeSpan.FromMilliseconds(200), _stop.Token);
            }
            catch (Exception e) when (e is HttpRequestException or OperationCanceledException)
            {
                // This node's load balancer is down or hangs.
            }
        }
    }
}
