namespace Connect.Cli.Machines;

/// <summary>On Ubuntu, needrestart restarts the services whose libraries apt has replaced. That would stop a node without a drain, and
/// maybe all nodes at once. So it only lists Connect's services, and <c>status</c> asks for <c>connect restart</c>.</summary>
internal static class NeedRestartRule
{
    public const string File = Folder + "/connect.conf";

    /// <summary>In Perl.</summary>
    public const string Text = """
        # Written by connect init. After an update, run connect restart, which drains one node at a time.
        $nrconf{override_rc}{qr(^connect-)} = 0;

        """;

    private const string Settings = "/etc/needrestart",
        Folder = Settings + "/conf.d";

    /// <summary>Writes the rule, also for a needrestart that is installed later.</summary>
    public static Task ApplyAsync(MachineChanges changes)
    {
        foreach (var folder in ((string[])[Settings, Folder]).Where(folder => !changes.IsDryRun && !Directory.Exists(folder)))
            Directory.CreateDirectory(folder).UnixFileMode = MachineChanges.OpenFolder;
        return changes.WriteAsync(File, Text, secretOf: null);
    }
}
