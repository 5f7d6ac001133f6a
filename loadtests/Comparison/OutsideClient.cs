using Connect.LoadTests.Pages;
using Connect.LoadTests.Peers;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Comparison;

/// <summary>Writes with sysbench or wrk. A client in .NET needs more processor time, which would slow the measured system.</summary>
public static class OutsideClient
{
    /// <summary>The text of each row and post. It needs no escapes in SQL, JSON and Lua.</summary>
    private const string Body = "A short reply of one or two sentences, as most replies are. It mentions nobody and has no link.";

    /// <summary>The time for connecting, and for the last answers. 60 s.</summary>
    private static readonly TimeSpan Grace = TimeSpan.FromSeconds(60);

    /// <param name="topics">One for each server.</param>
    /// <exception cref="MeasurementException">sysbench is missing or has failed.</exception>
    public static Task<ClientLog> InsertAsync(
        IReadOnlyList<PlainServer> servers,
        IReadOnlyList<Guid> topics,
        int clients,
        int seconds,
        CancellationToken cancel
    ) =>
        RunAsync(
            "sysbench",
            Script("rows.lua", $"topics = {List(topics.Select(t => $"{t:N}"))}"),
            $"mysql-password={servers[0].Account.Password}\n",
            (script, settings) =>
                [
                    $"--config-file={settings}",
                    "--db-driver=mysql",
                    "--mysql-host=127.0.0.1",
                    $"--mysql-port={string.Join(',', servers.Select(s => s.Port))}",
                    $"--mysql-user={servers[0].Account.User}",
                    $"--mysql-db={PlainServer.Schema}",
                    "--mysql-ignore-errors=all", // the script reports them
                    $"--threads={clients}",
                    $"--time={seconds}",
                    script,
                    "run",
                ],
            seconds,
            cancel
        );

    /// <param name="topics">One for each node.</param>
    /// <exception cref="MeasurementException">wrk is missing or has failed.</exception>
    public static Task<ClientLog> PostAsync(
        RingUnderTest ring,
        IReadOnlyList<Guid> topics,
        int clients,
        int seconds,
        CancellationToken cancel
    )
    {
        var ports = List(ring.Nodes.Select(n => new Uri(n.Settings.Web.Url).Port));
        var url = ring.Nodes[0].Settings.Web.Url;
        return RunAsync(
            "wrk",
            Script("posts.lua", $"ports, topics, token = {ports}, {List(topics)}, [[{ring.BoardToken}]]"),
            settings: "",
            (script, _) => [$"--threads={clients}", $"--connections={clients}", $"--duration={seconds}s", $"--script={script}", url],
            seconds,
            cancel
        );
    }

    private static string List<T>(IEnumerable<T> values) => $"{{ {string.Join(", ", values.Select(v => $"'{v}'"))} }}";

    private static string Script(string file, string variables) =>
        $"{variables}\nbody = '{Body}'\n{File.ReadAllText(Path.Combine(Provenance.Repository, "loadtests/Comparison", file))}";

    /// <summary>The script and the settings have secrets, so they are in a private folder and not on the command line.</summary>
    private static async Task<ClientLog> RunAsync(
        string program,
        string script,
        string settings,
        Func<string, string, string[]> arguments,
        int seconds,
        CancellationToken cancel
    )
    {
        var folder = Directory.CreateTempSubdirectory("connect-measure-").FullName;
        try
        {
            await File.WriteAllTextAsync($"{folder}/client.lua", script, cancel);
            await File.WriteAllTextAsync($"{folder}/settings", settings, cancel);
            using var client = ChildProcess.Start(program, arguments($"{folder}/client.lua", $"{folder}/settings"));
            return ClientLog.Parse(
                program,
                await client.Output.ReadToEndAsync(cancel).WaitAsync(TimeSpan.FromSeconds(seconds) + Grace, cancel)
            );
        }
        finally
        {
            Directory.Delete(folder, recursive: true);
        }
    }
}
