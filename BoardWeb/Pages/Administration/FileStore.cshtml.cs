using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Decisions;
using Connect.Node.Files;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>Sets, tests and removes the bucket for files.</summary>
[Needs(nameof(Right.StoreFiles))]
public sealed class FileStoreModel : GuardedPage
{
    private BucketForm? _typed;

    /// <summary>What was typed, or else the ring's settings.</summary>
    public BucketForm Fields => _typed ??= BucketForm.Of(Stored);

    public bool IsStored => Stored.IsSetUp;

    /// <summary>This node uses a bucket from its own settings.</summary>
    public bool IsOverridden => Settings.Files.IsSetUp && Settings.Files.Place() != Stored.Place();

    private FileSettings Stored => OptionalSettings.Of(Shared).Files;

    public string MoveCommand(string store) => RingCommands.Of(Settings).Verb($"files move {store}");

    public void OnGet(string? preset)
    {
        if (BucketPreset.Find(preset) is { } chosen)
            _typed = new() { Preset = chosen.Name, Region = chosen.Region };
    }

    public Task<IActionResult> OnPostSetAsync(BucketForm typed, CancellationToken cancel)
    {
        _typed = typed;
        typed.Tidy();
        foreach (var fault in typed.Faults(Stored))
            AddError(nameof(Fields), fault);
        SkipTest = false; // only the test shows that the bucket is private
        var logged = (SettingKinds.FileStore, typed.Place());
        return ChangeAsync(RingSettings.Files, new(typed.Values()), logged, Confirmation.SettingsSaved, cancel);
    }

    public Task<IActionResult> OnPostTestAsync(CancellationToken cancel)
    {
        if (!IsStored)
            AddError(nameof(Fields), T["Bucket.None"]);
        return TestAsync(new(new Dictionary<string, string> { ["files:bucket"] = Stored.Bucket }), T["Bucket.Tested"], cancel);
    }

    public Task<IActionResult> OnPostRemoveAsync(CancellationToken cancel) =>
        RemoveAsync(RingSettings.Files, (SettingKinds.FileStore, ""), cancel);

    protected override IEnumerable<string> WarningsIn(SettingsReport report) =>
        report.Checked.Contains(Bucket.VersionsStay) ? [T["Bucket.VersionsStay"]] : [];
}
