using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.Node;

namespace Connect.Importers.Transfer;

/// <summary>Finds what is wrong with an export as a whole: a missing part, and objects that refer to others that exist nowhere. The board
/// checks each single line.</summary>
/// <param name="report">Gets a note for each finding.</param>
/// <param name="exists">Whether the board has an object of a type; null if there is no board to ask.</param>
internal sealed class ExportCheck(ImportReport report, Func<string, Guid, bool>? exists)
{
    private const int Version = 1;

    /// <summary>The board is asked about each unknown id alone, so their number is limited.</summary>
    private const int MaxAsked = 200;

    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(10);

    /// <summary>The fields without which an object is not shown, and the type that they name.</summary>
    private static readonly (string Type, string Field, string Target)[] References =
    [
        ("topic", "channel", "channel"),
        ("post", "topic", "topic"),
        ("post", "author", "account"),
        ("revision", "post", "post"),
    ];

    private readonly HashSet<Guid> _ids = [];
    private readonly Dictionary<Guid, (string Type, long Offset)> _unknown = [];
    private long _objects;
    private bool _isOpen,
        _hasEnded,
        _isOwnData;

    /// <summary>Looks for objects on a board. It blocks, because files are read by a thread of their own.</summary>
    public static Func<string, Guid, bool> On(BoardClient board, CancellationToken cancel)
    {
        JsonNode? channels = null;
        return (type, id) =>
            type == "channel"
                ? (channels ??= Find("channels"))?["items"]?.AsArray().Any(c => (Guid?)c?["id"] == id) == true
                : Find($"{type}s/{id}") is not null;

        JsonNode? Find(string path) => board.FindAsync($"/api/v1/{path}", cancel).GetAwaiter().GetResult();
    }

    /// <summary>Whether a board can check lines for a dry run. If not, the operator is told.</summary>
    public static async Task<bool> CanAskAsync(string url, string token, TextWriter warnings, CancellationToken cancel)
    {
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(Deadline);
        using var board = new BoardClient(url, token);
        try
        {
            await board.CheckImportAsync("\n"u8.ToArray(), limit.Token);
            return true;
        }
        catch (Exception e) when (e is DaemonRefusedException or OperationCanceledException && !cancel.IsCancellationRequested)
        {
            var why = e is DaemonRefusedException ? e.Message : $"{url} does not answer.";
            await warnings.WriteLineAsync($"The fields of the objects are not checked, because the board does that. {why}", cancel);
            return false;
        }
    }

    /// <summary>What the last line of an export says that it lacks.</summary>
    public static IEnumerable<string> Lacks(JsonElement end)
    {
        if (IdsIn("incompleteFiles") is { } files)
            yield return $"The exported board lacked the contents of at least these files: {files}.";
        if (IdsIn("openSecretPolls") is { } posts)
            yield return $"The export lacks the votes of open secret polls, at least in these posts: {posts}. "
                + "After an import, people must vote again. To keep a result, close its poll and export again.";

        string? IdsIn(string field) => Field(end, field, JsonValueKind.Array) is { } ids ? string.Join(", ", ids.EnumerateArray()) : null;
    }

    /// <summary>Takes the next line that is not empty.</summary>
    /// <returns>Its type; null if it has none.</returns>
    public string? Add(ReadOnlyMemory<byte> line, long offset)
    {
        try
        {
            using var json = JsonDocument.Parse(line);
            if (Field(json.RootElement, "type", JsonValueKind.String)?.GetString() is { } type)
            {
                Add(type, json.RootElement, offset);
                return type;
            }
        }
        catch (Exception e) when (e is JsonException or InvalidOperationException)
        {
            // It is reported below, or by the board.
        }
        CountUnread();
        if (exists is null)
            report.Refuse(offset, "This line is not a JSON object with a type.");
        return null;
    }

    public void CountUnread() => _objects++;

    public void End(long offset)
    {
        const string Missing = "The file is incomplete: the end of the export is missing.";
        // Other programs write objects without a first and a last line.
        if (_isOpen)
            Fault(offset, Missing);
        else if (!_hasEnded)
            report.Note(offset, Missing);
        // A person's own export has their posts without the topics of others.
        if (exists is null || _isOwnData)
            return;
        var unknown = _unknown.Where(u => !_ids.Contains(u.Key)).ToList();
        foreach (var (id, (type, at)) in unknown.Take(MaxAsked))
            if (!exists(type, id))
                Fault(at, $"The {type} {id} is neither in the file nor on the board.");
        if (unknown.Count > MaxAsked)
            report.Note(offset, $"{unknown.Count - MaxAsked:N0} further objects that the file refers to were not looked for on the board.");
    }

    private void Add(string type, JsonElement item, long offset)
    {
        if (type == "export")
        {
            if (_isOpen)
                Fault(offset, "The export before this line is incomplete: its end is missing.");
            if (Number(item, "version") is > Version and var version)
                Fault(offset, $"The export has version {version}, but this release knows only version {Version}.");
            (_isOpen, _objects, report.IsExport) = (true, 0, true);
            _isOwnData |= item.TryGetProperty("account", out _);
        }
        else if (type == "end")
        {
            if (Number(item, "objects") is { } said && said != _objects)
                Fault(offset, $"The export should have {said:N0} objects, but it has {_objects:N0}.");
            foreach (var note in Lacks(item))
                report.Note(offset, note);
            (_isOpen, _hasEnded, _objects) = (false, true, 0);
        }
        else
        {
            _objects++;
            if (Array.Exists(References, r => r.Target == type) && Id(item, "id") is { } id)
                _ids.Add(id);
            // The rules of the board are revisions without a post.
            if (type == "revision" && Field(item, "kind", JsonValueKind.String)?.ValueEquals("rules") == true)
                return;
            foreach (var (_, field, target) in References.Where(r => r.Type == type))
                if (Id(item, field) is { } other && !_ids.Contains(other))
                    _unknown.TryAdd(other, (target, offset));
        }
    }

    private void Fault(long offset, string why)
    {
        report.IsIncomplete = true;
        report.Note(offset, why);
    }

    private static Guid? Id(JsonElement item, string name) =>
        Field(item, name, JsonValueKind.String) is { } text && text.TryGetGuid(out var id) ? id : null;

    private static long? Number(JsonElement item, string name) =>
        Field(item, name, JsonValueKind.Number) is { } text && text.TryGetInt64(out var number) ? number : null;

    private static JsonElement? Field(JsonElement item, string name, JsonValueKind kind) =>
        item.ValueKind == JsonValueKind.Object && item.TryGetProperty(name, out var value) && value.ValueKind == kind ? value : null;
}
