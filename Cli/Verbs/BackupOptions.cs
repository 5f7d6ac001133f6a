using System.CommandLine;
using Connect.Cli.Backup;
using Connect.Cli.Local;
using Connect.Cli.Output;
using Connect.Cli.Targets;
using Connect.Node.Ring;
using Connect.Node.Settings;

namespace Connect.Cli.Verbs;

/// <summary>The options that <c>backup</c> and <c>restore</c> share.</summary>
internal sealed class BackupOptions
{
    private readonly Option<string?> _passphrase = new("--passphrase-file")
    {
        Description = $"File with the passphrase, mode 600 (default: the passphrase in ${Passphrase.Variable})",
        HelpName = "FILE",
    };
    private readonly Option<string?> _settings = new("--settings")
    {
        Description = $"Settings of the node on this machine (default: {Installation.SettingsFile} if the package is installed)",
        HelpName = "FILE",
    };
    private readonly Option<string?> _data = RingTargetOptions.DataOption();
    private readonly Option<bool> _dryRun = RingTargetOptions.DryRunOption();
    private readonly Option<bool> _json = RingTargetOptions.JsonOption();

    /// <summary>Adds the options to a command.</summary>
    public BackupOptions(Command command)
    {
        foreach (var option in (Option[])[_passphrase, _settings, _data, _dryRun, _json])
            command.Options.Add(option);
    }

    /// <inheritdoc cref="Passphrase.Read"/>
    public Passphrase ReadPassphrase(ParseResult parse) => Passphrase.Read(parse.GetValue(_passphrase));

    public bool DryRun(ParseResult parse) => parse.GetValue(_dryRun);

    public RingFolder Folder(ParseResult parse) => RingTargetOptions.Folder(parse.GetValue(_data));

    /// <summary>The node on this machine; null for a local ring.</summary>
    /// <param name="isNeeded">False if the command also works on a machine that has the package and is no node.</param>
    /// <exception cref="UsageException">The options name both, or this machine has the package and is no node.</exception>
    public NodeSettings? Machine(ParseResult parse, bool isNeeded = true) =>
        (parse.GetValue(_settings), parse.GetValue(_data)) switch
        {
            (not null, not null) => throw new UsageException("--settings and --data cannot be used together. Use one of them."),
            ({ } file, null) => NodeSettings.Load(file),
            (null, null) when InstalledNode.Exists || (isNeeded && Installation.HasThisProgram) => InstalledNode.Settings(),
            _ => null,
        };

    /// <summary>Prints the report as JSON, or else the lines for people.</summary>
    public void Print(ParseResult parse, BackupReport report, IEnumerable<string> lines)
    {
        var output = parse.InvocationConfiguration.Output;
        if (parse.GetValue(_json))
            Terminal.WriteJson(output, DaemonJson.Write(report));
        else
            output.WriteLine(string.Join('\n', lines));
    }
}
