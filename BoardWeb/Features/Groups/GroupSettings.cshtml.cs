using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Pages;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Groups;

/// <summary>The settings of a group, for administrators.</summary>
[Needs(nameof(Right.ChangeGroup))]
public sealed class GroupSettingsModel(GroupDirectory groups, GroupWriter writer) : GroupFormPage
{
    public Group Shown { get; private set; } = null!;

    public async Task<IActionResult> OnGetAsync(Guid id, CancellationToken cancel)
    {
        if ((await groups.CurrentAsync(cancel)).Find(id) is not { } group)
            return NotFound();
        Show(Shown = group);
        return Page();
    }

    public Task<IActionResult> OnPostAsync(Guid id, CancellationToken cancel) => SaveAsync(id, Entered, cancel);

    /// <summary>Deletes the group, or restores it.</summary>
    public Task<IActionResult> OnPostDeleteAsync(Guid id, bool deleted, CancellationToken cancel) =>
        SaveAsync(id, new(Deleted: deleted, AllowMoreReaders: AllowMoreReaders), cancel);

    private async Task<IActionResult> SaveAsync(Guid id, GroupBody wanted, CancellationToken cancel)
    {
        var (result, refusal) = await writer.SaveAsync(User, id, wanted, cancel);
        if (result is not null)
            return Written($"{Group.AddressOf(id)}/settings", result, Confirmation.SettingsSaved);
        if (groups.Known.Find(id) is not { } group)
            return NotFound();
        Shown = group;
        Show(group);
        return Refused(refusal!);
    }
}
