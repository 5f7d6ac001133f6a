using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;

namespace Connect.RingDaemon.Checks;

/// <summary>Warns if the parent zone does not name the members, or gdnsd cannot check them. The first member that serves looks at all
/// others, and the second at the first, because no machine sees its own firewall. It also finds out if a member is unreachable because
/// another server has its address.</summary>
public sealed class DelegationCheck(NodeSettings settings, DnsKeeper dns, DnsCommands dnsCommands, RingCommands commands, TimeProvider time)
    : INodeCheck
{
    /// <summary>The time between two looks while settings and members stay the same. It is shorter after a finding.</summary>
    private static readonly TimeSpan AskEvery = TimeSpan.FromSeconds(30);

    private CheckResult _last = CheckResult.Passed;
    private string? _askedFor;
    private long _askedAt;

    public TimeSpan Every => TimeSpan.FromSeconds(2);

    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        if (dns.Plan is not { } plan)
            return CheckResult.Passed;
        var serving = dns.Serving();
        var isFirst = serving.ElementAtOrDefault(0)?.Name == settings.Name;
        if (!isFirst && serving.ElementAtOrDefault(1)?.Name != settings.Name)
            return CheckResult.Passed;
        var away = isFirst && plan.Ring is not null ? dns.Unreachable() : [];
        var subject =
            $"{string.Join(' ', plan.Records().AsEnumerable())} {plan.Settings.Resolver} {plan.HttpPort} {plan.Ring} {serving.Count} "
            + string.Join(' ', away.Select(member => member.Name));
        if (subject == _askedFor && time.GetElapsedTime(_askedAt) < (_last.Warnings.Count + away.Count == 0 ? AskEvery : AskEvery / 3))
            return _last;
        var replaced = Task.WhenAll(away.Select(member => ReplacedAsync(plan, member, commands, cancel)));
        var ports = new Delegation(plan).FindingsOfAsync(isFirst && serving.Count > 1 ? [.. serving.Skip(1)] : [serving[0]], cancel);
        var delegation = isFirst ? await FindingsAsync(plan, cancel) : [];
        _last = new(
            [.. (await replaced).OfType<RingProblem>()],
            [.. Warning(ProblemKind.WrongDelegation, delegation), .. Warning(ProblemKind.PublicAddressDown, await ports)]
        );
        _askedFor = subject;
        _askedAt = time.GetTimestamp();
        return _last;
    }

    /// <summary>The problem of an unreachable member at whose address another server answers; else null.</summary>
    internal static async Task<RingProblem?> ReplacedAsync(DnsPlan plan, DnsMember member, RingCommands commands, CancellationToken cancel)
    {
        if (await PublicPorts.StrangersAsync(plan with { Members = [member] }, cancel) is not [var finding, ..])
            return null;
        var reason =
            $"{finding}, and {member.Name} does not answer in the ring. Its machine may have lost its data, or its address. "
            + "If the node is lost, forget it, and let an empty machine join";
        return new(member.Name, ProblemKind.PublicAddressDown, reason, commands.Verb($"forget {member.Name}")) { IsCause = true };
    }

    /// <summary>It ends before the deadline of the check, which would count as no finding.</summary>
    private async Task<IReadOnlyList<string>> FindingsAsync(DnsPlan plan, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(NodeChecks.Deadline * 0.8);
        try
        {
            return await new Delegation(plan).FindingsAsync(dnsCommands.AliasOf(plan.Settings), limit.Token);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return ["The resolver or the parent zone answers too slowly, so the delegation is unknown"];
        }
    }

    private RingProblem[] Warning(ProblemKind kind, IReadOnlyList<string> findings) =>
        findings.Count == 0 ? [] : [new("", kind, string.Join(". ", findings), commands.Verb("dns check"))];
}
