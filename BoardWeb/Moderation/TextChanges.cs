using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Languages;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Moderation;

/// <summary>Saves the texts and languages of administrators. Each text is a row, so changes on both sides of a partition stay. A decision
/// puts the change into the log, and has no other effect.</summary>
public sealed class TextChanges(BoardLanguages languages, BoardSettingsReader settings, DecisionWriter decisions)
{
    /// <summary>The properties of these decisions. Their value is the tag, and for one text also its key.</summary>
    public const string Changed = AppearanceKinds.TextChanged,
        Restored = AppearanceKinds.TextRestored,
        Uploaded = AppearanceKinds.TextsUploaded,
        Removed = AppearanceKinds.TextsRemoved,
        Returned = AppearanceKinds.TextsReturned;

    /// <param name="body">From <see cref="TextRules.Check"/>; empty puts the text back.</param>
    public Task<WriteResult> ChangeAsync(ClaimsPrincipal by, string tag, OriginalText text, string body)
    {
        var property = body.Length == 0 || IsOriginal(tag, text.Key, body) ? Restored : Changed;
        return SaveAsync(by, tag, property, $"{tag} {text.Key}", _ => [KeyValuePair.Create(text.Key, body)]);
    }

    /// <param name="upload">It must have no faults.</param>
    public Task<WriteResult> UploadAsync(ClaimsPrincipal by, PoUpload upload) =>
        upload.Faults.Count == 0
            ? SaveAsync(by, upload.Tag, Uploaded, upload.Tag, _ => upload.Bodies)
            : throw new ArgumentException("The file has faults.", nameof(upload));

    /// <summary>Removes an added language, or puts back all texts of a language of the release.</summary>
    public Task<WriteResult> RemoveAsync(ClaimsPrincipal by, string tag) =>
        SaveAsync(by, tag, Removed, tag, stored => stored.Keys.Select(key => KeyValuePair.Create(key, "")));

    /// <param name="earlier">Texts that were stored before, by key; empty for those that were not.</param>
    public Task<WriteResult> ReturnAsync(ClaimsPrincipal by, string tag, IReadOnlyDictionary<string, string> earlier) =>
        SaveAsync(by, tag, Returned, tag, _ => earlier);

    /// <summary>Such a text is not stored, so that it follows the corrections of later releases.</summary>
    private static bool IsOriginal(string tag, string key, string body) =>
        OriginalText.Named(key) is { } text && Language.Named(tag)?.Shown(text).SequenceEqual(body.Split(Wording.FormSeparator)) == true;

    private async Task<WriteResult> SaveAsync(
        ClaimsPrincipal by,
        string tag,
        string property,
        string value,
        Func<Dictionary<string, string>, IEnumerable<KeyValuePair<string, string>>> wanted
    )
    {
        var (author, stored) = (Identity.AccountOf(by)!.Value, await languages.StoredAsync(tag, CancellationToken.None));
        var texts = wanted(stored)
            .Select(text => (text.Key, Body: IsOriginal(tag, text.Key, text.Value) ? "" : text.Value))
            .Where(text => text.Body != stored.GetValueOrDefault(text.Key, ""))
            .ToList();
        Change[] logged = texts.Count == 0 ? [] : [new(BoardSettings.Subject, property, value)];
        var result = await decisions.DecideAsync(by, null, logged, next =>
            texts.Select(text => new NewRow(next(), CoreTables.BoardText, [tag, text.Key, text.Body, author]))
        );
        await settings.ReadAsync(CancellationToken.None);
        return result;
    }
}
