using System.CommandLine;
using System.Globalization;
using Connect.Cli;
using Connect.Cli.Local;
using Connect.Cli.Verbs;

namespace Connect.RingDaemon.Tests.Manual;

/// <summary>Creates <c>docs/reference/commands.md</c> from the commands of the command line.</summary>
internal static class CommandReference
{
    /// <summary>An option that this many commands have, with the same meaning, is explained only once.</summary>
    private const int CommonFrom = 4;

    public static IEnumerable<string> Lines()
    {
        var commands = Below(CommandLine.Parse().RootCommandResult.Command, "").ToList();
        var common = commands
            .SelectMany(entry => Options(entry.Command))
            .GroupBy(Item)
            .Where(same => same.Count() >= CommonFrom)
            .OrderByDescending(same => same.Count())
            .DistinctBy(same => same.First().Name)
            .Select(same => same.Key)
            .ToList();
        return
        [
            "# Commands",
            "",
            "Type `./connect` in a checkout, and `connect` on an installed machine. `--help` after a command shows more examples.",
            "[Operations](../operate/operations.md) has exit codes, limits and times.",
            "",
            "## Common options",
            .. Paragraph(common),
            .. commands.SelectMany(entry => Section(entry.Name, entry.Command, common)),
        ];
    }

    private static IEnumerable<(string Name, Command Command)> Below(Command parent, string prefix) =>
        parent
            .Subcommands.Where(command => !command.Hidden)
            .SelectMany(command => Below(command, $"{prefix}{command.Name} ").Prepend((Name: prefix + command.Name, Command: command)))
            .Where(entry => entry.Command.Action is not null);

    private static IEnumerable<Option> Options(Command command) => command.Options.Where(option => !option.Hidden);

    private static IEnumerable<string> Section(string name, Command command, List<string> common)
    {
        List<string> lines = ["", $"## {name}", "", command.Description ?? ""];
        var shared = Options(command).Where(option => common.Contains(Item(option))).ToList();
        if (shared.Count > 0)
            lines.Add($"Common options: {string.Join(", ", shared.Select(option => $"`{option.Name}`"))}.");
        if (Examples.Of(command) is [var example, ..])
            lines.AddRange(["", $"    {example.Line}"]);
        var arguments = command.Arguments.Select(a => Item(a.Name, a.Description, a.HasDefaultValue ? a.GetDefaultValue() : null));
        return [.. lines, .. Paragraph([.. arguments, .. Options(command).Except(shared).Select(Item)])];
    }

    private static IEnumerable<string> Paragraph(List<string> items) =>
        items.Count == 0 ? [] : ["", .. items.SelectMany(item => item.Split('\n'))];

    private static string Item(Option option)
    {
        var names = string.Join(", ", option.Aliases.Prepend(option.Name));
        var value = option.ValueType == typeof(bool) || option.ValueType == typeof(bool?) ? "" : $" {option.HelpName ?? "VALUE"}";
        var meaning = option.Required ? $"{option.Description} (required)" : option.Description;
        return Item(names + value, meaning, option.HasDefaultValue ? option.GetDefaultValue() : null);
    }

    private static string Item(string name, string? meaning, object? byDefault)
    {
        var value = byDefault is null or false ? "" : string.Create(CultureInfo.InvariantCulture, $" (default: {byDefault})");
        var choices = (meaning ?? "").Split('\n');
        var text = choices.Length > 1 ? $"{value}:\n  - {string.Join("\n  - ", choices)}" : $": {meaning}{value}".TrimEnd(' ', ':');
        return $"- `{name}`{text}".Replace(Programs.Repository + "/", "", StringComparison.Ordinal);
    }
}
