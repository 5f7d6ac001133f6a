using Connect.Cli.Local;
using Connect.Node;
using Connect.Node.Ring;

namespace Connect.RingDaemon.Tests.Cluster;

[Collection<MariaDbRing>]
public sealed class MariaDbChangedTableStories(MariaDbRing ring) : ChangedTableStories(ring);

[Collection<MySqlRing>, Trait("Run", "all")]
public sealed class MySqlChangedTableStories(MySqlRing ring) : ChangedTableStories(ring);

/// <summary>An operator adds columns to the board's tables, or replaces a table by a copy.</summary>
[Trait("Part", "rows")]
public abstract class ChangedTableStories(TestRing ring)
{
    private const string Columns = "id, node, topic_id, author_id, in_reply_to, body, request_key";
    private const string Shadow = "CREATE TABLE _post_new LIKE post";
    private const string Copy = $"INSERT IGNORE INTO _post_new ({Columns}) SELECT {Columns} FROM post";
    private const string Swap = "RENAME TABLE post TO _post_old, _post_new TO post; DROP TABLE _post_old";

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact, Trait("Run", "all")]
    public async Task A_node_with_more_columns_is_equal_gives_rows_and_returns_after_a_long_absence()
    {
        await ring.BeginAsync();
        await ring.PostAsync(ring.BoardOf("n1"), "before the change");
        await ring.Administrator("n1").ExecuteAsync("ALTER TABLE topic ADD seen INT NULL DEFAULT 1");
        await ring.Administrator("n2")
            .ExecuteAsync(
                """
                SET sql_log_bin = 0;
                ALTER TABLE post ADD note VARCHAR(20) NULL, ADD score INT NOT NULL DEFAULT 7, ADD hidden INT NULL DEFAULT 1 INVISIBLE;
                ALTER TABLE post ADD length INT AS (LENGTH(body)) VIRTUAL; CREATE INDEX by_note ON post (note);
                ALTER TABLE read_mark ADD arrived TIMESTAMP(6) NOT NULL DEFAULT CURRENT_TIMESTAMP(6);
                ALTER TABLE heartbeat ADD note VARCHAR(20) NULL
                """
            );
        foreach (var node in ring.Names)
            await ring.PostAsync(ring.BoardOf(node), $"through {node}", confirmed: true);
        await ring.WholeAsync();

        var key = $"0x{Guid.CreateVersion7():N}";
        await ring.KillAsync("n2", Target.Daemon);
        await ring.Administrator("n2")
            .ExecuteAsync(
                $"SET sql_log_bin = 0; INSERT INTO post (id, node, topic_id, author_id, body) VALUES ({key}, 2, {key}, {key}, 'only on n2')"
            );
        await ring.KillAsync("n2");
        await ring.RingOfAsync("n1", "n3");
        await ring.PostAsync(ring.BoardOf("n1"), "while n2 is away", confirmed: true);
        await ring.PurgeAsync("n1");
        await ring.PurgeAsync("n3");
        await ring.StartAsync("n2");
        await ring.WholeAsync();
        Assert.Equal("only on n2", await ring.Administrator("n3").ScalarAsync<string>($"SELECT body FROM post WHERE id = {key}"));

        await ring.Administrator("n1").ExecuteAsync("ALTER TABLE topic DROP seen");
        await ring.Administrator("n2")
            .ExecuteAsync(
                """
                SET sql_log_bin = 0; ALTER TABLE post DROP length; ALTER TABLE post DROP note, DROP score, DROP hidden;
                ALTER TABLE read_mark DROP arrived; ALTER TABLE heartbeat DROP note
                """
            );
        await ring.UntilAsync(s => s.Healthy && s.Warnings.All(w => w.Problem != TableDifferences.Problem), "no finding is left");
    }

    [Fact, Trait("Run", "all")]
    public async Task A_table_that_is_replaced_on_one_node_is_a_problem_until_it_has_all_rows_also_if_the_daemon_was_down()
    {
        await ring.BeginAsync();
        await ring.PostAsync(ring.BoardOf("n1"), "not in the copy");
        await ring.EverywhereAsync();
        const string Incomplete = $"SET sql_log_bin = 0; {Shadow}; {Copy} WHERE body <> 'not in the copy'";
        await ring.Administrator("n2").ExecuteAsync($"{Incomplete}; {Swap}");
        await RepairAsync();

        await ring.KillAsync("n2", Target.Daemon);
        await ring.Administrator("n2")
            .ExecuteAsync(
                $"{Incomplete}; DROP TABLE post; CREATE TABLE post LIKE _post_new; INSERT INTO post SELECT * FROM _post_new; "
                    + "DROP TABLE _post_new"
            );
        await ring.RunAsync("start n2 --no-wait");
        await RepairAsync();

        async Task RepairAsync()
        {
            static bool IsIt(RingProblem p) => p.Problem == ProblemKind.TableSwapped.Name && p.Reason == "post: rows are missing on n2";
            await ring.FixAsync((await ring.UntilAsync(s => s.Problems.Any(IsIt), "status names the table")).Problems.First(IsIt));
            await ring.UntilAsync(s => s.Healthy, "no problem is left");
            await ring.WholeAsync();
        }
    }

    [Fact, Trait("Run", "all")]
    public async Task A_post_that_a_replicated_swap_takes_from_all_nodes_is_reported_and_recovered()
    {
        await ring.BeginAsync();
        await ring.PostAsync(ring.BoardOf("n1"), "before the copy");
        await ring.Administrator("n1").ExecuteAsync($"{Shadow}; {Copy}");
        await ring.PostAsync(ring.BoardOf("n2"), "after the copy", confirmed: true);
        await ring.EverywhereAsync();
        var began = DateTimeOffset.UtcNow;
        await ring.Administrator("n1").ExecuteAsync(Swap);
        await ComparedAsync(began);

        await ring.FixAsync(await ring.FindingAsync(ProblemKind.RowsLost));
        await ring.WholeAsync();
        await ring.FixAsync(await ring.FindingAsync(ProblemKind.RowsRecovered));
        await ring.UntilAsync(s => s.Healthy, "no problem is left");
    }

    [Fact, Trait("Run", "all")]
    public async Task A_post_that_is_deleted_just_before_its_table_is_optimized_is_no_loss()
    {
        await ring.BeginAsync();
        await ring.PostAsync(ring.BoardOf("n1"), "older than the spam");
        var (id, _) = await ring.PostAsync(ring.BoardOf("n1"), "spam", confirmed: true);
        await ring.EverywhereAsync();
        var began = DateTimeOffset.UtcNow;
        await ring.Administrator("n1").ExecuteAsync($"DELETE FROM post WHERE id = 0x{Guid.Parse(id):N}; OPTIMIZE TABLE post");
        await ComparedAsync(began);

        var status = await ring.UntilAsync(s => s.Problems.All(p => p.Problem != ProblemKind.TableSwapped.Name), "the tables are accepted");
        Assert.DoesNotContain(status.Problems, p => p.Problem == ProblemKind.RowsLost.Name);
    }

    /// <summary>After the first swap, n1 gets a row for the shadow table, which is gone. So it ignores such tables from then on, and the
    /// second swap leaves out the posts of other nodes.</summary>
    [Fact, Trait("Run", "all")]
    public async Task The_statements_of_an_online_schema_change_lose_no_post_also_the_second_time()
    {
        await ring.BeginAsync();
        await RepairByItselfAsync(true);
        await ring.PostAsync(ring.BoardOf("n1"), "before the change");
        await ring.EverywhereAsync();
        await using var posts = new SteadyPosts(ring, postsPerSecond: 3);

        // With its second source, n3 gets the swap from n1 directly. So a lock holds up the statement before it, on n2 and on n3.
        const string Hold = "START TRANSACTION; SELECT id FROM _gate";
        await ring.Administrator("n1").ExecuteAsync("CREATE TABLE _gate (id INT PRIMARY KEY)");
        var began = await CopyWithTriggerAsync();
        await ring.Administrator("n2").WhileLockedAsync(Hold, () => ring.Administrator("n3").WhileLockedAsync(Hold, SwapAndPostAsync));
        await ring.FindingAsync(ProblemKind.IgnoresSchemas);
        await ComparedAsync(began);

        began = await CopyWithTriggerAsync();
        var (id, _) = await ring.PostAsync(ring.BoardOf("n3"), "after the second copy", confirmed: true);
        await ring.EverywhereAsync();
        Assert.Equal(0, await ring.Administrator("n1").ScalarAsync<int>($"SELECT COUNT(*) FROM _post_new WHERE id = 0x{Guid.Parse(id):N}"));
        await ring.Administrator("n1").ExecuteAsync(Swap);
        await ComparedAsync(began);
        foreach (var node in ring.Names)
            Assert.Equal(1, await ring.Administrator(node).ScalarAsync<int>($"SELECT COUNT(*) FROM post WHERE id = 0x{Guid.Parse(id):N}"));

        await posts.StopAsync();
        await ring.UntilAsync(s => s.Healthy, "no problem is left");
        await ring.WholeAsync();
        await ring.FixAsync(await ring.FindingAsync(ProblemKind.IgnoresSchemas));
        await RepairByItselfAsync(false);

        async Task SwapAndPostAsync()
        {
            await ring.Administrator("n1").ExecuteAsync($"DROP TABLE _gate; {Swap}");
            await ring.PostAsync(ring.BoardOf("n3"), "while the swap is on its way");
        }
    }

    /// <summary>Unlike the tools, it waits for the posts that were written before the trigger arrived.</summary>
    /// <returns>The time at its end.</returns>
    private async Task<DateTimeOffset> CopyWithTriggerAsync()
    {
        await ring.Administrator("n1")
            .ExecuteAsync(
                $"{Shadow}; CREATE TRIGGER to_shadow AFTER INSERT ON post FOR EACH ROW "
                    + $"REPLACE INTO _post_new ({Columns}) VALUES (NEW.{Columns.Replace(", ", ", NEW.", StringComparison.Ordinal)})"
            );
        foreach (var node in (string[])["n1", "n2", "n3"])
        {
            await ring.PostAsync(ring.BoardOf(node), $"after the trigger {Guid.NewGuid()}");
            await ring.EverywhereAsync();
        }
        await ring.Administrator("n1").ExecuteAsync($"{Copy} LOCK IN SHARE MODE");
        return DateTimeOffset.UtcNow;
    }

    /// <summary>Waits until each node has found that no node lacks rows of its new table.</summary>
    private async Task ComparedAsync(DateTimeOffset since)
    {
        foreach (var node in ring.Names)
            await Eventually.RowsAsync(
                async () => (await ring.AuditAsync(node)).Any(entry => entry.At > since && entry.Action == "compare replaced tables"),
                () => $"{node} has not compared its new table. {Evidence.Keep(ring.Local.Folder)}",
                pause: TimeSpan.FromMilliseconds(200)
            );
    }

    /// <summary>The rings of the tests have it turned off. On is the default.</summary>
    private async Task RepairByItselfAsync(bool on)
    {
        var description = ring.Local.Description with { RepairByItself = on ? null : false };
        foreach (var node in description.Nodes)
        {
            NodeFiles.WriteSettings(ring.Local.Folder, description, node);
            await ring.KillAsync(node.Name, Target.Daemon);
        }
        await Task.WhenAll(ring.Names.Select(node => ring.Local.StartAsync(node, SilentProgress.Instance, patience: null, Cancel)));
        await ring.HealthyAsync();
    }
}
