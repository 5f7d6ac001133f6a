using Connect.LoadTests.Harness;
using Connect.LoadTests.Load;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;
using Connect.Node.Ring;
using Dapper;

namespace Connect.LoadTests.Performance.Pages;

/// <summary>A node of this checkout, and the board of a release as a second web server of that node. Both have the same rows, sessions
/// and tokens, and each has its own search index.</summary>
/// <param name="programs">The folder of the release.</param>
public sealed class BoardPair(RingUnderTest ring, BoardSize size, string programs, TextWriter progress) : IDisposable
{
    /// <summary>The last port that the ring may use, counted from that of the first board.</summary>
    private const int PortsAbove = 98;

    /// <summary>At rest, all programs together use less than this share of a core.</summary>
    private const double RestingShare = 0.25;

    private static readonly TimeSpan Look = TimeSpan.FromMilliseconds(400);

    private ChildProcess? _release;

    /// <summary>Its clients can also send requests to <see cref="ReleaseUrl"/>, because cookies do not depend on the port.</summary>
    public MeasuredBoard Board { get; } = new(ring, size);

    public string Url => Board.Node.Settings.Web.Url;

    public string ReleaseUrl => $"http://{new Uri(Url).Host}:{new Uri(Url).Port + PortsAbove}";

    public RingUnderTest Ring => ring;

    public string Programs => programs;

    public int ReleasePid => _release!.Pid;

    private string ReleaseIndexFile => Path.Combine(Board.Node.Folder, "release-search.db");

    /// <summary>The folder of a release, which is built at the first call.</summary>
    /// <exception cref="MeasurementException">It cannot be built.</exception>
    public static string ProgramsOf(string commit) =>
        Provenance.Line(Path.Combine(Provenance.Repository, "scripts/get-release"), commit) is { Length: > 0 } folder
            ? folder
            : throw new MeasurementException($"The release could not be built. 'scripts/get-release {commit}' says why.");

    /// <summary>Creates the rows and both indexes, unless an earlier run has done so.</summary>
    /// <exception cref="MeasurementException">The folder has another board, or an incomplete one.</exception>
    public async Task PrepareAsync(CancellationToken cancel)
    {
        var (note, wanted) = (Path.Combine(Board.Node.Folder, "prepared"), $"{size} {Path.GetFileName(programs)}");
        var found = File.Exists(note) ? await File.ReadAllTextAsync(note, cancel) : null;
        if (found is not null && found != wanted)
            throw new MeasurementException($"{ring.Folder} has an incomplete board, or one of another size or release. Delete it.");
        if (found is null)
            await File.WriteAllTextAsync(note, "incomplete", cancel);
        var began = Clock.Now;
        await Board.FillAsync(cancel);
        // So the next start of the server loads all pages that this run has used.
        await Board.SqlAsync(c => c.Execute("SET GLOBAL innodb_buffer_pool_dump_pct = 100"), cancel);
        if (found is not null)
            return;
        await progress.WriteLineAsync($"{size.Posts:n0} posts are inserted after {Clock.Milliseconds(began, Clock.Now) / 1000:0} s");
        var index = new ReleaseIndex(programs);
        await index.WriteAsync(Board, ReleaseIndexFile, cancel);
        await index.CopyAsync(Board, ReleaseIndexFile, ring, Board.Node, cancel);
        await File.WriteAllTextAsync(note, wanted, cancel);
        await progress.WriteLineAsync($"They are indexed after {Clock.Milliseconds(began, Clock.Now) / 1000:0} s");
    }

    /// <summary>Makes so many of the last channels for moderators, and the one before them for members. An index does not depend on
    /// this, so kept rows serve measurements with different shares. No board may run.</summary>
    public Task HideAsync(int staffChannels, CancellationToken cancel) =>
        Board.SqlAsync(
            c =>
                c.Execute(
                    $"""
                    SET sql_log_bin = 0;
                    UPDATE channel c STRAIGHT_JOIN decision d ON d.subject_id = c.id AND d.property = 'audience'
                    SET d.value = ELT(2 + SIGN(CAST(SUBSTRING(c.slug, 9) AS SIGNED) - {BoardRows.Channels - staffChannels - 1}),
                      'everybody', 'members', 'moderators')
                    WHERE c.node = {BoardRows.Origin} AND d.node = {BoardRows.Origin};
                    SET sql_log_bin = 1
                    """
                ),
            cancel
        );

    /// <summary>Starts a program with the settings in the environment of one of the ring's. It gets its own session like that one,
    /// because the kernel divides time among sessions.</summary>
    /// <param name="log">A name in the node's folder.</param>
    /// <param name="command">Further variables, the program and its arguments.</param>
    public ChildProcess StartLike(RingProcess original, string log, params string[] command)
    {
        string[] prefixes = ["DOTNET_", "MALLOC_", "ASPNETCORE_", "CONNECT_MAX_", RingCommands.FolderVariable];
        var variables = File.ReadAllText($"/proc/{original.Pid}/environ")
            .Split('\0')
            .Where(v => prefixes.Any(prefix => v.StartsWith(prefix, StringComparison.Ordinal)));
        return ChildProcess.Start(
            "/bin/sh",
            ["-c", """exec setsid env "$@" >"$0" 2>&1""", Path.Combine(Board.Node.Folder, log), .. variables, .. command]
        );
    }

    /// <summary>Starts both boards, and signs the readers in.</summary>
    public async Task StartAsync(CancellationToken cancel)
    {
        await Board.StartAsync(withSearch: true, cancel);
        string[] variables = [$"CONNECT__Web__Url={ReleaseUrl}", $"CONNECT__Web__SearchFile={ReleaseIndexFile}"];
        string[] command = ["dotnet", Path.Combine(programs, "BoardWeb.dll"), "--settings", Board.Node.Settings.SettingsFile];
        _release = StartLike(Board.Node.Process("web")!, "release.log", [.. variables, .. command]);
        await progress.WriteLineAsync("Waiting for the search index, and for the board of the release");
        await Board.WaitForIndexAsync(cancel);
        await Poll.UntilAsync("the board of the release is ready", () => Board.AnswersAsync($"{ReleaseUrl}/health/ready", cancel), cancel);
        await Board.SignInAsync(cancel);
    }

    /// <summary>Waits until no program compiles code or indexes posts any more.</summary>
    public Task RestAsync(CancellationToken cancel) => RestAsync([], cancel);

    /// <param name="others">Further processes that must rest.</param>
    public Task RestAsync(int[] others, CancellationToken cancel)
    {
        return Poll.UntilAsync("the boards, the daemon and the database server rest", RestsAsync, cancel);

        async Task<bool> RestsAsync()
        {
            var before = Ticks();
            await Task.Delay(Look, cancel);
            return Ticks() - before < ProcessUsage.TicksPerSecond * Look.TotalSeconds * RestingShare;
        }

        long Ticks() =>
            Board.Node.Processes.Select(p => p.Pid).Append(ReleasePid).Concat(others).Sum(pid => ProcessUsage.TryRead(pid)?.CpuTicks ?? 0);
    }

    /// <summary>The share of the generated posts that are in channels for moderators.</summary>
    public Task<double> HiddenShareAsync(CancellationToken cancel) =>
        Board.SqlAsync(
            c =>
                c.ExecuteScalar<double>(
                    $"""
                    SELECT SUM(p.posts * (d.id IS NOT NULL)) / SUM(p.posts)
                    FROM (SELECT topic_id, COUNT(*) AS posts FROM post GROUP BY topic_id) p
                      STRAIGHT_JOIN topic t ON t.id = p.topic_id JOIN channel c ON c.id = t.channel_id AND c.node = {BoardRows.Origin}
                      LEFT JOIN decision d ON d.subject_id = c.id AND d.property = 'audience' AND d.value = 'moderators'
                    """
                ),
            cancel
        );

    public void Dispose()
    {
        _release?.Dispose();
        Board.Dispose();
    }
}
