using Connect.BoardWeb.Tests.Histories.Model;
using Connect.BoardWeb.Tests.Histories.TwoSides;

namespace Connect.BoardWeb.Tests.Histories.News;

// The rules of docs/use/attention.md and docs/use/mail.md. They must use no code of the board.

/// <summary>Whether the board tells a reader of a post. <see cref="Maybe"/> is for what the rules leave open.</summary>
internal enum Told
{
    No,
    Maybe,
    Yes,
}

/// <summary>When and where something has happened.</summary>
/// <param name="Exchanged">The <paramref name="Number"/> up to which both sides had all rows then.</param>
internal sealed record Moment(int Number, Side Side, int Exchanged)
{
    public bool Knows(Moment other) => other.Number <= Number && (other.Side == Side || other.Number <= Exchanged);
}

/// <param name="partner">The second person of a private conversation; null for a topic in a channel.</param>
internal sealed class NewsTopic(string id, Person starter, Person? partner)
{
    public string Id => id;
    public Person Starter => starter;
    public bool IsPrivate => partner is not null;
    public NewsPost Opening { get; set; } = null!;

    /// <summary>Its starter follows it only if they have followed the old topic.</summary>
    public bool IsSplitOff { get; init; }

    /// <summary>Only moderators can read it.</summary>
    public bool IsClosed { get; set; }

    /// <summary>Each post in it is a message or a reply for this reader.</summary>
    public bool Concerns(Person reader) => reader == starter || reader == partner;
}

internal sealed class NewsPost(string word, Person author, Moment written)
{
    public string Word => word;
    public Person Author => author;
    public Moment Written => written;
    public required string Id { get; set; }
    public required NewsTopic Topic { get; set; }
    public NewsPost? Parent { get; init; }

    /// <summary>Who is mentioned, or gets it as the first message of a conversation.</summary>
    public Person? Named { get; init; }

    /// <summary>When it was written, or for a held post each approval.</summary>
    public List<Moment> Published { get; } = [];
    public bool IsDeleted { get; set; }

    /// <summary>It was deleted or its topic was closed, at least for a time.</summary>
    public bool WasHidden { get; set; }
    public bool WasMoved { get; set; }

    public bool Addresses(Person reader) => reader == Named || reader == Parent?.Author;

    /// <summary>The node has it, and it waits for no approval there.</summary>
    public bool IsThere(Moment at) => Published.Exists(at.Knows);
}

/// <summary>Says for each post, reader and node whether the post is unread, has a new notification, and gets an email.</summary>
internal sealed class NewsModel
{
    /// <summary>The subject of the choice to get no emails.</summary>
    public const string Emails = "emails";

    private readonly List<(Moment At, Person Reader, object Subject, bool IsSilent)> _choices = [];
    private readonly List<(Moment At, Person Reader, NewsPost Post, Told Unread, Told Notified)> _marks = [];
    private int _number;
    private int _exchanged;

    /// <summary>The rows of each action reach the other side only when replication resumes.</summary>
    public bool IsPaused { get; set; }

    public List<NewsTopic> Topics { get; } = [];

    /// <summary>The oldest first.</summary>
    public List<NewsPost> Posts { get; } = [];

    public HashSet<(Person Reader, NewsPost Post)> Mailed { get; } = [];

    /// <summary>Posts below a mark that does not cover them, with the fault of a board for which it does.</summary>
    public Dictionary<(Person Reader, NewsPost Post), NewsFault> Passed { get; } = [];

    /// <summary>A finding has named their topic, so nothing more is expected of them.</summary>
    public HashSet<(Person Reader, NewsPost Post)> Reported { get; } = [];

    public Moment Now(Side side) => new(++_number, side, _exchanged);

    public void NoteExchange() => _exchanged = _number;

    public List<NewsPost> PostsIn(NewsTopic topic) => Posts.FindAll(post => post.Topic == topic);

    public static bool IsOpen(NewsTopic topic, Person reader, Moment at) =>
        !topic.IsClosed && topic.Opening.IsThere(at) && (!topic.IsPrivate || topic.Concerns(reader));

    public static bool IsShown(NewsPost post, Person reader, Moment at) =>
        IsOpen(post.Topic, reader, at) && post.IsThere(at) && !post.IsDeleted;

    /// <param name="subject">A muted topic, a blocked person, or <see cref="Emails"/>.</param>
    public void Choose(Moment at, Person reader, object subject, bool isSilent) => _choices.Add((at, reader, subject, isSilent));

    /// <inheritdoc cref="Choose"/>
    public bool IsSilent(Person reader, object subject, Moment at) =>
        _choices.LastOrDefault(c => c.Reader == reader && c.Subject == subject && at.Knows(c.At)).IsSilent;

    /// <summary>A topic that is split off gets the levels of the old one.</summary>
    public void CopyChoices(NewsTopic from, NewsTopic to) =>
        _choices.AddRange(_choices.FindAll(c => c.Subject == from).Select(c => c with { Subject = to }));

    /// <summary>The rule: a mark covers only the posts that are there. On nodes that have it, they are at most so new.</summary>
    /// <param name="posts">The oldest first.</param>
    public void Mark(Moment at, Person reader, IEnumerable<NewsPost> posts, Told unread, Told notified)
    {
        var isBelowMark = false;
        foreach (var post in posts.Reverse())
        {
            if (post.IsThere(at))
                _marks.Add((at, reader, post, unread, notified));
            else if (isBelowMark)
                Passed[(reader, post)] = at.Knows(post.Written) ? NewsFault.ApprovedPostLost : NewsFault.LatePostLost;
            isBelowMark |= at.Knows(post.Written);
        }
    }

    public Told Unread(NewsPost post, Person reader, Moment at) => Least(post, reader, at, MarksOf(post, reader, at).Select(m => m.Unread));

    /// <summary>Mentions and replies have notifications of their own. Other posts share one for their topic.</summary>
    public Told Notified(NewsPost post, Person reader, Moment at)
    {
        var topic = post.Topic;
        var follows = topic.Concerns(reader) && !topic.IsSplitOff && !post.WasMoved && !HasChosenSince(post, reader, topic);
        var asked = post.Addresses(reader) || follows ? Told.Yes : Told.Maybe;
        return Least(post, reader, at, MarksOf(post, reader, at).Select(m => m.Notified).Append(asked));
    }

    /// <summary>Whether the node mails it now. An email that was held back need not follow when the cause ends.</summary>
    public Told Emailed(NewsPost post, Person reader, Moment at)
    {
        if (Mailed.Contains((reader, post)) || IsSilent(reader, Emails, at) || !(post.Addresses(reader) || post.Topic.Concerns(reader)))
            return Told.No;
        var notified = Notified(post, reader, at);
        var wasHeldBack = post.WasHidden || post.WasMoved || HasChosenSince(post, reader, Emails, post.Topic, post.Author);
        return wasHeldBack && notified == Told.Yes ? Told.Maybe : notified;
    }

    private IEnumerable<(Told Unread, Told Notified)> MarksOf(NewsPost post, Person reader, Moment at) =>
        _marks.Where(m => m.Post == post && m.Reader == reader && at.Knows(m.At)).Select(m => (m.Unread, m.Notified));

    private bool HasChosenSince(NewsPost post, Person reader, params object[] subjects) =>
        _choices.Exists(c => c.Reader == reader && subjects.Contains(c.Subject) && !post.Written.Knows(c.At));

    private Told Least(NewsPost post, Person reader, Moment at, IEnumerable<Told> limits)
    {
        if (post.Author == reader || !IsShown(post, reader, at) || IsSilent(reader, post.Topic, at) || IsSilent(reader, post.Author, at))
            return Told.No;
        return Reported.Contains((reader, post)) ? Told.Maybe : limits.Append(Told.Yes).Min();
    }
}
