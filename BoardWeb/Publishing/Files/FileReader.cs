using System.Data.Common;
using System.Globalization;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Files;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>Reads the details of files. <see cref="VisibleFiles"/> decides who can see them.</summary>
public sealed class FileReader(BoardDatabase database, DecisionReader decisions, MergedAccounts merged)
{
    public const int PageSize = 50;

    /// <summary>For <see cref="IsTwin"/>. Most people have few files, so the server would search all those of the author.</summary>
    internal const string Twins = "file t FORCE INDEX (by_content)";

    /// <summary>A condition: the files <c>t</c> and <c>f</c> come from the same upload.</summary>
    internal const string IsTwin = "t.content_id = f.content_id AND t.author_id = f.author_id AND t.id <> f.id";

    private static readonly string Fields = $"""
        f.id, f.node, f.author_id, f.name, f.type, f.content_id, f.size, f.width, f.height,
          f.shown_id, f.shown_size, f.shown_width, f.shown_height, {Removal.Spares("f")} AS spared,
          {NameQueries.Shown("a")} AS author, {TokenUploads.Include} AS from_token
        """;

    private static readonly string WasInConversation =
        $"EXISTS (SELECT 1 FROM file_use u WHERE u.file_id = f.id AND u.author_id = f.author_id AND {Conversations.Is("u.topic_id")})";

    /// <summary>As <see cref="WasInConversation"/>, but a place that has not arrived counts too.</summary>
    internal static readonly string HasPrivateUse = $"""
        EXISTS (SELECT 1 FROM file_use u WHERE u.file_id = f.id AND u.author_id = f.author_id AND u.topic_id <> 0x{Guid.Empty:N}
          AND {Conversations.MayBe("u.topic_id")} AND NOT EXISTS (SELECT 1 FROM channel c WHERE c.id = u.topic_id))
        """;

    /// <summary>A condition: no place is recorded for the file <c>f</c>. Earlier releases recorded no use for a new file.</summary>
    internal static readonly string IsUnused = $"""
        COALESCE((SELECT MAX(n.topic_id) = 0x{Guid.Empty:N} FROM file_use n WHERE n.file_id = f.id AND n.author_id = f.author_id), FALSE)
        """;

    /// <summary>A condition: the owner has uploaded the unused file <c>f</c>, so it can be meant for a conversation. Those of earlier
    /// releases do not count: their exports had them, and a token can have uploaded them.</summary>
    internal static readonly string IsUnsent = $"""
        ({IsUnused} AND NOT ({TokenUploads.Include})
          AND EXISTS (SELECT 1 FROM file_use WHERE file_id = f.id AND {NewFileUse.IsOfKnownUploader}))
        """;

    /// <summary>A condition: the file <c>f</c> was in a conversation, or can be meant for one.</summary>
    internal static readonly string MayBePrivate = $"({HasPrivateUse} OR {IsUnsent})";

    /// <summary>Two nodes can finish the same upload. Their files share one content, so the erasure of one counts for both.</summary>
    private static readonly string ErasedTwin = $"""
        (SELECT t.id FROM {Twins} WHERE f.width = 0 AND {IsTwin} AND {Folding.Ever("t.id", Erasure.Property)} ORDER BY t.id LIMIT 1)
        """;

    private static string Columns =>
        $"SELECT {Fields}, {Has("f.content_id", "f.size")} AND {Has("f.shown_id", "f.shown_size")} AS is_complete, "
        + $"{ErasedTwin} AS erased_twin, {IsUnsent} AS is_unsent, "
        + $"{MayBePrivate} AS is_private FROM file f LEFT JOIN account a ON a.id = f.author_id";

    /// <summary>The files with these ids that exist on this node, also those that the user cannot see.</summary>
    public Task<List<StoredFile>> FindAsync(IReadOnlyCollection<Guid> wanted, CancellationToken cancel) =>
        wanted.Count == 0
            ? Task.FromResult<List<StoredFile>>([])
            : database.ReadAsync(
                c => Views(c, c.Query($"{Columns} WHERE f.id IN @ids ORDER BY f.id", new { ids = wanted.Select(Ids.Bytes) })),
                cancel
            );

    /// <summary>The further files with the contents of these ones. Erase them together.</summary>
    public async Task<List<StoredFile>> TwinsAsync(IReadOnlyCollection<Guid> of, CancellationToken cancel)
    {
        if (of.Count == 0)
            return [];
        const string Sql = $"SELECT t.id FROM file f JOIN {Twins} ON {IsTwin} WHERE f.id IN @ids";
        var twins = await database.ReadAsync(c => c.Query<byte[]>(Sql, new { ids = of.Select(Ids.Bytes) }).AsList(), cancel);
        return await FindAsync([.. twins.ConvertAll(Ids.Of).Except(of)], cancel);
    }

    /// <summary>The files of the user, latest first. <paramref name="before"/> is the id of the last one on the previous page.</summary>
    public Task<List<StoredFile>> OfAsync(ClaimsPrincipal user, Guid? before, int limit, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
                Views(
                    c,
                    c.Query(
                        $"{Columns} WHERE f.author_id IN @all AND (f.author_id IN @proven OR NOT {MayBePrivate}) "
                            + (before is null ? "" : "AND f.id < @before ")
                            + $"AND {IsListedFor(user)} "
                            + $"ORDER BY f.id DESC LIMIT {limit}",
                        new
                        {
                            all = merged.WithParts(Identity.AccountOf(user)!.Value).Select(Ids.Bytes),
                            proven = merged.WithParts(Identity.AccountOf(user)!.Value, isPrivate: true).Select(Ids.Bytes),
                            before = Ids.Bytes(before ?? Guid.Empty),
                        }
                    )
                ),
            cancel
        );

    /// <summary>An earlier upload of the same file with the same name by the same account.</summary>
    public Task<StoredFile?> SameAsync(Guid author, string name, byte[] hash, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
                Views(
                        c,
                        c.Query(
                            $"{Columns} WHERE f.author_id = @author AND f.source_hash = @hash AND f.name = @name "
                                + "ORDER BY f.id DESC LIMIT 1",
                            new
                            {
                                author = Ids.Bytes(author),
                                hash,
                                name,
                            }
                        )
                    )
                    .FirstOrDefault(),
            cancel
        );

    /// <summary>Those of these contents that this node can read. For contents that belong to no file.</summary>
    public Task<HashSet<Content>> CompleteAsync(IReadOnlyList<Content> contents, CancellationToken cancel) =>
        contents.Count == 0
            ? Task.FromResult<HashSet<Content>>([])
            : database.ReadAsync(
                c =>
                {
                    var wanted = contents.Select(one => FormattableString.Invariant($"SELECT 0x{one.Id:N} AS id, {one.Size} AS size"));
                    var sql = $"SELECT w.id FROM ({string.Join(" UNION ALL ", wanted)}) w WHERE {Has("w.id", "w.size")}";
                    var found = c.QueryOnce<byte[]>(sql);
                    return contents.IntersectBy(found.Select(id => Ids.Of(id)), content => content.Id).ToHashSet();
                },
                cancel
            );

    /// <summary>A condition for the files <c>f</c> of the user's account.</summary>
    private static string IsListedFor(ClaimsPrincipal user)
    {
        if (!Identity.MayBeDelegated(user))
            return "TRUE";
        return $"({TokenUploads.Include} OR NOT {WasInConversation} AND NOT {(Identity.IsLimited(user) ? IsUnsent : "FALSE")})";
    }

    /// <summary>Files whose parts have not all arrived are left out.</summary>
    private List<StoredFile> Views(DbConnection connection, IEnumerable<dynamic> found)
    {
        var rows = found.Where(r => (bool)IsComplete(r)).ToList();
        var states = decisions.Of(connection, [.. rows.Select(r => (Guid)SubjectOf(r))]);
        return [.. rows.Select(r => (StoredFile)View(r, states))];
    }

    /// <summary>The file whose decisions count for a row.</summary>
    private static Guid SubjectOf(dynamic row) => Ids.Of((byte[]?)row.erased_twin ?? (byte[])row.id);

    private static bool IsComplete(dynamic row) =>
        (long)row.size <= ((int)row.width > 0 ? FileRules.MaxPictureBytes : FileRules.MaxBucketBytes)
        && (long)row.shown_size <= FileRules.MaxPictureBytes
        && Convert.ToInt64(row.is_complete, CultureInfo.InvariantCulture) == 1;

    /// <summary>A condition: this node has all parts of a content, or it has been in the bucket. Parts arrive before the row that brings
    /// a content back.</summary>
    private static string Has(string content, string size) =>
        $"(EXISTS (SELECT 1 FROM content_place m WHERE m.content_id = {content} AND m.object_key <> '') OR "
        + $"(SELECT COUNT(DISTINCT p.number) FROM file_part p WHERE p.content_id = {content}) = CEIL({size} / {FileRules.PartBytes}e0))";

    private StoredFile View(dynamic row, IReadOnlyDictionary<Guid, SubjectState> states)
    {
        var (id, author) = (Ids.Of((byte[])row.id), Ids.Of((byte[])row.author_id));
        var whole = new Content(Ids.Of((byte[])row.content_id), (long)row.size, (int)row.width, (int)row.height);
        var shown = row.shown_id is byte[] shownId
            ? new Content(Ids.Of(shownId), (int)row.shown_size, (int)row.shown_width, (int)row.shown_height)
            : null;
        var state = states.GetValueOrDefault((Guid)SubjectOf(row), SubjectState.Empty);
        var remaining = merged.Into(author, Convert.ToBoolean((object)row.is_private, CultureInfo.InvariantCulture));
        return new(
            id,
            author,
            remaining?.Name ?? AccountName.DisplayName((string?)row.author, author),
            state[DecisionProperty.Erased] is null ? (string)row.name : Erasure.NoFileName,
            (string)row.type,
            whole,
            shown,
            (long)row.node,
            state
        )
        {
            OwnerId = remaining?.Id ?? author,
            IsFromToken = Convert.ToInt64(row.from_token, CultureInfo.InvariantCulture) == 1,
            IsUnsent = Convert.ToInt64(row.is_unsent, CultureInfo.InvariantCulture) == 1,
            IsRemoved = Convert.ToInt64(row.spared, CultureInfo.InvariantCulture) == 0,
        };
    }
}
