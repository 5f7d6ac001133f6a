using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Daemon;

/// <summary>Compares the parent zone with the members. It asks the parent's own servers, because a resolver would repeat what the
/// members say about themselves.</summary>
public sealed class Delegation(DnsPlan plan, Dig dig)
{
    /// <summary>So many servers of the parent zone are asked. A top-level domain has a dozen.</summary>
    private const int MaxParents = 2;

    private static readonly string[] AddressTypes = ["A", "AAAA"];
    private static readonly string[] Directly = ["+norecurse"];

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

    private static async Task<IReadOnlyList<string>> AllAsync(Task<string[]>[] parts)
    {
        try
        {
            return [.. (await Task.WhenAll(parts)).SelectMany(part => part).Distinct()];
        }
        catch (ToolException e)
        {
            return [$"The check needs dig (on Debian: apt-get install bind9-dnsutils). {e.Message.Trim().TrimEnd('.')}"];
        }
    }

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
            if (await dig.AskAsync(plan.Settings.Resolver, above, "NS", [], cancel) is not { Status: "NOERROR" or "NXDOMAIN" } answer)
                break;
            if (answer.Of(above, "NS") is { Length: > 0 } hosts)
                return hosts;
        }
        return [];
    }

    /// <returns>Null if it does not answer.</returns>
    private async Task<string[]?> AskParentAsync(string host, CancellationToken cancel)
    {
        if ((await ResolveAsync(host, cancel)).FirstOrDefault(DnsPlan.HasRoute) is not { } server)
            return null;
        if (await dig.AskAsync(server, Name, "NS", Directly, cancel) is not { Status: "NOERROR" or "NXDOMAIN" } referral)
            return null;
        if (referral.Of(Name, "NS") is not { Length: > 0 } servers)
            return [$"The parent zone has no NS records for {plan.Settings.Name}"];
        // Only the addresses count, so the operator may choose names outside of the delegated one.
        var addresses = await Task.WhenAll(
            servers.Select(async name => IsInside(name) ? referral.Of(name, AddressTypes) : await ResolveAsync(name, cancel))
        );
        var findings = Differences(servers.Zip(addresses).ToDictionary()).ToList();
        if ((await dig.AskAsync(server, Name, "DS", Directly, cancel))?.Of(Name, "DS") is { Length: > 0 })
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
        async Task<string?> FaultAsync(string protocol, string option) =>
            await dig.AskAsync(address, Name, "NS", [.. Directly, option], cancel) switch
            {
                { IsAuthoritative: true } answer when servers.SetEquals(answer.Of(Name, "NS")) => null,
                { IsAuthoritative: true } => $"The name server at {address} has other members than the ring",
                _ => $"{address} does not answer for {plan.Settings.Name} on {protocol} port 53",
            };
        return [.. (await Task.WhenAll(FaultAsync("UDP", "+notcp"), FaultAsync("TCP", "+tcp"))).OfType<string>()];
    }

    private async Task<string[]> OfAliasAsync(string? alias, CancellationToken cancel) =>
        alias is null || (await ResolveAsync($"{alias}.", cancel) is { Length: > 0 } found && !found.Except(plan.Addresses()).Any())
            ? []
            : [$"{alias} does not lead to the members. Make it an ALIAS or CNAME of {plan.Settings.Name}"];

    private async Task<string[]> ResolveAsync(string name, CancellationToken cancel)
    {
        string[] answerOnly = ["+noadditional"];
        var answers = await Task.WhenAll(AddressTypes.Select(type => dig.AskAsync(plan.Settings.Resolver, name, type, answerOnly, cancel)));
        var records = answers.SelectMany(answer => answer?.Records ?? []);
        return [.. records.Where(record => AddressTypes.Contains(record.Type)).Select(record => record.Value)];
    }
}
