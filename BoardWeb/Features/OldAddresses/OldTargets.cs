using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing.Files;
using Connect.BoardWeb.Reading.Search;
using Connect.Node.Moving;
using Dapper;

namespace Connect.BoardWeb.Features.OldAddresses;

/// <summary>Finds where something of an imported forum is now. Each reader of the core checks who can see it.</summary>
internal sealed class OldTargets(
    BoardDatabase database,
    AccountReader accounts,
    ChannelReader channels,
    TopicReader topics,
    PostReader posts,
    MovedPlaces places,
    VisibleFiles files,
    IEnumerable<ISearchFilter> filters
)
{
    /// <summary>The rows that are read for one key. A file has one for each post that shows it, and each needs a check.</summary>
    private const int MaxRows = 32;

    private static readonly string PostKind = OldAddress.NameOf(OldPlace.Post);

    /// <summary>Null if there is nothing, or if the user cannot see it.</summary>
    public async Task<string?> AddressAsync(Guid forum, OldAddress old, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (old.Kind == OldPlace.Home)
            return "/";
        if (old.Kind == OldPlace.Tag)
            return await TagAsync(old.Key, user, cancel);
        foreach (var target in await TargetsAsync(forum, old, cancel))
            if (await AddressAsync(target, old.Kind, old.Number, user, cancel) is { } address)
                return address;
        return null;
    }

    private async Task<IEnumerable<Guid>> TargetsAsync(Guid forum, OldAddress old, CancellationToken cancel)
    {
        var sql = $"""
            SELECT target_id, present FROM old_address FORCE INDEX (by_key)
            WHERE kind = @kind AND old_key = @key AND forum_id = @forum ORDER BY {RowOrder.LatestFirst("id")} LIMIT {MaxRows}
            """;
        var (kind, key) = (OldAddress.NameOf(old.Kind), OldAddress.Stored(old.Kind, old.Key, $"{forum:N}"));
        var rows = await database.ReadAsync(
            c =>
                c.Query<(byte[] Target, bool IsPresent)>(
                        sql,
                        new
                        {
                            kind,
                            key,
                            forum = Ids.Bytes(forum),
                        }
                    )
                    .AsList(),
            cancel
        );
        return rows.DistinctBy(row => Ids.Of(row.Target)).Where(row => row.IsPresent).Select(row => Ids.Of(row.Target));
    }

    private async Task<string?> AddressAsync(Guid id, OldPlace kind, int number, ClaimsPrincipal user, CancellationToken cancel) =>
        kind switch
        {
            // The address would tell whose the posts of a closed account were.
            OldPlace.Person or OldPlace.PersonName when await accounts.FindAsync(id, cancel) is { IsClosed: false } => $"/u/{id}",
            OldPlace.Channel or OldPlace.ChannelSlug when await channels.FindAsync(id, user, cancel) is { } channel =>
                $"/c/{Uri.EscapeDataString(channel.Slug)}",
            OldPlace.Topic => await NumberedAsync(id, number, user, cancel) ?? await TopicAsync(id, user, cancel),
            OldPlace.Post => await PostAsync(id, user, cancel),
            OldPlace.Path => await TopicAsync(id, user, cancel) ?? await PostAsync(id, user, cancel),
            OldPlace.File when await files.FindAsync(id, user, cancel) is { IsHidden: false } file => file.Address,
            _ => null,
        };

    private async Task<string?> TopicAsync(Guid id, ClaimsPrincipal user, CancellationToken cancel) =>
        (await places.FindMergedAsync(id, user, cancel) ?? await topics.FindAsync(id, user, cancel))?.Address;

    private async Task<string?> PostAsync(Guid id, ClaimsPrincipal user, CancellationToken cancel) =>
        await posts.Uncounted.FindAsync(await places.FindMovedAsync(id, cancel) ?? id, user, cancel) is { IsDeleted: false } post
            ? post.Address
            : null;

    /// <summary>The post with this number, or the next one if it was left out or the user cannot see it.</summary>
    private async Task<string?> NumberedAsync(Guid topic, int number, ClaimsPrincipal user, CancellationToken cancel)
    {
        var isSeen = new PostSql(user, PostFacts.Review | PostFacts.Removal).Admits("n.target_id");
        var sql = $"""
            SELECT o.target_id FROM old_address o FORCE INDEX (by_place) WHERE o.place_id = @topic AND o.kind = @kind
              AND o.number = (SELECT n.number FROM old_address n FORCE INDEX (by_place)
                WHERE n.place_id = @topic AND n.number >= @number AND {isSeen} ORDER BY n.place_id, n.number LIMIT 1)
            ORDER BY {RowOrder.LatestFirst("o.id")} LIMIT 1
            """;
        var values = new
        {
            topic = Ids.Bytes(topic),
            kind = PostKind,
            number,
            me = Ids.Bytes(Identity.AccountOf(user) ?? Guid.Empty),
        };
        return number > 0 && Ids.OrNull(await database.ReadAsync(c => c.ExecuteScalar<byte[]?>(sql, values), cancel)) is { } post
            ? await PostAsync(post, user, cancel)
            : null;
    }

    private async Task<string?> TagAsync(string name, ClaimsPrincipal user, CancellationToken cancel) =>
        filters.FirstOrDefault(filter => filter.Name == "tag") is { } tags && (await tags.TopicsAsync(name, user, cancel)).Any()
            ? $"/tag/{Uri.EscapeDataString(name)}"
            : null;
}
