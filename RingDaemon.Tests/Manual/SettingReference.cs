using System.Text.Json;
using System.Text.RegularExpressions;
using Connect.Cli.Local;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Tests.Manual;

/// <summary>Creates <c>docs/reference/settings.md</c>: names and defaults from <see cref="NodeSettings"/>, meanings from the sample
/// file.</summary>
internal static partial class SettingReference
{
    /// <summary>Each setting that the programs read, like <c>database:port</c>, with its default value.</summary>
    public static Dictionary<string, object?> Defaults() => Below(new NodeSettings(), "").ToDictionary();

    /// <summary>The comments of the sample file, each with the settings that follow it. A section ends with a colon.</summary>
    public static List<(List<string> Names, string Meaning)> Explained()
    {
        List<(List<string> Names, string Meaning)> groups = [];
        List<string> comment = [];
        var sections = new Stack<string>([""]);
        var followsSetting = false;
        foreach (var written in File.ReadLines(Path.Combine(Programs.Repository, "config", "node.sample.json")))
        {
            var line = CommentMarks().Replace(written, "");
            if (Key().Match(line) is not { Success: true } key)
            {
                followsSetting = false;
                if (written.Trim().TrimEnd(',') is "}" or "]")
                    sections.Pop();
                else if (line is "" or "{" or "}")
                    comment.Clear();
                else
                    comment.Add(line);
                continue;
            }
            var opens = line[^1] is '{' or '[';
            var name = sections.Peek() + key.Groups[1].Value + (opens ? ":" : "");
            if (opens)
                sections.Push(name);
            if (opens || !followsSetting)
                groups.Add(([], string.Join(' ', comment)));
            groups[^1].Names.Add(name);
            comment.Clear();
            followsSetting = !opens;
        }
        return groups;
    }

    public static IEnumerable<string> Lines()
    {
        var defaults = Defaults();
        List<string> lines =
        [
            "# Settings",
            "",
            "Each node has a file `node.json`, like [node.sample.json](../../config/node.sample.json). Relative paths start at its folder.",
            "An environment variable overrides a value: `CONNECT__Database__Port=3307`. After a change, restart the daemon and the board.",
            "Defaults are in parentheses. Administrators change the",
            "[settings of the board](../use/moderation.md#board-settings) in the browser.",
            "Mail, sign-in providers, trusted proxies and alerts are better [set once for the ring](../start/ring-settings.md).",
            "",
        ];
        foreach (var (names, text) in Explained().OrderBy(group => Section(group.Names[0]), StringComparer.Ordinal))
        {
            var meaning = Page().Replace(text, "[$2](../$1/$2.md$3)");
            var section = Section(names[0]);
            if (names[0] != section)
            {
                var settings = string.Join(", ", names.Select(name => $"`{name[section.Length..]}`{Default(defaults[name])}"));
                lines.Add($"- {settings}: {meaning}".TrimEnd(' ', ':'));
                continue;
            }
            lines.AddRange(["", $"## {section.TrimEnd(':')}", ""]);
            if (meaning.Length > 0)
                lines.AddRange([meaning, ""]);
        }
        return lines;
    }

    private static string Section(string name) => name[..(name.LastIndexOf(':') + 1)];

    private static string Default(object? value) =>
        value switch
        {
            null or "" or string[] { Length: 0 } => "",
            string or Enum => $" (`{value}`)",
            _ => $" (`{JsonSerializer.Serialize(value)}`)",
        };

    private static List<(string Name, object? Value)> Below(object section, string prefix)
    {
        List<(string, object?)> settings = [];
        foreach (var property in section.GetType().GetProperties().Where(p => p.SetMethod is { IsPublic: true }))
        {
            var name = prefix + JsonNamingPolicy.CamelCase.ConvertName(property.Name);
            var value = property.GetValue(section);
            var type = property.PropertyType.GetElementType() ?? property.PropertyType;
            if (type.IsClass && type != typeof(string))
                settings.AddRange(Below(value is null or Array ? Activator.CreateInstance(type)! : value, name + ":"));
            else
                settings.Add((name, value));
        }
        return settings;
    }

    [GeneratedRegex(@"^\s*(//\s*)*")]
    private static partial Regex CommentMarks();

    [GeneratedRegex("""^"(\w+)": """)]
    private static partial Regex Key();

    [GeneratedRegex(@"docs/(\w+)/([\w-]+)\.md(#[\w-]+)?")]
    private static partial Regex Page();
}
