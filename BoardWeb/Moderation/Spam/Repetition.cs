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

/// <summary>Compares the text of a newcomer with recent posts (docs/spam.md). It has no I/O.</summary>
public sealed class Repetition
{
    /// <summary>More authors from one address are no class.</summary>
    private const int MaxClass = 40;

    /// <summary>Somebody takes part who has published so many posts with so many words, apart from those with a lead.</summary>
    private const int RegularPosts = 3,
        RegularWords = 12;

    private readonly Sample _sample;
    private readonly TextPrint _print;

    /// <param name="recent">Oldest first.</param>
    public Repetition(Sample sample, IReadOnlyList<Sample> recent)
    {
        _sample = sample;
        _print = Unvouched(sample, recent);
        var isInClass = sample.Network != 0 && recent.Where(IsNeighbour).DistinctBy(other => other.Author).Count() < MaxClass;
        var strange = _print.Leads.Each().Where(lead => !IsOfRegular(lead, recent)).Aggregate(Marks.None, (all, lead) => all.With(lead));
        foreach (var other in recent.Where(other => !other.IsTrusted))
        {
            var theirs = other.Print.Whole;
            var isCopy = IsCopy(_print, theirs);
            var hasLead = strange.SharedWith(theirs.Leads) > 0;
            var isClose = other.Author == sample.Author || (isInClass && IsNeighbour(other));
            if (isClose ? isCopy && hasLead : isCopy || hasLead || IsVariation(other))
                Matches.Add((other, isCopy, hasLead));
        }
    }

    /// <summary>The posts of newcomers that it repeats.</summary>
    public List<(Sample Other, bool IsCopy, bool HasLead)> Matches { get; } = [];

    /// <summary>Two people can say the same by chance, but hardly with the same link, or again and again.</summary>
    public bool IsSuspect =>
        Matches.Select(match => match.Other.Author).Where(author => author != _sample.Author).Distinct().Count() >= 2
        || Matches.Exists(match => match.IsCopy && match.HasLead && match.Other.Author != _sample.Author)
        || Matches.Count(match => match.IsCopy) >= 3;

    /// <summary>Most of the words are the same, or a long passage is.</summary>
    private static bool IsCopy(TextPrint a, TextPrint b)
    {
        var words = a.Words.SharedWith(b.Words);
        if (words < 4)
            return false;
        var pairs = a.Pairs.SharedWith(b.Pairs);
        return words >= 0.6 * Math.Max(a.Words.Count, b.Words.Count)
            || (pairs >= 6 && pairs >= 0.4 * Math.Min(a.Pairs.Count, b.Pairs.Count));
    }

    /// <summary>The print without what it quotes from its topic, what a moderator has approved, and what members brought up.</summary>
    private static TextPrint Unvouched(Sample sample, IReadOnlyList<Sample> recent)
    {
        var print = sample.Print;
        if (print.Cited is { } cited && !recent.Any(other => other.Topic == sample.Topic && IsCopy(cited, other.Print)))
            print = print.Whole;
        var (isFirst, doubted) = (true, Marks.None);
        foreach (var other in recent)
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
                print = new(
                    print.Words,
                    print.Pairs,
                    print.Leads.Without(theirs.Leads.Without(other.Trust == Trust.Member ? doubted : Marks.None))
                );
            else if (other.Trust != Trust.Newcomer)
                doubted = doubted.With(theirs.Leads);
        }
        return print;
    }

    /// <summary>On a new board everybody is a newcomer, and many link to the site that the board is about.</summary>
    private static bool IsOfRegular(Marks lead, IReadOnlyList<Sample> recent)
    {
        var users = recent.Where(post => post.Print.Leads.SharedWith(lead) > 0).Select(post => post.Author).ToHashSet();
        return recent
            .Where(post =>
                users.Contains(post.Author) && post is { Trust: Trust.Newcomer, Print: { Leads.Count: 0, Words.Count: >= RegularWords } }
            )
            .CountBy(post => post.Author)
            .Any(posts => posts.Value >= RegularPosts);
    }

    private bool IsNeighbour(Sample other) => other.Network == _sample.Network;

    /// <summary>Scripts replace words with synonyms.</summary>
    private bool IsVariation(Sample other)
    {
        var theirs = other.Print.Whole;
        var words = _print.Words.SharedWith(theirs.Words);
        var share = words / Math.Sqrt(Math.Max(1, _print.Words.Count * theirs.Words.Count));
        return _print.Leads.Count > 0 && theirs.Leads.Count > 0 ? words >= 3 && share >= 0.3 : words >= 5 && share >= 0.45;
    }
}
