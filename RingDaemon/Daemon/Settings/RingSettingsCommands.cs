using Connect.Node.Mail;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Daemon;

/// <summary>Shows and changes the settings of the ring for <c>connect settings</c> and for the board.</summary>
public sealed class RingSettingsCommands(
    NodeSettings settings,
    RingSettingsKeeper keeper,
    RingSettingsExchange exchange,
    MemberClient client,
    RingBucket bucket,
    TimeProvider time
)
{
    private static readonly TimeSpan TrialTakes = SmtpConnection.Deadline + TimeSpan.FromSeconds(5);

    /// <summary>Test emails are awaited until this time after the request. The servers get 30 s more, and a browser waits 80 s.</summary>
    private static readonly TimeSpan TripEnds = TimeSpan.FromSeconds(45);

    /// <summary>Such a member can become the sender of backups later.</summary>
    private static readonly Trial Untested = new("the target was not tested: the node did not answer. Try again");

    public async Task<SettingsReport> ShowAsync(CancellationToken cancel)
    {
        var nodes = await exchange.WithAllAsync(cancel);
        return new(Shown(keeper.Current), nodes, []);
    }

    /// <summary>Replaces the ring's code, and gives it to all members that answer.</summary>
    public async Task<OperatorCode> NewCodeAsync(CancellationToken cancel)
    {
        await exchange.WithAllAsync(cancel); // the new one must be later than all others
        var code = OperatorCode.New(time.GetUtcNow());
        keeper.Set(OperatorCode.Group, code.Values());
        await exchange.WithAllAsync(cancel);
        return code;
    }

    /// <returns>The settings, or the trial that failed. Then nothing was changed.</returns>
    /// <exception cref="SettingsException">The change is not valid. Nothing was changed.</exception>
    public async Task<SettingsAnswer> ChangeAsync(SettingsChange change, CancellationToken cancel)
    {
        var began = time.GetTimestamp();
        if (change.TestTo is { } to && !OptionalSettings.IsAddress(to))
            throw new SettingsException($"'{to}' is not an email address.");
        var nodes = await exchange.WithAllAsync(cancel); // a change of one value keeps the latest of the others
        var changed = RingSettingsEdit.Apply(keeper.Current, change, settings.Name, time.GetUtcNow());
        if (AcmeSettings.In(changed) is not null && !settings.LoadBalancer.PerNode)
            throw new SettingsException("Only machines with Connect's own HAProxy get a certificate by themselves.");
        // Without a change, the test email tries the settings that the ring has.
        var tried = change.TestTo is null || changed.Groups.ContainsKey(RingSettings.Mail) ? changed : WithMail(changed);
        var notes = new List<string>();
        if (!change.NoCheck && await TryAsync(tried, change, notes, cancel) is { Fault: not null } failed)
            return new(null, failed);
        if (await bucket.TryChangeAsync(keeper.Current, changed, change.NoCheck, notes, cancel) is { Fault: not null } refused)
            return new(null, refused);
        if (changed.Groups.ContainsKey(RingSettings.Acme) && AcmeSettings.In(changed) is null)
            notes.Add("Without acme, nothing renews the board's certificate. Give each machine your own, before this one expires.");
        if (keeper.Current.Merge(changed).SaysSilent() && Succession.In(keeper.Current) is not { IsReplaced: true })
            notes.Add(
                "This board is a copy that sends nothing. If it is the real board and the original is off, run: "
                    + RingCommands.Of(settings).Verb($"settings unset {RingSettings.Silent}")
            );
        var trip = change.NoCheck ? [] : await TryTripAsync(tried, TripEnds - time.GetElapsedTime(began), cancel);
        if (change.DryRun)
            return new(new(Shown(keeper.Current.Merge(changed)), nodes, notes) { Trip = trip }, Trial.Passed);
        foreach (var (name, group) in changed.Groups)
            keeper.Set(name, group.Values);
        return new(await ShowAsync(CancellationToken.None) with { Checked = notes, Trip = trip }, Trial.Passed);
    }

    /// <summary>Compares a passphrase with that of the backups, and notes who has it.</summary>
    public async Task<Trial> CheckSheetAsync(SheetCheck check, CancellationToken cancel)
    {
        var backup = BackupSettings.In(keeper.Current);
        if (!backup.OpensWith(check.Passphrase ?? ""))
            return new("This is not the passphrase of the backups");
        keeper.Set(SheetConfirmation.Group, new SheetConfirmation(check.Account, time.GetUtcNow()).Values(backup));
        await exchange.WithAllAsync(cancel);
        return Trial.Passed;
    }

    /// <summary>Connects to the mail server as this node would with these settings. Its own values win here too.</summary>
    public Task<Trial> TryMailAsync(RingSettings ring, string? to, CancellationToken cancel) =>
        MailTrial.RunAsync(MailOf(ring), settings.Web.LinksBegin, to, cancel);

    /// <summary>Opens the mailbox of these settings from this node.</summary>
    public static async Task<Trial> TryInboxAsync(RingSettings ring, CancellationToken cancel)
    {
        var inbox = OptionalSettings.Of(ring).Inbox;
        var (trial, _) = await ImapConnection.TryAsync(inbox, ImapConnection.Deadline, cancel);
        return trial.Fault is null ? MailSignIn.WillLast(inbox) : trial;
    }

    private MailSettings MailOf(RingSettings ring)
    {
        var (shared, own) = (OptionalSettings.Of(ring).Mail, settings.With(ring).Mail);
        // With another server of its own, or a wrong value, this node says nothing about the ring's server.
        return own.Host == shared.Host || !shared.IsSetUp ? own : shared;
    }

    /// <summary>Its findings refuse no change, because an email can be slow, and an alias can be added later.</summary>
    private async Task<List<TripFinding>> TryTripAsync(RingSettings tried, TimeSpan left, CancellationToken cancel)
    {
        if (tried.ValuesOf(RingSettings.Mail).IsEmpty && tried.ValuesOf(RingSettings.Inbox).IsEmpty)
            return [];
        var ring = keeper.Current.Merge(tried);
        var (mail, inbox) = (MailOf(ring), OptionalSettings.Of(ring).Inbox);
        if (!mail.IsSetUp || !inbox.IsSetUp)
            return [];
        if (left < MailTrip.Patience)
            return [new(TripFinding.Delivery, null, "The servers answered too slowly to test replies and bounces. Test again.")];
        var domain = MailDomain.Of(new() { Mail = mail, Web = { PublicUrl = settings.Web.LinksBegin } });
        return await MailTrip.RunAsync(mail, inbox, domain, MailTrip.Patience, cancel);
    }

    private RingSettings WithMail(RingSettings changed) =>
        keeper.Current.ValuesOf(RingSettings.Mail).IsEmpty
            ? throw new SettingsException("The ring has no mail server for a test email. Set mail:host and mail:from.")
            : new(changed.Groups.Add(RingSettings.Mail, keeper.Current.Groups[RingSettings.Mail]));

    /// <param name="notes">Gets what was tried with success.</param>
    private async Task<Trial> TryAsync(RingSettings changed, SettingsChange change, List<string> notes, CancellationToken cancel)
    {
        var parts = OptionalSettings.Of(changed);
        foreach (var provider in parts.SignIn)
        {
            var callback = $"{settings.Web.LinksBegin}/signin/callback/{provider.Name}";
            // Scripts rely on the command to accept a secret that the provider does not know yet.
            if (await ProviderTrial.RunAsync(provider, change.FromBrowser ? callback : null, cancel) is { Fault: not null } failed)
                return failed;
            notes.Add($"Register {callback} at the provider, and sign in once to try it.");
        }
        if (BackupSettings.In(changed) is { IsSetUp: true } backup)
        {
            if (await TargetTrial.RunAsync(settings, changed, change.FromBrowser, cancel) is { Fault: not null } here)
                return here;
            var path = $"/v1/settings/try-backup?fromBrowser={change.FromBrowser}";
            if (await TryOnOthersAsync(path, changed, cancel, Untested) is { Fault: not null } there)
                return there;
            notes.Add($"Backups can be written to {backup.Place}. Keep the passphrase outside the ring: no restore works without it.");
        }
        if (parts.Inbox.IsSetUp)
        {
            if (await TryInboxAsync(changed, cancel) is { Fault: not null } here)
                return here;
            if (await TryOnOthersAsync("/v1/settings/try-inbox", changed, cancel) is { Fault: not null } there)
                return there;
            notes.Add($"The mailbox of {parts.Inbox.Address} can be read.");
            notes.Add("Emails that arrived before the mailbox was set up stay in its inbox, and are not posted.");
        }
        if (parts.AlertPingUrl is { } url && OptionalSettings.Of(keeper.Current.Merge(changed)) is { IsSilent: false })
        {
            if (await AlertPing.CallAsync(url, cancel) is { } fault)
                return new($"{RingSettings.AlertPingUrl} was called, but {fault}");
            notes.Add($"{RingSettings.AlertPingUrl} has accepted a test call.");
        }
        if (!parts.Mail.IsSetUp)
            return Trial.Passed;
        var to = change.TestTo ?? parts.Mail.From;
        if (await TryMailAsync(changed, to, cancel) is { Fault: not null } own)
            return own;
        notes.Add($"The mail server has accepted a test email to {to}.");
        return await TryOnOthersAsync("/v1/settings/try-mail", changed, cancel);
    }

    /// <summary>Any node can become the sender, and a firewall or a relay can let in only some.</summary>
    /// <param name="unanswered">The result of a member that gives none; null to let it pass.</param>
    private async Task<Trial> TryOnOthersAsync(string path, RingSettings changed, CancellationToken cancel, Trial? unanswered = null)
    {
        var trials = await Task.WhenAll(exchange.Others.Select(member => TryOnAsync(member, path, changed, unanswered, cancel)));
        var faults = Array.FindAll(trials, trial => trial.Fault is not null);
        return faults is [var first, ..] ? new(string.Join(". ", faults.Select(trial => trial.Fault)), first.Cause) : Trial.Passed;
    }

    private async Task<Trial> TryOnAsync(Member member, string path, RingSettings ring, Trial? unanswered, CancellationToken cancel)
    {
        var trial = await client.PostAsync<Trial>(member.Facts.DaemonUrl, path, exchange.Seal(ring), TrialTakes, cancel) ?? unanswered;
        return trial is { Fault: { } fault } ? trial with { Fault = $"On {member.Name}, {fault}" } : Trial.Passed;
    }

    private static OrderedDictionary<string, string?> Shown(RingSettings ring) =>
        new(
            ring.Names()
                .SelectMany(RingSettingName.In)
                .Where(name => ring.ValuesOf(name.Group).ContainsKey(name.Key!))
                .Select(name => KeyValuePair.Create($"{name}", name.IsSecret ? null : ring.ValuesOf(name.Group)[name.Key!]))
        );
}
