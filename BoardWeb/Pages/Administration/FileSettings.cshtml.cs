using System.Globalization;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Pages.Forum;
using Connect.BoardWeb.Pages.Frame;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Files;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>The sizes, types and quotas of uploads, and what uses the space. For administrators.</summary>
[Needs(nameof(Right.ChangeSettings))]
public sealed class FileSettingsModel(
    BoardSettingsReader settings,
    FileQuotas quotas,
    FileSpace space,
    FileReader files,
    DecisionWriter decisions,
    WriteBatcher writes
) : BoardPage
{
    public const string Address = "/admin/files";

    /// <summary>The property that a form sets.</summary>
    [BindProperty]
    public string? Setting { get; set; }

    [BindProperty]
    public string? Value { get; set; }

    /// <summary>Whose files are listed; null for those of everybody.</summary>
    [FromQuery]
    public Guid? Person { get; set; }

    public FileLimits Limits => quotas.Limits;

    public IReadOnlyList<SpaceOfType> ByType { get; private set; } = [];

    public IReadOnlyList<SpaceOfPerson> ByPerson { get; private set; } = [];

    public IReadOnlyList<LargeFile> Largest { get; private set; } = [];

    public SpaceUse Unfinished { get; private set; }

    /// <summary>Why <see cref="Value"/> was refused; null if it was not.</summary>
    public string? Fault { get; private set; }

    public static string TitleOf(FileGroup? group) =>
        group switch
        {
            FileGroup.Pictures => T["Space.Pictures"],
            FileGroup.Video => T["Space.Video"],
            FileGroup.Sound => T["Space.Sound"],
            FileGroup.Documents => T["Space.Documents"],
            _ => T["Space.Others"],
        };

    /// <summary>The title of the group of a media type.</summary>
    public static string GroupOf(string type) => TitleOf(FileLimits.GroupOf(FileKind.Named(type) ?? FileKind.Other));

    public async Task OnGetAsync(CancellationToken cancel)
    {
        await settings.ReadAsync(cancel);
        ByType = await space.ByTypeAsync(cancel);
        ByPerson = await space.ByPersonAsync(cancel);
        Largest = await space.LargestAsync(Person, cancel);
        Unfinished = await space.UnfinishedAsync(cancel);
    }

    /// <summary>Sets a size or the further endings. An empty value brings the default back.</summary>
    public async Task<IActionResult> OnPostAsync(CancellationToken cancel)
    {
        await settings.ReadAsync(cancel);
        var (chosen, typed) = (Limits.Chosen, Value?.Trim() ?? "");
        (string Current, string Wanted, string? Fault)? change = Setting switch
        {
            FileChoices.LargestProperty => SizeOf(chosen.Largest, typed, (int)(Limits.OfStore >> 20)),
            FileChoices.PerDayProperty => SizeOf(chosen.PerDay, typed, FileChoices.MaxSize),
            FileChoices.TotalProperty => SizeOf(chosen.Total, typed, FileChoices.MaxSize),
            FileChoices.EndingsProperty => EndingsOf(chosen.Endings, FileChoices.EndingsIn(typed)),
            _ => null,
        };
        if (change is null)
            return BadRequest();
        var (current, wanted, fault) = change.Value;
        if (fault is null)
            return await SaveAsync(DecisionWriter.Text(BoardSettings.Subject, Setting!, current, wanted), cancel);
        Fault = fault;
        await OnGetAsync(cancel);
        return FormWithErrors();
    }

    public async Task<IActionResult> OnPostTypeAsync([FromForm] FileGroup? group, [FromForm] bool allowed, CancellationToken cancel)
    {
        if (group is not { } known || !Enum.IsDefined(known))
            return BadRequest();
        await settings.ReadAsync(cancel);
        var change = new Change(BoardSettings.Subject, FileChoices.PropertyOf(known), allowed ? "" : DecisionProperty.Yes);
        return await SaveAsync(Limits.Chosen.Refused.Contains(known) == allowed ? [change] : [], cancel);
    }

    public async Task<IActionResult> OnPostEraseAsync([FromForm] Guid contentId, CancellationToken cancel)
    {
        if (await space.FindAsync(contentId, cancel) is not { } file)
            return NotFound();
        if (!IsConfirmed)
        {
            var author = file.Author ?? T["Space.UnnamedUploader"];
            var effect = T["Space.EraseEffect", file.Name ?? T["Space.Unused"], author, FilesModel.Size(file.Bytes)];
            return Ask(new Question(T["Space.EraseQuestion"], effect, T["ErasePermanently"]));
        }
        var (by, reason) = (Me!.Value, T["Space.EraseReason"]);
        Guid[] erased = [file.Id, .. (await files.TwinsAsync([file.Id], cancel)).Select(twin => twin.Id)];
        var result = await writes.WriteAsync(new(next => [.. erased.SelectMany(id => PostErasure.OfFile(next, id, by, reason))]));
        return Written(Person is null ? Address : $"{Address}?person={Person}", result, Confirmation.FileErased);
    }

    private static (string Current, string Wanted, string? Fault) SizeOf(int? current, string typed, int most)
    {
        var size = FileChoices.SizeIn(typed);
        return (TextOf(current), TextOf(size), typed.Length == 0 || size <= most ? null : T["Space.SizeFault", most]);

        static string TextOf(int? megabytes) => megabytes?.ToString(CultureInfo.InvariantCulture) ?? "";
    }

    private static (string Current, string Wanted, string? Fault) EndingsOf(IReadOnlyList<string> current, List<string> endings)
    {
        var wanted = string.Join(' ', endings);
        var fault = wanted.Length > FileChoices.MaxEndings ? T["Space.TooManyEndings", FileChoices.MaxEndings] : null;
        if (endings.Find(ending => !FileChoices.IsEnding(ending)) is { } wrong)
            fault = T["Space.EndingFault", wrong, FileChoices.MaxEnding];
        return (string.Join(' ', current), wanted, fault);
    }

    private async Task<IActionResult> SaveAsync(Change[] changes, CancellationToken cancel)
    {
        var result = await decisions.DecideAsync(User, null, changes);
        await settings.ReadAsync(cancel);
        return Written(Address, result, changes.Length == 0 ? null : Confirmation.SettingsSaved);
    }
}
