using System.Globalization;
using System.Text.RegularExpressions;
using Connect.Node.Ring;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Tests.NameServers;

/// <summary>The answer of a name server.</summary>
/// <param name="Status">Like <c>NOERROR</c>.</param>
/// <param name="Records">Of all sections, with names in lower case.</param>
internal sealed record DigAnswer(string Status, bool IsAuthoritative, IReadOnlyList<DnsRecord> Records)
{
    /// <summary>The values of the records with this name and one of these types.</summary>
    public string[] Of(string name, params string[] types) =>
        [.. Records.Where(record => record.Name == name && types.Contains(record.Type)).Select(record => record.Value).Distinct()];
}

/// <summary>Asks name servers with BIND's <c>dig</c>, which can also name the network of a visitor.</summary>
internal sealed partial class Dig(string program, int port)
{
    /// <summary>dig gives up by itself long before.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(30);

    /// <param name="options">Of dig, like <c>+tcp</c>.</param>
    /// <returns>Null if the server does not answer.</returns>
    public async Task<DigAnswer?> AskAsync(string server, string name, string type, string[] options, CancellationToken cancel)
    {
        string[] command = [program, "-r", $"@{server}", "-p", $"{port}", "+time=2", "+tries=2", .. options, "-q", name, "-t", type];
        var output = (await Tool.RunAsync(command, Deadline, cancel, new Dictionary<string, string> { ["IDN_DISABLE"] = "1" })).Output;
        if (Header().Match(output) is not { Success: true } header)
            return null;
        var records = Line()
            .Matches(output)
            .Select(line => new DnsRecord(
                line.Groups["name"].Value.ToLowerInvariant(),
                int.Parse(line.Groups["ttl"].Value, CultureInfo.InvariantCulture),
                line.Groups["type"].Value,
                line.Groups["value"].Value.ToLowerInvariant()
            ));
        return new(header.Groups["status"].Value, header.Groups["flags"].Value.Split(' ').Contains("aa"), [.. records]);
    }

    [GeneratedRegex(@"status: (?<status>\w+),.*\n;; flags:(?<flags>[a-z ]*);")]
    private static partial Regex Header();

    [GeneratedRegex(@"^(?<name>[^;\s]+)\s+(?<ttl>[0-9]{1,9})\s+IN\s+(?<type>\w+)\s+(?<value>.+)$", RegexOptions.Multiline)]
    private static partial Regex Line();
}
