namespace Connect.BoardWeb.Moderation.Spam;

/// <summary>How far the board trusts a text.</summary>
public enum Trust
{
    /// <summary>A newcomer has published it.</summary>
    Newcomer,

    /// <summary>It is a newcomer's, and waits for review.</summary>
    Held,

    /// <summary>It is a newcomer's, and was rejected, deleted, hidden or removed.</summary>
    Gone,

    /// <summary>Somebody who is no newcomer has published it.</summary>
    Member,

    /// <summary>A moderator has approved it.</summary>
    Approved,
}

/// <summary>A post as <see cref="Repetition"/> compares it.</summary>
/// <param name="Network">Equal for authors who signed up at one address; 0 if it is not known.</param>
public sealed record Sample(Guid Post, Guid Topic, Guid Author, int Network, TextPrint Print, Trust Trust = Trust.Newcomer)
{
    /// <summary>Only moderators could ever read its words, so it must not decide what happens to the posts of others.</summary>
    public bool IsSecret { get; init; }

    public bool IsTrusted => Trust is Trust.Member or Trust.Approved;
}

/// <summary>Compares the text of a newcomer with recent posts (docs/use/spam.md). It has no I/O.</summary>
public sealed class Repetition
{
    /// <summary>More authors from one address are no class.</summary>
    private const int MaxClass = 40;

    /// <summary>Somebody takes part who has published so many posts with so many words, without the lead or in discussions.</summary>
    private const int RegularPosts = 3,
        RegularWords = 12;

    /// <summary>Texts are not alike if more than this part of their shared words is usual on the board, as in error messages.</summary>
    private const double MaxUsual = 0.6;

    /// <summary>A discussion is looked for in so many posts of a topic, and for so many uses of a lead.</summary>
    private const int MaxOfTopic = 40;

    /// <summary>A usual word is in at least so many posts.</summary>
    private const int MinUsual = 2;

    /// <summary>A contact that is named in passing counts after so many uses.</summary>
    private const int MinSpread = 4;

    private readonly Sample _sample;
    private readonly TextPrint _print;

    /// <summary>Its leads that are not at home on the board.</summary>
    private readonly Marks _strange;

    private readonly Lazy<ILookup<Guid, Sample>> _topics;

    /// <summary>The public posts of its author, by their topic.</summary>
    private readonly ILookup<Guid, Sample> _published;

    /// <summary>What it cites does not come from its topic, so it counts.</summary>
    private readonly bool _isWhole;

    /// <param name="recent">Oldest first.</param>
    public Repetition(Sample sample, IReadOnlyList<Sample> recent)
    {
        _sample = sample;
        _isWhole =
            sample.Print.Cited is { } cited
            && !recent.Any(other =>
                (other.Topic == sample.Topic || cited.Leads.Count == 0)
                && other.Trust != Trust.Gone
                && Quotes(cited, other.Print)
                && (other.Trust != Trust.Held || sample.Print.Words.Count > 0)
            );
        var spread = sample.Print.Named.Without(sample.Print.Whole.Leads).Where(contact => IsSpread(contact, recent));
        _print = Unvouched((_isWhole ? sample.Print.Whole : WithOwnCitedLeads(sample, recent)).With(spread), recent);
        if (GrowingList.EarlierVersionOf(sample, recent) is { } list)
            _print = _print.Without(list);
        var isInClass = sample.Network != 0 && recent.Where(IsNeighbour).DistinctBy(other => other.Author).Count() < MaxClass;
        _topics = new(() => recent.Where(post => post.Trust != Trust.Gone).ToLookup(post => post.Topic));
        _published = recent.Where(post => post.Author == sample.Author && post.Trust == Trust.Newcomer).ToLookup(post => post.Topic);
        _strange = _print.Leads.Where(lead => !IsOfRegular(lead, recent) && !IsDiscussed(lead, recent));
        // Most texts are like no other one, and need neither of these.
        var isInDiscussion = new Lazy<bool>(() => IsInDiscussion(sample));
        var usual = new Lazy<Marks>(() => UsualIn([.. recent.Where(other => SharedWith(other) is null && !HasStrangeLead(other))]));
        foreach (var other in recent.Where(other => !other.IsTrusted))
        {
            var (shared, hasLead) = (SharedWith(other), HasStrangeLead(other));
            if (shared is null && !hasLead)
                continue;
            var isAlike = shared is not null && (hasLead || shared.SharedWith(usual.Value) <= MaxUsual * shared.Count);
            if (isInDiscussion.Value && !hasLead && !HasSamePitch(other) && Share(sample.Print.Words, other.Print.Words, 4) < 0.5)
                continue;
            var isOwn = other.Author == sample.Author;
            // People repeat their signature, and write on about their subject.
            if (isOwn && !sample.Print.IsSame(other.Print) && !(IsShort(other) && Share(sample.Print.Words, other.Print.Words, 2) >= 0.3))
                continue;
            var isClose = isOwn || (isInClass && IsNeighbour(other));
            if (isClose ? isAlike && hasLead : isAlike || hasLead)
                Matches.Add((other, isAlike, isAlike && IsCopy(_print, PrintOf(other)), hasLead));
        }
    }

    /// <summary>The posts of newcomers that it repeats.</summary>
    public List<(Sample Other, bool IsAlike, bool IsCopy, bool HasLead)> Matches { get; } = [];

    /// <summary>Two people can say the same by chance, but hardly with the same link, or again and again.</summary>
    public bool IsSuspect =>
        Matches.Select(match => match.Other.Author).Where(author => author != _sample.Author).Distinct().Count() >= 2
        || Matches.Exists(match => match.IsCopy && match.HasLead && match.Other.Author != _sample.Author)
        || Matches.Count(match => match.IsCopy || (match.IsAlike && match.HasLead)) >= 3;

    /// <summary>Most of the words are the same, or a long passage is.</summary>
    private static bool IsCopy(TextPrint a, TextPrint b) => IsCopy(a, b, a.Words.SharedWith(b.Words));

    /// <param name="words">The number of their shared words.</param>
    private static bool IsCopy(TextPrint a, TextPrint b, int words) =>
        words >= 4
        && (
            words >= 0.6 * Math.Max(a.Words.Count, b.Words.Count)
            || a.Pairs.SharedWith(b.Pairs) >= Math.Max(6, 0.4 * Math.Min(a.Pairs.Count, b.Pairs.Count))
        );

    /// <summary>The cosine of two sets; 0 if they share too few.</summary>
    private static double Share(Marks a, Marks b, int least) => Share(a, b, least, a.SharedWith(b));

    private static double Share(Marks a, Marks b, int least, int shared) => shared >= least ? shared / Math.Sqrt(a.Count * b.Count) : 0;

    private static bool IsShort(Sample post) => post.Print is { Words.Count: <= 50, Leads.Count: > 0 };

    private static bool Quotes(TextPrint cited, TextPrint source) =>
        cited.Pairs.SharedWith(source.Pairs) >= Math.Clamp(0.4 * Math.Min(cited.Pairs.Count, source.Pairs.Count), 2, 8);

    /// <summary>A reply that quotes its topic can still bring a link in its signature.</summary>
    private static TextPrint WithOwnCitedLeads(Sample reply, IReadOnlyList<Sample> recent)
    {
        var own = reply.Print;
        var brought = own.Whole.Leads.Where(lead => !recent.Any(post => post.Topic == reply.Topic && post.Print.Leads.Has(lead)));
        return own.With(brought);
    }

    /// <summary>The print without what a moderator has approved, and what members brought up.</summary>
    private static TextPrint Unvouched(TextPrint print, IReadOnlyList<Sample> recent)
    {
        var gone = recent.Where(other => other.Trust == Trust.Gone).Select(other => other.Print.Whole).ToList();
        var isFirst = !gone.Exists(other => IsCopy(print, other));
        var doubted = print.Leads.Where(lead => gone.Exists(other => other.Leads.Has(lead)));
        foreach (var other in recent.Any(other => other.IsTrusted) ? recent : [])
        {
            var theirs = other.Trust == Trust.Member ? other.Print : other.Print.Whole;
            var isCopy = IsCopy(print, theirs);
            if (isCopy && (other.Trust == Trust.Approved || (other.IsTrusted && isFirst)))
                print = print.Without(theirs);
            isFirst &= !isCopy;
            if (print.Leads.SharedWith(theirs.Leads) == 0)
                continue;
            // A member who names a link after it was held may be warning of it.
            if (other.IsTrusted)
                print = print.Without(other.Trust == Trust.Member ? theirs.Leads.Without(doubted) : theirs.Leads);
            else if (other.Trust == Trust.Held)
                doubted = doubted.With(theirs.Leads);
        }
        return print;
    }

    /// <summary>Several others have named this contact, or the author has in the same text, and nobody vouches for it.</summary>
    private bool IsSpread(int contact, IReadOnlyList<Sample> recent)
    {
        var uses = recent.Where(post => post.Print.Named.Has(contact)).ToList();
        var others = uses.Where(post => post.Author != _sample.Author).DistinctBy(post => post.Author).Count();
        var own = uses.Count(post => post.Author == _sample.Author && post.Print.IsSame(_sample.Print));
        return others + own >= MinSpread && !uses[0].IsTrusted && !uses.Exists(post => post.Trust == Trust.Approved);
    }

    /// <summary>On a new board everybody is a newcomer, and many link to the site that the board is about.</summary>
    private bool IsOfRegular(int lead, IReadOnlyList<Sample> recent)
    {
        var uses = recent.Where(post => post.Print.Named.Has(lead)).ToLookup(post => post.Trust, post => post.Author);
        var published = uses[Trust.Newcomer].ToHashSet();
        // Somebody who has not published the link yet must have discussed: only their posts with quotes count.
        var others = uses[Trust.Held].Append(_sample.Author).ToHashSet();
        var theirs = recent.Where(post =>
            (published.Contains(post.Author) || (post.Print.Cited is not null && others.Contains(post.Author)))
            && (!post.Print.Named.Has(lead) || IsInDiscussion(post))
        );
        return uses[Trust.Gone].Count() < published.Count && AuthorsOf(theirs, RegularPosts).Any();
    }

    /// <summary>A quarter of the uses of this lead are parts of discussions. Advertisements stand alone.</summary>
    private bool IsDiscussed(int lead, IReadOnlyList<Sample> recent)
    {
        var uses = recent.Where(post => post.Print.Named.Has(lead)).TakeLast(MaxOfTopic).Append(_sample).ToList();
        // Somebody else who often uses it, as in a signature, counts once.
        var voices = uses.GroupBy(post => post.Trust == Trust.Gone || post.Author == _sample.Author ? post.Post : post.Author).ToList();
        return 4 * voices.Count(voice => voice.Any(post => post.Trust != Trust.Gone && IsInDiscussion(post))) >= voices.Count;
    }

    /// <summary>It answers somebody in its topic or gets an answer, or a post without leads says the same thing in other words.</summary>
    private bool IsInDiscussion(Sample post) =>
        _topics
            .Value[post.Topic]
            .TakeLast(MaxOfTopic)
            .Any(other =>
                other.Author != post.Author
                && (
                    Answers(post.Print, other.Print)
                    || Answers(other.Print, post.Print)
                    || (
                        other is { Trust: not Trust.Held, Print.Leads.Count: 0 }
                        && Share(post.Print.Words, other.Print.Words, 3) is > 0 and < 0.3
                    )
                )
            );

    /// <summary>It quotes the other text, and takes up some of its words.</summary>
    private static bool Answers(TextPrint reply, TextPrint source) =>
        reply.Cited is { } cited
        && Quotes(cited, source)
        && Share(reply.Words, source.Words, reply.Leads.Count > 0 ? 3 : 1) is > 0 and < 0.4;

    /// <summary>This counts also with a known link, and within a discussion.</summary>
    private bool HasSamePitch(Sample other) =>
        _print.Leads.Count > 0
        && Share(_sample.Print.Pitch, other.Print.Pitch, 4) >= 0.45
        && _print.Pitch.SharedWith(other.Print.Pitch) >= 4;

    /// <summary>The newcomers who have published at least so many of these posts, not counting short ones.</summary>
    private static IEnumerable<Guid> AuthorsOf(IEnumerable<Sample> posts, int least) =>
        posts
            .Where(post => post is { Trust: Trust.Newcomer, Print.Words.Count: >= RegularWords })
            .CountBy(post => post.Author)
            .Where(author => author.Value >= least)
            .Select(author => author.Key);

    /// <summary>Those of its words that belong to the subject of the board: one in a hundred of these posts has them.</summary>
    private Marks UsualIn(List<Sample> unrelated)
    {
        // Otherwise the advertisements that have passed would make their own words usual.
        var talkers = AuthorsOf(unrelated.Where(post => post.Print.Leads.Count == 0), 2).ToHashSet();
        unrelated.RemoveAll(post => !post.IsTrusted && !(post.Trust == Trust.Newcomer && talkers.Contains(post.Author)));
        var least = Math.Max(MinUsual, unrelated.Count / 100);
        return _print.Words.With(_print.Pitch).Where(word => unrelated.Where(post => post.Print.Words.Has(word)).Skip(least - 1).Any());
    }

    private bool HasStrangeLead(Sample other) => _strange.SharedWith(other.Print.Named) > 0;

    private bool IsNeighbour(Sample other) => other.Network == _sample.Network;

    /// <summary>Somebody who quotes the author, with their signature, has not written the same.</summary>
    private TextPrint PrintOf(Sample other) =>
        _isWhole && !(other.Print is { Cited: { } cited } && other.Author != _sample.Author && QuotesAuthor(cited, other.Topic))
            ? other.Print.Whole
            : other.Print;

    private bool QuotesAuthor(TextPrint cited, Guid topic) => _published[topic].Any(own => Quotes(cited, own.Print));

    /// <summary>The words that make another text similar; null if it is not. Scripts use synonyms, so a part of them is enough. Less
    /// is needed if both lead somewhere, and if the other one is suspect itself.</summary>
    private Marks? SharedWith(Sample other)
    {
        var theirs = PrintOf(other);
        var (factor, fewest) = other.Trust is Trust.Held or Trust.Gone ? (0.75, 1) : (1, 2);
        var bothLead = _strange.Count > 0 && theirs.Leads.Count > 0;
        var words = _print.Words.SharedWith(theirs.Words);
        var isVariation = bothLead
            ? OfWords(3) >= 0.26 * factor || OfWords(fewest) >= 0.5
            : OfWords(4) >= 0.4 * factor || OfWords(fewest + 2) >= 0.7;
        if (isVariation || IsCopy(_print, theirs, words))
            return _print.Words.Where(theirs.Words.Has);
        return
            (bothLead && (Share(_print.Pitch, theirs.Pitch, 3) >= 0.3 * factor || Share(_print.Pitch, theirs.Pitch, 2) >= 0.7))
            || HasSamePitch(other)
            ? _print.Pitch.Where(theirs.Pitch.Has)
            : null;

        double OfWords(int least) => Share(_print.Words, theirs.Words, least, words);
    }
}
