using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Data;

/// <summary>
/// The connections to this node's database server. Page reads, the writer, the health check, the heartbeats and
/// temporary rows have separate connections, so that none of them can block another.
/// </summary>
public sealed class BoardDatabase : IDisposable
{
    /// <summary>The deadline for the queries of a page or an API call. 2 s.</summary>
    public static readonly TimeSpan PageDeadline = TimeSpan.FromSeconds(2);

    /// <summary>Connections that are not used for pages: one each for the writer, the checks, the heartbeats and temporary rows.</summary>
    private const int Reserved = 4;

    private readonly Database _reads;
    private RowsVersion _rows = new();

    /// <param name="writeTimeout">As <see cref="WriteTimeout"/>, in whole seconds; 2 s if null.</param>
    public BoardDatabase(NodeSettings settings, TimeSpan? writeTimeout = null)
    {
        WriteTimeout = writeTimeout ?? TimeSpan.FromSeconds(2);
        var account = new AccountsFile(settings.Resolve(settings.Database.AccountsFile)).Accounts.Board;
        Engine = settings.Database.Engine;
        Server = new(settings.Database.Host, settings.Database.Port);
        _reads = Open(Math.Max(1, settings.Database.MaxConnections - Reserved), 3);
        Writer = Open(1, (int)WriteTimeout.TotalSeconds);
        Watch = Open(1, 1);
        Heartbeat = Open(1, 2);
        TemporaryRows = Open(1, 2);

        Database Open(int threads, int driverSeconds) =>
            new(Server, account, settings.Database.Schema, settings.Database.ServerTls(), threads, driverSeconds);
    }

    public Engine Engine { get; }

    public ServerAddress Server { get; }

    /// <summary>How long one attempt to write can take.</summary>
    public TimeSpan WriteTimeout { get; }

    /// <summary>A single connection, so writes are executed in order.</summary>
    public Database Writer { get; }

    /// <summary>A single connection for repeated checks. The driver gives up after 1 s.</summary>
    public Database Watch { get; }

    /// <summary>A single connection for heartbeats. The driver gives up after 2 s, later than the server's timeout for locks.</summary>
    public Database Heartbeat { get; }

    /// <summary>A single connection that writes rows which are deleted later: drafts and wrong passwords. It is closed when nobody has
    /// written for a minute.</summary>
    public Database TemporaryRows { get; }

    /// <summary>The number of calls whose caller gave up waiting.</summary>
    public long Abandoned => _reads.Abandoned + Writer.Abandoned + Watch.Abandoned + Heartbeat.Abandoned + TemporaryRows.Abandoned;

    /// <summary>The current version of the rows. Read it before the rows.</summary>
    public RowsVersion Rows => Volatile.Read(ref _rows);

    /// <summary>Ends the current version of the rows. Only one thread may call it.</summary>
    /// <param name="name">As <see cref="RowsVersion.Name"/>.</param>
    public void RowsChanged(string name) => Interlocked.Exchange(ref _rows, _rows.Next(name)).End();

    /// <summary>Runs a query for a page, within <see cref="PageDeadline"/>.</summary>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time.</exception>
    public Task<T> ReadAsync<T>(Func<DbConnection, T> query, CancellationToken cancel = default) =>
        _reads.RunAsync(query, PageDeadline, cancel);

    public void Dispose()
    {
        _reads.Dispose();
        Writer.Dispose();
        Watch.Dispose();
        Heartbeat.Dispose();
        TemporaryRows.Dispose();
    }
}
