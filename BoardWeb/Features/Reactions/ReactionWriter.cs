using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Reading.Notifications;

namespace Connect.BoardWeb.Features.Reactions;

/// <summary>
/// Adds and removes reactions, and tells the author of the post. Each person who reacts can cause one notification for a post, and it
/// includes all later reactions until the author has seen it.
/// </summary>
public sealed class ReactionWriter(
    BoardDatabase database,
    MergedAccounts merged,
    ChannelReader channels,
    WriteBatcher writes,
    SeenNotifications seen
)
{
    internal static readonly GroupedNotice Notice = new(
        "reaction",
        ReactionTable.Declaration,
        $"{ReactionTable.IsGiven} AND {ReactionTable.IsLatest}",
        (by, people) =>
            people switch
            {
                1 => T["NotifiedReaction", by],
                2 => T["NotifiedTwoReactions", by],
                _ => T.Count("NotifiedReactions", people - 1, by),
            }
    );

    /// <summary>The names of the user's own reactions to a post.</summary>
    public async Task<HashSet<string>> MineAsync(Guid post, Guid author, CancellationToken cancel) =>
        [.. (await ChosenAsync(post, author, cancel)).Where(r => r.Value).Select(r => r.Key)];

    /// <summary>Adds or removes a reaction. Nothing is written if this changes nothing. In an archived channel, people can only
    /// remove theirs.</summary>
    /// <param name="wanted">Null switches it.</param>
    public async Task<Outcome> GiveAsync(PostView post, ClaimsPrincipal user, string? name, bool? wanted, CancellationToken cancel)
    {
        if (ReactionKind.Named(name) is not { } kind)
            return Refusal.Invalid("kind", $"The reaction must be one of {string.Join(", ", ReactionKind.All.Select(k => k.Name))}.");
        if (PostPermissions.WhyNotRespond(post) is { } why)
            return Refusal.Forbidden(why);
        var me = Identity.AccountOf(user)!.Value;
        var mine = await ChosenAsync(post.Id, me, cancel);
        var given = wanted ?? !mine.GetValueOrDefault(kind.Name);
        if (mine.GetValueOrDefault(kind.Name) == given)
            return await writes.WriteAsync(Write.Nothing);
        if (given && TopicRules.IsArchivedFor(await channels.FindToWriteAsync(post.Channel, user, cancel), user))
            return Refusal.Forbidden(T["ChannelArchived"]);
        var tells = mine.Count == 0 && post.AuthorId != me && !await seen.HasNewAsync(Notice, post.AuthorId, post.Id, post.Topic, cancel);
        return await writes.WriteAsync(
            new(next =>
            {
                var row = new NewRow(next(), ReactionTable.Declaration, [post.Id, me, kind.Name, given]);
                return tells ? [row, new NewMention(next(), post.Id, post.Id, post.Topic, post.AuthorId, me, Notice.Name, "")] : [row];
            })
        );
    }

    private Task<Dictionary<string, bool>> ChosenAsync(Guid post, Guid author, CancellationToken cancel) =>
        database.ReadAsync(c => ReactionTable.ChosenBy(c, merged.WithParts(author), post), cancel);
}
