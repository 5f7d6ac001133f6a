using Connect.Cli.Local;
using Connect.Cli.Output;
using Connect.Node;
using Connect.Node.Ring;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Tests.Cluster;

[Collection<MariaDbRing>, Trait("Run", "slow")]
public sealed class MariaDbDeletionStories(MariaDbRing ring) : DeletionStories(ring);

[Collection<MySqlRing>, Trait("Run", "all")]
public sealed class MySqlDeletionStories(MySqlRing ring) : DeletionStories(ring);

/// <summary>An operator deletes rows with SQL, and a node misses that. No repair brings them back, and no other row is lost.</summary>
[Trait("Part", "rows")]
public abstract class DeletionStories(TestRing ring)
{
    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact, Trait("Run", "all")]
    public async Task A_snapshot_brings_no_deleted_row_back_and_loses_none_and_recover_still_does()
    {
        var rows = await BeginAsync();
        var unsent = NewRows();
        await ring.Administrator("n3").ExecuteAsync($"SET sql_log_bin = 0; {Insert(unsent)}");
        await ring.KillAsync("n3");
        await SnapshotAsync("n3");
        await ring.Local.StartAsync("n3", SilentProgress.Instance, TimeSpan.FromMinutes(2), Cancel);
        await ring.PostAsync(ring.BoardOf("n3"), "after the snapshot", confirmed: true);
        await DeleteAsync(rows, "n1", "n2", "n3");
        await ring.KillAsync("n3");
        PutBack("n3");
        await ring.StartAsync("n3");
        await ring.WholeAsync();
        await AssertOnAllAsync(rows, there: false);
        await AssertOnAllAsync(unsent, there: true);

        await ring.RunAsync("recover n1");
        await ArrivedAsync(rows, "n2");
        // Although it has seen their deletion, a node that loses them gets them again.
        await ring.Administrator("n2").ExecuteAsync($"SET sql_log_bin = 0; {Delete(rows)}");
        await ring.RunAsync("repair");
        await AssertOnAllAsync(rows, there: true);
    }

    [Fact, Trait("Run", "all")]
    public async Task Two_nodes_that_served_with_old_data_lose_the_deleted_rows_when_the_third_returns()
    {
        var rows = await BeginAsync();
        await ring.KillAsync("n2");
        await ring.KillAsync("n3");
        await ring.RingOfAsync("n1");
        await DeleteAsync(rows, "n1");
        await ring.PurgeAsync("n1");
        var asked = new { table = rows[0].Table, keys = new[] { rows[0].Key } };
        Assert.Single((await ring.AskDaemonAsync<WitnessReport>(HttpMethod.Post, "n1", "/v1/rows/deletions", asked)).Deletions);
        await ring.KillAsync("n1");
        foreach (var node in (string[])["n2", "n3"])
            await ring.RunAsync($"start {node} --no-wait");
        await ring.RingOfAsync("n2", "n3");
        await ring.PostAsync(ring.BoardOf("n2"), "while n1 is away", confirmed: true);
        await ring.PurgeAsync("n2");
        await ring.PurgeAsync("n3");
        await ring.StartAsync("n1");
        await ring.WholeAsync();
        await AssertOnAllAsync(rows, there: false);
    }

    [Fact]
    public async Task Rows_that_grant_are_held_back_if_no_node_knows_of_their_deletion_and_status_asks()
    {
        var rows = await BeginAsync();
        await ring.KillAsync("n3");
        await ring.RingOfAsync("n1", "n2");
        await ring.KillAsync("n1", Target.Daemon);
        await ring.KillAsync("n2", Target.Daemon);
        await DeleteAsync(rows, "n1", "n2");
        foreach (var node in (string[])["n1", "n2"])
            await ring.PurgeAsync(node);
        foreach (var node in (string[])["n1", "n2"])
            await ring.RunAsync($"start {node} --no-wait");
        await ring.RingOfAsync("n1", "n2");
        await ring.StartAsync("n3");
        await ring.WholeAsync();

        var (token, role) = (rows[1], rows[2]);
        await AssertOnAllAsync([token, role], there: false);
        await AssertOnAllAsync([rows[0], rows[3]], there: true);
        var question = await ring.FindingAsync(ProblemKind.HoldsRows);
        Assert.Contains($"decision {role.Key}, api_token {token.Key}.", question.Reason, StringComparison.Ordinal);
        Assert.Matches("repair --held discard .*repair --held copy", question.Fix);
        Assert.Contains(
            "property role, value administrator",
            await ring.RunAsync("repair --held copy --dry-run"),
            StringComparison.Ordinal
        );
        await ring.RunAsync($"repair --held copy --table post --key {role.Key}", ExitCodes.Failed);

        await ring.RunAsync($"repair --held copy --table decision --key {role.Key}");
        Assert.Contains("Discarded: 1 row.", await ring.RunAsync("repair --held discard"), StringComparison.Ordinal);
        await ring.UntilAsync(s => s.Problems.All(p => p.Problem != ProblemKind.HoldsRows.Name), "no question is left");
        await ring.EqualAsync();
        await AssertOnAllAsync([role], there: true);
        await AssertOnAllAsync([token], there: false);
    }

    [Fact]
    public async Task Grants_that_two_serving_nodes_have_lost_outside_the_log_are_held_back_and_named()
    {
        var rows = await BeginAsync();
        foreach (var node in (string[])["n1", "n2"])
            await ring.Administrator(node).ExecuteAsync($"SET sql_log_bin = 0; {Delete(rows)}");
        await ring.RunAsync("repair");

        var (token, role) = (rows[1], rows[2]);
        await AssertOnAllAsync([token, role], there: false);
        await AssertOnAllAsync([rows[0], rows[3]], there: true);
        Assert.Contains($"api_token {token.Key}", (await ring.FindingAsync(ProblemKind.HoldsRows)).Reason, StringComparison.Ordinal);

        await ring.RunAsync($"repair --held copy --table decision --key {role.Key}");
        await ring.RunAsync("repair --held discard");
        await ring.UntilAsync(s => s.Problems.All(p => p.Problem != ProblemKind.HoldsRows.Name), "no question is left");
        await ring.EqualAsync();
        await AssertOnAllAsync([role], there: true);
        await AssertOnAllAsync([token], there: false);
    }

    [Fact, Trait("Run", "all")]
    public async Task Neither_repair_nor_rebuild_brings_deleted_rows_back()
    {
        var rows = await BeginAsync();
        // A server passes no deletion on whose row it lacks. So n3 misses this one, although it executes the transaction.
        await ring.Administrator("n2").ExecuteAsync($"SET sql_log_bin = 0; {Delete(rows)}");
        await DeleteAsync(rows, "n1");
        Assert.DoesNotContain("would copy", await ring.RunAsync("repair --dry-run"), StringComparison.Ordinal);
        await ring.RunAsync("repair");
        await AssertOnAllAsync(rows, there: false);

        // The old logs of n3 still have the inserts.
        await ring.RunAsync("rebuild n3");
        await ring.WholeAsync();
        await AssertOnAllAsync(rows, there: false);
        await ring.RunAsync("repair --held discard"); // other stories have deleted rows that no node knows of
    }

    [Fact, Trait("Run", "all")]
    public async Task Status_stops_advising_recover_when_it_finds_no_rows()
    {
        await ring.BeginAsync();
        await ring.RunAsync("recover n1"); // the rows that other stories have deleted
        await ring.Administrator("n1").ExecuteAsync("TRUNCATE secret_vote");
        foreach (var node in ring.Names)
            await Eventually.IsTrueAsync(async () =>
                (await ring.AskDaemonAsync<NodeReport>(HttpMethod.Get, node, "/v1/node")).Problems.Any(IsLoss)
            );
        Assert.Contains("Rows recovered: 0.", await ring.RunAsync("recover n1"), StringComparison.Ordinal);
        Assert.DoesNotContain((await ring.StatusAsync())!.Problems, IsLoss);
        await ring.FixAsync(await ring.FindingAsync(ProblemKind.RowsNotInLogs));
        await ring.UntilAsync(s => s.Warnings.All(w => w.Problem != ProblemKind.RowsNotInLogs.Name), "no finding is left");

        static bool IsLoss(RingProblem problem) => problem.Problem == ProblemKind.RowsLost.Name;
    }

    /// <summary>A post, a token, a role and a ban.</summary>
    private static SqlRow[] NewRows()
    {
        var who = $"0x{Guid.CreateVersion7():N}";
        return
        [
            new("post", $"{who}, {who}, NULL, 'spam', NULL"),
            new("api_token", $"{who}, UNHEX(SHA2({who}, 256)), 'leaked', 0"),
            new("decision", $"{who}, 'role', 'administrator', {who}, ''"),
            new("decision", $"{who}, 'banned', '2030-01-01T00:00:00.0000000Z', {who}, ''"),
        ];
    }

    private static string Insert(SqlRow[] rows) =>
        string.Join(';', rows.Select(r => $"INSERT INTO {r.Table} VALUES (0x{r.Key}, 1, {r.Values})"));

    private static string Delete(SqlRow[] rows) => string.Join(';', rows.Select(r => $"DELETE FROM {r.Table} WHERE id = 0x{r.Key}"));

    /// <returns>New rows that all nodes have.</returns>
    private async Task<SqlRow[]> BeginAsync()
    {
        await ring.BeginAsync();
        await ring.PostAsync(ring.BoardOf("n1"), "an older post, because status reports the deletion of the oldest one");
        var rows = NewRows();
        await ring.Administrator("n1").ExecuteAsync(Insert(rows));
        foreach (var node in ring.Names)
            await ArrivedAsync(rows, node);
        return rows;
    }

    /// <summary>Deletes rows on the first of the nodes, and waits until they are gone on the others.</summary>
    private async Task DeleteAsync(SqlRow[] rows, params string[] nodes)
    {
        await ring.Administrator(nodes[0]).ExecuteAsync(Delete(rows));
        foreach (var node in nodes)
            await Eventually.RowsAsync(async () => await CountAsync(rows, node) == 0, () => $"{node} keeps deleted rows");
    }

    private Task ArrivedAsync(SqlRow[] rows, string node) =>
        Eventually.RowsAsync(async () => await CountAsync(rows, node) == rows.Length, () => $"{node} lacks rows");

    private Task<int> CountAsync(SqlRow[] rows, string node) =>
        ring.Administrator(node)
            .ScalarAsync<int>($"SELECT {string.Join('+', rows.Select(r => $"(SELECT COUNT(*) FROM {r.Table} WHERE id = 0x{r.Key})"))}");

    private async Task AssertOnAllAsync(SqlRow[] rows, bool there)
    {
        foreach (var node in ring.Names)
            Assert.Equal((node, there ? rows.Length : 0), (node, await CountAsync(rows, node)));
    }

    /// <summary>The folders of the database server and of the daemon, as in a snapshot of the machine.</summary>
    private string[] FoldersOf(string node) => [ring.Local.Folder.Node(node).Data, ring.Local.Folder.Node(node).State];

    private async Task SnapshotAsync(string node)
    {
        foreach (var folder in FoldersOf(node))
        {
            var copy = await Tool.RunAsync(["cp", "-aT", folder, $"{folder}.snapshot"], TimeSpan.FromMinutes(2), Cancel);
            Assert.True(copy.ExitCode == 0, copy.Output);
        }
    }

    private void PutBack(string node)
    {
        foreach (var folder in FoldersOf(node))
        {
            Directory.Delete(folder, recursive: true);
            Directory.Move($"{folder}.snapshot", folder);
        }
    }

    /// <param name="Values">Those after <c>id</c> and <c>node</c>.</param>
    private sealed record SqlRow(string Table, string Values)
    {
        public string Key { get; } = $"{Guid.CreateVersion7():N}";
    }
}
