using System.Net;
using Connect.Node.Settings;
using DnsClient;
using DnsClient.Protocol;

namespace Connect.RingDaemon.Daemon;

/// <summary>Compares the parent zone with the members. It asks the parent's own servers, because a resolver would repeat what the
/// members say about themselves.</summary>
public sealed class Delegation(DnsPlan plan, int port = DnsSettings.UsualPort)
{
    /// <summary>So many servers of the parent zone are asked. A top-level domain has a dozen.</summary>
    private const int MaxParents = 2;

    /// <summary>The system ignores further ones.</summary>
    private const int MaxResolvers = 3;

    private const string ResolverFile = "/etc/resolv.conf";

    private static readonly QueryType[] AddressTypes = [QueryType.A, QueryType.AAAA];

    /// <summary>For each of the two attempts of a query.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(2);

    private string Name => $"{plan.Settings.Name}.";

    /// <summary>What is wrong, in sentences without a full stop.</summary>
    /// <param name="alias">The board's host if it is another name, which must lead to the same addresses.</param>
    public Task<IReadOnlyList<string>> FindingsAsync(string? alias, CancellationToken cancel) =>
        AllAsync([OfParentAsync(cancel), OfAliasAsync(alias, cancel)]);

    /// <summary>The same for the name servers and the public ports of these members.</summary>
    public async Task<IReadOnlyList<string>> FindingsOfAsync(IReadOnlyList<DnsMember> members, CancellationToken cancel)
    {
        var some = plan with { Members = members };
        var ports = PublicPorts.FindingsAsync(some, cancel);
        return [.. await AllAsync([.. some.Checkable().Select(address => OfMemberAsync(address, cancel))]), .. await ports];
    }

    /// <summary>The library's own search needs netlink, which the daemon's service forbids, or takes a comment for the address.</summary>
    /// <param name="lines">Of <c>resolv.conf</c>.</param>
    internal static IEnumerable<IPAddress> ResolversIn(string[] lines) =>
        lines
            .Select(line => line.Split([' ', '\t', '#', ';']))
            .Where(words => words[0] == "nameserver")
            .Select(words => IPAddress.TryParse(words.Skip(1).FirstOrDefault(word => word.Length > 0), out var address) ? address : null)
            .OfType<IPAddress>()
            .Take(MaxResolvers)
            .DefaultIfEmpty(IPAddress.Loopback);

    private static async Task<IReadOnlyList<string>> AllAsync(Task<string[]>[] parts) =>
        [.. (await Task.WhenAll(parts)).SelectMany(part => part).Distinct()];

    /// <summary>The <c>Value</c> of a record's name is in Unicode, and its <c>Original</c> as the server has sent it.</summary>
    private static IEnumerable<DnsResourceRecord> RecordsOf(IDnsQueryResponse answer, string name) =>
        answer.AllRecords.Where(record => record.DomainName.Original.Equals(name, StringComparison.OrdinalIgnoreCase));

    private static string[] ServersOf(IDnsQueryResponse answer, string name) =>
        [.. RecordsOf(answer, name).NsRecords().Select(record => record.NSDName.Value.ToLowerInvariant()).Distinct()];

    private static string[] AddressesIn(IEnumerable<DnsResourceRecord> records) =>
        [.. records.OfType<DnsClient.Protocol.AddressRecord>().Select(record => record.Address.ToString()).Distinct()];

    private async Task<string[]> OfParentAsync(CancellationToken cancel)
    {
        var hosts = await ParentServersAsync(cancel);
        var answers = await Task.WhenAll(hosts.Order(StringComparer.Ordinal).Take(MaxParents).Select(host => AskParentAsync(host, cancel)));
        return answers.Any(answer => answer is not null)
            ? [.. answers.SelectMany(answer => answer ?? [])]
            : [$"No name server of the zone above {plan.Settings.Name} was found or answers, so the delegation is unknown"];
    }

    private async Task<string[]> ParentServersAsync(CancellationToken cancel)
    {
        for (var above = Name.Split('.', 2)[1]; above.Length > 0; above = above.Split('.', 2)[1])
        {
            if (await AskAsync(null, above, QueryType.NS, cancel) is not { } answer)
                break;
            if (ServersOf(answer, above) is { Length: > 0 } hosts)
                return hosts;
        }
        return [];
    }

    /// <returns>Null if it does not answer.</returns>
    private async Task<string[]?> AskParentAsync(string host, CancellationToken cancel)
    {
        if ((await ResolveAsync(host, cancel)).FirstOrDefault(DnsPlan.HasRoute) is not { } server)
            return null;
        if (await AskAsync(server, Name, QueryType.NS, cancel) is not { } referral)
            return null;
        if (ServersOf(referral, Name) is not { Length: > 0 } servers)
            return [$"The parent zone has no NS records for {plan.Settings.Name}"];
        // Only the addresses count, so the operator may choose names outside of the delegated one.
        var addresses = await Task.WhenAll(
            servers.Select(async name => IsInside(name) ? AddressesIn(RecordsOf(referral, name)) : await ResolveAsync(name, cancel))
        );
        var findings = Differences(servers.Zip(addresses).ToDictionary()).ToList();
        if (await AskAsync(server, Name, QueryType.DS, cancel) is { } signed && RecordsOf(signed, Name).OfType<DsRecord>().Any())
            findings.Add($"Remove the DS record of {plan.Settings.Name}, because the nodes do not sign their answers");
        return [.. findings];
    }

    private bool IsInside(string name) => name.EndsWith($".{Name}", StringComparison.Ordinal);

    private IEnumerable<string> Differences(Dictionary<string, string[]> servers)
    {
        var wanted = plan.Records().Where(record => record.Type != "NS").ToList();
        HashSet<string> delegated = [];
        foreach (var (name, addresses) in servers.OrderBy(server => server.Key, StringComparer.Ordinal))
        {
            var allowed = wanted.Where(record => !IsInside(name) || record.Name == name).Select(record => record.Value).ToList();
            delegated.UnionWith(addresses.Intersect(allowed));
            if (allowed.Count == 0 || (!IsInside(name) && !addresses.Intersect(allowed).Any()))
                yield return $"Remove the NS record for {name.TrimEnd('.')}, which is not a member";
            else
                foreach (var address in addresses.Except(allowed))
                    yield return $"Remove the address {address} of {name.TrimEnd('.')}";
        }
        foreach (var record in wanted.Where(record => !delegated.Contains(record.Value)))
        {
            if (!servers.ContainsKey(record.Name))
                yield return $"Add an NS record for {record.Name.TrimEnd('.')}";
            yield return $"Add the record {record}";
        }
    }

    private async Task<string[]> OfMemberAsync(string address, CancellationToken cancel)
    {
        var servers = plan.Records().Where(record => record.Type == "NS").Select(record => record.Value).ToHashSet();
        async Task<string?> FaultAsync(string protocol) =>
            await AskAsync(address, Name, QueryType.NS, cancel, overTcp: protocol == "TCP") switch
            {
                { Header.HasAuthorityAnswer: true } answer when servers.SetEquals(ServersOf(answer, Name)) => null,
                { Header.HasAuthorityAnswer: true } => $"The name server at {address} has other members than the ring",
                _ => $"{address} does not answer for {plan.Settings.Name} on {protocol} port 53",
            };
        return [.. (await Task.WhenAll(FaultAsync("UDP"), FaultAsync("TCP"))).OfType<string>()];
    }

    private async Task<string[]> OfAliasAsync(string? alias, CancellationToken cancel) =>
        alias is null || (await ResolveAsync($"{alias}.", cancel) is { Length: > 0 } found && !found.Except(plan.Addresses()).Any())
            ? []
            : [$"{alias} does not lead to the members. Make it an ALIAS or CNAME of {plan.Settings.Name}"];

    private async Task<string[]> ResolveAsync(string name, CancellationToken cancel)
    {
        var answers = await Task.WhenAll(AddressTypes.Select(type => AskAsync(null, name, type, cancel)));
        return AddressesIn(answers.SelectMany(answer => answer?.Answers ?? []));
    }

    /// <param name="server">An IP address, which is asked without recursion; null for the resolver.</param>
    /// <returns>Null if the server does not answer, or with another error than an unknown name.</returns>
    private async Task<IDnsQueryResponse?> AskAsync(
        string? server,
        string name,
        QueryType type,
        CancellationToken cancel,
        bool overTcp = false
    )
    {
        try
        {
            var servers = (server ?? plan.Settings.Resolver) is { } address
                ? [IPAddress.Parse(address)]
                : ResolversIn(File.Exists(ResolverFile) ? await File.ReadAllLinesAsync(ResolverFile, cancel) : []);
            var options = new LookupClientOptions(servers.Select(each => new NameServer(each, port)).ToArray())
            {
                Recursion = server is null,
                UseTcpOnly = overTcp,
                Timeout = Timeout,
                Retries = 1,
                // The next resolver is asked only if this one is silent.
                UseRandomNameServer = false,
                ContinueOnDnsError = false,
                ContinueOnEmptyResponse = false,
            };
            var answer = await new LookupClient(options).QueryAsync(name, type, cancellationToken: cancel);
            return answer.Header.ResponseCode is DnsHeaderResponseCode.NoError or DnsHeaderResponseCode.NotExistentDomain ? answer : null;
        }
        catch (Exception e) when (e is not OperationCanceledException) // of many types, also for an address like 0.0.0.0
        {
            cancel.ThrowIfCancellationRequested();
            return null;
        }
    }
}
