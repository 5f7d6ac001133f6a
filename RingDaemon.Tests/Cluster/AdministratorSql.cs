using System.Data.Common;
using Connect.Cli.Local;
using Dapper;
using Xunit;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>Runs statements with all rights on a node's database server: <c>await ring.Administrator("n2").ExecuteAsync("RESET
/// MASTER")</c>.</summary>
public sealed class AdministratorSql(LocalRing ring, string node)
{
    /// <summary>Longer than a statement waits for a lock of another session.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(60);

    /// <summary>Longer than the steps of a story may take while a lock is held.</summary>
    private static readonly TimeSpan LongestLock = TimeSpan.FromMinutes(10);

    /// <summary>Runs statements, separated by semicolons, in one session. The default schema is the board's.</summary>
    public Task ExecuteAsync(string sql) => RunAsync(connection => connection.Execute(sql));

    /// <summary>The first column of the first row, or the type's default if there is no row.</summary>
    public Task<T?> ScalarAsync<T>(string sql) => RunAsync(connection => connection.ExecuteScalar<T>(sql));

    /// <summary>Runs statements that take locks, and holds the locks until <paramref name="steps"/> have ended.</summary>
    public async Task WhileLockedAsync(string sql, Func<Task> steps)
    {
        using var server = SuperuserSql.Open(ring.Folder, node);
        var locked = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        var done = new TaskCompletionSource();
        var session = server.RunAsync(
            connection =>
            {
                connection.Execute(sql);
                locked.SetResult();
                done.Task.Wait(LongestLock);
                connection.Execute("ROLLBACK; UNLOCK TABLES");
            },
            LongestLock,
            TestContext.Current.CancellationToken
        );
        try
        {
            await Task.WhenAny(locked.Task, session).Unwrap();
            await steps();
        }
        finally
        {
            done.SetResult();
        }
        await session;
    }

    /// <summary>Runs <paramref name="work"/> in a session of its own.</summary>
    public async Task<T> RunAsync<T>(Func<DbConnection, T> work)
    {
        using var server = SuperuserSql.Open(ring.Folder, node);
        return await server.RunAsync(work, Deadline, TestContext.Current.CancellationToken);
    }
}
