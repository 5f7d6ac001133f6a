using System.Data.Common;
using System.Diagnostics;
using Connect.LoadTests.Ring;
using Connect.Node.Database;
using Connect.Node.Settings;
using Dapper;

namespace Connect.LoadTests.OtherSystems.Peers;

/// <summary>A database server without a daemon and a board. Disposing kills it.</summary>
public sealed class PlainServer(Process process, string log, string host, int port, Account account) : IDisposable
{
    /// <summary>The schema with the table <c>post</c>.</summary>
    public const string Schema = "board";

    /// <summary>The time for one statement. Joining a group is the slowest. 120 s.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(120);

    private readonly Process _process = process;
    private readonly Database _database = new(new(host, port), account, Schema, tls: false, 1, (int)Timeout.TotalSeconds);

    public string Host { get; } = host;

    public int Port { get; } = port;

    /// <summary>An account with all privileges.</summary>
    public Account Account { get; } = account;

    public RingProcess Process { get; } = new(process.Id, ProcessUsage.TryRead(process.Id)?.StartTicks ?? 0);

    /// <param name="connections">The maximum number of connections.</param>
    /// <param name="timeout">The driver's time limit for one statement.</param>
    public Database Open(int connections, TimeSpan timeout) =>
        new(new(Host, Port), Account, Schema, tls: false, connections, (int)timeout.TotalSeconds);

    /// <summary>Runs statements on the server's one connection for administration.</summary>
    public Task<T> RunAsync<T>(Func<DbConnection, T> work, CancellationToken cancel) => _database.RunAsync(work, Timeout, cancel);

    /// <summary>The value of a global status variable.</summary>
    public Task<string> StatusAsync(string name, CancellationToken cancel) =>
        RunAsync(c => c.QuerySingle<(string Name, string Value)>($"SHOW GLOBAL STATUS LIKE '{name}'").Value, cancel);

    /// <summary>Waits until the server answers, and a condition is true.</summary>
    /// <param name="what">The condition in words, for the error.</param>
    /// <exception cref="MeasurementException">The server has ended, or the condition was not met in time.</exception>
    public async Task UntilAsync(string what, Func<Task<bool>> condition, CancellationToken cancel)
    {
        try
        {
            await Poll.UntilAsync($"the server at {Host}:{Port} {what}", IsMetAsync, cancel);
        }
        catch (MeasurementException e)
        {
            throw ServerProgram.Failure(e.Message.TrimEnd('.'), log);
        }

        async Task<bool> IsMetAsync()
        {
            try
            {
                return _process.HasExited ? throw new MeasurementException($"The server at {Host}:{Port} has ended.") : await condition();
            }
            catch (Exception e) when (e is DatabaseUnavailableException or DbException)
            {
                return false; // it is still starting
            }
        }
    }

    public void Dispose()
    {
        _database.Dispose();
        _process.Kill();
        _process.WaitForExit(Timeout);
        _process.Dispose();
    }
}
