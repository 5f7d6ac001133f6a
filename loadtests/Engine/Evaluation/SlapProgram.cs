using System.Diagnostics;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Evaluation;

/// <summary>The load generator of the report of 2012: <c>mysqlslap</c>, which MariaDB calls <c>mariadb-slap</c>.</summary>
/// <param name="Path">The path of the program.</param>
public sealed record SlapProgram(string Path)
{
    /// <summary>The queries of each client, as in the report.</summary>
    public const int Queries = 100;

    /// <summary>UUID() is not unique among servers that were started on one machine in the same second.</summary>
    private const string NewId = "UNHEX(CONCAT(LPAD(HEX(@@server_id), 16, '0'), LPAD(HEX(UUID_SHORT()), 16, '0')))";

    /// <summary>A run takes seconds, also on a small machine. 5 minutes.</summary>
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(5);

    private static readonly string[] Names = ["mariadb-slap", "mysqlslap"];

    /// <summary>Null if the program is in none of the folders.</summary>
    /// <param name="searchPath">Folders as in the variable PATH.</param>
    public static SlapProgram? Find(string? searchPath) =>
        Names
            .SelectMany(name => (searchPath ?? "").Split(':').Select(folder => System.IO.Path.Combine(folder, name)))
            .Where(path => System.IO.Path.IsPathRooted(path) && File.Exists(path))
            .Select(path => new SlapProgram(path))
            .FirstOrDefault();

    /// <summary>Each client inserts a row and reads it, in turns. The queries that the program can generate are not used, because they
    /// read the whole table each time, and their table has no primary key.</summary>
    /// <param name="table">In the board's schema, with the columns <c>id</c> and <c>body</c>.</param>
    /// <returns>The first error; null if all queries succeeded.</returns>
    public async Task<string?> RunAsync(RingMember node, string table, int clients, CancellationToken cancel)
    {
        string[] arguments =
        [
            "--no-defaults",
            "--user=root",
            "--socket=server.sock",
            $"--create-schema={node.Settings.Database.Schema}",
            "--no-drop",
            "--silent",
            $"--concurrency={clients}",
            $"--number-of-queries={clients * Queries}",
            "--delimiter=;",
            $"--query=INSERT INTO {table} VALUES (@id := {NewId}, REPEAT('x', 128));" + $"SELECT body FROM {table} WHERE id = @id",
        ];
        var start = new ProcessStartInfo(Path, arguments) { WorkingDirectory = node.DataFolder, RedirectStandardError = true };
        using var process = Process.Start(start)!;
        try
        {
            // The exit code is 0 also after a failed query.
            var errors = await process.StandardError.ReadToEndAsync(CancellationToken.None).WaitAsync(Timeout, cancel);
            await process.WaitForExitAsync(cancel);
            cancel.ThrowIfCancellationRequested(); // Ctrl-C also ends the program
            return errors.Split('\n').FirstOrDefault(line => line.Contains("error", StringComparison.OrdinalIgnoreCase))
                ?? (process.ExitCode == 0 ? null : $"{Path} ended with {process.ExitCode}. {errors}".TrimEnd());
        }
        catch (TimeoutException)
        {
            return $"{Path} took more than {Timeout.TotalSeconds:0} s";
        }
        finally
        {
            process.Kill();
        }
    }
}
