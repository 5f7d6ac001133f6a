using Connect.Importers.Forums;
using Connect.Importers.Markup;
using Connect.Importers.Moving.Newer;
using Connect.Importers.Transfer;
using Connect.Node.Decisions;
using Connect.Node.Files;

namespace Connect.Importers.Moving;

/// <summary>The attachments and avatars of a forum. Each post gets a file of its own, because the board shows a file to the readers of the
/// posts of its owner, and erases it with them.</summary>
internal sealed class MovedFiles(FileQueue queue, IEnumerable<OldChannel> channels, MoveTally tally)
{
    /// <summary>The length of the name of a file that is left out, in characters.</summary>
    private const int MaxName = 200;

    /// <summary>The number of missing files that the report names.</summary>
    private const int MaxMissing = 5;

    /// <summary>By the keys of channels, a text that is the same only for the same readers.</summary>
    private readonly Dictionary<string, string> _readers = channels.ToDictionary(
        channel => channel.Key,
        channel => channel.Readers is { Level: not OldLevel.Named, Except.Count: 0 } all ? $"{all.Level}" : $"channel {channel.Key}"
    );

    /// <summary>The number of files that the forum kept in its folder, as far as <see cref="LookFor"/> has seen them.</summary>
    public int Wanted { get; private set; }

    public bool IsAnyFound { get; private set; }

    /// <summary>The decision that makes a file the avatar of an account.</summary>
    public static MovedObject Choice(Guid account, ImportedFile file) =>
        MovedObject.Decision(account, ProfileKinds.Avatar, FileAddress.To(file.Id, file.Name), account);

    /// <summary>Call it in the order in which the files will be converted.</summary>
    /// <param name="channel">The key of the channel whose readers could all see its post; null if there is none.</param>
    public void LookFor(OwnedFile file, string? channel = null)
    {
        var readers = _readers.GetValueOrDefault(channel ?? "") ?? $"{file.Owner}";
        queue.Plan(file with { Readers = file.IsAvatar ? "avatars" : readers });
        if (file.Old.Url is not null)
            return;
        Wanted++;
        using var stream = IsAnyFound ? null : queue.Open(file.Old).Stream;
        IsAnyFound |= stream is not null;
    }

    /// <param name="inReport">What the report calls it if it is missing.</param>
    /// <returns>The Markdown for the post, and the objects that must come before it; none if the file is only named.</returns>
    public (string Markdown, IEnumerable<MovedObject> Objects) Attachment(Guid post, Guid topic, Guid author, OldFile old, string inReport)
    {
        if (Store(new(post, old, IsAvatar: false), author, inReport) is not ({ } file, var shape))
        {
            var name = OldText.Escaped(OldText.Line(old.Name, MaxName, "file"));
            return (LinkOf(old) is { } link ? $"[{name}]({LinkTargets.Encoded(link)})" : $@"\[attachment: {name}\]", []);
        }
        var own = new MovedObject("file", file.Id, $"{post:N}/{old.Key}", new() { ["author"] = author }) { Old = old, Shape = shape };
        // The board has it. The comparison only needs to see that the dump has it too.
        if (file.Fields is not { } fields)
            return (file.Markdown, [own]);
        var use = MovedObject.About(
            file.Id,
            "file-use",
            null,
            new()
            {
                ["file"] = file.Id,
                ["topic"] = topic,
                ["author"] = author,
            }
        );
        return (file.Markdown, [use, own with { Fields = fields, Contents = file.Contents }]);
    }

    public IEnumerable<MovedObject> Avatar(Guid account, string key, OldFile old) =>
        Store(new(account, old, IsAvatar: true), account, $"the avatar of account {key}").File switch
        {
            null => [],
            { Fields: { } fields } file =>
            [
                new("file", file.Id, $"{account:N}/{old.Key}", fields) { Contents = file.Contents },
                Choice(account, file),
            ],
            var stored => [Choice(account, stored)],
        };

    private static string? LinkOf(OldFile file) =>
        file.Url is { } url
        && Uri.TryCreate(url.StartsWith("//", StringComparison.Ordinal) ? $"https:{url}" : url, UriKind.Absolute, out var uri)
        && uri.Scheme is "http" or "https"
            ? uri.AbsoluteUri
            : null;

    /// <summary>Counts the file. Null if it is left out, and in the dry run of a first import.</summary>
    private (ImportedFile? File, long Shape) Store(OwnedFile owned, Guid author, string inReport)
    {
        var loaded = queue.Take(owned);
        var (file, fault, shape) = (loaded.Stored, loaded.Fault, 0L);
        if (loaded.Content is var (id, original))
        {
            var drawn = loaded.Encoding?.GetAwaiter().GetResult();
            (file, fault) = ImportedFile.Of(id, author, owned.Name, original, drawn);
            tally.ConvertedPictures += drawn is null ? 0 : 1;
            shape = drawn?.Picture is { } picture ? StoredFiles.ShapeOf(picture, original.Hash) : 0;
        }
        if (fault == FileTerms.OtherType && Path.GetExtension(owned.Name).TrimStart('.') is { Length: > 0 and <= FileRules.MaxEnding } end)
            tally.OtherEndings.Add(end.ToLowerInvariant());
        if (fault == FileQueue.NotFound && tally.MissingFiles.Count < MaxMissing)
            tally.MissingFiles.Add(inReport);
        if (fault is null)
            tally.Import(OldKind.File);
        else
            tally.LeaveOut(OldKind.File, fault);
        return (file, shape);
    }
}
