using Connect.BoardWeb.Api;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Documents;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Pages;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Web;
using Connect.Node.Database;
using Microsoft.AspNetCore.Mvc;

namespace Connect.BoardWeb.Features.Galleries;

/// <summary>The pictures of a gallery in a grid, and the form that adds some.</summary>
[TakesFiles]
public sealed class GalleryModel(ChannelReader channels, GalleryOrder pictures, GalleryUploads uploads) : BoardPage
{
    /// <summary>The number of files that one request saves, so that it ends before the load balancer gives up. The script sends each file
    /// in a request of its own.</summary>
    public const int MaxFiles = 30;

    public ChannelView Channel { get; private set; } = null!;

    public IReadOnlyList<Picture> Pictures { get; private set; } = [];

    public string? Next { get; private set; }

    public bool IsLaterPage { get; private set; }

    /// <summary>The number of pictures that the form has saved.</summary>
    public int Saved { get; private set; }

    /// <summary>The files that were not saved, and why. The name is empty if there is no file.</summary>
    public List<(string Name, string Reason)> Faults { get; } = [];

    /// <summary>Null if there is nothing to ask.</summary>
    public Replacement? Question { get; private set; }

    public bool MayAdd => Me is not null && ContributionRules.WhyClosed(User, Channel) is null;

    public bool AsksAboutOwnPicture => Question?.Old.File.AuthorId == Me;

    /// <summary>Empty for the names of the files.</summary>
    [BindProperty]
    public string? Key { get; set; }

    public async Task OnGetAsync(string? after, int saved, CancellationToken cancel)
    {
        (IsLaterPage, Saved) = (after is not null, saved);
        (Pictures, Next) = await pictures.PageAsync(Channel, after, cancel);
    }

    /// <param name="oneOfSeveral">From the script, which sends further files and needs no page after a success.</param>
    public async Task<IActionResult> OnPostAsync(bool oneOfSeveral, CancellationToken cancel)
    {
        if (ContributionRules.WhyClosed(User, Channel) is { } closed)
            return ErrorPage(closed);
        var files = Request.HasFormContentType ? Request.Form.Files.GetFiles("File") : [];
        if (files.Count > 1)
            return await AddAllAsync(files, cancel);
        var file = files.Count == 1 ? files[0] : null;
        var sent = await ReadAsync(file, cancel);
        var upload =
            oneOfSeveral || string.IsNullOrWhiteSpace(Key)
                ? await uploads.AddAsync(User, Channel, sent, cancel)
                : await uploads.AddOrAskAsync(User, Channel, sent, cancel);
        if (!oneOfSeveral || upload.Result is not { } result)
            return await AnswerAsync(upload, file?.FileName ?? "", cancel);
        Remember(result);
        return StatusCode(result.Satisfied ? StatusCodes.Status204NoContent : StatusCodes.Status202Accepted);
    }

    /// <summary>The answer to <see cref="Question"/>.</summary>
    /// <param name="replaced">Null keeps both pictures.</param>
    public async Task<IActionResult> OnPostReplaceAsync(Guid stored, Guid? replaced, CancellationToken cancel)
    {
        return ContributionRules.WhyClosed(User, Channel) is { } closed
            ? ErrorPage(closed)
            : await AnswerAsync(await uploads.AnswerAsync(User, Channel, Key ?? "", stored, replaced, cancel), "", cancel);
    }

    protected override async Task<bool> FindAsync(CancellationToken cancel) =>
        (Channel = (await channels.FindAsync(GalleriesFeature.Kind, Route("slug"), User, cancel))!) is not null;

    private async Task<PictureUpload> ReadAsync(IFormFile? file, CancellationToken cancel)
    {
        await using var stream = file?.OpenReadStream() ?? Stream.Null;
        var key = string.IsNullOrWhiteSpace(Key) ? PictureKeys.OfFile(file?.FileName) : Key.Trim();
        return new(key, file?.FileName, await FileEndpoints.ReadAsync(stream, cancel));
    }

    private async Task<IActionResult> AnswerAsync(FormUpload upload, string name, CancellationToken cancel)
    {
        if (upload.Result is { } result)
            return Written(Picture.AddressOf(Channel, upload.Key), result);
        Question = upload.Question;
        if (upload.Refusal is { } refusal)
        {
            Faults.Add((name, refusal.Reason));
            refusal.SetRetryAfter(Response);
        }
        return await FormAsync(upload.Refusal?.Status ?? StatusCodes.Status409Conflict, cancel);
    }

    private async Task<IActionResult> AddAllAsync(IReadOnlyList<IFormFile> files, CancellationToken cancel)
    {
        var (last, status) = ((WriteResult?)null, StatusCodes.Status422UnprocessableEntity);
        foreach (var file in files.Take(MaxFiles))
        {
            var upload = await TryAddAsync(file, cancel);
            (last, Saved) = upload.Result is null ? (last, Saved) : (upload.Result, Saved + 1);
            if (upload.Refusal is not { } refusal)
                continue;
            Faults.Add((file.FileName, refusal.Reason));
            status = refusal.Status;
        }
        Faults.AddRange(files.Skip(MaxFiles).Select(file => (file.FileName, T["Gallery.TooMany", MaxFiles])));
        if (last is null)
            return await FormAsync(status, cancel);
        if (Faults.Count == 0)
            return Written($"{Channel.KindAddress}?saved={Saved}", last);
        Remember(last);
        ViewData["Pending"] = !last.Satisfied;
        // Only a request that succeeds counts for the daily bytes of its sender.
        return await FormAsync(StatusCodes.Status200OK, cancel);
    }

    private async Task<FormUpload> TryAddAsync(IFormFile file, CancellationToken cancel)
    {
        try
        {
            return await uploads.AddAsync(User, Channel, await ReadAsync(file, cancel), cancel);
        }
        catch (DatabaseUnavailableException e)
        {
            return new("", null, new(ErrorResponses.StatusOf(e), ErrorResponses.DetailOf(e)!));
        }
    }

    private async Task<IActionResult> FormAsync(int status, CancellationToken cancel)
    {
        (Pictures, Next) = await pictures.PageAsync(Channel, null, cancel);
        return FormWithErrors(status);
    }
}
