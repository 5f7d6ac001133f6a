using System.Net;
using Connect.Backup.Support;
using Connect.Cli.Local;
using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Settings;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Machines;

/// <summary>The life of a node in the foreground: it finds its ring, is set up like a machine, and runs until it is cancelled.</summary>
/// <param name="request">The options. They are applied at each start.</param>
/// <param name="peers">Null if the node has no list of peers.</param>
/// <param name="output">A writer that several threads can use.</param>
internal sealed class ForegroundRun(SetupRequest request, PeerList? peers, TextWriter output, RestartUnderLease underLease) : IRingProgress
{
    private static readonly TimeSpan RequestPause = TimeSpan.FromMilliseconds(250);

    /// <summary>After a duty has failed. It is that of <c>connect-settings.service</c>.</summary>
    private static readonly TimeSpan RetryPause = TimeSpan.FromSeconds(30);

    /// <summary>Joining fails if the member stops meanwhile, or if another node takes the same name.</summary>
    private static readonly TimeSpan JoinPause = TimeSpan.FromSeconds(3);

    /// <summary>The time after which a node that is not ready says so again.</summary>
    private static readonly TimeSpan Reminder = TimeSpan.FromMinutes(10);

    public void Doing(string what) => output.WriteLine($"{"connect", -8} | {what}");

    /// <summary>Returns after the node has stopped.</summary>
    /// <exception cref="SettingsException">The node cannot be set up. The message says what to do.</exception>
    public async Task RunAsync(CancellationToken cancel)
    {
        try
        {
            await RequireProgramsAsync(cancel);
            using var home = await NodeHome.OpenAsync(cancel);
            NodeHome.Enter();
            var supervisor = new Supervisor(output, this) { StopWait = request.StopWait };
            try
            {
                await ServeAsync(await SetUpAsync(cancel), supervisor, cancel);
            }
            finally
            {
                Doing("Stopping");
                await supervisor.DisposeAsync();
                await NodeHome.EndLeftProgramsAsync(CancellationToken.None);
            }
        }
        catch (Exception e) when (cancel.IsCancellationRequested && e is OperationCanceledException or ToolException)
        {
            // Ctrl-C also reaches the programs of the set-up, which then fail.
            Doing("Stopped");
        }
    }

    private async Task RequireProgramsAsync(CancellationToken cancel)
    {
        List<(string Program, string Package)> missing = [];
        if (ServerPrograms.OnPath("setsid") is null)
            missing.Add(("setsid", "util-linux"));
        if (ServerPrograms.OnPath("haproxy") is null)
            missing.Add(("HAProxy", "haproxy"));
        if (request.Engine != Engine.MySQL && await ServerPrograms.InstalledAsync(request.Engine, cancel) is null)
            missing.Add(("MariaDB 10.11 or later", "mariadb-server-core"));
        if (missing.Count > 0)
            throw new SettingsException(
                $"A node needs programs that are not installed: {string.Join(", ", missing.Select(one => one.Program))}. "
                    + $"On Debian, run: apt-get install {string.Join(' ', missing.Select(one => one.Package))}"
            );
    }

    private async Task<SetupResult> SetUpAsync(CancellationToken cancel)
    {
        while (true)
        {
            ForegroundRestore.RequireFinished();
            if (peers is null && !InstalledNode.Exists && RingSearch.ReadFolder() == FolderContent.Data)
                throw new SettingsException(
                    $"{Installation.Home} has had a board, but {Installation.SettingsFile} is missing. Bring the lost files back, "
                        + "name members in --peers, or use an empty folder for a new board."
                );
            var inviter = peers is null || MachineSetup.IsEnrolled ? null : await FindRingAsync(peers, cancel);
            try
            {
                return await new MachineSetup(RequestForFolder(), this).RunAsync(inviter, cancel);
            }
            catch (Exception e)
                when (inviter is not null
                    && !MachineSetup.IsEnrolled
                    && e is SettingsException or DaemonUnreachableException or DaemonRefusedException
                )
            {
                Doing($"Joining failed, and is tried again: {e.Message}");
                await Task.Delay(JoinPause * (1 + Random.Shared.NextDouble()), cancel);
            }
        }
    }

    private Task<Inviter?> FindRingAsync(PeerList list, CancellationToken cancel)
    {
        var listen = IPAddress.IPv6Any.Equals(request.Listen) ? MachineNetwork.All : request.Listen;
        return list.FindRingAsync(listen ?? MachineNetwork.Own(list.Own) ?? MachineNetwork.All, this, cancel);
    }

    /// <summary>A node that has lost its data gets a copy from its peers.</summary>
    private SetupRequest RequestForFolder() =>
        peers is not null && HasLostData() ? request with { Members = [.. peers.Hosts.Where(host => host != peers.Own)] } : request;

    private static bool HasLostData() =>
        InstalledNode.Exists
        && NodeSettings.Load(Installation.SettingsFile) is { Daemon.Founder: false } settings
        && !MachineDatabase.IsUsable(settings.Database.Engine);

    private async Task ServeAsync(SetupResult setup, Supervisor supervisor, CancellationToken cancel)
    {
        foreach (var warning in setup.Warnings)
            Doing($"Warning: {warning}");
        var duties = new NodeDuties(setup.Plan, this);
        var upkeep = new NodeUpkeep(this);
        var watcher = new ProgramWatcher(output, underLease);
        using var end = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        Task[] work =
        [
            RepeatAsync("Renewing the identity", duties.RenewIdentityAsync, () => RequestPause, end.Token),
            RepeatAsync("Updating HAProxy", duties.UpdateBalancerAsync, () => RequestPause, end.Token),
            RepeatAsync("Renewing certificates", upkeep.RenewCertificatesAsync, () => NodeUpkeep.CertificatePause, end.Token),
            RepeatAsync("Answering the daemon", upkeep.AnswerRequestsAsync, () => RequestPause, end.Token),
            RepeatAsync("Watching logs and programs", NodeUpkeep.WatchFilesAsync, () => NodeUpkeep.FilePause, end.Token),
            RepeatAsync("Watching the programs", c => watcher.RunAsync(untilCalm: false, c), () => RequestPause, end.Token),
            RepeatAsync("Inviting peers", OfferAsync, () => RequestPause, end.Token),
            ReportAsync(setup.Plan, end.Token),
        ];
        var first = await Task.WhenAny([.. work, .. supervisor.Keepers]);
        await end.CancelAsync();
        await Task.WhenAll(work).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await first;
    }

    private Task OfferAsync(CancellationToken cancel) =>
        peers is null || NodeDuties.HasLeft ? Task.Delay(Timeout.Infinite, cancel) : peers.OfferAsync(this, cancel);

    /// <summary>Runs a duty after each pause. Its failure does not stop the node.</summary>
    private async Task RepeatAsync(string name, Func<CancellationToken, Task> duty, Func<TimeSpan> pause, CancellationToken cancel)
    {
        for (var next = pause(); ; )
        {
            await Task.Delay(next, cancel);
            try
            {
                await duty(cancel);
                next = pause();
            }
            catch (Exception e)
            {
                cancel.ThrowIfCancellationRequested();
                Doing($"{name} failed, and is tried again in {RetryPause.TotalSeconds:0} s: {e.Message}");
                next = RetryPause;
            }
        }
    }

    /// <summary>Says what the node waits for, then where the board is, and at last that the node has left its ring.</summary>
    private async Task ReportAsync(MachinePlan plan, CancellationToken cancel)
    {
        while (!NodeDuties.HasLeft && !await IsReadyAsync(plan, cancel))
        {
            await Task.Delay(RetryPause, cancel);
            // A daemon that the ring has refused asks again only after its start.
            await Services.ReloadIfOutdatedAsync(Installation.DaemonService, cancel);
        }
        if (!NodeDuties.HasLeft)
        {
            Doing($"This is the node {plan.Name}. The board is at {plan.Board}");
            if (File.Exists(Installation.TokenFile))
                Doing($"Sign in as administrator. The password is in {Installation.TokenFile}");
            if (Mount.Of(Installation.DataFolder).IsTemporary)
                Doing(
                    $"Warning: {Installation.Home} is not on a disk or a named volume, so the next container starts without this data. "
                        + "Give the container a volume, like --volume board:/data"
                );
        }
        while (!NodeDuties.HasLeft)
            await Task.Delay(JoinPause, cancel);
        // After an exit, a container would be started again and again.
        Doing($"{plan.Name} has left the ring, and does not join it again. Stop it. With an empty folder, it starts as a new node");
        await Task.Delay(Timeout.Infinite, cancel);
    }

    private async Task<bool> IsReadyAsync(MachinePlan plan, CancellationToken cancel)
    {
        try
        {
            await new MachineReadiness(plan.Name, this).WaitAsync(Reminder, cancel);
            return true;
        }
        catch (Exception e) when (!cancel.IsCancellationRequested)
        {
            Doing(e.Message);
            return false;
        }
    }
}
