using System.Data.Common;
using Dapper;

namespace Connect.LoadTests.Performance.Pages;

/// <summary>What a database server knows about its rows.</summary>
public static class ServerRows
{
    private const string Tables =
        "SELECT table_name FROM information_schema.tables WHERE table_schema = DATABASE() AND table_type = 'BASE TABLE'";

    /// <summary>The rows that the server has read since its start, also those that it has only seen in an index.</summary>
    public static long Read(DbConnection server) =>
        server
            .Query<(string Name, long Value)>("SHOW GLOBAL STATUS LIKE 'Handler%'")
            .Sum(status =>
                status.Name switch
                {
                    "Handler_icp_attempts" => status.Value,
                    "Handler_icp_match" => -status.Value,
                    _ => status.Name.StartsWith("Handler_read", StringComparison.Ordinal) ? status.Value : 0,
                }
            );

    /// <summary>Renews the statistics of all tables, from which the server chooses its plans.</summary>
    public static int Analyze(DbConnection server) => server.Execute($"ANALYZE TABLE {string.Join(',', server.Query<string>(Tables))}");
}
