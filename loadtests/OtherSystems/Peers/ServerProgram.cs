using System.Diagnostics;
using Connect.LoadTests.Results;
using Connect.LoadTests.Ring;
using Connect.Node.Settings;

namespace Connect.LoadTests.OtherSystems.Peers;

/// <summary>The commands of a database server: the installed MariaDB, or the MySQL of scripts/get-mysql.</summary>
/// <param name="Server">Starts a server.</param>
/// <param name="Initialize">Creates a data folder.</param>
/// <param name="Options">Lines that every option file of this server needs.</param>
internal sealed record ServerProgram(IReadOnlyList<string> Server, IReadOnlyList<string> Initialize, IReadOnlyList<string> Options)
{
    private const int LogLines = 15;

    /// <exception cref="MeasurementException">MySQL could not be downloaded.</exception>
    public static ServerProgram Of(Engine engine)
    {
        if (engine == Engine.MariaDB)
            return new(
                ["mariadbd"],
                ["mariadb-install-db", "--no-defaults", "--skip-test-db", "--skip-name-resolve", "--force"],
                ["binlog_format = ROW", "log_slave_updates = ON", "innodb_log_file_size = 48M"]
            );
        var prefix = Provenance.Line(Path.Combine(Provenance.Repository, "scripts/get-mysql"));
        if (prefix.Length == 0)
            throw new MeasurementException("MySQL could not be downloaded. Run scripts/get-mysql to see why.");
        var libraries = $"{prefix}/usr/lib/x86_64-linux-gnu";
        string[] server = [$"{libraries}/ld-linux-x86-64.so.2", "--library-path", libraries, $"{prefix}/usr/sbin/mysqld"];
        string[] options =
        [
            $"basedir={prefix}/usr",
            $"lc_messages_dir={prefix}/usr/share/mysql",
            $"plugin_dir={prefix}/usr/lib/mysql/plugin",
            "secure_file_priv=NULL",
            "innodb_redo_log_capacity=64M",
        ];
        return new(
            server,
            [.. server, "--no-defaults", "--initialize-insecure", .. options.Select(o => "--" + o)],
            [.. options, "mysqlx = OFF", "gtid_mode = ON", "enforce_gtid_consistency = ON"]
        );
    }

    /// <summary>Starts a command, with its output in a file.</summary>
    public static Process Start(IEnumerable<string> command, string log)
    {
        const string script = """log=$1; shift; exec "$@" >>"$log" 2>&1 </dev/null""";
        var info = new ProcessStartInfo("/bin/sh", ["-c", script, "sh", log, .. command]);
        info.Environment["PATH"] += $":/usr/sbin:{Provenance.Repository}/scripts"; // for mariadbd and wsrep_sst_incremental
        return Process.Start(info)!;
    }

    /// <summary>An error with the last lines of a log, which is deleted with the servers.</summary>
    public static MeasurementException Failure(string message, string log) =>
        new($"{message}:\n{string.Join('\n', File.ReadLines(log).TakeLast(LogLines))}");
}
