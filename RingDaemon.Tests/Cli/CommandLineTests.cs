using System.Text.Json;
using Connect.Cli;
using Connect.Cli.Local;
using Connect.Cli.Output;
using Connect.Cli.Verbs;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Tests.Local;
using Xunit;

namespace Connect.RingDaemon.Tests.Cli;

public sealed class CommandLineTests : IDisposable
{
    private readonly TemporaryFolder _temporary = new();

    public void Dispose() => _temporary.Dispose();

    [Theory]
    [InlineData("fly")]
    [InlineData("up --nodes 0")]
    [InlineData("up --nodes 33")]
    [InlineData("up --zones 0 --data /nowhere")]
    [InlineData("up --zones 4 --data /nowhere")]
    [InlineData("up --zones two --data /nowhere")]
    [InlineData("up --nodes 2 --zones 3 --data /nowhere")]
    [InlineData("init --dry-run --zone pool")]
    [InlineData("init --dry-run --zone a/b")]
    [InlineData("join --data /nowhere --zone ")]
    [InlineData("join --data /nowhere --zone 123456789012345678901234567890123")]
    [InlineData("up --engine oracle")]
    [InlineData("up --port 80")]
    [InlineData("up --port 60001")]
    [InlineData("kill")]
    [InlineData("kill n1 --what disk")]
    [InlineData("kill n1 --signal HUP")]
    [InlineData("maintenance maybe n1")]
    [InlineData("audit --limit 0")]
    [InlineData("audit --limit many")]
    [InlineData("start n1 --wait -1")]
    [InlineData("status --data ")]
    [InlineData("status --data=")]
    [InlineData("import ")]
    [InlineData("export --out ")]
    [InlineData("tls init --folder ")]
    [InlineData("up --port http")]
    [InlineData("backup /nowhere --keep 0")]
    [InlineData("backup ftp://host/folder")]
    [InlineData("backup s3://name:secret@bucket")]
    [InlineData("backup /nowhere --data /nowhere")]
    [InlineData("restore /nowhere --data /nowhere --settings /nowhere")]
    [InlineData("token create")]
    [InlineData("export --format mbox")]
    [InlineData("export --format html")]
    [InlineData("export --format html --out FOLDER --channel general")]
    [InlineData("export --format jsonl --channel general")]
    [InlineData("export --out FOLDER")]
    [InlineData("import")]
    [InlineData("import /nowhere.mbox")]
    [InlineData("import FOLDER")]
    [InlineData("import /proc/version")]
    [InlineData("import /dev/null --format mbox")]
    [InlineData("import /dev/null --format mbox --channel Not_a_slug")]
    [InlineData("import /dev/null --format jsonl --channel general")]
    [InlineData("import /dev/null --format csv")]
    [InlineData("key")]
    [InlineData("key rotate --without")]
    [InlineData("lock-out")]
    [InlineData("tls init")]
    [InlineData("tls issue n1 --folder /nowhere")]
    [InlineData("tls issue ca --folder /nowhere --host 10.0.0.1")]
    [InlineData("tls issue n1 --folder /nowhere --host 10.0.0.1 --days 0")]
    [InlineData("status --node not-an-address --key-file /nowhere")]
    [InlineData("status --node http://127.0.0.1:1 --data FOLDER")]
    [InlineData("join --node http://127.0.0.1:1")]
    [InlineData("join 10.0.0.11")]
    [InlineData("join 10.0.0.11 --code 0123-4567")]
    [InlineData("join --address 10.0.0.12")]
    [InlineData("init --address 127.0.0.1")]
    [InlineData("init --address 10.11")]
    [InlineData("init --address localhost")]
    [InlineData("init --address n1.example:7081")]
    [InlineData("init --address fe80::1")]
    [InlineData("init --address 0.0.0.0")]
    [InlineData("init --listen n1.example")]
    [InlineData("init --public-url https://board.example/forum")]
    [InlineData("init --certificate chain.pem")]
    [InlineData("init --target-group arn:aws:elasticloadbalancing:eu-west-1:123456789012:targetgroup/connect/01")]
    [InlineData("init --target-group arn:aws:elasticloadbalancing:eu-west-1:123456789012:targetgroup/connect/01 --trusted-proxies vpc")]
    [InlineData("init --target-group connect --trusted-proxies 10.0.0.0/24")]
    [InlineData("upgrade 1.2")]
    [InlineData("upgrade /proc/version")]
    [InlineData("upgrade /proc")]
    [InlineData("upgrade --wait 0")]
    [InlineData("upgrade --from FOLDER --git FOLDER")]
    [InlineData("upgrade --git https://name:secret@git.example/releases")]
    [InlineData("invite")]
    [InlineData("load")]
    [InlineData("load sleep")]
    [InlineData("load read --target board")]
    [InlineData("load read --target http://127.0.0.1:1 --data FOLDER")]
    [InlineData("load post --target http://127.0.0.1:1")]
    [InlineData("load read --target http://127.0.0.1:1 --inject 5 --keep-constant 5")]
    [InlineData("load read --target http://127.0.0.1:1 --port 8180")]
    [InlineData("load figure-7 --target http://127.0.0.1:1")]
    [InlineData("load read --target http://127.0.0.1:1 --inject -5")]
    [InlineData("load read --target http://127.0.0.1:1 --keep-constant -5")]
    public async Task Wrong_usage_returns_exit_code_2_and_prints_the_reason(string line)
    {
        var (code, output, error) = await RunAsync([.. line.Split(' ').Select(word => word == "FOLDER" ? _temporary.Path : word)]);
        Assert.Equal(ExitCodes.Usage, code);
        Assert.StartsWith("connect: ", error, StringComparison.Ordinal);
        Assert.DoesNotContain("System.", error, StringComparison.Ordinal);
        Assert.Empty(output);
    }

    [Theory]
    [InlineData("", "is empty")]
    [InlineData("From ann@example.org Mon Jan  5 10:00:00 2004\rSubject: x\r", "tr '\\r' '\\n'")]
    [InlineData("\u001F\u008B\u0008", "is cut off")]
    [InlineData("PK\u0003\u0004", "Unpack it")]
    [InlineData("\u00FF\u00FEF\0r\0", "iconv -f UTF-16")]
    [InlineData("Subject: a single email\n\ntext\n", "neither an export")]
    public async Task A_file_that_cannot_be_imported_is_explained(string content, string explanation)
    {
        var file = _temporary.At("archive");
        await File.WriteAllTextAsync(file, content, System.Text.Encoding.Latin1, TestContext.Current.CancellationToken);
        var (code, _, error) = await RunAsync(["import", file, "--channel", "list"]);
        Assert.Equal(ExitCodes.Usage, code);
        Assert.Contains(explanation, error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_export_without_its_token_file_says_how_to_get_a_token()
    {
        var (code, _, error) = await RunAsync(["export", "--board", "http://board.invalid", "--token-file", _temporary.At("missing")]);
        Assert.Equal(ExitCodes.Usage, code);
        Assert.Matches("(?s)missing not found.*connect token create", error);
    }

    [Fact, Trait("Run", "slow")]
    public async Task An_export_can_come_from_a_named_pipe_and_a_pipe_without_a_writer_is_explained()
    {
        var (pipe, file, token) = (_temporary.At("pipe"), _temporary.At("board.jsonl"), _temporary.At("token"));
        var (limit, cancel) = (TimeSpan.FromMinutes(2), TestContext.Current.CancellationToken);
        Assert.Equal(0, (await Tool.RunAsync(["mkfifo", pipe], limit, cancel)).ExitCode);
        await File.WriteAllTextAsync(token, "token", cancel);
        File.SetUnixFileMode(token, UnixFileMode.UserRead);
        string[] import = ["import", pipe, "--format", "jsonl", "--dry-run", "--board", "http://127.0.0.1:1", "--token-file", token];
        // More than a pipe holds.
        await File.WriteAllLinesAsync(file, Enumerable.Repeat($$"""{"type":"post","body":"{{new string('x', 1000)}}"}""", 1000), cancel);
        var writing = Tool.RunAsync(["sh", "-c", "cat \"$0\" > \"$1\"", file, pipe], limit, cancel);
        var (code, output, error) = await RunAsync(import).WaitAsync(limit, cancel);
        Assert.True(code == ExitCodes.Done, error);
        Assert.Contains("Read 1,000 lines.", output, StringComparison.Ordinal);
        Assert.Equal(0, (await writing).ExitCode);

        (code, _, error) = await RunAsync(import).WaitAsync(limit, cancel);
        Assert.Equal(ExitCodes.Usage, code);
        Assert.Contains("no program writes to it", error, StringComparison.Ordinal);
        // Ends the attempt to open the pipe.
        File.Open(pipe, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite).Dispose();
    }

    [Theory]
    [InlineData("status")]
    [InlineData("topology")]
    [InlineData("kill n1")]
    [InlineData("start n1")]
    [InlineData("logs n1")]
    [InlineData("join")]
    [InlineData("key rotate")]
    [InlineData("load read")]
    public async Task A_folder_without_a_ring_returns_exit_code_1_and_prints_how_to_start_one(string line)
    {
        var (code, _, error) = await RunAsync([.. line.Split(' '), "--data", _temporary.Path]);
        Assert.Equal(ExitCodes.Failed, code);
        Assert.Contains("./connect up", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("restart")]
    [InlineData("status")]
    public async Task A_mistyped_folder_gets_no_advice_to_start_a_ring_there(string verb)
    {
        var (code, _, error) = await RunAsync([verb, "--data", _temporary.At("typo")]);
        Assert.Equal(ExitCodes.Failed, code);
        Assert.Contains($"{_temporary.At("typo")}: the folder does not exist", error, StringComparison.Ordinal);
        Assert.DoesNotContain("./connect up", error, StringComparison.Ordinal);
    }

    [Fact]
    public void The_answers_for_a_machine_can_come_from_a_file()
    {
        File.WriteAllText(_temporary.At("answers"), "10.0.0.11 --code CODE\n# a comment\n--certificate \"/my files/chain.pem\"\n");
        var parse = CommandLine.Parse("join", $"@{_temporary.At("answers")}");
        Assert.Empty(parse.Errors);
        Assert.Equal(
            ("10.0.0.11", "CODE", "/my files/chain.pem"),
            (parse.GetValue<string>("HOST"), parse.GetValue<string>("--code"), parse.GetValue<string>("--certificate"))
        );
    }

    [Fact]
    public async Task A_certificate_authority_is_created_once_and_issues_many_certificates()
    {
        var folder = _temporary.At("ca");
        Assert.Equal(ExitCodes.Failed, (await RunAsync(["tls", "issue", "n1", "--host", "10.0.0.1", "--folder", folder])).Code);
        Assert.Equal(ExitCodes.Done, (await RunAsync(["tls", "init", "--folder", folder])).Code);
        var authority = await File.ReadAllTextAsync(Path.Combine(folder, "ca.crt"));
        Assert.Equal(ExitCodes.Failed, (await RunAsync(["tls", "init", "--folder", folder])).Code);
        for (var i = 0; i < 2; i++)
            Assert.Equal(
                ExitCodes.Done,
                (await RunAsync(["tls", "issue", "n1", "--host", "10.0.0.1", "--host", "n1.example", "--folder", folder])).Code
            );
        Assert.Contains(
            "neither an address nor",
            (await RunAsync(["tls", "issue", "n1", "--host", "no host", "--folder", folder])).Error,
            StringComparison.Ordinal
        );
        Assert.Equal(authority, await File.ReadAllTextAsync(Path.Combine(folder, "ca.crt")));
        Assert.All(["ca.key", "n1.key"], key =>
            Assert.Equal(UnixFileMode.UserRead | UnixFileMode.UserWrite, File.GetUnixFileMode(Path.Combine(folder, key)))
        );
    }

    [Fact]
    public async Task A_new_ring_gets_no_ports_that_the_system_uses_for_outgoing_connections()
    {
        var (code, _, error) = await RunAsync(["up", "--port", $"{Ports.Highest + 1}", "--data", _temporary.Path]);
        Assert.Equal(ExitCodes.Failed, code);
        Assert.Contains($"--port must be {Ports.Lowest} to {Ports.Highest}.", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Down_succeeds_in_a_folder_without_a_ring()
    {
        var (code, output, _) = await RunAsync(["down", "--data", _temporary.At("nothing")]);
        Assert.Equal(ExitCodes.Done, code);
        Assert.StartsWith("There is no ring in", output, StringComparison.Ordinal);
    }

    /// <summary>The message about a damaged description suggests this command.</summary>
    [Fact]
    public async Task A_ring_with_a_damaged_description_can_be_deleted()
    {
        SaveRing();
        var folder = new RingFolder(_temporary.Path);
        Directory.CreateDirectory(folder.Node("n1").Path);
        await File.WriteAllTextAsync(folder.Node("n1").SettingsFile, "{}", TestContext.Current.CancellationToken);
        await File.AppendAllTextAsync(folder.DescriptionFile, ",", TestContext.Current.CancellationToken);
        string[] data = ["--data", _temporary.Path];
        var (_, _, error) = await RunAsync(["status", .. data]);
        Assert.Contains($"./connect down --wipe --data {_temporary.Path}", error, StringComparison.Ordinal);
        Assert.Equal(ExitCodes.Done, (await RunAsync(["down", .. data])).Code);
        Assert.True(File.Exists(folder.Node("n1").SettingsFile));
        Assert.Equal(ExitCodes.Done, (await RunAsync(["down", "--wipe", "--yes", .. data])).Code);
        Assert.False(Directory.Exists(_temporary.Path));
        Directory.CreateDirectory(_temporary.Path);
    }

    [Fact]
    public async Task Status_returns_exit_code_3_and_reads_the_folder_if_no_daemon_answers()
    {
        SaveRing();
        var (code, output, error) = await RunAsync(["status", "--data", _temporary.Path, "--json"]);
        Assert.Equal(ExitCodes.Unhealthy, code);
        Assert.Contains("None of 2 daemons answers", error, StringComparison.Ordinal);
        var report = JsonSerializer.Deserialize<RingReport>(output, DaemonJson.Options)!;
        Assert.Equal(["n1", "n2"], report.Nodes.Select(n => n.Name));
        Assert.All(report.Nodes, n => Assert.False(n.Mysql.Up || n.Web.Up || n.Daemon.Up));
        Assert.False(report.Healthy);
        Assert.Equal($"./connect up --data {_temporary.Path}", Assert.Single(report.Problems).Fix);
        SuggestedCommand.AssertWorks(report.Problems[0].Fix);

        output = (await RunAsync(["explain", "n2", "--data", _temporary.Path])).Output;
        Assert.Contains("Problem: the ring is stopped", output, StringComparison.Ordinal);
        Assert.Contains($"Fix: ./connect up --data {_temporary.Path}", output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_node_whose_daemon_does_not_answer_cannot_leave_and_the_next_commands_are_printed()
    {
        SaveRing(RingPhase.Running);
        var (code, _, error) = await RunAsync(["leave", "n2", "--yes", "--data", _temporary.Path]);
        Assert.Equal(ExitCodes.Failed, code);
        Assert.Contains($"\nStart it first: ./connect start n2 --data {_temporary.Path}\n", error, StringComparison.Ordinal);
        Assert.Contains($"./connect forget n2 --data {_temporary.Path}", error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_dry_run_of_kill_prints_the_signal_and_kills_nothing()
    {
        SaveRing();
        var (code, output, _) = await RunAsync(["kill", "n2", "--signal", "STOP", "--dry-run", "--data", _temporary.Path]);
        Assert.Equal((ExitCodes.Done, "Would send SIGSTOP to node of n2.\n"), (code, output));
    }

    [Fact]
    public async Task A_new_node_with_another_engine_is_refused_before_anything_is_created()
    {
        SaveRing(RingPhase.Running);
        var (code, _, error) = await RunAsync(["join", "--engine", "mysql", "--data", _temporary.Path]);
        Assert.Equal(ExitCodes.Failed, code);
        Assert.Contains("This ring runs on MariaDB", error, StringComparison.Ordinal);
        Assert.Equal(2, RingDescription.Load(new(_temporary.Path)).Nodes.Count);
    }

    [Fact]
    public async Task A_new_node_with_the_key_of_another_cluster_is_refused()
    {
        SaveRing(RingPhase.Running);
        var key = _temporary.At("other.key");
        Connect.Node.Security.ClusterKeys.Create(key);
        var (code, _, error) = await RunAsync(["join", "--key-file", key, "--data", _temporary.Path]);
        Assert.Equal(ExitCodes.Failed, code);
        Assert.Contains("key of another cluster", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("up")]
    [InlineData("down")]
    [InlineData("kill")]
    [InlineData("start")]
    [InlineData("logs")]
    [InlineData("status")]
    [InlineData("topology")]
    [InlineData("members")]
    [InlineData("join")]
    [InlineData("leave")]
    [InlineData("rejoin")]
    [InlineData("maintenance")]
    [InlineData("checksum")]
    [InlineData("repair")]
    [InlineData("backup")]
    [InlineData("restore")]
    [InlineData("audit")]
    [InlineData("explain")]
    [InlineData("token create")]
    [InlineData("tls init")]
    [InlineData("tls issue")]
    [InlineData("init")]
    [InlineData("run")]
    [InlineData("health")]
    [InlineData("invite")]
    [InlineData("key rotate")]
    [InlineData("lock-out")]
    [InlineData("upgrade")]
    public async Task Every_verb_shows_examples(string verb)
    {
        var (code, output, _) = await RunAsync([.. verb.Split(' '), "--help"]);
        Assert.Equal(ExitCodes.Done, code);
        Assert.Contains("Examples:\n  ", output, StringComparison.Ordinal);
        Assert.Contains("./connect " + verb, output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_version_is_that_of_the_release() => Assert.Equal("unreleased", (await RunAsync(["--version"])).Output.Trim());

    [Theory]
    [InlineData("down")]
    [InlineData("kill")]
    [InlineData("start")]
    [InlineData("join")]
    [InlineData("leave")]
    [InlineData("rejoin")]
    [InlineData("maintenance")]
    [InlineData("repair")]
    [InlineData("lock-out")]
    public async Task Every_verb_that_changes_something_has_a_dry_run(string verb) =>
        Assert.Contains("--dry-run", (await RunAsync([verb, "--help"])).Output, StringComparison.Ordinal);

    [Theory]
    [InlineData("--table", "post")]
    [InlineData("--trust", "n2", "--key", "00")]
    public async Task Repair_requires_a_table_and_a_trusted_node(params string[] options) =>
        Assert.Equal(ExitCodes.Usage, (await RunAsync(["repair", .. options])).Code);

    [Fact]
    public void Checksum_watch_prints_what_each_node_lacks_and_checksum_lists_the_rows()
    {
        var look = new DistanceReport(default, false, [new("n1", 0, 0), new("n2", 123456, 12)], 1, true, ["n3"]);
        var (heading, line) = ChecksumVerb.WatchLine(look, TimeSpan.FromSeconds(1.25));
        Assert.Equal(" SECONDS       N1 TX      ROWS       N2 TX      ROWS  NOTE", heading);
        Assert.Equal(
            "     1.3           0         0      123456        12  conflicting rows: 1; there may be more; n3 did not answer",
            line
        );

        using var output = new StringWriter();
        var missing = new RowDifference("post", "0a", ["n2"], new Dictionary<string, string> { ["n1"] = "1111111111111111" });
        var conflicting = new RowDifference(
            "post",
            "0b",
            [],
            new Dictionary<string, string> { ["n1"] = "2222222222222222", ["n2"] = "3333333333333333" }
        );
        ChecksumVerb.Write(output, Terminal.Plain, new(false, [], null, [missing, conflicting], true, [], ""));
        var text = output.ToString();
        Assert.Contains("post 0a: missing on n2", text, StringComparison.Ordinal);
        Assert.Contains("post 0b: n1 has 22222222; n2 has 33333333", text, StringComparison.Ordinal);
        Assert.Contains("There are more differing rows, which were not searched for.", text, StringComparison.Ordinal);
    }

    private void SaveRing(RingPhase phase = RingPhase.Stopped)
    {
        var folder = new RingFolder(_temporary.Path);
        (RingDescription.New(Engine.MariaDB, 13_080, 2, "ring-a") with { Phase = phase, Founded = true }).Save(folder);
        Connect.Node.Security.ClusterKeys.Create(folder.KeyFile);
    }

    [Theory]
    [InlineData("load my.yaml --durring 10")]
    [InlineData("load my.yaml --durring=10")]
    public async Task A_misspelled_option_gets_a_suggestion(string line)
    {
        var (code, _, error) = await RunAsync(line.Split(' '));
        Assert.Equal(ExitCodes.Usage, code);
        Assert.Contains("'--durring' is not an option. Did you mean '--during'?", error, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("stauts", "'stauts' is not a command. Did you mean 'status'?")]
    [InlineData("Status --json", "'Status' is not a command. Did you mean 'status'?")]
    [InlineData("key rotat", "'rotat' is not a command. Did you mean 'rotate'?")]
    [InlineData("frobnicate", null)]
    public async Task A_misspelled_command_gets_a_suggestion(string line, string? suggestion)
    {
        var (code, _, error) = await RunAsync(line.Split(' '));
        Assert.Equal(ExitCodes.Usage, code);
        var suggested = error.Split('\n').SingleOrDefault(text => text.Contains("Did you mean", StringComparison.Ordinal));
        Assert.Equal(suggestion, suggested?["connect: ".Length..]);
    }

    /// <summary>The codes differ, but scripts can test for them.</summary>
    [Theory]
    [InlineData("kill", ExitCodes.Failed)]
    [InlineData("start", ExitCodes.Failed)]
    [InlineData("explain", ExitCodes.Usage)]
    public async Task An_unknown_node_gives_the_documented_exit_code_and_the_known_names(string verb, int expected)
    {
        SaveRing();
        var (code, _, error) = await RunAsync([verb, "n9", "--data", _temporary.Path]);
        Assert.Equal(expected, code);
        Assert.Contains("This ring has no node 'n9'. Its nodes: n1, n2.", error, StringComparison.Ordinal);
    }

    private static async Task<(int Code, string Output, string Error)> RunAsync(string[] args)
    {
        using var output = new StringWriter();
        using var error = new StringWriter();
        var code = await CommandLine.RunAsync(args, output, error);
        return (code, output.ToString(), error.ToString());
    }
}
