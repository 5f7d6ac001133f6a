using Connect.Node.Settings;

namespace Connect.Cli.Backup;

/// <summary>The variables of this process that name the target.</summary>
internal static class TargetVariables
{
    /// <summary>Null if there is none.</summary>
    public static string? Target => Environment.GetEnvironmentVariable(EnvironmentFile.Target) is { Length: > 0 } target ? target : null;

    /// <summary>Replaces them by the settings of the ring. The ring's server gets no credentials of this machine.</summary>
    public static void Use(BackupSettings shared)
    {
        foreach (string name in Environment.GetEnvironmentVariables().Keys)
            if (name.StartsWith("AWS_", StringComparison.Ordinal) || name.StartsWith("CONNECT_BACKUP_", StringComparison.Ordinal))
                Environment.SetEnvironmentVariable(name, null);
        Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
        Environment.SetEnvironmentVariable("AWS_CONFIG_FILE", "/dev/null");
        Environment.SetEnvironmentVariable("AWS_SHARED_CREDENTIALS_FILE", "/dev/null");
        foreach (var (name, value) in shared.Variables())
            Environment.SetEnvironmentVariable(name, value);
    }

    /// <summary>Makes a relative target the same folder for all commands, wherever they are started.</summary>
    public static void Anchor(string folder)
    {
        if (Target is { } target && !target.Contains("://", StringComparison.Ordinal))
            Environment.SetEnvironmentVariable(EnvironmentFile.Target, Path.GetFullPath(target, folder));
    }
}
