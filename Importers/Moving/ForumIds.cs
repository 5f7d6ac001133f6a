using System.Buffers.Binary;
using Connect.Importers.Forums;
using Connect.Importers.Transfer;
using Connect.Node.Database;

namespace Connect.Importers.Moving;

/// <summary>The ids that the people, channels, topics and posts of a forum get. They depend on nothing but the forum's data. All are
/// found before the first post is converted, because a post can link to a later one. About 100 bytes for each post.</summary>
/// <param name="known">The id that an earlier import gave to an account, topic or post, by its type and key. It wins, because times can
/// change between dumps.</param>
internal sealed class ForumIds(IOldForum forum, Func<string, string, Guid?> known)
{
    /// <summary>Ends the key of the topic that has the staff-only posts of another one.</summary>
    public const string OfStaff = "#staff";

    /// <summary>The time of things that have none. The board takes earlier accounts for authors who are not members.</summary>
    public static readonly DateTimeOffset Beginning = DateTimeOffset.UnixEpoch.AddDays(1);

    /// <summary>An id has 12 bits for the order within a millisecond, and 14 for the part of a post.</summary>
    private const int MaxCounter = 0xFFF,
        MaxPart = 0x3FFF;

    private readonly string _name = $"{forum.Program}\n{forum.Identity}";
    private readonly Dictionary<string, Guid> _accounts = [],
        _posts = [];
    private readonly Dictionary<string, (Guid Id, (int Number, Guid Post)[] Posts)> _topics = [];

    /// <summary>Stands for the forum. It is the account that makes the decisions of the import.</summary>
    public Guid Forum { get; } = Of(forum);

    /// <summary>The author of posts whose author the forum does not know.</summary>
    public Guid Unknown => Derived(DateTimeOffset.UnixEpoch, "unknown", "");

    /// <summary>The id of the latest post.</summary>
    public Guid Latest { get; private set; }

    /// <inheritdoc cref="Forum"/>
    public static Guid Of(IOldForum forum) => DerivedId.Of(DateTimeOffset.UnixEpoch, "forum", $"{forum.Program}\n{forum.Identity}");

    /// <summary>An id that is not before any part of a post.</summary>
    public static Guid EndOf(Guid post) => PartOf(post, MaxPart);

    /// <summary>The id of a further post that follows a post directly.</summary>
    /// <param name="part">From 1.</param>
    public Guid Part(string key, Guid post, int part) => known("post", key) ?? PartOf(post, part);

    public Guid Group(string key) => Derived(Beginning, "group", key);

    public Guid SavedReply(string key) => Derived(Beginning, "saved reply", key);

    /// <summary>Also for a channel that is left out.</summary>
    public Guid Channel(string key) => Derived(Beginning, "channel", key);

    public Guid? Account(string? key) => key is not null && _accounts.TryGetValue(key, out var id) ? id : null;

    public Guid? Topic(string key) => _topics.TryGetValue(key, out var topic) ? topic.Id : null;

    public Guid? Post(string key) => _posts.TryGetValue(key, out var id) ? id : null;

    public Guid? Post(string topic, int number) =>
        _topics.TryGetValue(topic, out var found)
        && Array.BinarySearch(found.Posts, (number, Guid.Empty)) is var at
        && ~at < found.Posts.Length
        && found.Posts[~at].Number == number
            ? found.Posts[~at].Post
            : null;

    public Guid Add(OldPerson person, DateTimeOffset now) =>
        _accounts[person.Key] = known("account", person.Key) ?? Derived(Valid(person.Joined, now) ?? Beginning, "account", person.Key);

    /// <summary>Gives ids to a topic and its posts. The board sorts posts by id. So a post whose time is missing, in the future or too
    /// early gets that of the post before it, and posts with one time are numbered.</summary>
    /// <param name="topicOf">The key of the topic that gets a post; null if the post is left out.</param>
    public void Add(OldTopic topic, Func<OldPost, string?> topicOf, DateTimeOffset now)
    {
        var (last, counter, first) = (long.MinValue, 0, (DateTimeOffset?)null);
        var posts = new Dictionary<string, List<(int, Guid)>>();
        foreach (var post in topic.Posts)
        {
            var own = (Valid(post.Time, now) ?? first ?? Valid(topic.Started, now) ?? Beginning).ToUnixTimeMilliseconds();
            (last, counter) = own > last ? (own, 0) : (last + ((counter + 1) / (MaxCounter + 1)), (counter + 1) & MaxCounter);
            var time = DateTimeOffset.FromUnixTimeMilliseconds(last);
            first ??= time;
            if (topicOf(post) is not { } key)
                continue;
            var id = _posts[post.Key] = known("post", post.Key) ?? Numbered(Derived(time, "post", post.Key), counter);
            Latest = id > Latest ? id : Latest;
            if (posts.TryAdd(key, []))
                _topics[key] = (known("topic", key) ?? Derived(key == topic.Key ? first.Value : time, "topic", key), []);
            posts[key].Add((post.Number, id));
        }
        foreach (var (key, numbered) in posts)
            _topics[key] = (_topics[key].Id, [.. numbered.Order()]);
    }

    private static DateTimeOffset? Valid(DateTimeOffset time, DateTimeOffset now) => time >= Beginning && time <= now ? time : null;

    private static Guid PartOf(Guid post, int part)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(part, MaxPart);
        var bytes = Uuid7.ToBytes(post);
        BinaryPrimitives.WriteUInt16BigEndian(bytes.AsSpan(8), (ushort)(0x8000 | part));
        return Uuid7.FromBytes(bytes);
    }

    private static Guid Numbered(Guid id, int counter)
    {
        var bytes = Uuid7.ToBytes(id);
        BinaryPrimitives.WriteUInt32BigEndian(bytes.AsSpan(6), (uint)((0x7000 | counter) << 16) | 0x8000);
        return Uuid7.FromBytes(bytes);
    }

    private Guid Derived(DateTimeOffset time, string kind, string key) => DerivedId.Of(time, $"forum {kind}", $"{_name}\n{key}");
}
