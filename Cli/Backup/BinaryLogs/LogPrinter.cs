using System.ComponentModel;
using System.Diagnostics;
using System.Text;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Backup;

/// <summary>Runs <c>mariadb-binlog</c> or <c>mysqlbinlog</c>. Their output can have many GB, so it is read line by line.</summary>
internal static class LogPrinter
{
    /// <param name="onLine">Gets each line. Times in it are in UTC.</param>
    /// <exception cref="BackupException">The program is missing, or could not read a file to its end.</exception>
    public static void Read(ProgramCall program, IEnumerable<string> arguments, Action<string> onLine, CancellationToken cancel)
    {
        using var process = Start(
            new(program.Executable, [.. program.Arguments, .. arguments])
            {
                RedirectStandardOutput = true,
                RedirectStandardError = true,
                StandardOutputEncoding = Encoding.Latin1,
                Environment = { ["TZ"] = "UTC" },
            }
        );
        try
        {
            var errors = process.StandardError.ReadToEndAsync(CancellationToken.None);
            using (cancel.Register(process.Kill))
            {
                while (process.StandardOutput.ReadLine() is { } line)
                    onLine(line);
                process.WaitForExit();
            }
            cancel.ThrowIfCancellationRequested();
            if (process.ExitCode != 0)
                throw new BackupException($"The binary logs cannot be read: {errors.Result.Trim()} Use the logs of another node.");
        }
        finally
        {
            process.Kill();
        }
    }

    private static Process Start(ProcessStartInfo start)
    {
        try
        {
            return Process.Start(start)!;
        }
        catch (Win32Exception e)
        {
            throw new BackupException(
                $"{start.FileName} cannot be run. Install the database's client programs. For MariaDB: apt-get install mariadb-client",
                e
            );
        }
    }
}
