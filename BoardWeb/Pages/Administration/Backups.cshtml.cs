using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Ring;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Mvc.RazorPages;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>Shows what a total loss would cost, and sets where backups go. A passphrase is shown only to the session that has
/// just made it.</summary>
[Needs(nameof(Right.ChangeSettings))]
public sealed class BackupsModel(ConsoleClient daemon, BoardDatabase database, AccountReader accounts) : GuardedPage
{
    public const string Address = "/admin/backups";

    private BucketForm? _typed;

    public BackupSettings Stored => BackupSettings.In(Shared);

    /// <summary>Changes with <see cref="Stored"/>.</summary>
    public long Version => Shared.Groups.GetValueOrDefault(RingSettings.Backup)?.Stamp ?? 0;

    /// <summary>What was typed, or else the ring's settings.</summary>
    public BucketForm Fields => _typed ??= BucketForm.Of(Stored.Bucket);

    /// <inheritdoc cref="Fields"/>
    public string? Folder
    {
        get => field ?? (Stored.IsBucket ? null : Stored.Target);
        private set;
    }

    /// <summary>The page shows the forms for a target.</summary>
    public bool IsChoosing { get; private set; }

    /// <summary>Null unless the page shows the sheet.</summary>
    public RecoverySheet? Sheet { get; private set; }

    public async Task OnGetAsync(string? preset, string? change, string? show, CancellationToken cancel)
    {
        if (show == "sheet")
            await ReadSheetAsync(cancel);
        if (BucketPreset.Find(preset) is { } chosen)
            _typed = new() { Preset = chosen.Name, Region = chosen.Region };
        IsChoosing = (preset ?? change) is not null;
    }

    public Task<IActionResult> OnPostBucketAsync(BucketForm typed, CancellationToken cancel)
    {
        _typed = typed;
        typed.Tidy();
        foreach (var fault in typed.Faults(Stored.Bucket))
            AddError(nameof(Fields), fault);
        var values = typed.Values().ToDictionary(value => value.Key.Split(':')[1], value => value.Value);
        values.Remove("bucket");
        values["target"] = BackupSettings.Scheme + typed.Bucket;
        return UseAsync(values, cancel);
    }

    public Task<IActionResult> OnPostFolderAsync(string? folder, CancellationToken cancel)
    {
        Folder = folder?.Trim().TrimEnd('/') ?? "";
        if (!Folder.StartsWith('/'))
            AddError(nameof(Folder), T["Backups.FolderFault"]);
        var values = ((string[])["endpoint", "region", "accessKey", "secretKey"]).ToDictionary(key => key, _ => "");
        values["target"] = Folder;
        return UseAsync(values, cancel);
    }

    /// <param name="version">A form that is sent again must not replace the passphrase that has just been printed.</param>
    public async Task<IActionResult> OnPostPassphraseAsync(string? version, CancellationToken cancel)
    {
        if (!Stored.IsSetUp || version != $"{Version}")
            return Refuse(T["Backups.Outdated"]);
        SkipTest = true;
        return await WithNewSheetAsync([], (SettingKinds.BackupPassphrase, Stored.Place), cancel);
    }

    public async Task<IActionResult> OnPostKeepAsync(string? days, CancellationToken cancel)
    {
        if (!int.TryParse(days, out var number) || number is < 1 or > BackupSettings.MaxKeep)
            return Refuse(T["Backups.DaysFault", BackupSettings.MaxKeep]);
        SkipTest = true;
        return await SetAsync(new() { ["keep"] = $"{number}" }, (SettingKinds.BackupKeep, $"{number}"), cancel);
    }

    public Task<IActionResult> OnPostElsewhereAsync(bool on, CancellationToken cancel)
    {
        SkipTest = true;
        return SetAsync(new() { ["elsewhere"] = on ? "true" : "" }, (SettingKinds.BackupElsewhere, on ? "true" : ""), cancel);
    }

    public Task<IActionResult> OnPostRemoveAsync(CancellationToken cancel) =>
        RemoveAsync(RingSettings.Backup, (SettingKinds.BackupTarget, ""), cancel);

    public Task<IActionResult> OnPostCheckAsync(string? passphrase, CancellationToken cancel) =>
        AskAsync(
            async () => await daemon.CheckSheetAsync(new(passphrase, Me!.Value), cancel) is { Fault: null } ? null : T["Backups.Wrong"],
            Confirmation.SheetChecked
        );

    public Task<IActionResult> OnPostNowAsync(CancellationToken cancel) =>
        AskAsync(
            async () =>
                await daemon.BackUpAsync(cancel) switch
                {
                    { Begun: true } => null,
                    { TooMany: true } => T["Backups.TooMany"],
                    _ => T["Backups.NotReady"],
                },
            Confirmation.BackupBegun
        );

    /// <summary>It is read last, because a test of a target takes long.</summary>
    public async Task<BackupState> StateAsync(CancellationToken cancel)
    {
        try
        {
            return new(await daemon.RingAsync(cancel), Shared);
        }
        catch (RingDaemonException)
        {
            return new(null, Shared);
        }
    }

    /// <summary>Who has shown that they have the current sheet, and when; null if nobody has.</summary>
    public async Task<(string Name, DateTimeOffset At)?> ConfirmedAsync(CancellationToken cancel) =>
        SheetConfirmation.In(Shared) is var (id, at) && await accounts.FindAsync(id, cancel) is { IsClosed: false } account
            ? (account.Name, at)
            : null;

    /// <summary>Another place gets another passphrase, so that its sheet is complete and opens nothing else.</summary>
    private async Task<IActionResult> UseAsync(Dictionary<string, string> values, CancellationToken cancel)
    {
        SkipTest = false; // only the test keeps backups out of other folders
        var place = new BackupSettings(values).Place;
        var logged = (SettingKinds.BackupTarget, place);
        var answer = await (place == Stored.Place ? SetAsync(values, logged, cancel) : WithNewSheetAsync(values, logged, cancel));
        IsChoosing = !ModelState.IsValid;
        return answer;
    }

    private async Task<IActionResult> WithNewSheetAsync(
        Dictionary<string, string> values,
        (string, string) logged,
        CancellationToken cancel
    )
    {
        var replacesOne = Stored.IsSetUp;
        var passphrase = values["passphrase"] = BackupSettings.NewPassphrase();
        var answer = await SetAsync(values, logged, cancel);
        if (!ModelState.IsValid)
            return answer;
        new SheetCookie(replacesOne, Notices).Write(HttpContext, passphrase);
        return LocalRedirect($"{Address}?show=sheet");
    }

    private async Task ReadSheetAsync(CancellationToken cancel)
    {
        if (!Stored.IsSetUp || SheetConfirmation.In(Shared) is not null || SheetCookie.Read(HttpContext, Stored.Passphrase) is not { } made)
        {
            Notices.Add(T["Backups.SheetGone"]);
            return;
        }
        Notices.AddRange(made.Notices);
        Sheet = new(Stored, await database.ReadAsync(RingId.On, cancel) ?? Guid.Empty, made.ReplacesOne);
    }

    private Task<IActionResult> SetAsync(Dictionary<string, string> values, (string, string) logged, CancellationToken cancel)
    {
        var change = new SettingsChange(values.ToDictionary(value => $"{RingSettings.Backup}:{value.Key}", value => value.Value));
        return ChangeAsync(RingSettings.Backup, change, logged, Confirmation.SettingsSaved, cancel);
    }

    /// <param name="call">Returns why the daemon has refused; null if it has not.</param>
    private async Task<IActionResult> AskAsync(Func<Task<string?>> call, Confirmation done)
    {
        try
        {
            return await call() is { } refusal ? Refuse(refusal) : RedirectAfter(Request.Path, done);
        }
        catch (RingDaemonException)
        {
            return Refuse(T["Overview.NoStateHint"], StatusCodes.Status503ServiceUnavailable);
        }
    }

    private PageResult Refuse(string why, int status = StatusCodes.Status422UnprocessableEntity)
    {
        AddError(nameof(Stored), why);
        return FormWithErrors(status);
    }
}
