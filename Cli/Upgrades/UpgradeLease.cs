using Connect.Backup.Chains;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Ring;

namespace Connect.Cli.Upgrades;

/// <summary>Keeps other upgrades out by holding a lease at every daemon, and sends the journal to all of them.</summary>
internal sealed class UpgradeLease : IAsyncDisposable
{
    /// <summary>With the deadline of a call, less than half of <see cref="LeaseRequest.Lifetime"/>.</summary>
    private static readonly TimeSpan RenewEvery = TimeSpan.FromSeconds(3);

    private readonly UpgradeMembers _members;
    private readonly string _run = Guid.NewGuid().ToString("N");
    private readonly SemaphoreSlim _sending = new(1);
    private readonly CancellationTokenSource _held;
    private Task _renewing = Task.CompletedTask;
    private string? _diverted;

    private UpgradeLease(UpgradeMembers members, UpgradeJournal journal, CancellationToken cancel) =>
        (_members, Journal, _held) = (members, journal, CancellationTokenSource.CreateLinkedTokenSource(cancel));

    public UpgradeJournal Journal { get; private set; }

    /// <summary>Is cancelled with the command, and when another upgrade has taken the lease.</summary>
    public CancellationToken Held => _held.Token;

    /// <inheritdoc cref="LeaseRequest.IsRestart"/>
    public bool IsRestart { get; set; }

    /// <summary>Why the lease was lost; null if it was not.</summary>
    public string? Loss { get; private set; }

    /// <summary>Takes the leases in the order of the names. So one of two commands that start together gets all of them.</summary>
    /// <param name="journal">The newest journal of all nodes.</param>
    /// <exception cref="UpgradeException">Another upgrade is running, or has changed the journal.</exception>
    public static async Task<UpgradeLease> TakeAsync(UpgradeMembers members, UpgradeJournal journal, CancellationToken cancel)
    {
        var lease = new UpgradeLease(members, journal, cancel);
        foreach (var name in members.Names.Order(StringComparer.Ordinal))
        {
            await lease.SendAsync(name, new(lease._run, journal));
            if (lease.Loss is not { } refusal)
                continue;
            await lease.DisposeAsync();
            throw new UpgradeException($"{refusal} Nothing was changed.");
        }
        lease._renewing = lease.RenewAsync();
        return lease;
    }

    /// <summary>Changes the journal. A daemon that does not answer gets it with a later renewal.</summary>
    /// <param name="note">An entry for the audit log of one node; null for none.</param>
    /// <returns>The nodes that have stored it.</returns>
    public async Task<IReadOnlyList<string>> SaveAsync(UpgradeJournal journal, (string Node, string Text)? note = null)
    {
        var reached = await SendToAllAsync(journal, note);
        Held.ThrowIfCancellationRequested();
        return reached;
    }

    /// <summary>Keeps the load balancers away from a node until the lease ends, without a change of the journal.</summary>
    public Task DivertAsync(string name)
    {
        _diverted = name;
        return SendToAllAsync(null, null);
    }

    public async ValueTask DisposeAsync()
    {
        await _held.CancelAsync();
        await _renewing.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(_members.Names.Select(name => SendAsync(name, new(_run, Journal, Ends: true))));
        _held.Dispose();
        _sending.Dispose();
    }

    private async Task RenewAsync()
    {
        using var timer = new PeriodicTimer(RenewEvery);
        while (await timer.WaitForNextTickAsync(Held))
            await SendToAllAsync(null, null);
    }

    /// <summary>One message at a time, because a daemon refuses a journal that is older than its own.</summary>
    private async Task<IReadOnlyList<string>> SendToAllAsync(UpgradeJournal? changed, (string Node, string Text)? note)
    {
        await _sending.WaitAsync(Held);
        try
        {
            if (changed is not null)
                Journal = changed with { Serial = Journal.Serial + 1 };
            var names = _members.Names;
            var sent = names.Select(name => SendAsync(name, new(_run, Journal, name == note?.Node ? note?.Text : null)));
            var stored = await Task.WhenAll(sent);
            return [.. names.Where((_, i) => stored[i])];
        }
        finally
        {
            _sending.Release();
        }
    }

    private async Task<bool> SendAsync(string name, LeaseRequest request)
    {
        try
        {
            var body = DaemonJson.Write(request with { SchemaStep = BoardSchema.Steps.Count, IsRestart = IsRestart });
            var path = name == _diverted ? "/v1/upgrade/lease?diverts=true" : "/v1/upgrade/lease";
            await _members.Daemon(name).PostAsync(path, body, default, DaemonClient.Deadline);
            return true;
        }
        catch (DaemonRefusedException e) when (e.Status == 409)
        {
            Loss ??= e.Message;
            await _held.CancelAsync();
            return false;
        }
        catch (Exception e) when (e is DaemonUnreachableException or DaemonRefusedException)
        {
            return false;
        }
    }
}
