using System.Data.Common;
using Connect.Cli;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;
using Dapper;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>What an operator does to the ring of a story.</summary>
internal static class RingOperator
{
    /// <summary>Runs a command like <c>repair --dry-run</c>, checks its exit code, and returns all that it printed, on one line.</summary>
    public static async Task<string> RunAsync(this TestRing ring, string command, int exitCode = 0)
    {
        using var text = new StringWriter();
        using var both = TextWriter.Synchronized(text);
        var code = await CommandLine.RunAsync([.. command.Split(' '), "--data", ring.Folder], both, both);
        if (code != exitCode)
            Assert.Fail($"{command} ended with {code}: {text} {Evidence.Keep(ring.Local.Folder)}");
        return string.Join(' ', text.ToString().Split([' ', '\n'], StringSplitOptions.RemoveEmptyEntries));
    }

    /// <summary>Runs the command that <c>status</c> names.</summary>
    public static Task<string> FixAsync(this TestRing ring, RingProblem problem) =>
        ring.RunAsync(problem.Fix["./connect ".Length..].Split(" --data ")[0]);

    /// <summary>Waits until <c>status</c> names a problem or warning of this kind.</summary>
    public static async Task<RingProblem> FindingAsync(this TestRing ring, ProblemKind kind)
    {
        RingProblem? Of(RingReport status) =>
            status.Problems.Concat(status.Warnings).FirstOrDefault(p => ProblemKind.Of(p.Problem) == kind);
        return Of(await ring.UntilAsync(status => Of(status) is not null, kind.Name))!;
    }

    public static async Task<IReadOnlyList<AuditEntry>> AuditAsync(this TestRing ring, string node) =>
        (await ring.AskDaemonAsync<AuditReport>(HttpMethod.Get, node, "/v1/audit?limit=200")).Items;

    /// <summary>Waits until the ring is healthy and every node shows every acknowledged post, and compares all rows.</summary>
    public static async Task WholeAsync(this TestRing ring)
    {
        await ring.HealthyAsync();
        await ring.EverywhereAsync();
        await ring.EqualAsync();
    }

    /// <summary>Purges all current binary logs. Servers keep logs that a replica still reads, so this repeats until they are
    /// gone.</summary>
    public static async Task PurgeAsync(this TestRing ring, string node)
    {
        var server = ring.Administrator(node);
        var newest = (await server.RunAsync(BinaryLogFiles.Ends))[^1].File;
        bool Purge(DbConnection connection)
        {
            connection.Execute("FLUSH LOCAL BINARY LOGS");
            BinaryLogFiles.ForgetBefore(connection, BinaryLogFiles.Ends(connection)[^1].File);
            return string.CompareOrdinal(BinaryLogFiles.Ends(connection)[0].File, newest) > 0;
        }
        await Eventually.IsTrueAsync(() => server.RunAsync(Purge), () => $"{node} kept its logs", TimeSpan.FromSeconds(0.5));
    }

    /// <summary>A dump of the board's schema, as <c>mariadb-dump</c> writes it for either engine.</summary>
    public static async Task<string> DumpAsync(this TestRing ring, string node)
    {
        var file = Path.Combine(ring.Folder, "dump.sql");
        await ring.ClientAsync(
            node,
            $"mariadb-dump --no-defaults -uroot -S {DatabaseSettings.Socket} --single-transaction --hex-blob connect >'{file}'"
        );
        return file;
    }

    public static Task LoadAsync(this TestRing ring, string node, string dump) =>
        ring.ClientAsync(node, $"mariadb --no-defaults -uroot -S {DatabaseSettings.Socket} connect <'{dump}'");

    private static async Task ClientAsync(this TestRing ring, string node, string command)
    {
        var result = await Tool.RunAsync(
            ["sh", "-c", $"cd '{ring.Local.Folder.Node(node).Data}' && {command}"],
            TimeSpan.FromMinutes(5),
            TestContext.Current.CancellationToken
        );
        Assert.True(result.ExitCode == 0, result.Output);
    }
}
