using System.Diagnostics;
using Connect.Cli.Local;
using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Replication;

namespace Connect.Cli.Machines;

/// <summary>Makes this machine a node. It checks everything first. Then it writes the secrets and the settings. All other files follow from
/// these, so a second run finishes an interrupted one, and repairs what is missing.</summary>
internal sealed class MachineSetup(SetupRequest request, IRingProgress progress)
{
    /// <returns>The plan with the name that the node has got.</returns>
    private delegate Task<MachinePlan> WriteSecrets();

    private static string SharedSettingsFile => $"{Installation.StateFolder}/{RingSettingsFile.Name}";

    /// <summary>Longer than <see cref="BalancerUpdate"/> needs on a busy machine. systemd can start it at any time.</summary>
    private static readonly TimeSpan UpdateTakes = TimeSpan.FromSeconds(30);

    private static string[] Secrets =>
        [NodeCertificate.AuthorityFile, NodeCertificate.AuthorityKeyFile, MachineSettings.KeyFile, MachineDatabase.AccountsFile];

    /// <summary>Whether the machine is a node with all its keys and passwords.</summary>
    public static bool IsEnrolled => InstalledNode.Exists && Secrets.All(File.Exists);

    /// <param name="inviter">The member through which this machine joins; null to create a ring or to repair the node.</param>
    /// <exception cref="SettingsException">A precondition is not met, or the node does not start. The message says what to do.</exception>
    public async Task<SetupResult> RunAsync(Inviter? inviter, CancellationToken cancel)
    {
        if (!Installation.IsForeground)
            Preconditions.RequireSystem();
        else if (!Supervisor.IsThisProcess)
            throw new SettingsException($"connect run sets up the node in {Installation.Home}. Change its options, and start it again.");
        using var turn = TakeTurn(cancel: cancel);
        progress.Doing("Checking this machine");
        var current = InstalledNode.Exists ? NodeSettings.Load(Installation.SettingsFile) : null;
        if (current is not null && !request.DryRun)
            DamagedState.Review(Installation.StateFolder);
        if (inviter is not null && current is not null)
            await RequireSameRingAsync(inviter, current, cancel);
        var (plan, writeSecrets) = await PlanAsync(inviter, current, cancel);
        if (request.DryRun && writeSecrets is not null)
            return new(plan, StepsOf(plan), plan.Doubts, null);
        var changes = new MachineChanges(request.DryRun, progress, cancel);
        foreach (var doubt in plan.Doubts)
        {
            changes.Warn(doubt);
            progress.Doing(doubt.TrimEnd('.')); // a node with a wrong address may wait for long
        }
        if (writeSecrets is not null)
            plan = await CreateAsync(plan, writeSecrets, changes, cancel);
        if (!request.DryRun)
            await ReleaseGuard.RequireAsync(NodeSettings.Load(Installation.SettingsFile), cancel);
        await ApplyAsync(plan, current, changes, cancel);
        if (plan.IsFounder && !request.DryRun)
            await CreateRingAsync(changes, cancel);
        if (request.Wait > TimeSpan.Zero && !request.DryRun)
            await new MachineReadiness(plan.Name, progress, plan.FormerAddress is not null).WaitAsync(request.Wait, cancel);
        var failure = plan.HasAutomaticCertificate
            ? await new CertificateOrder(plan, request, changes, progress).RunAsync(NodeSettings.Load(Installation.SettingsFile), cancel)
            : null;
        return new(plan, changes.Done, changes.Warnings, failure);
    }

    /// <returns>The checked plan, and what writes the secrets; null if the machine has them.</returns>
    private async Task<(MachinePlan, WriteSecrets?)> PlanAsync(Inviter? inviter, NodeSettings? current, CancellationToken cancel)
    {
        var planner = new MachinePlanner(request, current);
        var missing = Array.Find(Secrets, file => !File.Exists(file));
        if (current is not null && missing is null)
        {
            var plan = await planner.CurrentAsync(cancel);
            if (inviter is not null && !plan.IsFounder && !MachineDatabase.IsUsable(plan.Server.Engine))
                plan = plan with { Donors = [MachinePlan.DaemonAt(await inviter.AddressAsync(cancel))] };
            await Preconditions.RequireAsync(plan, current, null, cancel);
            return (plan, null);
        }
        if (inviter is not null)
            return await PlanEnrollmentAsync(inviter, planner, current, cancel);
        if (current is not null)
            throw new SettingsException(
                $"{missing} is missing. Run connect invite on another member, and the command that it prints here."
            );
        var founder = await planner.FounderAsync(cancel);
        await Preconditions.RequireAsync(founder, null, null, cancel);
        return (founder, () => CreateSecretsAsync(founder));
    }

    private static async Task<(MachinePlan, WriteSecrets?)> PlanEnrollmentAsync(
        Inviter inviter,
        MachinePlanner planner,
        NodeSettings? current,
        CancellationToken cancel
    )
    {
        var member = await inviter.AddressAsync(cancel);
        var daemon = MachinePlan.DaemonAt(member);
        var ring = await inviter.IntroductionAsync(daemon, cancel);
        var own = MachinePlan.DaemonAt(await planner.AddressAsync(member, cancel));
        var offer = await inviter.EnrollAsync(daemon, ring, own, dryRun: true, cancel);
        var plan = await planner.NewcomerAsync(member, ring, offer, cancel);
        var ofMember = plan with { Address = member, DatabasePort = offer.DatabasePort };
        await Preconditions.RequireAsync(plan, current, ofMember, cancel);
        return (plan, EnrollAsync);

        // The code is used here, so Ctrl-C must not stop it.
        async Task<MachinePlan> EnrollAsync()
        {
            var enrollment = await inviter.EnrollAsync(daemon, ring, own, dryRun: false, CancellationToken.None);
            var secrets = enrollment.Secrets!;
            var key = inviter.Code.Open(secrets.SealedAuthorityKey) ?? throw new SettingsException($"The answer of {member} is damaged.");
            SecretFile.Write(NodeCertificate.AuthorityFile, ring.Authority);
            SecretFile.Write(NodeCertificate.AuthorityKeyFile, key);
            SecretFile.Write(MachineSettings.KeyFile, secrets.KeyFile);
            if (secrets.Settings is { } shared)
                SecretFile.Write(SharedSettingsFile, shared);
            secrets.Accounts.Save(MachineDatabase.AccountsFile);
            // Another machine can have taken the planned name meanwhile.
            return plan.IsNew ? plan with { Name = enrollment.Name } : plan;
        }
    }

    /// <summary>Without settings and data, existing secrets are left from an interrupted run or an earlier node.</summary>
    private static Task<MachinePlan> CreateSecretsAsync(MachinePlan plan)
    {
        File.Delete(SharedSettingsFile);
        File.Delete(NodeCertificate.AuthorityFile);
        File.Delete(NodeCertificate.AuthorityKeyFile);
        new CertificateAuthority(Installation.SettingsFolder, TimeProvider.System).Create(plan.Cluster);
        ClusterKeys.Create(MachineSettings.KeyFile);
        DatabaseAccounts.Generate().Save(MachineDatabase.AccountsFile);
        return Task.FromResult(plan);
    }

    private static async Task<MachinePlan> CreateAsync(
        MachinePlan plan,
        WriteSecrets writeSecrets,
        MachineChanges changes,
        CancellationToken cancel
    )
    {
        if (!Installation.IsForeground)
        {
            // After the archive was unpacked, nothing else has done this.
            await Services.RunAsync(["systemd-sysusers", "connect.conf"], cancel);
            await Services.RunAsync(["systemctl", "daemon-reload"], cancel);
            Directory.CreateDirectory(Installation.SettingsFolder).UnixFileMode = MachineChanges.OpenFolder;
        }
        // An earlier node of this machine must not bring its members and its request to leave into the new ring.
        if (plan.IsNew && File.Exists(new MembershipStore(Installation.StateFolder).Path))
        {
            var kept = $"{Installation.StateFolder}.old-{DateTime.UtcNow:yyyyMMdd-HHmmss}";
            await changes.DoAsync($"Move the state of an earlier node to {kept}", () => Directory.Move(Installation.StateFolder, kept));
        }
        Directory.CreateDirectory(Installation.StateFolder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        await changes.DoAsync("Write keys and passwords", async () => plan = await writeSecrets(), [.. Services.Programs]);
        if (!plan.IsNew)
            return plan;
        plan.Certificate?.Remember();
        await changes.WriteAsync(Installation.SettingsFile, MachineSettings.Text(plan), null);
        return plan;
    }

    private static async Task ApplyAsync(MachinePlan plan, NodeSettings? current, MachineChanges changes, CancellationToken cancel)
    {
        changes.Publish(Installation.SettingsFile);
        await AddressChange.ApplyAsync(plan, changes, cancel);
        if (plan.HasAutomaticCertificate)
            await AutomaticCertificate.WriteAsync(NodeSettings.Load(Installation.SettingsFile), plan.PublicUrl, changes);
        if (plan.Certificate is { } certificate && certificate != PublicCertificate.Remembered)
            await changes.DoAsync($"Use the certificate {certificate.Chain}", certificate.Remember);
        await MachineSettings.ApplyAsync(plan, changes);
        if (current is not null)
            await MachineSettings.SetZoneAsync(plan, current, changes);
        if (plan.Donors.Count > 0)
            await MachineSettings.SetAsync(changes, "daemon", "join", plan.Donors, Installation.DaemonService);
        await changes.GiveAsync(MachineChanges.NodeUser, Installation.StateFolder);
        if (Installation.IsForeground)
            await MachineSettings.SetAsync<string[]>(changes, "database", "renewCommand", [Programs.Configuration("request-renewal")]);
        else if (current is not null)
            await NamedSecrets.ApplyAsync(current, changes, cancel);
        await changes.GiveAsync(MachineChanges.NodeUser, MachineSettings.KeyFile, MachineDatabase.AccountsFile);
        if (File.Exists(SharedSettingsFile))
            await changes.GiveAsync(MachineChanges.NodeUser, SharedSettingsFile);
        await NodeCertificate.ApplyAsync(plan, changes);
        if (!Installation.IsForeground)
        {
            await AppArmorRules.ApplyAsync(plan, changes, cancel);
            await NeedRestartRule.ApplyAsync(changes);
        }
        await MachineDatabase.ApplyAsync(plan, changes, cancel);
        if (!plan.UsesOtherBalancer)
            await MachineBalancer.ApplyAsync(plan, changes);
        await FloatingAddress.ApplyAsync(plan, changes, cancel);
        await Services.StartAsync(plan, changes, cancel);
        await MachineDns.ApplyAsync(changes, repairs: true, cancel);
        if ((plan.IsNew || plan.Moves) && DnsSettings.In(RingSettingsFile.Of(NodeSettings.Load(Installation.SettingsFile))) is { } dns)
            changes.Warn($"The delegation of {dns.Name} needs this machine's address. To see what is missing, run: connect dns check");
    }

    private static async Task CreateRingAsync(MachineChanges changes, CancellationToken cancel)
    {
        string[] found = ["found", "--settings", Installation.SettingsFile, "--token-file", Installation.TokenFile];
        await changes.DoAsync("Create the board", FoundAsync);
        // Otherwise the node would start a new board after it has lost its data.
        await MachineSettings.SetAsync(changes, "daemon", "founder", false);

        async Task FoundAsync()
        {
            var before = await RestartsAsync();
            string[] command = [Programs.Runtime, Programs.Find().Board, .. found];
            if (await RingFounding.RunAsync(command, async () => await RestartsAsync() == before, cancel) is { } fault)
                throw new ToolException($"'{string.Join(' ', command)}' failed:\n{fault}\n{Services.TryAgain}");
        }

        async Task<int> RestartsAsync() =>
            await Services.RestartsAsync(Installation.DatabaseService, cancel)
            + await Services.RestartsAsync(Installation.DaemonService, cancel);
    }

    private static async Task RequireSameRingAsync(Inviter inviter, NodeSettings current, CancellationToken cancel)
    {
        if (!File.Exists(NodeCertificate.AuthorityFile))
            return;
        var own = await File.ReadAllTextAsync(NodeCertificate.AuthorityFile, cancel);
        if (inviter.AuthorityIn(own) is not null)
            return;
        // After tls renew, one of the two machines can still have the former certificate of the same authority.
        var ring = await inviter.IntroductionAsync(MachinePlan.DaemonAt(await inviter.AddressAsync(cancel)), cancel);
        if (CertificateAuthority.IdentityOf(ring.Authority) != CertificateAuthority.IdentityOf(own))
            throw new SettingsException(
                $"This machine is the node {current.Name} of another ring. Nothing was changed. To use it for the new ring, "
                    + $"see 'Remove a machine' in {Installation.ProgramFolder}/docs/start/several-machines.md."
            );
    }

    private static string[] StepsOf(MachinePlan plan) =>
        [
            plan.IsFounder ? "Create the ring's keys, passwords and certificate authority" : "Get the ring's keys and passwords",
            $"Write the files of {plan.Name} ({plan.Address}) to {Installation.SettingsFolder} and {Installation.StateFolder}",
            $"Run {plan.Server.Engine} {plan.Server.Version} on port {plan.DatabasePort}, with its data in {Installation.DataFolder}",
            $"Enable and start {string.Join(", ", plan.Programs)}",
            plan.IsFounder ? $"Create the board at {plan.Board}" : $"Copy the ring's data, and serve the board at {plan.Board}",
            .. plan.Acme is { } acme ? [$"Ask {new Uri(acme.Server).Host} for a certificate for {acme.Name}"] : Array.Empty<string>(),
        ];

    /// <summary>Keeps other commands from changing this machine, until the result is disposed.</summary>
    /// <param name="patience">How long to wait for another one; <see cref="UpdateTakes"/> if null.</param>
    /// <exception cref="SettingsException">Another one still runs.</exception>
    public static FileStream TakeTurn(TimeSpan? patience = null, CancellationToken cancel = default)
    {
        Directory.CreateDirectory(Services.RunFolder, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
        for (var began = Stopwatch.GetTimestamp(); ; cancel.ThrowIfCancellationRequested())
        {
            try
            {
                return new(Path.Combine(Services.RunFolder, "lock"), FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None);
            }
            catch (IOException e)
            {
                if (Stopwatch.GetElapsedTime(began) > (patience ?? UpdateTakes))
                    throw new SettingsException("Another connect init, join or wipe runs on this machine. Wait until it ends.", e);
                cancel.WaitHandle.WaitOne(TimeSpan.FromMilliseconds(250));
            }
        }
    }
}

/// <summary>What <see cref="MachineSetup"/> has done.</summary>
/// <param name="Plan">The node.</param>
/// <param name="Changes">The changes that were made. In a dry run: those that would be made.</param>
/// <param name="Warnings">What only the operator can mend.</param>
/// <param name="Failure">Why users cannot use the board although the node runs; null if they can.</param>
internal sealed record SetupResult(MachinePlan Plan, IReadOnlyList<string> Changes, IReadOnlyList<string> Warnings, string? Failure);
