using System.Text.RegularExpressions;
using Connect.Importers.Forums;
using Connect.Importers.Transfer;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Moving;

namespace Connect.Importers.Moving.Newer;

/// <summary>A first look at a forum that was imported before: which ids stay, and whether the dump is complete.</summary>
internal sealed partial class DumpSurvey(IOldForum forum, ForumLedger ledger, EarlierImports earlier)
{
    /// <summary>Fewer missing accounts, posts or messages are no sign of a partial dump. A small forum can lose half.</summary>
    private const int MinLacking = 10;

    /// <summary>The bytes of the id of a post that say where it stands in its topic.</summary>
    private const int OrderBytes = 10;

    /// <summary>The channel of all private conversations.</summary>
    private static readonly Guid Conversations = new("00000000-0000-7000-8000-6d6573736167");

    private readonly ForumIds _ids = new(forum, (_, _) => null);
    private readonly Dictionary<(OldPlace Kind, long Key), Guid> _chosen = [];
    private readonly Dictionary<string, long> _found = [];

    /// <summary>The new ids of imported posts that become notes.</summary>
    private readonly HashSet<Guid> _newNotes = [];
    private int _withoutKey;

    /// <summary>The ids of moved posts that are not imported, because this board has limited them at their old place.</summary>
    public HashSet<Guid> Withheld { get; } = [];

    /// <summary>The time of the latest post, also of one that is left out.</summary>
    public DateTimeOffset Latest { get; private set; }

    public StoredRights Rights { get; } = new(earlier, ledger);

    /// <summary>The id that stays; null for something new. As in <see cref="ForumIds"/>.</summary>
    public Guid? Known(string type, string key)
    {
        if (earlier.Dumps.Count == 0)
            return null;
        var kind = type == "account" ? OldPlace.Person : Enum.Parse<OldPlace>(type, ignoreCase: true);
        var stored = ledger.KeyOf(kind, key);
        return _chosen.TryGetValue((kind, stored), out var id) ? id : earlier.Of(kind, stored).FirstOrDefault()?.Row.Target;
    }

    /// <summary>True if a text links to a post that gets a new id because it becomes a note.</summary>
    public bool LinksToNewNote(string text) =>
        PostPath().Matches(text).Any(path => Guid.TryParse(path.Groups[1].Value, out var id) && _newNotes.Contains(id));

    /// <summary>Reads the forum without converting a text. Call it before <see cref="Known"/>.</summary>
    public void Read(MoveOptions options, CancellationToken cancel)
    {
        foreach (var person in forum.People())
            CountFound(earlier.Of(OldPlace.Person, ledger.KeyOf(OldPlace.Person, person.Key)));
        foreach (var topic in forum.Topics())
        {
            cancel.ThrowIfCancellationRequested();
            var (own, staff) = (TopicOf(topic, topic.Key), TopicOf(topic, topic.Key + ForumIds.OfStaff));
            Rights.Look(topic, options);
            var forms = new StaffPosts(topic, Rights);
            foreach (var post in topic.Posts)
            {
                Latest = post.Time > Latest && post.Time <= options.Now ? post.Time : Latest;
                var form = forms.FormOf(post);
                Place(post, topic, form == PostForm.Apart ? staff : own, form);
            }
        }
    }

    /// <exception cref="UsageException">The dump lacks most of what was imported, or the key of its conversations.</exception>
    public void CheckComplete()
    {
        foreach (var (what, count) in earlier.Targets.Select(CountedAs).OfType<string>().CountBy(what => what))
        {
            var lacking = count - _found.GetValueOrDefault(what);
            if (2 * lacking > count && (lacking >= MinLacking || (lacking == count && what == "posts")))
                throw new UsageException(
                    $"This dump lacks {lacking:N0} of the {count:N0} {what} that were imported from this forum, "
                        + "so it seems to be incomplete. Nothing was changed. To delete them here too, add --newest."
                );
        }
        if (_withoutKey > 0)
            throw new UsageException(
                $"This dump cannot be compared with the conversations that were imported from this forum ({_withoutKey:N0}). "
                    + "That needs one of the first accounts to have the same password as in an earlier dump. Nothing was changed. "
                    + "To hide these conversations, also replies written on this board, and import them again, add --newest."
            );
    }

    [GeneratedRegex("/p/([0-9a-f-]{36})")]
    private static partial Regex PostPath();

    /// <summary>Another id that sorts like this one.</summary>
    private static Guid Other(Guid id, string place)
    {
        var bytes = Uuid7.ToBytes(DerivedId.Of(DateTimeOffset.UnixEpoch, "forum moved", $"{id:N}\n{place}"));
        Uuid7.ToBytes(id).AsSpan(0, OrderBytes).CopyTo(bytes);
        return Uuid7.FromBytes(bytes);
    }

    /// <summary>A topic cannot become a conversation, nor the reverse. Then it gets a new id, and so do its posts. So does a
    /// conversation whose key is lost, because nobody can tell who has left it.</summary>
    private Guid? TopicOf(OldTopic topic, string key)
    {
        var stored = ledger.KeyOf(OldPlace.Topic, key);
        if (earlier.Of(OldPlace.Topic, stored).ToList() is not [var any, ..] all)
            return null;
        var alike = all.FindAll(target => (target.Row.Place == Conversations) == (topic.Channel is null));
        var same = alike.Where(target => ledger.Keys.Has(target.Row.Number)).MaxBy(target => target.Row.Present);
        if (same is null && alike.Exists(target => target.Row is { Present: true, Exists: true }))
            _withoutKey++;
        var id = same?.Row.Target ?? Other(any.Row.Target, key + KeyOf(topic));
        if (same != any)
            _chosen[(OldPlace.Topic, stored)] = id;
        return id;
    }

    private string KeyOf(OldTopic topic) => topic.Channel is null ? $"\n{ledger.Keys.Number}" : "";

    /// <summary>The row of a post names its topic for good. So a post in another topic gets a new id, and the old one is deleted.
    /// So does one that becomes a note, or is none any more.</summary>
    /// <param name="place">The id of its topic; null if that is new.</param>
    private void Place(OldPost post, OldTopic topic, Guid? place, PostForm form)
    {
        var stored = ledger.KeyOf(OldPlace.Post, post.Key);
        if (earlier.Of(OldPlace.Post, stored).ToList() is not [var any, ..] all)
            return;
        CountFound(all);
        var same = all.Where(target => target.Row.Place == place).OrderByDescending(target => target.Row.Present).FirstOrDefault(IsAlike);
        var sort = form == PostForm.Note ? "note" : $"{form == PostForm.Apart}";
        var id = same?.Row.Target
            ?? Other(all.Min(target => target.Row.Target), $"{topic.Key}\n{topic.Channel is null}\n{sort}{KeyOf(topic)}");
        if (same != any)
            _chosen[(OldPlace.Post, stored)] = id;
        if (form == PostForm.Note && same is not { Row: { Present: true, Exists: true } })
            _newNotes.Add(id);
        var channel = topic.Channel is { } key ? _ids.Channel(key) : Conversations;
        if (same is not { Row: { Present: true, Exists: true } } && all.Exists(other => other != same && IsLimited(other.Row)))
            Withheld.Add(id);

        // A post that is left out stays where it is. So does one in a topic that only moderators read.
        bool IsAlike(EarlierTarget target) =>
            post.State is not (OldState.Visible or OldState.StaffOnly)
            || Rights.IsNote(target.Row.Target) == (form == PostForm.Note)
            || (form == PostForm.Note && topic.State == OldState.StaffOnly);

        bool IsLimited(EarlierAddress old) =>
            earlier.Limited.Contains(old.Target)
            || (
                form == PostForm.Plain
                && earlier.Find(old.Place)?.Row is { Place: { } from } home
                && (earlier.Limited.Contains(home.Target) || (from != channel && earlier.Limited.Contains(from)))
            );
    }

    private void CountFound(IEnumerable<EarlierTarget> targets)
    {
        foreach (var what in targets.Select(CountedAs).OfType<string>())
            _found[what] = _found.GetValueOrDefault(what) + 1;
    }

    private string? CountedAs(EarlierTarget target) =>
        target switch
        {
            { Row: not { Present: true, Exists: true } } => null,
            { Kind: OldPlace.Person } => "accounts",
            { Kind: OldPlace.Post } => earlier.Find(target.Row.Place)?.Row.Place == Conversations ? "messages" : "posts",
            _ => null,
        };
}
