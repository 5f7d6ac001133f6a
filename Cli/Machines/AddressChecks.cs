using System.Net;
using System.Net.Sockets;
using Connect.Node.Settings;

namespace Connect.Cli.Machines;

/// <summary>Checks the address that a node announces against this machine.</summary>
internal static class AddressChecks
{
    /// <summary>Why the node cannot work at its address.</summary>
    /// <param name="current">The settings of this machine's node; null if it has none.</param>
    public static List<string> Faults(MachinePlan plan, NodeSettings? current)
    {
        List<string> faults = [.. OfListen(plan)];
        var usesElb = plan.OtherBalancer?.TargetGroup is not null || current?.LoadBalancer.Kind == ElbSettings.TargetGroupKind;
        if (usesElb && (plan.IsNew || plan.Moves) && !plan.ListensAtAddress)
            faults.Add("A target group needs an IP address that this machine has. Name it with --address, and leave --listen out.");
        return faults;
    }

    /// <summary>What may be a typing mistake in a new address. Nothing on this machine can prove it.</summary>
    public static async Task<string?> DoubtAsync(string address, CancellationToken cancel)
    {
        var found = await MachineNetwork.ResolveAsync(address, cancel);
        if (found.Length == 0)
            return $"The name {address} has no address now. Other members reach this node only when it has one. Check its spelling.";
        if (Array.Exists(found, MachineNetwork.Has))
            return null;
        var what = IPAddress.TryParse(address, out _) ? address : $"{address} ({found[0]})";
        return $"{what} is not an address of this machine. {MachineNetwork.Describe()} Other members reach this node only if a NAT "
            + "forwards its ports from there. If you have mistyped it, run the command again with the right --address.";
    }

    private static IEnumerable<string> OfListen(MachinePlan plan)
    {
        if (!MachineNetwork.IsAll(plan.Listen) && !MachineNetwork.Has(plan.Listen))
        {
            yield return $"{plan.Listen} is not an address of this machine. {MachineNetwork.Describe()}{Advice(plan)}";
        }
        else if (MachineNetwork.Own(plan.Address) is { } own && !Covers(plan.Listen, own))
        {
            yield return $"Nothing would listen on {own}, because --listen is {plan.Listen}. Use --listen {own}.";
        }
        else if (IPAddress.IsLoopback(plan.Listen) && IPAddress.TryParse(plan.Address, out var other) && !IPAddress.IsLoopback(other))
        {
            yield return $"Other machines cannot reach {plan.Listen}. Use another address in --listen.";
        }
    }

    private static bool Covers(IPAddress listen, IPAddress address) =>
        listen.Equals(address)
        || listen.Equals(IPAddress.IPv6Any)
        || (listen.Equals(IPAddress.Any) && address.AddressFamily == AddressFamily.InterNetwork);

    private static string Advice(MachinePlan plan)
    {
        if (!plan.ListensAtAddress)
            return " Name one with --listen, or all with --listen ::";
        if (plan.IsNew || plan.Moves)
            return " If a NAT forwards ports from there, add --listen ::";
        return $" To move {plan.Name} with its data, run: connect init --address "
            + (MachineNetwork.Candidates() is [var only] ? $"{only}" : "NEW_ADDRESS");
    }
}
