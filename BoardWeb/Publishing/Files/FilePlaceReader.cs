using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>Where the owner of a file has put it. Others cannot add readers by quoting its address.</summary>
/// <param name="IsOfBoard">It is an avatar, a logo or the banner, or is in the welcome text or the rules. All else is then empty.</param>
/// <param name="Showing">The topics in which a post shows it now: not held, not deleted, and in its latest version.</param>
/// <param name="Ever">The topics and galleries in which it is or was used.</param>
/// <param name="Posts">The posts that were read to find this out.</param>
public sealed record FilePlaces(bool IsOfBoard, IReadOnlyList<Guid> Showing, IReadOnlyList<Guid> Ever, IReadOnlyList<Guid> Posts)
{
    /// <summary>The posts that have it in their latest version and are not deleted, but are not public.</summary>
    public IReadOnlyList<Guid> Unpublished { get; init; } = [];
}

/// <summary>Reads the <see cref="FilePlaces"/> from the texts themselves. The rows of <c>file_use</c> only say where to look.</summary>
public sealed class FilePlaceReader(BoardDatabase database, FileMentions mentions)
{
    /// <summary>The maximum number of places and of posts of one file. The latest ones count.</summary>
    private const int MaxPlaces = 500;

    /// <summary>The number of latest uses whose texts are looked up. <see cref="FileMentions"/> finds earlier ones.</summary>
    private const int MaxUses = 20;

    /// <summary>A use has the time of its text, and an imported file the time of its post, within this span. 1 s.</summary>
    private static readonly TimeSpan SameTime = TimeSpan.FromSeconds(1);

    private const string IsBoardPlace = $"""
        (d.subject_id = @owner AND d.property = '{DecisionProperty.Avatar}'
          OR d.subject_id = @board AND d.property IN ('{DecisionProperty.BoardLogo}', '{DecisionProperty.BoardWelcome}',
            '{DecisionProperty.BoardDarkLogo}', '{DecisionProperty.BoardSvg}', '{DecisionProperty.BoardDarkSvg}',
            '{Node.Decisions.AppearanceKinds.Icon}', '{Node.Decisions.ThemeKinds.BannerPicture}'))
        """;

    private static readonly string IsOfBoard = $"""
        SELECT EXISTS (
          SELECT 1 FROM decision d FORCE INDEX (by_subject)
          WHERE {IsBoardPlace} AND {ValidId.Is("d.id")}
          GROUP BY d.property HAVING {OwnerPutItInLatest("d", "value")}
        ) OR EXISTS (
          SELECT 1 FROM post_revision r WHERE r.post_id = @board AND r.kind = '{RevisionKind.Rules}' AND {ValidId.Is("r.id")}
          GROUP BY r.kind HAVING {OwnerPutItInLatest("r", "body")}
        )
        """;

    public Task<FilePlaces> ReadAsync(StoredFile file, CancellationToken cancel) =>
        database.ReadAsync(
            c =>
            {
                var places = Read(c, file);
                return places is { IsOfBoard: false, Ever: [] } && StandIn(c, file) is { } other
                    ? Read(c, file with { AuthorId = other })
                    : places;
            },
            cancel
        );

    private static string OwnerPutItInLatest(string row, string text) =>
        $"{RowOrder.Latest($"IF({row}.{text} LIKE @link, {row}.id, NULL)")} = {RowOrder.Latest($"{row}.id")} "
        + $"AND MAX({row}.{text} LIKE @link AND {row}.author_id = @owner)";

    /// <summary>Earlier releases let others use a file that its owner never used. The first who did so counts as its owner.</summary>
    private Guid? StandIn(DbConnection connection, StoredFile file)
    {
        const string IsNew = $"SELECT COUNT(*) FROM file_use WHERE file_id = @file AND {NewFileUse.IsOfUpload}";
        if (connection.ExecuteScalar<bool>(IsNew, Parameters(file, [])))
            return null;
        if (mentions.TextsWith(file)?.ToList() is not { } texts)
            return null;
        var settings = connection.Query<(byte[] Id, byte[] Author)>(
            $"SELECT d.id, d.author_id FROM decision d FORCE INDEX (by_subject) WHERE {IsBoardPlace} AND d.value LIKE @link",
            Parameters(file, [])
        );
        texts.AddRange(settings.Select(d => (Ids.Of(d.Id), Ids.Of(d.Author))));
        return texts.Count == 0 || texts.Exists(text => text.Author == file.AuthorId) ? null : texts.Min().Author;
    }

    private FilePlaces Read(DbConnection connection, StoredFile file)
    {
        if (connection.ExecuteScalar<bool>(IsOfBoard, Parameters(file, [])))
            return new(true, [], [], []);
        var uses = Uses(connection, file);
        var posts = WrittenByOwner(connection, file, [file.Id, .. uses.Take(MaxUses).Select(use => use.Id)]);
        HashSet<Guid> seen = [.. posts],
            showing = [],
            unpublished = [],
            ever = [.. uses.Select(use => use.Place)];
        while (posts.Count > 0 && seen.Count <= 2 * MaxPlaces)
        {
            var states = PostRevisions.Of(connection, posts);
            var rows = connection.QueryOnce<(byte[] Id, byte[] Topic, bool HadLink, bool IsPublic)>(
                $"SELECT p.id, p.topic_id, p.body LIKE @link, {PostSql.Public.Condition} FROM {PostSql.Public.From} WHERE p.id IN @posts",
                Parameters(file, posts)
            );
            foreach (var row in rows)
            {
                var state = states.GetValueOrDefault(Ids.Of(row.Id), PostState.AsWritten);
                var hasLink = state.Edit?.Body?.Contains($"/f/{file.Id}", StringComparison.Ordinal) ?? row.HadLink;
                ever.Add(Ids.Of(row.Topic));
                if (hasLink && row.IsPublic && state.IsShown)
                    showing.Add(Ids.Of(row.Topic));
                else if (hasLink && state.Deleted is null)
                    unpublished.Add(Ids.Of(row.Id));
            }
            // A moved post is deleted, and names its copy.
            posts = [.. states.Values.Select(state => state.Deleted?.Other).OfType<Guid>().Where(seen.Add)];
        }
        return new(false, [.. showing], [.. ever], [.. seen]) { Unpublished = [.. unpublished] };
    }

    private static List<(Guid Id, Guid Place)> Uses(DbConnection connection, StoredFile file)
    {
        var uses = connection.Query<(byte[] Id, byte[] Place)>(
            $"""
            SELECT id, topic_id FROM file_use FORCE INDEX (by_file)
            WHERE file_id = @file AND author_id = @owner AND topic_id <> 0x{Guid.Empty:N} AND {ValidId.Is("id")}
            ORDER BY id DESC LIMIT {MaxPlaces}
            """,
            Parameters(file, [])
        );
        return [.. uses.Select(use => (Ids.Of(use.Id), Ids.Of(use.Place)))];
    }

    /// <summary>The posts whose first version with the address is by the owner. So a moderator does not publish an own file by correcting a
    /// post that quotes it. The copy of a moved post can have the words of others, so it needs a recorded use.</summary>
    /// <param name="near">Ids with the times at which such versions were written.</param>
    private List<Guid> WrittenByOwner(DbConnection connection, StoredFile file, List<Guid> near)
    {
        var ranges = near.Select(Uuid7.TimeOf)
            .Select(at => $"id BETWEEN 0x{Uuid7.LowestAt(at - SameTime):N} AND 0x{Uuid7.LowestAt(at + SameTime):N}");
        var isNear = $"({string.Join(" OR ", ranges)}) AND author_id = @owner AND body LIKE @link";
        const string IsRecorded =
            "EXISTS (SELECT 1 FROM file_use u WHERE u.file_id = @file AND u.author_id = @owner AND u.topic_id = p.topic_id)";
        var found = connection.QueryOnce<byte[]>(
            $"""
            SELECT p.id FROM (
              SELECT id FROM post WHERE {isNear}
              UNION SELECT post_id FROM post_revision WHERE {isNear}
              UNION SELECT id FROM post WHERE id IN @posts
            ) c STRAIGHT_JOIN post p ON p.id = c.id
            WHERE @owner = IF(p.body LIKE @link, p.author_id, (
              SELECT r.author_id FROM post_revision r FORCE INDEX (by_post)
              WHERE r.post_id = p.id AND r.kind = '{RevisionKind.Edit}' AND r.body LIKE @link ORDER BY r.id LIMIT 1))
              AND (NOT {PostRevisions.IsCopy("p.id")} OR p.body NOT LIKE @link OR {IsRecorded})
            ORDER BY p.id DESC LIMIT {MaxPlaces}
            """,
            Parameters(file, mentions.PostsWith(file).TakeLast(MaxPlaces).DefaultIfEmpty())
        );
        return [.. found.Select(id => Ids.Of(id))];
    }

    private static object Parameters(StoredFile file, IEnumerable<Guid> posts) =>
        new
        {
            file = Ids.Bytes(file.Id),
            owner = Ids.Bytes(file.AuthorId),
            board = Ids.Bytes(BoardSettings.Subject),
            link = $"%/f/{file.Id}%",
            posts = posts.Select(Ids.Bytes),
        };
}
