using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Finds the groups that a text mentions, and limits how often that happens. A mention is one row, whatever the size of the
/// group. Its members find it when they read their notifications.</summary>
public sealed class GroupMentions(GroupDirectory groups, AccountReader accounts, BoardDatabase database, TimeProvider time)
{
    /// <summary>In how many posts a member can mention one group within <see cref="Period"/>: enough for some questions, and too few to
    /// bury other notifications. Moderators have no limit.</summary>
    public const int MaxPosts = 5;

    public static readonly TimeSpan Period = TimeSpan.FromHours(1);

    /// <summary>Adds the groups that the author can mention. A name that can mean a group or a person mentions neither.</summary>
    /// <param name="keys">Those of the text, as in <see cref="Mentions.KeyOf"/>.</param>
    /// <param name="people">The result of <see cref="Mentions.Find"/>.</param>
    public async Task<IReadOnlyDictionary<string, Guid>> AddAsync(
        IReadOnlyList<string> keys,
        IReadOnlyDictionary<string, Guid> people,
        Guid author,
        CancellationToken cancel
    )
    {
        var table = await groups.DecidedAsync(cancel);
        if (!GroupsIn(table, keys).Any() || await accounts.FindAsync(author, cancel) is not { } account)
            return people;
        var (viewer, found) = (Viewer.Of(Identity.Of(account, "mention", time.GetUtcNow())), new Dictionary<string, Guid>());
        foreach (var key in keys)
        foreach (var name in Mentions.Candidates(key))
        {
            var group = table.Named(name, viewer);
            if (group is not null && people.ContainsKey(name))
                break;
            if (group is not null && table.MayMention(viewer, group))
                found[Mentions.OfGroup + name] = group.Id;
            else if (people.TryGetValue(name, out var person))
                found[name] = person;
            else
                continue;
            break;
        }
        return found;
    }

    /// <summary>An error if the text adds a person or group, and has more than can be notified. Other words do not count.</summary>
    /// <param name="before">The text that it replaces; empty for a new post.</param>
    public async Task<Refusal?> WhyTooManyAsync(ClaimsPrincipal user, string before, string body, CancellationToken cancel)
    {
        if (body.AsSpan().CountAny(Mentions.AtSigns.AsSpan()) <= Mentions.MaxPeople)
            return null;
        var keys = MarkdownText.MentionsIn(body);
        if (keys.Count <= Mentions.MaxPeople || AddedTo(before, body) is not [_, ..] added)
            return null;
        var people = await database.ReadAsync(c => Mentions.Find(c, keys), cancel);
        var mentioned = await AddAsync(keys, people, Identity.AccountOf(user)!.Value, cancel);
        return mentioned.Count > Mentions.MaxPeople && added.Exists(key => Mentions.LinkOf(key, mentioned) is not null)
            ? Refusal.OfBody(T["MentionsTooMany", Mentions.MaxPeople])
            : null;
    }

    /// <summary>An error if the text adds a name that a person shares with a group which the user can see.</summary>
    /// <param name="before">The text that it replaces; empty for a new post.</param>
    public async Task<Refusal?> WhyAmbiguousAsync(ClaimsPrincipal user, string before, string body, CancellationToken cancel)
    {
        if (!Mentions.MayBeIn(body) || await groups.DecidedAsync(cancel) is not { All.Count: > 0 } table)
            return null;
        foreach (var key in AddedTo(before, body).Where(added => GroupsIn(table, [added]).Any()))
        {
            var people = await database.ReadAsync(c => Mentions.Find(c, [key]), cancel);
            var name = Mentions.Candidates(key).FirstOrDefault(each => people.ContainsKey(each) || table.Named(each, user) is not null);
            if (name is not null && table.Named(name, user) is { } group && people.TryGetValue(name, out var person))
                return Refusal.OfBody(T["Groups.Ambiguous", group.Name, TextOf(group.NameOfNamesake(person)), TextOf(group.UniqueName)]);
        }
        return null;
    }

    /// <summary>How many people the mentions of a text can notify; 0 unless it adds a group. A group whose members the user cannot see
    /// counts as large.</summary>
    /// <param name="before">The text that it replaces; empty for a new post.</param>
    public async Task<int> ReachAsync(ClaimsPrincipal user, string before, string body, CancellationToken cancel)
    {
        if (!Mentions.MayBeIn(body) || await groups.DecidedAsync(cancel) is not { All.Count: > 0 } table)
            return 0;
        var (viewer, keys) = (Viewer.Of(user), AddedTo(before, body));
        var named = GroupsIn(table, keys).Where(group => table.MayMention(viewer, group)).ToList();
        if (named.Exists(group => !table.MaySeeMembers(viewer, group)))
            return int.MaxValue;
        var members = named.SelectMany(group => table.MembersOf(group.Id)).Select(row => row.Account).Where(id => id != viewer.Account);
        return named.Count == 0 ? 0 : members.Distinct().Count() + keys.Count - named.Count;
    }

    /// <summary>What somebody types to mention this name.</summary>
    public static string TextOf(string name) => name.Contains(' ') || name.Any(AccountName.IsApostrophe) ? $"@\"{name}\"" : $"@{name}";

    /// <summary>The keys of the mentions that an earlier text did not have.</summary>
    public static List<string> AddedTo(string before, string body) =>
        [.. MarkdownText.MentionsIn(body).Except(MarkdownText.MentionsIn(before))];

    /// <summary>Why a member cannot save this text now; null if they can.</summary>
    /// <param name="before">The text that it replaces; empty for a new post. The groups in it are not notified again.</param>
    public async Task<Refusal?> WhyNotAsync(ClaimsPrincipal user, string before, string body, CancellationToken cancel)
    {
        if (!Mentions.MayBeIn(body) || await groups.DecidedAsync(cancel) is not { All.Count: > 0 } table)
            return null;
        var (viewer, now) = (Viewer.Of(user), time.GetUtcNow());
        var added = GroupsIn(table, MarkdownText.MentionsIn(body)).Except(GroupsIn(table, MarkdownText.MentionsIn(before)));
        foreach (var group in added.Where(group => table.MayMention(viewer, group)))
            if (await database.ReadAsync(c => OldestCounted(c, group, viewer.Account!.Value, now), cancel) is { } oldest)
                return new(
                    StatusCodes.Status429TooManyRequests,
                    [("body", T["Groups.MentionedTooOften", group.Name, MaxPosts])],
                    Uuid7.TimeOf(oldest) + Period - now
                );
        return null;
    }

    private static IEnumerable<Group> GroupsIn(GroupTable table, IEnumerable<string> keys) =>
        keys.SelectMany(Mentions.Candidates).Select(table.Named).OfType<Group>();

    /// <summary>The mention that must become old before the author can make another; null if they are below the limit. The rows count, so
    /// the limit holds for all nodes together.</summary>
    private static Guid? OldestCounted(DbConnection connection, Group group, Guid author, DateTimeOffset now)
    {
        var rows = connection
            .Query<(byte[] Id, byte[] Post, byte[] Text)>(
                """
                SELECT id, post_id, text_id FROM mention WHERE account_id = @mentioned AND id > @since AND author_id = @author
                  AND id <= @last ORDER BY id
                """,
                new
                {
                    mentioned = Ids.Bytes(group.Id),
                    since = Ids.Bytes(Uuid7.LowestAt(now - Period)),
                    last = Ids.Bytes(Uuid7.Horizon(now)),
                    author = Ids.Bytes(author),
                }
            )
            .Select(row => (Id: Ids.Of(row.Id), Post: Ids.Of(row.Post), Text: Ids.Of(row.Text)))
            .ToList();
        Guid[] posts = [.. rows.Select(row => row.Post).Distinct()];
        if (posts.Length < MaxPosts)
            return null;
        // A tick repeats the mentions of its text, and notifies nobody.
        var edits = PostEdits.Of(connection, posts);
        var counted = rows.Where(row => !edits.IsTick(row.Text)).DistinctBy(row => row.Post).ToList();
        return counted.Count < MaxPosts ? null : counted[^MaxPosts].Id;
    }
}
