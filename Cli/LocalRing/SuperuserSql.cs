using Connect.Node.Database;
using Connect.Node.Settings;

namespace Connect.Cli.Local;

/// <summary>Runs SQL as the superuser of a database server of a local ring. The superuser signs in through the server's socket, and the
/// server checks that the user of this process is <c>root</c>.</summary>
public static class SuperuserSql
{
    /// <summary>An operator may hold a lock in a session for a while. One hour.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromHours(1);

    /// <summary>One connection to the server of this node. The default schema is the board's.</summary>
    public static Database Open(RingFolder folder, string node) => Open(folder.Node(node).Data, new("root", ""));

    /// <summary>The same for the server with this data folder.</summary>
    public static Database Open(string data, Account superuser) =>
        new(
            new(Superuser.SocketIn(data), 0),
            superuser,
            new DatabaseSettings().Schema,
            tls: false,
            maxThreads: 1,
            driverSeconds: (int)Deadline.TotalSeconds
        );

    /// <summary>Runs statements, separated by semicolons, in one session.</summary>
    /// <returns>The result of each statement that has rows.</returns>
    /// <exception cref="DatabaseUnavailableException">The server does not answer.</exception>
    /// <exception cref="System.Data.Common.DbException">The server refused the login or a statement.</exception>
    public static Task<IReadOnlyList<SqlResult>> RunAsync(Database server, string sql, CancellationToken cancel) =>
        RunAsync(server, sql, Deadline, cancel);

    /// <summary>The same with another deadline.</summary>
    public static async Task<IReadOnlyList<SqlResult>> RunAsync(Database server, string sql, TimeSpan deadline, CancellationToken cancel) =>
        await server.RunAsync(
            connection =>
            {
                using var command = connection.CreateCommand();
                command.CommandText = sql;
                using var reader = command.ExecuteReader();
                var results = new List<SqlResult>();
                do
                {
                    if (reader.FieldCount > 0)
                        results.Add(SqlResult.Read(reader));
                } while (reader.NextResult());
                return results;
            },
            deadline,
            cancel
        );
}
