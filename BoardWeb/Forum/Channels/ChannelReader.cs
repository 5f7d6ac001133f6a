using System.Data.Common;
using System.Globalization;
using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Forum.Channels;

/// <summary>A channel.</summary>
/// <param name="Slug">The slug in its URL. It has a suffix if an earlier channel has the same slug.</param>
/// <param name="Earlier">The number of channels that were created earlier.</param>
/// <param name="State">Title, position and other decisions.</param>
public sealed record ChannelView(Guid Id, string Slug, string Title, long Origin, int Earlier, SubjectState State)
{
    /// <summary>The color of the channel in lists. The first channels all have different ones.</summary>
    public int Hue => Earlier % Avatar.Hues;

    public string Description => State.Text(DecisionProperty.Description) ?? "";

    /// <summary>The position on the front page. Channels without one come last.</summary>
    public int? Place => int.TryParse(State.Text(DecisionProperty.Place), CultureInfo.InvariantCulture, out var place) ? place : null;

    /// <summary>One of <see cref="ChannelKind.All"/>; null if the channel has only topics.</summary>
    public string? Kind => State.Text(DecisionProperty.Kind) is { } kind && ChannelKind.All.Contains(kind) ? kind : null;

    /// <summary>The page with its pictures or rides; null if it has only topics.</summary>
    public string? KindAddress => Kind is null ? null : $"/c/{Slug}/{(Kind == ChannelKind.Gallery ? "pictures" : "rides")}";

    /// <summary>The channel is read-only.</summary>
    public bool IsArchived => State.Is(DecisionProperty.Archived);

    /// <summary>The channel was deleted, so its audience are the moderators. They can restore it.</summary>
    public bool IsDeleted => State.Text(DecisionProperty.Deleted) is not null;

    /// <summary>Who can see the channel and everything in it.</summary>
    public Audience Audience => Audiences.Of(State.Text(DecisionProperty.ChannelAudience));

    /// <summary>The named people. They are kept, but do not count, while the channel has another audience.</summary>
    public IReadOnlySet<Guid> People { get; } =
        NamedPeople.Of(State.All.Where(d => NamedPeople.IsProperty(d.Property)).Select(d => d.Value));

    public bool IsOpenTo(Viewer viewer) => Audience.Includes(viewer, People);

    public DateTimeOffset CreatedAt => Uuid7.TimeOf(Id);
}

/// <summary>
/// Reads the channels that a user can see. If two channels have the same slug, the earlier one keeps it. For pages, the first <see
/// cref="MaxShown"/> channels are kept in memory until a channel or a decision arrives.
/// </summary>
public sealed class ChannelReader(
    BoardDatabase database,
    TopicDirectory directory,
    DecisionReader decisions,
    DecisionCounter changes,
    TimeProvider time
)
{
    /// <summary>The maximum number of listed channels.</summary>
    public const int MaxShown = 500;

    /// <summary>How long the channels are kept. Imported and repaired rows have old ids, which are not noticed otherwise. 10 s.</summary>
    private static readonly TimeSpan CacheDuration = TimeSpan.FromSeconds(10);

    private static readonly string Columns = $"""
        SELECT c.id, c.slug, c.title, c.node,
          {Folding.HasEarlier("channel", "c", "slug")} AS taken
        FROM channel c WHERE {ValidId.Is("c.id")}
        """;

    /// <summary>When the channels expire, hundreds of requests can be waiting for them.</summary>
    private readonly SharedWork<long, IReadOnlyList<ChannelView>> _reading = new();
    private volatile Known? _known;

    /// <summary>All channels by position, then by creation; archived and deleted channels last.</summary>
    public async Task<List<ChannelView>> AllAsync(ClaimsPrincipal user, CancellationToken cancel) =>
        [
            .. (await FirstAsync(cancel))
                .Where(v => v.IsOpenTo(Viewer.Of(user)))
                .OrderBy(v => v.IsDeleted)
                .ThenBy(v => v.IsArchived)
                .ThenBy(v => v.Place ?? int.MaxValue)
                .ThenBy(v => v.Id),
        ];

    /// <summary>The channel with this slug. A suffix selects a later channel with the same slug.</summary>
    public Task<ChannelView?> FindAsync(string slug, ClaimsPrincipal user, CancellationToken cancel) =>
        FindAsync(
            v => v.Slug == slug,
            c =>
                Views(c, "AND c.slug = @slug ORDER BY c.id LIMIT 1", new { slug }).FirstOrDefault()
                ?? (
                    slug.Length > 5 && slug[^5] == '-'
                        ? Views(c, "AND c.slug = @plain", new { plain = slug[..^5] }).FirstOrDefault(v => v.Slug == slug)
                        : null
                ),
            user,
            cancel
        );

    public Task<ChannelView?> FindAsync(Guid id, ClaimsPrincipal user, CancellationToken cancel) =>
        FindAsync(v => v.Id == id, c => Views(c, "AND c.id = @id", new { id = Ids.Bytes(id) }).FirstOrDefault(), user, cancel);

    /// <summary>The channel with this id, for a check before something is written. Most calls need no query: decisions of other nodes count
    /// after about a second, at most three.</summary>
    public async Task<ChannelView?> FindToWriteAsync(Guid id, ClaimsPrincipal user, CancellationToken cancel)
    {
        await directory.DecidedAsync(cancel);
        return (await FirstAsync(useKnown: true, cancel)).FirstOrDefault(v => v.Id == id) is { } found
            ? found.IsOpenTo(Viewer.Of(user))
                ? found
                : null
            : await FindAsync(id, user, cancel);
    }

    /// <summary>The channels of a kind, oldest first. They are as current as in <see cref="FindToWriteAsync"/>.</summary>
    /// <param name="kind">One of <see cref="ChannelKind.All"/>.</param>
    public async Task<List<ChannelView>> OfKindAsync(string kind, ClaimsPrincipal user, CancellationToken cancel)
    {
        await directory.DecidedAsync(cancel);
        return [.. (await FirstAsync(useKnown: true, cancel)).Where(v => v.Kind == kind && v.IsOpenTo(Viewer.Of(user)))];
    }

    /// <summary>The channel of this kind with this slug or id. Most calls need no query.</summary>
    public async Task<ChannelView?> FindAsync(string kind, string slug, ClaimsPrincipal user, CancellationToken cancel) =>
        (await OfKindAsync(kind, user, cancel)).Find(v => v.Slug == slug || DecisionProperty.IdText(v.Id) == slug)
        ?? (await FindAsync(slug, user, cancel) is { } other && other.Kind == kind ? other : null);

    /// <param name="query">Finds a channel that is not kept in memory.</param>
    private async Task<ChannelView?> FindAsync(
        Func<ChannelView, bool> isWanted,
        Func<DbConnection, ChannelView?> query,
        ClaimsPrincipal user,
        CancellationToken cancel
    )
    {
        var first = await directory.OfPageAsync(cancel) is null ? null : await FirstAsync(cancel);
        var found = first?.FirstOrDefault(isWanted);
        if (found is null && first is not { Count: < MaxShown })
            found = await database.ReadAsync(c => query(c) is { } other ? other with { Earlier = CountBefore(c, other.Id) } : null, cancel);
        return found?.IsOpenTo(Viewer.Of(user)) == true ? found : null;
    }

    private async Task<IReadOnlyList<ChannelView>> FirstAsync(CancellationToken cancel) =>
        await FirstAsync(await directory.OfPageAsync(cancel) is not null, cancel);

    /// <summary>The first channels of the board, in the order of their creation.</summary>
    private async Task<IReadOnlyList<ChannelView>> FirstAsync(bool useKnown, CancellationToken cancel)
    {
        // The version is read first. So a change during the query makes the result outdated, never the other way round.
        var version = changes.Count;
        if (!useKnown)
            return await ReadFirstAsync(version, cancel);
        return _known is { } known && known.Version == version && time.GetElapsedTime(known.Since) < CacheDuration
            ? known.Channels
            : await _reading.RunAsync(version, () => ReadFirstAsync(version, CancellationToken.None), cancel);
    }

    private async Task<IReadOnlyList<ChannelView>> ReadFirstAsync(long version, CancellationToken cancel)
    {
        var since = time.GetTimestamp();
        var channels = await database.ReadAsync(
            c => Views(c, $"ORDER BY c.id LIMIT {MaxShown}", new { }).Select((v, i) => v with { Earlier = i }).ToList(),
            cancel
        );
        _known = new(channels, version, since);
        return channels;
    }

    private static int CountBefore(DbConnection connection, Guid channel) =>
        connection.ExecuteScalar<int>(
            $"SELECT COUNT(*) FROM channel c WHERE c.id < @id AND {ValidId.Is("c.id")}",
            new { id = Ids.Bytes(channel) }
        );

    private List<ChannelView> Views(DbConnection connection, string which, object parameters)
    {
        var rows = connection.Query($"{Columns} {which}", parameters).ToList();
        var states = decisions.Of(connection, [.. rows.Select(r => Ids.Of((byte[])r.id))]);
        return [.. rows.Select(r => View(r, states))];
    }

    private static ChannelView View(dynamic row, IReadOnlyDictionary<Guid, SubjectState> states)
    {
        var id = Ids.Of((byte[])row.id);
        var slug = (long)row.taken != 0 ? $"{row.slug}-{Ids.SuffixOf(id)}" : (string)row.slug;
        var state = states.GetValueOrDefault(id, SubjectState.Empty);
        return new(id, slug, state.Text(DecisionProperty.Title) ?? (string)row.title, (long)row.node, 0, state);
    }

    private sealed record Known(IReadOnlyList<ChannelView> Channels, long Version, long Since);
}
