using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Daemon;

/// <summary>The answer to <c>GET /v1/dns/reach</c>: the public addresses that a member has tried, and what is wrong with them.</summary>
public sealed record DnsReach(IReadOnlyList<string> Checked, IReadOnlyList<string> Findings);

/// <summary>What <c>connect dns</c> does. A <see cref="SettingsException"/> means that nothing was changed.</summary>
public sealed class DnsCommands(
    NodeSettings settings,
    DnsKeeper dns,
    RingSettingsKeeper keeper,
    RingSettingsExchange exchange,
    IMembership membership,
    MemberClient client,
    IAudit audit
)
{
    private const string NeedsOwnBalancer = "DNS needs machines or connect run, with Connect's own HAProxy on each node";

    private static readonly TimeSpan AnswerTakes = TimeSpan.FromSeconds(8);

    /// <summary>The addresses behind the members' names are looked up in the background.</summary>
    private static readonly TimeSpan LookupTakes = TimeSpan.FromSeconds(2);

    private static readonly DnsReport Off = new(false, null, []);

    private string BoardHost => new Uri(settings.Web.LinksBegin).IdnHost.TrimEnd('.');

    /// <summary>The records, and the living members whose gdnsd does not run with the latest settings.</summary>
    public async Task<DnsReport> ShowAsync(CancellationToken cancel)
    {
        await exchange.WithAllAsync(cancel);
        if (dns.Settings is not { } current)
            return Off;
        var faults = await FaultsAsync(dns.Fault(), url => client.GetAsync<Trial>(url, "/v1/dns/own", AnswerTakes, cancel));
        return ReportOf(dns.PlanWith(current)) with { Findings = faults };
    }

    public async Task<DnsReport> CheckAsync(CancellationToken cancel)
    {
        var report = await ShowAsync(cancel);
        if (dns.Settings is not { } current)
            return Off;
        var plan = dns.PlanWith(current);
        var delegation = new Delegation(plan).FindingsAsync(AliasOf(current), cancel);
        // No machine sees its own firewall.
        var other = exchange
            .Others.Take(1)
            .Select(m => client.GetAsync<DnsReach>(m.Facts.DaemonUrl, "/v1/dns/reach", AnswerTakes * 2, cancel));
        var views = (await Task.WhenAll(other.Prepend(ReachAsync(cancel)))).OfType<DnsReach>().ToList();
        var skipped = plan.Addresses().Except(views.SelectMany(view => view.Checked));
        var ofRecords = await delegation;
        return report with
        {
            RecordsAreRight = ofRecords.Count == 0,
            Findings = [.. report.Findings.Union(views.SelectMany(view => view.Findings)).Union(ofRecords)],
            Notes =
            [
                .. dns.Unreachable().Select(member => NoteOnUnreachable(member, current)),
                .. skipped.Select(address => $"{address} cannot be checked from here. Try it from another network."),
            ],
        };
    }

    /// <summary>Null while DNS is off.</summary>
    public async Task<DnsReach?> ReachAsync(CancellationToken cancel)
    {
        if (dns.Settings is not { } current)
            return null;
        var plan = dns.PlanWith(current);
        return new(plan.Checkable(), await new Delegation(plan).FindingsOfAsync(plan.Members, cancel));
    }

    public async Task<DnsReport> TurnOnAsync(DnsChange change, CancellationToken cancel)
    {
        if (!DnsKeeper.CanRunOn(settings))
            throw new SettingsException(NeedsOwnBalancer);
        if (membership.Current.SchemaStep < DnsSettings.Step)
            throw new SettingsException("A member runs a release without DNS. Upgrade all nodes first");
        await exchange.WithAllAsync(cancel);
        await LookUpAsync(cancel);
        var next = DnsEdit.Apply(dns.Settings ?? new(BoardHost), change, dns.Members());
        RequireName(next, isChosen: change.Name is not null);
        var faults = await FaultsAsync((await TryAsync(next, cancel)).Fault, url =>
            client.PostAsync<Trial>(url, "/v1/dns/try", next, Gdnsd.CheckTakes + AnswerTakes, cancel)
        );
        if (faults.Length > 0)
            throw new SettingsException(string.Join('\n', faults));
        // Later, the operator must be able to change options while a machine fails.
        if (
            dns.Settings is null
            && await PublicPorts.FindingsAsync(dns.PlanWith(next) with { Members = dns.Serving() }, cancel) is [_, ..] closed
        )
            throw new SettingsException(
                $"{string.Join(". ", closed)}. Check the addresses and the firewalls. The checks need plain HTTP: "
                    + "with HTTPS, connect run needs --http-port, and --check-port names its public number."
            );
        if (!change.DryRun)
            await SaveAsync($"dns on for {next.Name}", next.Values());
        return ReportOf(dns.PlanWith(next));
    }

    /// <returns>The fixed addresses that must replace the delegation.</returns>
    public async Task<DnsReport> TurnOffAsync(bool dryRun, CancellationToken cancel)
    {
        await exchange.WithAllAsync(cancel);
        if (dns.Settings is not { } current)
            return Off;
        var records = dns.PlanWith(current).Addresses().Select(ip => DnsRecord.Address($"{current.Name}.", DnsPlan.DelegationTtl, ip));
        if (!dryRun)
            await SaveAsync("dns off", []);
        return new(false, current.Name, [.. records]);
    }

    /// <summary>Whether gdnsd could run on this machine with these settings.</summary>
    public async Task<Trial> TryAsync(DnsSettings wanted, CancellationToken cancel)
    {
        if ((DnsKeeper.CanRunOn(settings) ? wanted.Faults().FirstOrDefault() : NeedsOwnBalancer) is { } fault)
            return new(fault);
        await LookUpAsync(cancel);
        var plan = dns.PlanWith(wanted) with { GeoIpFault = null };
        return new(Gdnsd.Obstacle(plan, settings.Name) ?? await Gdnsd.RejectionAsync(Gdnsd.Program!, plan, cancel));
    }

    /// <summary>The board's host, if it must lead to the delegated name. A proxy in front has other addresses.</summary>
    public string? AliasOf(DnsSettings current) =>
        BoardHost != current.Name
        && Uri.CheckHostName(BoardHost) == UriHostNameType.Dns
        && settings.Web.TrustedProxies.All(proxy => proxy == settings.LocalHost)
            ? BoardHost
            : null;

    private static string OtherName => $"To keep them, see 'Bare domains and mail' in {Installation.PathOf("docs/start/dns.md")}.";

    private static string NoteOnUnreachable(DnsMember member, DnsSettings current) =>
        $"{member.Name} ({string.Join(", ", member.AddressesWith(current).DefaultIfEmpty(member.Host))}) does not answer in the ring. "
        + $"If it will not return, run 'connect forget {member.Name}', and then remove its records.";

    private void RequireName(DnsSettings next, bool isChosen)
    {
        if (dns.Settings is { } current && current.Name != next.Name)
            throw new SettingsException($"The nodes answer for {current.Name}. First replace its delegation, and run: connect dns off");
        if (BoardHost.EndsWith($".{next.Name}", StringComparison.Ordinal))
            throw new SettingsException($"The delegation of {next.Name} would hide {BoardHost}. Leave --name out.");
        if (dns.Settings is null && !isChosen && MailInside(next) is { } address)
            throw new SettingsException($"The delegation of {next.Name} would hide the records for mail of {address}. {OtherName}");
    }

    private Task LookUpAsync(CancellationToken cancel) =>
        dns.Members().Any(member => member.RingAddresses.Count == 0) ? Task.Delay(LookupTakes, cancel) : Task.CompletedTask;

    private async Task SaveAsync(string action, Dictionary<string, string> values)
    {
        keeper.Set(DnsSettings.Group, values);
        audit.Add(action, Requester.Reason, keeper.Fault ?? "saved");
        await exchange.WithAllAsync(CancellationToken.None);
    }

    private async Task<string[]> FaultsAsync(string? own, Func<string, Task<Trial?>> ask)
    {
        var others = await Task.WhenAll(
            exchange.Others.Select(async m => (m.Name, (await ask(m.Facts.DaemonUrl) ?? new("the daemon does not answer")).Fault))
        );
        var all = others.Prepend((settings.Name, Fault: own));
        return [.. all.Where(node => node.Fault is not null).Select(node => $"On {node.Name}, {node.Fault}")];
    }

    private string? MailInside(DnsSettings current) =>
        new[] { settings.Mail.From, OptionalSettings.Of(keeper.Current).Inbox.Address }.FirstOrDefault(address =>
            $".{address.Split('@')[^1].TrimEnd('>')}".EndsWith($".{current.Name}", StringComparison.OrdinalIgnoreCase)
        );

    private DnsReport ReportOf(DnsPlan plan) => new(true, plan.Settings.Name, plan.Records()) { Notes = [.. NotesOn(plan)] };

    private IEnumerable<string> NotesOn(DnsPlan plan)
    {
        var current = plan.Settings;
        if (!current.IsPublic)
            yield return "These addresses are private. For visitors from the internet, name the public ones with --address NODE=ADDRESS.";
        if (AliasOf(current) is { } alias)
            yield return $"Also make {alias} a CNAME of {current.Name}. A bare domain or a name with mail needs an ALIAS record instead.";
        yield return $"The delegation hides all other records at and below {current.Name}, like those for mail of a bare domain. "
            + OtherName;
        if (plan.Members.Select(member => member.AddressesWith(current).Any(ip => ip.Contains(':'))).Distinct().Count() > 1)
            yield return "Only some nodes have IPv6. A machine without it cannot check such addresses, and answers without them.";
        foreach (var away in membership.Current.Members.Where(member => member.Liveness is Liveness.Suspect or Liveness.Unreachable))
            yield return $"{away.Name} does not answer, and was not checked. It gets the settings when it returns.";
    }
}
