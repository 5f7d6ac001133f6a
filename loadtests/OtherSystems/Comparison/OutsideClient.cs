using Connect.LoadTests.Harness;
using Connect.LoadTests.OtherSystems.Peers;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.OtherSystems.Comparison;

/// <summary>Writes with sysbench or wrk. A client in .NET needs more processor time, which would slow the measured system.</summary>
public static class OutsideClient
{
    /// <summary>The text of each row and post. It needs no escapes in SQL, JSON and Lua.</summary>
    private const string Body = "A short reply of one or two sentences, as most replies are. It mentions nobody and has no link.";

    /// <summary>The time for connecting, and for the last answers. 60 s.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(60);

    /// <param name="topics">One for each server.</param>
    /// <exception cref="MeasurementException">sysbench is missing or has failed.</exception>
    public static Task<ClientLog> InsertAsync(PlainServers servers, Guid[] topics, int clients, int seconds, CancellationToken cancel)
    {
        var (script, account) = (Script("rows.lua", $"topics = {List(topics.Select(t => $"{t:N}"))}"), servers.All[0].Account);
        string[] options =
        [
            "--db-driver=mysql",
            $"--mysql-host={string.Join(',', servers.All.Select(s => s.Host).Distinct())}",
            $"--mysql-port={string.Join(',', servers.All.Select(s => s.Port).Distinct())}",
            $"--mysql-user={account.User}",
            $"--mysql-db={PlainServer.Schema}",
            "--mysql-ignore-errors=all", // the script reports them
            $"--threads={clients}",
            $"--time={seconds}",
        ];
        string[] Arguments(string folder) => [$"--config-file={folder}/settings", .. options, $"{folder}/client.lua", "run"];
        return RunAsync("sysbench", script, $"mysql-password={account.Password}\n", Arguments, seconds, cancel);
    }

    /// <param name="topics">One for each node.</param>
    /// <exception cref="MeasurementException">wrk is missing or has failed.</exception>
    public static Task<ClientLog> PostAsync(RingUnderTest ring, Guid[] topics, int clients, int seconds, CancellationToken cancel)
    {
        Uri[] urls = [.. ring.Nodes.Select(n => new Uri(n.Settings.Web.Url))];
        var addresses = $"hosts, ports = {List(urls.Select(u => u.Host))}, {List(urls.Select(u => u.Port))}";
        var script = Script("posts.lua", $"{addresses}\ntopics, token = {List(topics)}, [[{ring.BoardToken}]]");
        string[] options = [$"--threads={clients}", $"--connections={clients}", $"--duration={seconds}s"];
        return RunAsync("wrk", script, "", folder => [.. options, $"--script={folder}/client.lua", $"{urls[0]}"], seconds, cancel);
    }

    private static string List<T>(IEnumerable<T> values) => $"{{ {string.Join(", ", values.Select(v => $"'{v}'"))} }}";

    private static string Script(string file, string variables) => $"{variables}\nbody = '{Body}'\n{Read("clock.lua")}{Read(file)}";

    private static string Read(string file) =>
        File.ReadAllText(Path.Combine(Provenance.Repository, "loadtests/OtherSystems/Comparison", file));

    /// <summary>The script and the settings have secrets, so they are in a private folder and not on the command line.</summary>
    private static async Task<ClientLog> RunAsync(
        string program,
        string script,
        string settings,
        Func<string, string[]> arguments,
        int seconds,
        CancellationToken cancel
    )
    {
        var folder = Directory.CreateTempSubdirectory("connect-measure-").FullName;
        try
        {
            await File.WriteAllTextAsync($"{folder}/client.lua", script, cancel);
            await File.WriteAllTextAsync($"{folder}/settings", settings, cancel);
            using var client = ChildProcess.Start(program, arguments(folder));
            var output = await client.Output.ReadToEndAsync(cancel).WaitAsync(TimeSpan.FromSeconds(seconds) + Grace, cancel);
            return ClientLog.Parse(program, output);
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
