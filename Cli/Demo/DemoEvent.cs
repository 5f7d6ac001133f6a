using System.Globalization;
using System.Text.RegularExpressions;

namespace Connect.Cli.Demo;

/// <summary>The event at the end of a first post.</summary>
/// <param name="Starts">From the midnight in UTC before the start of the demonstration.</param>
/// <param name="Ends">From the same midnight.</param>
/// <param name="Going">The number of people who come.</param>
internal sealed partial record DemoEvent(TimeSpan Starts, TimeSpan Ends, int Going, string Place)
{
    /// <summary>The text of a post without its event, and the event; null if it has none.</summary>
    public static (string Body, DemoEvent? Event) Split(string text)
    {
        if (Block().Match(text) is not { Success: true } block)
            return (text, null);
        return (text[..block.Index], new(At("from"), At("to"), Number("going"), block.Groups["place"].Value));

        TimeSpan At(string hour) => new(Number("days"), Number(hour), 0, 0);

        int Number(string name) => int.Parse(block.Groups[name].Value, CultureInfo.InvariantCulture);
    }

    [GeneratedRegex(
        @"\n\n\[event in (?<days>\d+)d, (?<from>\d+) to (?<to>\d+), (?<going>\d+) going\] (?<place>.+)\z",
        RegexOptions.CultureInvariant
    )]
    private static partial Regex Block();
}
