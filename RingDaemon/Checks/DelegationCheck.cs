using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;

namespace Connect.RingDaemon.Checks;

/// <summary>Warns if the parent zone does not name the members, or gdnsd cannot check them. The first member that serves looks at all
/// others, and the second at the first, because no machine sees its own firewall.</summary>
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
        var subject = $"{string.Join(' ', plan.Records().AsEnumerable())} {plan.Settings.Resolver} {plan.HttpPort} {serving.Count}";
        if (subject == _askedFor && time.GetElapsedTime(_askedAt) < (_last.Warnings.Count == 0 ? AskEvery : AskEvery / 3))
            return _last;
        var ports = new Delegation(plan, new()).FindingsOfAsync(isFirst && serving.Count > 1 ? [.. serving.Skip(1)] : [serving[0]], cancel);
        var delegation = isFirst ? await FindingsAsync(plan, cancel) : [];
        _last = new([], [.. Warning(ProblemKind.WrongDelegation, delegation), .. Warning(ProblemKind.PublicAddressDown, await ports)]);
        _askedFor = subject;
        _askedAt = time.GetTimestamp();
        return _last;
    }

    /// <summary>It ends before the deadline of the check, which would count as no finding.</summary>
    private async Task<IReadOnlyList<string>> FindingsAsync(DnsPlan plan, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(NodeChecks.Deadline * 0.8);
        try
        {
            return await new Delegation(plan, new()).FindingsAsync(dnsCommands.AliasOf(plan.Settings), limit.Token);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return ["The resolver or the parent zone answers too slowly, so the delegation is unknown"];
        }
    }

    private RingProblem[] Warning(ProblemKind kind, IReadOnlyList<string> findings) =>
        findings.Count == 0 ? [] : [new("", kind, string.Join(". ", findings), commands.Verb("dns check"))];
}
