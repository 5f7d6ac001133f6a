using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>The details of a file, with the actions that the user can take.</summary>
public sealed class FileModel(VisibleFiles files, DecisionWriter decisionWriter, LastWrite lastWrite) : BoardPage(lastWrite)
{
    public new StoredFile File { get; private set; } = null!;

    [BindProperty]
    public string? Reason { get; set; }

    public bool IsMine => Me == File.AuthorId;

    public bool MaySee => FilePermissions.MaySee(File, User);

    public bool MayDelete => FilePermissions.MayDelete(File, User);

    public bool MayRestore => FilePermissions.MayRestore(File, User);

    public async Task<IActionResult> OnGetAsync(Guid id, CancellationToken cancel) => await LoadAsync(id, cancel) ? Page() : NotFound();

    public Task<IActionResult> OnPostDeleteAsync(Guid id, CancellationToken cancel) => HideAsync(id, true, cancel);

    public Task<IActionResult> OnPostRestoreAsync(Guid id, CancellationToken cancel) => HideAsync(id, false, cancel);

    private async Task<IActionResult> HideAsync(Guid id, bool hidden, CancellationToken cancel)
    {
        if (Me is null)
            return Challenge();
        if (!await LoadAsync(id, cancel))
            return NotFound();
        if (File.IsHidden == hidden)
            return LocalRedirect(Here);
        if (!(hidden ? MayDelete : MayRestore))
            return Refused();
        if (PostRules.Reason(Reason) is { } reason)
        {
            ModelState.AddModelError(nameof(Reason), reason);
            return FormWithErrors();
        }
        return Written(Here, await decisionWriter.DecideAsync(User, Reason, [FilePermissions.Hide(File, hidden)]));
    }

    private async Task<bool> LoadAsync(Guid id, CancellationToken cancel)
    {
        if (await files.FindAsync(id, User, cancel) is not { } file || !FilePermissions.MaySeeDetails(file, User))
            return false;
        File = file;
        return true;
    }

    private string Here => $"/f/{File.Id}";
}
