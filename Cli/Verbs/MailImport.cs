using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Connect.Importers.Lists;
using Connect.Importers.Moving;
using Connect.Importers.Transfer;
using Connect.Node;
using Connect.Node.Decisions;
using Connect.Node.Ring;

namespace Connect.Cli.Verbs;

/// <summary>The part of <c>import</c> for mail archives: their channel, and what the report says about their files.</summary>
internal sealed partial class MailImport
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(10);

    private readonly MailFiles _files;
    private readonly string _slug;
    private readonly bool _opens;
    private MboxSource? _source;

    /// <param name="opens">Everybody can read a new channel. Otherwise it is for moderators: no archive says whether it was public.</param>
    /// <exception cref="UsageException">The channel is missing, or the folder has no emails.</exception>
    public MailImport(string path, string? slug, bool opens)
    {
        _opens = opens;
        _files = MailFiles.At(path);
        _slug =
            slug is not null && Slug().IsMatch(slug)
                ? slug
                : throw new UsageException("An mbox import needs a channel: --channel SLUG (1 to 64 characters: a-z, 0-9 and '-').");
    }

    public JsonArray Skipped => [.. _files.Skipped.Take(ImportReport.MaxRemarks).Select(name => (JsonNode)name)];

    /// <summary>Where the channel gets its readers; null unless it is for moderators.</summary>
    public string? OpeningPage { get; private set; }

    /// <summary>Creates the channel if it does not exist, except in a dry run.</summary>
    public async Task<IArchiveSource> SourceAsync(BoardClient client, string url, string token, bool dry, CancellationToken cancel)
    {
        var board = new DaemonClient(url, token) { IsBoard = true };
        var channels = await board.GetAsync("/api/v1/channels", cancel, Deadline);
        var terms = await client.FileStoreAsync(cancel);
        var found = channels["items"]?.AsArray().FirstOrDefault(c => c is not null && PresentBoard.SlugsOf(c).Contains(_slug));
        var audience = (string?)found?["audience"] ?? (_opens ? AudienceValues.Everybody : AudienceValues.Moderators);
        OpeningPage = audience == AudienceValues.Moderators ? $"{url.TrimEnd('/')}/c/{_slug}/settings" : null;
        if (found is not null)
        {
            var imported = await ImportedAsync(client, cancel);
            var id = (Guid)found["id"]!;
            return _source = new(_files, id, DateTimeOffset.UtcNow, imported) { FileTerms = terms };
        }
        var wanted = new JsonObject
        {
            ["slug"] = _slug,
            ["title"] = _slug,
            ["audience"] = audience,
        };
        var channel = dry ? Guid.CreateVersion7() : (Guid)(await board.PostAsync("/api/v1/channels", wanted, cancel))["id"]!;
        return _source = new(_files, channel, DateTimeOffset.UtcNow) { FileTerms = terms };
    }

    public void Write(TextWriter output)
    {
        if (_source is { Existing: > 0 })
            output.WriteLine($"{_source.Existing:N0} emails were in the channel already. Their posts keep their text, author and topic.");
        if (_files.Skipped.Count > 0)
            output.WriteLine($"{_files.Skipped.Count:N0} other files and folders were not read: {_files.SkippedNames}");
    }

    public string PlaceOf(Remark remark)
    {
        var (file, offset) = _files.Locate(remark.Offset);
        return file is null ? $"at byte {offset}" : $"{file}, at byte {offset}";
    }

    public JsonObject Json(Remark remark)
    {
        var (file, offset) = _files.Locate(remark.Offset);
        var json = new JsonObject { ["offset"] = offset, ["why"] = remark.Why };
        if (file is not null)
            json["file"] = file;
        return json;
    }

    private async Task<Dictionary<Guid, ImportedPost>> ImportedAsync(BoardClient board, CancellationToken cancel)
    {
        var posts = new Dictionary<Guid, ImportedPost>();
        for (var after = Guid.Empty.ToString(); after is not null; )
        {
            var page = await board.ReadAsync($"/api/v1/channels/{_slug}/imported-posts?after={after}", cancel);
            foreach (var post in page["items"]!.AsArray())
            {
                var id = (Guid)post!["id"]!;
                posts[id] = new(id, (Guid)post["topic"]!, (Guid)post["author"]!, (int?)post["namedFiles"] ?? 0);
            }
            after = (string?)page["next"];
        }
        return posts;
    }

    [GeneratedRegex("\\A[a-z0-9-]{1,64}\\z", RegexOptions.CultureInvariant)]
    private static partial Regex Slug();
}
