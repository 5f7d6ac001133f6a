using System.Security.Claims;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Files;
using Microsoft.AspNetCore.Mvc.ModelBinding;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>
/// Saves the files in a form and adds links to them to its text. If the form has another error, the files stay saved, and the text that is
/// shown again contains the links.
/// </summary>
public sealed class FormFiles(FileStorage storage)
{
    /// <summary>The name of the form field.</summary>
    public const string Field = "Files";

    /// <summary>Returns the text with links to the saved files at its end.</summary>
    /// <param name="text">The text from the form.</param>
    /// <param name="files">The uploaded files; can be null or empty.</param>
    /// <param name="user">The owner of the files.</param>
    /// <param name="faults">Receives the errors of refused files.</param>
    /// <param name="cancel">Cancels the upload.</param>
    public async Task<string?> AddAsync(
        string? text,
        IReadOnlyList<IFormFile>? files,
        ClaimsPrincipal user,
        ModelStateDictionary faults,
        CancellationToken cancel
    )
    {
        if (await SaveAsync(files, user, faults, cancel) is not [_, ..] saved)
            return text;
        var links = string.Join("\n\n", saved.Select(file => file.Markdown));
        return string.IsNullOrWhiteSpace(text) ? links : $"{text.TrimEnd()}\n\n{links}";
    }

    /// <summary>As <see cref="AddAsync"/>, but returns the saved files.</summary>
    public async Task<List<StoredFile>> SaveAsync(
        IReadOnlyList<IFormFile>? files,
        ClaimsPrincipal user,
        ModelStateDictionary faults,
        CancellationToken cancel
    )
    {
        if (files?.Count > FileRules.MaxInForm)
        {
            faults.AddModelError(Field, T["TooManyFiles", files.Count, FileRules.MaxInForm]);
            return [];
        }
        List<StoredFile> saved = [];
        var count = WriteProgress.Count(files?.Count ?? 0);
        foreach (var file in files ?? [])
        {
            if (await StoreAsync(file, user, cancel) is var stored && stored.File is { } kept)
            {
                saved.Add(kept);
                count.Add();
            }
            else
            {
                faults.AddModelError(Field, $"{FileRules.Name(file.FileName, FileKind.Text)[..^4]}: {stored.Fault}");
            }
        }
        return saved;
    }

    private async Task<UploadResult> StoreAsync(IFormFile file, ClaimsPrincipal user, CancellationToken cancel)
    {
        try
        {
            await using var stream = file.OpenReadStream();
            return await storage.StoreStreamAsync(file.FileName, stream, user, cancel);
        }
        catch (BucketException)
        {
            return UploadResult.Refused(StatusCodes.Status503ServiceUnavailable, T["Store.Down"]);
        }
    }
}
