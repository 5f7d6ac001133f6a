using System.Data.Common;
using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Forum.Moves;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>An object that was refused.</summary>
/// <param name="Line">The line in the request, from 1.</param>
public sealed record RefusedObject(int Line, string Why);

/// <summary>The result of a batch.</summary>
/// <param name="Written">The number of new objects.</param>
/// <param name="Known">The number of objects that exist already. They are not changed.</param>
/// <param name="Result">Null if there was nothing to write.</param>
public sealed record Imported(int Written, int Known, IReadOnlyList<RefusedObject> Refused, WriteResult? Result);

/// <summary>Imports objects as they were exported. Objects that exist already are not changed, so importing again does nothing. Imported
/// posts do not pass the checks of <c>Posting</c>, because they were published before.</summary>
public sealed class BoardImport(
    BoardDatabase database,
    DecisionReader decisions,
    WriteBatcher writes,
    ImportedContents contents,
    BoardSettingsReader board,
    IEnumerable<Table> tables,
    IEnumerable<IImportRule> rules,
    TimeProvider time
)
{
    /// <summary>The maximum number of objects in a request.</summary>
    public const int MaxItems = 1250;

    /// <summary>The maximum size of a request in bytes, because of <see cref="WriteBatcher.MaxBatchBytes"/>.</summary>
    public const int MaxBytes = 4 << 20;

    /// <summary>The type of the first line of an export.</summary>
    public const string Header = "export";

    /// <summary>The type of the last line of an export.</summary>
    public const string End = "end";

    /// <summary>The first line has this field if the board has formulas. That can be its default, which is no exported decision.</summary>
    internal const string FormulasField = "formulas";

    private readonly Dictionary<string, Table> _types = tables
        .Where(t => t.Export is not null)
        .Select(t => (t.Export!.Type, Table: t))
        .Union(rules.Select(r => (r.Type, r.Table)))
        .ToDictionary();

    /// <param name="text">JSON objects, one per line.</param>
    /// <param name="by">The administrator, for the log.</param>
    /// <param name="cancel">Ends the reading before the write.</param>
    /// <param name="onlyChecks">Gives the same answer, but writes nothing.</param>
    /// <exception cref="FormatException">The whole request was refused. The message is shown to the user.</exception>
    public async Task<Imported> ImportAsync(ReadOnlyMemory<byte> text, Guid by, CancellationToken cancel, bool onlyChecks = false)
    {
        var (rows, refused) = (new Dictionary<(Table, Guid), (ImportedRow Row, int Line)>(), new List<RefusedObject>());
        var (line, known) = (0, 0);
        bool? hadFormulas = null;
        foreach (var range in Lines(text))
        {
            line++;
            if (text[range].Span.Trim("\r\t "u8).IsEmpty)
                continue;
            if (line > MaxItems)
                throw new FormatException($"A request can have at most {MaxItems} objects.");
            try
            {
                using var json = JsonDocument.Parse(text[range]);
                if (await IsSkippedAsync(json.RootElement, cancel))
                {
                    hadFormulas ??= HadFormulas(json.RootElement);
                    continue;
                }
                var row = Row(json.RootElement);
                if (!rows.TryAdd((row.Table, row.Id), (row, line)))
                    known++;
            }
            catch (JsonException)
            {
                refused.Add(new(line, "This line is not valid JSON."));
            }
            catch (InvalidOperationException)
            {
                refused.Add(new(line, "It contains text that is not valid Unicode."));
            }
            catch (RefusedException e)
            {
                refused.Add(new(line, e.Message));
            }
        }
        var existing = await FindExistingAsync([.. rows.Values.Select(r => r.Row)], cancel);
        List<ImportedRow> missing = [.. rows.Values.Select(r => r.Row).Where(r => !existing.Contains((r.Table, r.Id)))];
        known += rows.Count - missing.Count;
        foreach (var rule in rules.Where(rule => missing.Exists(r => r.Table == rule.Table)))
        {
            foreach (var (row, why) in await database.ReadAsync(c => rule.Skip(c, missing).ToList(), cancel))
            {
                missing.Remove(row);
                if (why is null)
                    known++;
                else
                    refused.Add(new(rows[(row.Table, row.Id)].Line, why));
            }
        }
        foreach (var row in await database.ReadAsync(c => LocalConversations.RowsIn(c, missing), cancel))
        {
            missing.Remove(row);
            refused.Add(new(rows[(row.Table, row.Id)].Line, LocalConversations.Refusal));
        }
        // Refusing only such a line could import what it restricts without it.
        if (missing.Exists(row => !writes.AllHave(row.SchemaStep)))
            throw new FormatException(T["NeedsUpgrade"]);
        refused.Sort((a, b) => a.Line - b.Line);
        if (missing.Count == 0 || onlyChecks)
            return new(missing.Count, known, refused, null);
        var unused = missing.Exists(r => r.Table == CoreTables.Channel)
            ? await database.ReadAsync(c => UnusedDefaults.ChannelsReplacedBy(c, missing), cancel)
            : [];
        var topics = await database.ReadAsync(c => TopicsOf(c, missing), cancel);
        var grown = await database.ReadAsync(c => GrownTopics.Of(c, decisions, missing), cancel);
        var logged = await database.ReadAsync(c => ImportedAuthors.ToLog(c, missing, by, time.GetUtcNow()), cancel);
        logged.AddRange(await database.ReadAsync(c => UnusedDefaults.Merges(c, missing), cancel));
        logged.AddRange(await database.ReadAsync(c => ImportedEntry.Decisions(c, decisions, missing), cancel));
        if (hadFormulas is { } isOn && isOn != board.Current.HasFormulas)
            logged.AddRange(await database.ReadAsync(c => UnusedDefaults.SwitchOfFormulas(c, isOn), cancel));
        var uploads = await contents.OfAsync(missing, cancel);
        using var acting = (ActorScope.Current with { Job = Actor.Import }).Begin();
        var result = await writes.WriteAsync(
            new(next =>
                [
                    .. topics.Select(t => new NewImportNote(grown.Contains(t) ? IdMarks.With(next(), NewImportNote.OfImport) : next(), t)),
                    .. logged.Select(entry => new NewDecision(next(), entry.Account, entry.Property, entry.Value, by, "")),
                    .. unused.SelectMany(channel => UnusedDefaults.Deletion(next, channel, by)),
                    .. uploads.Select(upload => upload.Content.PlaceRow(next(), upload.LastPart)),
                    .. missing,
                ]
            )
        );
        return new(missing.Count, known, refused, result);
    }

    /// <inheritdoc cref="IImportRule.Completed"/>
    public JsonElement Completed(string type, JsonElement item) => rules.FirstOrDefault(rule => rule.Type == type)?.Completed(item) ?? item;

    private ImportedRow Row(JsonElement item)
    {
        if (item.ValueKind != JsonValueKind.Object)
            throw new RefusedException("This line is not a JSON object.");
        var type = item.TryGetProperty("type", out var t) && t.ValueKind == JsonValueKind.String ? t.GetString() : null;
        if (type is null || !_types.TryGetValue(type, out var table))
            throw new RefusedException($"'type' must be one of {string.Join(", ", _types.Keys)}.");
        if (!(item.TryGetProperty("id", out var i) && i.ValueKind == JsonValueKind.String && i.TryGetGuid(out var id) && id.Version == 7))
            throw new RefusedException("'id' is not a UUID of version 7.");
        // A row with a time in the future would win over all later changes.
        if (Uuid7.TimeOf(id) > time.GetUtcNow())
            throw new RefusedException("The time in 'id' is in the future.");
        try
        {
            return ArchivedObject.Read(table, id, Completed(type, item));
        }
        catch (FormatException e)
        {
            throw new RefusedException(e.Message);
        }
    }

    /// <summary>True for the first and the last line of an export, and for <see cref="PersonalData"/>.</summary>
    private async Task<bool> IsSkippedAsync(JsonElement item, CancellationToken cancel)
    {
        if (item.ValueKind != JsonValueKind.Object || !item.TryGetProperty("type", out var type) || type.ValueKind != JsonValueKind.String)
            return false;
        if (type.ValueEquals(End) || type.ValueEquals(PersonalData.Type))
            return true;
        if (!type.ValueEquals(Header))
            return false;
        if (
            item.TryGetProperty("ring", out var ring)
            && ring.ValueKind == JsonValueKind.String
            && ring.TryGetGuid(out var id)
            && id == await RingAsync(cancel)
        )
            throw new FormatException("This export comes from this ring, which already has its data. Import it into another ring.");
        return true;
    }

    /// <summary>Whether the exported board had formulas; null unless this is the first line of the export of a whole board.</summary>
    private static bool? HadFormulas(JsonElement item) =>
        item.TryGetProperty("ring", out _) && !item.TryGetProperty("account", out _)
            ? item.TryGetProperty(FormulasField, out var formulas) && formulas.ValueKind == JsonValueKind.True
            : null;

    /// <summary>The id of the ring; the empty id if it has not arrived yet.</summary>
    public Task<Guid> RingAsync(CancellationToken cancel) => database.ReadAsync(c => RingId.On(c) ?? Guid.Empty, cancel);

    private Task<HashSet<(Table, Guid)>> FindExistingAsync(IReadOnlyCollection<ImportedRow> rows, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
                rows.GroupBy(r => r.Table)
                    .SelectMany(g =>
                        c.Query<byte[]>($"SELECT id FROM {g.Key} WHERE id IN @ids", new { ids = g.Select(r => Ids.Bytes(r.Id)) })
                            .Select(id => (g.Key, Ids.Of(id)))
                    )
                    .ToHashSet(),
            cancel
        );

    /// <summary>The topics that these rows change.</summary>
    private static HashSet<Guid> TopicsOf(DbConnection connection, List<ImportedRow> rows)
    {
        var places = rows.Where(r => r.Table.Place.Kind is PlaceKind.Topic or PlaceKind.Post or PlaceKind.Subject)
            .ToLookup(r => r.Table.Place.Kind == PlaceKind.Topic, r => r.IdIn(r.Table.Place.Column!));
        // The other places can be in an earlier batch.
        var ofPosts = StoredRows.OfPosts(connection, places[false]).Select(post => post.Place);
        // The end of a claim can show the copy of a post in another topic.
        var released = rows.Where(r => r.Table == CoreTables.PostRevision && r["kind"] is RevisionKind.Release);
        var ofCopies = PostFamilies.Of(connection, released.Select(r => r.IdIn("post_id"))).Values.SelectMany(f => f.Posts);
        return
        [
            .. places[true],
            .. ofPosts,
            .. ofCopies.Select(post => post.Topic),
            .. StoredRows.OfTopics(connection, places[false]).Select(topic => topic.Id),
        ];
    }

    private static IEnumerable<Range> Lines(ReadOnlyMemory<byte> text)
    {
        var at = text.Span.StartsWith("\uFEFF"u8) ? 3 : 0; // Windows programs write a byte order mark
        while (at < text.Length)
        {
            var length = text.Span[at..].IndexOf((byte)'\n');
            var end = length < 0 ? text.Length : at + length;
            yield return at..end;
            at = end + 1;
        }
    }

    /// <summary>Refuses one object. The others are imported.</summary>
    private sealed class RefusedException(string message) : Exception(message);
}
