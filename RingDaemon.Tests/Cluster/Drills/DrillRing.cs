using System.Text.Json.Nodes;
using Connect.BoardWeb.Tests.Stage;
using Connect.Cli.Local;
using Connect.LoadTests.Harness;
using Connect.LoadTests.Ring;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Backup;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>One ring after the other in the same folder, and their one target.</summary>
/// <param name="server">Has the target; null for a folder.</param>
internal sealed class DrillRing(TestBucket? server = null, SteppedClocks? clocks = null) : IAsyncDisposable
{
    /// <summary>In the command line of a process that is never killed, because it removes the server of a killed trial restore.</summary>
    public const string Guard = "connect-guard";

    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(10);

    private readonly TemporaryFolder _temporary = new();
    private readonly Dictionary<string, string?> _replaced = [];
    private string? _nodesEndpoint;

    public TestRing Ring { get; } = new OwnRing(Engine.MariaDB, nodes: 1);

    public RingUnderTest Outside => RingUnderTest.Open(Ring.Folder);

    public string Target => server is null ? _temporary.At("backups") : $"s3://{server.Name}/backups";

    /// <summary>The number of files whose contents earlier losses have taken.</summary>
    public int MissingObjects { get; set; }

    private string PassphraseFile => field ??= Secret("passphrase", TestBackups.Words);

    /// <summary>Whether a process has a word in its command line, and works in a folder or below it.</summary>
    public static bool IsRunning(ProcessIdentity process, string word, string folder = "")
    {
        try
        {
            return $"{new FileInfo($"/proc/{process.Pid}/cwd").LinkTarget}/".StartsWith(folder + "/", StringComparison.Ordinal)
                && File.ReadAllText($"/proc/{process.Pid}/cmdline").Contains(word, StringComparison.Ordinal);
        }
        catch (IOException)
        {
            return false; // it has ended
        }
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var (variable, value) in _replaced)
            Environment.SetEnvironmentVariable(variable, value);
        if (Directory.Exists(Ring.Folder))
            await LoseAsync();
        await Ring.DisposeAsync();
        _temporary.Dispose();
    }

    /// <summary>Starts an empty ring.</summary>
    public async Task UpAsync(params string[] options)
    {
        await RunAsync(["up", "--detach", "--port", $"{Ring.Port}", .. options]);
        Ring.Attach();
        MissingObjects = 0;
    }

    /// <summary>Starts a ring from the target.</summary>
    public Task<JsonNode> RestoreAsync(params string[] options) =>
        ReadAsync("restore", ["--data", Ring.Folder, "--port", $"{Ring.Port}", .. options]);

    /// <summary>Turns backups on, and waits for the first one.</summary>
    /// <param name="endpoint">Where the nodes reach the server, if not at its own address.</param>
    /// <param name="filesBucket">The bucket for new files; null for the database.</param>
    /// <param name="withTrial">False to use the nodes' own variables, with which no trial restore costs time.</param>
    /// <returns>The ring as <c>restore --ring</c> takes it.</returns>
    public async Task<string> ProtectAsync(string? endpoint = null, string? filesBucket = null, bool withTrial = true)
    {
        _nodesEndpoint = endpoint ?? server?.Endpoint;
        await Ring.HealthyAsync();
        string[] files = filesBucket is null ? [] : [$"files:bucket={filesBucket}", .. Access("files")];
        string[] backup = [$"backup:target={Target}", $"backup:passphraseFile={PassphraseFile}", .. Access("backup")];
        if (withTrial || filesBucket is not null)
            await RunAsync(["settings", "set", "--no-check", .. withTrial ? backup : [], .. files]);
        foreach (var node in withTrial ? [] : Ring.Names)
            SecretFile.Write(
                Path.Combine(Ring.Local.Folder.Node(node).Path, BackupSettings.OwnFile),
                $"""
                {BackupSettings.TargetVariable}={Target}
                {BackupSettings.PassphraseVariable}={TestBackups.Words}
                {BackupSettings.OptionsVariable}=--keep 14
                AWS_ENDPOINT_URL_S3={_nodesEndpoint}
                AWS_REGION={server?.Settings.Region}
                AWS_ACCESS_KEY_ID={server?.AccessKey}
                AWS_SECRET_ACCESS_KEY={server?.SecretKey}
                """
            );
        SenderReport? sender = null;
        await Eventually.IsTrueAsync(IsProtectedAsync, () => $"There is no first backup: {sender}", TimeSpan.FromSeconds(1));
        return sender!.Ring;

        // A whole status costs all daemons much more.
        async Task<bool> IsProtectedAsync()
        {
            sender = (await Ring.AskDaemonAsync<BackupStatus>(HttpMethod.Get, "n1", "/v1/backups")).Best?.Sender;
            return sender is { UnprotectedSeconds: not null, Ring.Length: > 0 };
        }

        string[] Access(string section) =>
            server is null
                ? []
                :
                [
                    $"{section}:endpoint={_nodesEndpoint}",
                    $"{section}:accessKey={server.AccessKey}",
                    $"{section}:secretKeyFile={Secret("secret", server.SecretKey)}",
                ];
    }

    /// <summary>Waits until <c>status</c> says that this time can be restored.</summary>
    public Task ProtectedAsync(DateTimeOffset time) =>
        Ring.UntilAsync(status => status.Backup?.Best?.Sender?.Reachable is [.., var last] && last.Until > time, "a protected post");

    /// <summary>Kills all processes, and deletes the ring's folder.</summary>
    /// <returns>The time of the loss.</returns>
    public async Task<DateTimeOffset> LoseAsync()
    {
        var all = ProcessTable.Marked(Ring.Folder).ToList();
        var guards = all.FindAll(process => IsRunning(process, Guard));
        var processes = all.Except(guards).ToList();
        // All freeze first, because a sender that sees its daemon die sends the rest.
        processes.ForEach(process => process.Send(Signal.Stop));
        var lost = DateTimeOffset.UtcNow;
        processes.ForEach(process => process.Send(Signal.Kill));
        await Eventually.IsTrueAsync(() => !guards.Exists(guard => guard.IsAlive), () => "A guard has not ended.");
        Evidence.Keep(new(Ring.Folder));
        await RingDown.RunAsync(new(Ring.Folder), wipe: true, SilentProgress.Instance);
        Assert.False(Directory.Exists(Ring.Folder));
        return lost;
    }

    /// <summary>Runs a command on the ring, which must succeed.</summary>
    public async Task RunAsync(params string[] words)
    {
        var result = await ConnectAsync([.. words, "--data", Ring.Folder]);
        Assert.True(result.ExitCode == 0, $"{string.Join(' ', words)}: {result.Output}");
    }

    /// <summary>Runs <c>backup</c> or <c>restore</c> with the target, which must succeed.</summary>
    public async Task<JsonNode> ReadAsync(string verb, params string[] options)
    {
        var (code, output) = await TryAsync(verb, [.. options, "--json"]);
        Assert.True(code == 0, $"{verb} {string.Join(' ', options)}: {output}");
        // Lines of progress begin with their time, and can be mixed with the others.
        return JsonNode.Parse(string.Concat(output.Split('\n').Where(line => line.TrimStart() is not [>= '0' and <= '9', ..])))!;
    }

    /// <summary>Runs <c>backup</c> or <c>restore</c> with the target.</summary>
    public Task<Tool.Result> TryAsync(string verb, params string[] options) =>
        ConnectAsync([verb, Target, "--passphrase-file", PassphraseFile, .. options]);

    /// <summary>Takes a full backup in a node's namespace, because the command needs the node's address.</summary>
    public async Task BackUpOnAsync(string node, params string[] options)
    {
        var (ring, settings) = (Ring.Local.Description, Ring.Local.Folder.Node(node).SettingsFile);
        var enter = RingNetwork.CommandOn(ring, ring.Nodes.Single(other => other.Name == node));
        string[] words = ["backup", Target, "--passphrase-file", PassphraseFile, "--settings", settings, .. options];
        var result = await StartAsync([.. enter, "env", $"AWS_ENDPOINT_URL={_nodesEndpoint}"], words);
        Assert.True(result.ExitCode == (MissingObjects == 0 ? 0 : 1), $"backup on {node}: {result.Output}");
        var expected = MissingObjects == 0 ? "Wrote " : $"was written, but lacks {MissingObjects} objects";
        Assert.True(result.Output.Contains(expected, StringComparison.Ordinal), $"backup on {node}: {result.Output}");
    }

    /// <summary>Only commands that start nodes get a process, because each new one compiles its code for seconds.</summary>
    private async Task<Tool.Result> ConnectAsync(string[] words)
    {
        if (server is not null && _replaced.Count == 0)
        {
            Replace("AWS_ENDPOINT_URL", server.Endpoint);
            Replace("AWS_REGION", server.Settings.Region);
            Replace("AWS_ACCESS_KEY_ID", server.AccessKey);
            Replace("AWS_SECRET_ACCESS_KEY", server.SecretKey);
        }
        if (words[0] is "backup" or "settings" || words.Contains("--verify-only"))
        {
            var (code, output, error) = await Task.Run(() => TestBackups.RunAsync(words));
            return new(code, code == 0 ? output : output + error);
        }
        return await StartAsync([], words);
    }

    private Task<Tool.Result> StartAsync(string[] prefix, string[] words)
    {
        var environment = clocks?.Environment.ToDictionary() ?? [];
        // Very hot code is optimized without the delay of other stories, or each key takes seconds. The values are hexadecimal.
        environment["DOTNET_TC_CallCountingDelayMs"] = "64";
        environment["DOTNET_TC_CallCountThreshold"] = "4000";
        string[] command = [.. prefix, "dotnet", Programs.Find().Cli, .. words];
        return Tool.RunAsync(command, Deadline, TestContext.Current.CancellationToken, environment);
    }

    /// <summary>Stories run one after the other, so no other one sees the variable.</summary>
    private void Replace(string variable, string value)
    {
        _replaced[variable] = Environment.GetEnvironmentVariable(variable);
        Environment.SetEnvironmentVariable(variable, value);
    }

    private string Secret(string name, string text)
    {
        SecretFile.Write(_temporary.At(name), text);
        return _temporary.At(name);
    }
}
