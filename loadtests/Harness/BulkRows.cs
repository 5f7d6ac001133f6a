using Connect.Node.Database;
using Dapper;

namespace Connect.LoadTests.Harness;

/// <summary>Inserts many rows directly into a node's server.</summary>
public static class BulkRows
{
    private const int PerStatement = 500;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(60);

    /// <summary>Inserts the rows in one transaction.</summary>
    /// <param name="into">The table and its columns.</param>
    /// <param name="rows">Each row as SQL in parentheses. Never pass text from users.</param>
    /// <exception cref="DatabaseUnavailableException">The server refused the rows or took too long.</exception>
    public static Task InsertAsync(Database database, string into, IEnumerable<string> rows, CancellationToken cancel) =>
        database.RunAsync(
            connection =>
            {
                using var transaction = connection.BeginTransaction();
                foreach (var some in rows.Chunk(PerStatement))
                    connection.Execute($"INSERT INTO {into} VALUES {string.Join(',', some)}", transaction: transaction);
                transaction.Commit();
            },
            Timeout,
            cancel
        );

    /// <summary>Creates a UUIDv7. The same seed gives the same id.</summary>
    /// <param name="milliseconds">Since 1970.</param>
    /// <param name="counter">0 to 4095.</param>
    public static Guid Id(long milliseconds, long counter, Random random) =>
        Guid.ParseExact($"{milliseconds:x12}7{counter:x3}8{random.NextInt64() & 0xFFFFFFFFFFFFFFF:x15}", "N");
}
