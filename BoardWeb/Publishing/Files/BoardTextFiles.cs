using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Settings;
using Connect.Node.Files;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>Checks that the readers of a text of the board can see its files. Its author would not notice a missing one, because
/// administrators see more.</summary>
public sealed class BoardTextFiles(VisibleFiles files, FileReader stored, BoardSettingsReader settings)
{
    /// <summary>A member who owns no file, is in no group, and is named by no channel.</summary>
    private static readonly ClaimsPrincipal AnyMember = new(
        new ClaimsIdentity([new Claim(ClaimTypes.NameIdentifier, Guid.NewGuid().ToString("N"))], "board")
    );

    /// <summary>The error that names the first file which some readers cannot see; null if there is none.</summary>
    /// <param name="publisher">The account whose files this text makes public; null if it gives no file readers.</param>
    /// <param name="saved">The text that this one replaces. Its files are not checked again.</param>
    public async Task<string?> FaultAsync(
        string text,
        PageReaders readers,
        CancellationToken cancel,
        Guid? publisher = null,
        string saved = ""
    )
    {
        var (board, named) = (settings.Current, FileAddress.In(text, int.MaxValue).Except(FileAddress.In(saved, int.MaxValue)).ToList());
        var hasGuests = readers == PageReaders.Everybody || (readers == PageReaders.Board && !board.Entry.MembersOnly);
        var published = (publisher is null ? [] : await stored.FindAsync(named, cancel)).Where(file => file.AuthorId == publisher);
        foreach (var id in named.Except(published.Select(file => file.Id)))
        {
            var isSeen =
                await files.FindAsync(id, hasGuests ? Identity.Guest : AnyMember, cancel) is { IsHidden: false } file
                && (!hasGuests || !board.Entry.MembersOnly || board.Look.IsPublic(Uri.UnescapeDataString(file.ShownAddress)));
            if (!isSeen)
                return T["Front.HiddenFile", $"/f/{id}"];
        }
        return null;
    }
}
