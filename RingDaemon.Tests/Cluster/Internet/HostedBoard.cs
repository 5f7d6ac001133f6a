using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>A board with HTTPS in a <see cref="TestInternet"/>. Each machine is a <c>connect run</c> on a host of its own.</summary>
internal sealed class HostedBoard : IAsyncDisposable
{
    public const string Name = $"board.{TestInternet.Zone}",
        Url = $"https://{Name}";

    private NetworkHost _owner = null!;

    public TestInternet Internet { get; } = new();

    /// <summary>By address.</summary>
    public OrderedDictionary<string, ForegroundNode> Machines { get; } = [];

    /// <summary>Whether each machine has a zone of its own, as at different providers.</summary>
    public bool HasZones { get; init; }

    public string Token { get; private set; } = "";

    public string Topic { get; private set; } = "";

    /// <summary>The path of the topic's posts in the API.</summary>
    public string Posts => $"/api/v1/topics/{Topic}/posts";

    private ForegroundNode Newest => Machines.GetAt(Machines.Count - 1).Value;

    /// <summary>Runs a command that must succeed, and returns its output.</summary>
    public static async Task<string> CommandAsync(ForegroundNode node, params string[] arguments)
    {
        var (code, output) = await node.CommandAsync(arguments);
        Assert.True(code == 0, $"{string.Join(' ', arguments)} ended with {code}: {output}\n{node.Output}");
        return output;
    }

    /// <summary>Starts three machines, and creates a topic.</summary>
    /// <param name="delegates">Whether the ring answers for its name. Otherwise the name has three addresses in a fixed order.</param>
    public async Task StartAsync(bool delegates)
    {
        await Internet.StartAsync(rotates: delegates);
        _owner = await Internet.AddHostAsync();
        SecretFile.Write(_owner.Folder.At("secret"), $"{Guid.NewGuid()}");
        var first = await AddMachineAsync();
        await Internet.PublishAsync([$"{Name}. A {first}"]);
        await ServesAsync(first);
        Token = Machines[first].Token;
        await Task.WhenAll(ServesAsync(await AddMachineAsync()), ServesAsync(await AddMachineAsync()));
        await WholeAsync();
        if (delegates)
        {
            await CommandAsync(Newest, "dns", "on");
            await DelegateAsync();
            await CheckDelegationAsync();
        }
        else
        {
            await Internet.PublishAsync(Machines.Keys.Select(address => $"{Name}. A {address}"));
        }
        Topic = (string)(await CallAsync("/api/v1/channels/general/topics", new { title = "Stories", body = "the first post" }))["id"]!;
    }

    /// <summary>Starts a machine without waiting for it, and returns its address.</summary>
    public async Task<string> AddMachineAsync()
    {
        var host = await Internet.AddHostAsync();
        var node = new ForegroundNode { Port = 443, Launcher = [host.Enter] };
        Machines.Add(host.Address, node);
        var peers = _owner.Folder.At("peers");
        SecretFile.Write(peers, string.Join('\n', Machines.Keys));
        node.Variables["LEGO_CA_CERTIFICATES"] = Internet.Issuer.CertificateFile;
        string[] ring = ["--address", host.Address, "--peers", peers, "--secret-file", _owner.Folder.At("secret")];
        string[] founder = ["--founder", host.Address, "--email", "ann@example.org", "--acme-server", TestInternet.AcmeServer];
        string[] zone = HasZones ? ["--zone", $"provider-{host.Address.Split('.')[2]}"] : [];
        node.Start([.. ring, .. zone, "--public-url", Url, "--http-port", "80", .. Machines.Count == 1 ? founder : []]);
        return host.Address;
    }

    /// <summary>Waits until a machine shows the board with a valid certificate.</summary>
    public async Task ServesAsync(string address)
    {
        await Machines[address].SaysAsync("The board is at");
        await Machines[address].UntilAsync(async () => await CertificateAsync(address) is not null, $"HTTPS at {address}");
    }

    /// <summary>The certificates with which a machine shows the board; null if it does not, or if they are not valid.</summary>
    public async Task<string?> CertificateAsync(string address) =>
        await CurlAsync("/health/ready", "--resolve", $"{Name}:443:{address}", "-o", "/dev/null", "-w", "%{certs}") is (0, var chain, _)
            ? chain
            : null;

    public Task WholeAsync() => Newest.RingAsync(Machines.Count);

    /// <summary>Gives the owner's zone the records that <c>connect dns</c> prints.</summary>
    /// <param name="without">The address of a machine that is about to leave.</param>
    public async Task DelegateAsync(string? without = null)
    {
        var printed = await CommandAsync(Newest, "dns", "--json");
        var records = JsonNode.Parse(printed[printed.IndexOf('{', StringComparison.Ordinal)..])!["records"]!
            .AsArray()
            .Select(record => (Name: $"{record!["name"]}", Type: $"{record["type"]}", Value: $"{record["value"]}"))
            .ToList();
        var leaver = records.Find(record => record.Value == without).Name;
        await Internet.PublishAsync(records.Where(r => r.Name != leaver && r.Value != leaver).Select(r => $"{r.Name} {r.Type} {r.Value}"));
    }

    public Task CheckDelegationAsync() => CommandAsync(Newest, "dns", "check");

    /// <summary>The addresses that the resolver gives to a visitor.</summary>
    public async Task<string[]> ResolveAsync() => (await _owner.RunAsync($"dig +short {Name}")).Split('\n');

    /// <summary>One request of a new curl, which is not repeated.</summary>
    public Task<(int ExitCode, string Output, string Errors)> CurlAsync(string path, params string[] options)
    {
        string[] curl = ["curl", "--silent", "--show-error", "--fail-with-body", "--cacert", Internet.RootCertificate];
        // With --max-time, curl would try the next address sooner than it usually does.
        return _owner.TryAsync(["timeout", $"{HostBrowser.Patience.TotalSeconds}", .. curl, .. options, Url + path]);
    }

    /// <summary>A call of the API that must succeed. With content it is a POST.</summary>
    public async Task<JsonNode> CallAsync(string path, object? content = null, params string[] options)
    {
        string[] body = content is null ? [] : ["--json", JsonSerializer.Serialize(content)];
        var (code, output, errors) = await CurlAsync(path, ["--oauth2-bearer", Token, .. body, .. options]);
        Assert.True(code == 0, $"{DateTime.UtcNow:T} {path}: {errors} {output}");
        return JsonNode.Parse(output)!;
    }

    /// <summary>Waits until the topic has exactly these replies, through every machine or only one.</summary>
    public async Task HasRepliesAsync(IReadOnlyCollection<string> replies, string? only = null)
    {
        List<string> found = [];
        foreach (var address in Machines.Keys.Where(address => address == (only ?? address)))
            await Eventually.RowsAsync(
                async () => (found = await RepliesAsync(address)).Order().SequenceEqual(replies.Order()),
                () => $"{address} has {found.Count} of {replies.Count} replies. It lacks: {string.Join(", ", replies.Except(found))}",
                TestInternet.Pause
            );
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var node in Machines.Values)
            await node.DisposeAsync();
        Internet.Dispose();
    }

    private async Task<List<string>> RepliesAsync(string address)
    {
        List<string> texts = [];
        for (var after = ""; ; )
        {
            var page = await CallAsync($"{Posts}?limit=200{after}", null, "--resolve", $"{Name}:443:{address}");
            texts.AddRange(page["items"]!.AsArray().Select(post => (string)post!["body"]!));
            if (page["next"] is not { } next)
                return texts[1..];
            after = $"&after={next}";
        }
    }
}
