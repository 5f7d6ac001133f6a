using Connect.Cli.Local;
using Connect.Cli.Machines;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>Real processes of <c>connect run</c>. The stories expect that no post fails, so no health check may.</summary>
[Trait("Run", "all"), Trait("Needs", "idle machine")]
public sealed class ForegroundStories
{
    [Fact]
    public async Task One_node_restarts_its_programs_and_keeps_its_posts_however_it_is_stopped()
    {
        await using var node = new ForegroundNode($"my board/{new string('x', 110)}");
        Directory.CreateDirectory(Path.Combine(node.Folder, "lost+found"));
        (node.Variables["HOME"], node.Variables["CONNECT_HTTP_PORT"], node.Variables["CONNECT_ZONE"]) = (null, "tcp://10.0.0.1:80", "");
        node.Start();
        await node.ReadyAsync();
        await node.SaysAsync(Path.Combine(node.Folder, "token"));
        await node.RingAsync(1);
        var token = node.Token;
        var topic = await node.TopicAsync(token);
        var post = await node.PostAsync(topic, token);

        var launcher = Path.Combine(Programs.Repository, "config/package/connect");
        Assert.True(await Shell.TryAsync("env", $"CONNECT_DATA={node.Folder}", launcher, "health", "--live"), node.Output);
        await node.UntilAsync(() => Shell.TryAsync("env", $"CONNECT_DATA={node.Folder}", launcher, "health"), "the launcher's check");

        var second = await node.CommandAsync("run");
        Assert.Equal(1, second.ExitCode);
        Assert.Contains("Another connect run", second.Output, StringComparison.Ordinal);

        foreach (var service in Services.Programs)
        {
            var killed = node.ProcessOf(service)!;
            Assert.True(killed.Send(Signal.Kill));
            await node.UntilAsync(() => Task.FromResult(node.ProcessOf(service) is { } next && next != killed), $"a new {service}");
            await node.HealthyAsync();
        }
        Assert.Contains("database | The program ended with exit code 137.", node.Output, StringComparison.Ordinal);

        // Like the temporary server of a backup whose job was killed.
        string[] frozen = [$"{NodeHome.Mark}={node.Folder}", "sh", "-c", "setsid -f sh -c 'kill -STOP $$' >/dev/null 2>&1"];
        Assert.True(await Shell.TryAsync("env", frozen));
        await StopAsync(node);
        Assert.Equal(1, (await node.CommandAsync("health", "--live")).ExitCode);

        // The next pod: the volume is mounted elsewhere, its group can read all files, and the options have changed.
        var moved = Path.Combine(node.Root, "moved");
        Directory.Move(node.Folder, moved);
        node.Folder = moved;
        Assert.True(await Shell.TryAsync("chmod", "-R", "g+rwX", moved));
        node.Port++;
        node.Start("--zone", "west");
        await node.ReadyAsync();
        Assert.Equal("west", Assert.Single((await node.RingAsync(1)).Nodes).Zone);
        Assert.Contains(post, await node.PostsAsync(topic, token));

        var last = await node.PostAsync(topic, token);
        await node.StopAsync(Signal.Kill);
        await Eventually.IsTrueAsync(() => node.Processes().Count == 0, () => $"Left: {string.Join(", ", node.Processes())}");
        node.Start();
        await node.ReadyAsync();
        Assert.Contains(last, await node.PostsAsync(topic, token));

        await StopAsync(node, Signal.HangUp);
        Directory.Delete(Path.Combine(node.Folder, "database"), recursive: true);
        node.Start();
        Assert.Equal(1, await node.EndedAsync());
        Assert.Contains("is missing or damaged", node.Output, StringComparison.Ordinal);

        Directory.Delete(Path.Combine(node.Folder, "settings"), recursive: true);
        node.Start();
        Assert.Equal(1, await node.EndedAsync());
        Assert.Contains("has had a board", node.Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_stop_during_the_first_set_up_does_no_harm_and_two_boards_live_side_by_side()
    {
        await using var first = new ForegroundNode();
        await using var second = new ForegroundNode();
        first.Start();
        await first.SaysAsync("Create an empty database");
        await StopAsync(first);

        first.Start();
        await first.ReadyAsync();
        second.Start();
        await second.ReadyAsync();

        Assert.NotEqual(first.Token, second.Token);
        await first.TopicAsync(first.Token);
        await second.TopicAsync(second.Token);
    }

    [Fact]
    public async Task One_node_grows_to_three_that_survive_a_stop_a_lost_folder_and_old_data()
    {
        await using var first = new ForegroundNode();
        await using var second = new ForegroundNode();
        await using var third = new ForegroundNode();
        ForegroundNode[] all = [first, second, third];
        first.Start();
        await first.ReadyAsync();
        var token = first.Token;
        var topic = await first.TopicAsync(token);
        HashSet<string> posts = [await first.PostAsync(topic, token)];
        await StopAsync(first);

        // Without the founder, a peer waits. It is alive, and stops cleanly.
        second.Start(second.Among(all));
        await second.UntilAsync(async () => (await second.CommandAsync("health", "--live")).ExitCode == 0, "live");
        Assert.Equal(1, (await second.CommandAsync("health")).ExitCode);
        await StopAsync(second);

        foreach (var node in all)
            node.Start(node.Among(all));
        await WholeAsync();

        // Posts without a key are never repeated, so each one that reaches a stopping board would fail.
        var stopping = StopAsync(third);
        while (!stopping.IsCompleted)
            posts.Add(await first.PostAsync(topic, token));
        await stopping;
        var (data, old) = (Path.Combine(third.Folder, "database/data"), Path.Combine(third.Root, "old"));
        Assert.True(await Shell.TryAsync("cp", "-a", data, old));
        third.Start(third.Among(all));
        await WholeAsync();

        await StopAsync(first);
        Directory.Delete(first.Folder, recursive: true);
        first.Start(first.Among(all));
        await WholeAsync();
        Assert.False(File.Exists(Path.Combine(first.Folder, "token")), first.Output);

        // Its board has written heartbeats since the copy, so the old data must not go on with the same identity.
        var options = Path.Combine(third.Folder, "settings/database.cnf");
        var retired = OptionFile.ServerIdIn(options);
        await StopAsync(third);
        Directory.Delete(data, recursive: true);
        Directory.Move(old, data);
        third.Start(third.Among(all));
        await third.SaysAsync("Restarting the database server with a new identity");
        await WholeAsync();
        Assert.NotEqual(retired, OptionFile.ServerIdIn(options));

        var leave = await third.CommandAsync("leave", "--yes");
        Assert.True(leave.ExitCode == 0, leave.Output);
        await third.SaysAsync("has left the ring, and does not join it again");
        await StopAsync(third);
        third.Start(third.Among(all));
        await third.SaysAsync("has left the ring, and does not join it again");
        await third.UntilAsync(() => Task.FromResult(third.ProcessOf(Installation.DaemonService) is not null), "its daemon");
        await first.RingAsync(2);
        Assert.Equal(1, (await third.CommandAsync("health")).ExitCode);

        async Task WholeAsync()
        {
            foreach (var member in all)
                await member.ReadyAsync();
            foreach (var member in all)
            {
                await member.RingAsync(3);
                await Eventually.RowsAsync(async () => posts.IsSubsetOf(await member.PostsAsync(topic, token)), () => member.Output);
            }
        }
    }

    private static async Task StopAsync(ForegroundNode node, Signal signal = Signal.Term)
    {
        Assert.True(await node.StopAsync(signal) == 0, node.Output);
        await Eventually.IsTrueAsync(() => node.Processes().Count == 0, () => node.Output);
    }
}
