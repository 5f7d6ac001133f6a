using System.Globalization;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>Limits a search to channels, authors and dates. Names are as typed; <see cref="SearchScope"/> has the ids.</summary>
/// <param name="Channels">A post must be in one of these channels; empty for all. Slugs.</param>
/// <param name="Authors">One of these people must have written it; empty for all. Names.</param>
/// <param name="From">The earliest time; null without a limit.</param>
/// <param name="Until">The first time that is too late; null without a limit.</param>
public sealed record SearchFilters(
    IReadOnlyList<string> Channels,
    IReadOnlyList<string> Authors,
    DateTimeOffset? From = null,
    DateTimeOffset? Until = null
)
{
    public static readonly SearchFilters None = new([], []);

    /// <summary>The one of the <see cref="Others"/> for which the page has a switch.</summary>
    public static readonly (string Name, string Value) Solved = ("is", "solved");

    public static readonly (string Name, string Value) Unsolved = ("is", "unsolved"),
        Unanswered = ("is", "unanswered");

    private const string Channel = "in",
        Author = "from",
        After = "after",
        Before = "before";

    /// <summary>The typed <see cref="ISearchFilter"/>s. All of them must match.</summary>
    public IReadOnlyList<(string Name, string Value)> Others { get; init; } = [];

    /// <summary>The channels, authors and <see cref="Others"/> with a dash before them. None of them may match. Null for none.</summary>
    public SearchFilters? Excluded { get; init; }

    /// <summary>The words must be in the title.</summary>
    public bool InTitles { get; init; }

    /// <summary>There is no limit.</summary>
    public bool IsEmpty => !HasNames && From is null && Until is null;

    /// <summary>There is a limit to channels, authors or topics.</summary>
    public bool HasNames => Channels.Count + Authors.Count + Others.Count > 0 || Excluded is not null;

    /// <summary>The filters of form fields or parameters. Empty values are ignored.</summary>
    /// <param name="since">The first day, month or year.</param>
    /// <param name="until">The last day, month or year.</param>
    /// <returns>The filters, or the name of the invalid field and the error.</returns>
    public static (SearchFilters? Filters, (string Field, string Fault)? Fault) Of(
        string? channel,
        string? author,
        string? since,
        string? until
    )
    {
        var (first, last) = (PeriodOf(since), PeriodOf(until));
        if (!string.IsNullOrWhiteSpace(since) && first is null)
            return (null, (nameof(since), T["SearchDate", since]));
        if (!string.IsNullOrWhiteSpace(until) && last is null)
            return (null, (nameof(until), T["SearchDate", until]));
        return (new(Names(channel), Names(author), first?.Start, last?.End), null);

        static string[] Names(string? name) => string.IsNullOrWhiteSpace(name) ? [] : [name.Trim()];
    }

    /// <summary>This name of a channel stands for all titles, unless the board has a channel with it.</summary>
    internal static bool IsTitles(string slug) => slug.Equals("title", StringComparison.OrdinalIgnoreCase);

    /// <summary>The name of the filter that starts here, before a colon; null if there is none.</summary>
    internal static string? NameAt(string text, int start, IEnumerable<string> others) =>
        NamesWith(others)
            .FirstOrDefault(name =>
                string.Compare(text, start, name + ":", 0, name.Length + 1, StringComparison.OrdinalIgnoreCase) == 0
                && start + name.Length + 1 < text.Length
                && !char.IsWhiteSpace(text[start + name.Length + 1])
                // Sentences and error messages have "is:" too.
                && (name != Solved.Name || IsState(text[(start + name.Length + 1)..].Split()[0]))
            );

    /// <summary>True if a word that is no filter was probably meant as one: <c>status:open</c>, or <c>from:</c> before a space. Addresses,
    /// times and names in code were not.</summary>
    internal static bool LooksLikeOne(string word, IEnumerable<string> others) =>
        word.Split(':') is [{ Length: > 1 } name, var value]
        && name.All(char.IsAsciiLetter)
        && (
            value.Length > 0
                ? char.IsLetterOrDigit(value[0]) || value[0] is '@' or '#'
                : name != Solved.Name && NamesWith(others).Contains(name)
        );

    /// <summary>Adds a typed filter with a dash before it.</summary>
    internal (SearchFilters Filters, string? Fault) Without(string name, string value) =>
        name is After or Before
            ? With(name == After ? Before : After, value)
            : (this with { Excluded = (Excluded ?? None).With(name, value).Filters }, null);

    /// <summary>Adds a typed filter: <c>after:2026</c> includes this year, and <c>before:2026</c> does not.</summary>
    internal (SearchFilters Filters, string? Fault) With(string name, string value)
    {
        switch (name)
        {
            case Channel:
                return (this with { Channels = [.. Channels, value.TrimStart('#')] }, null);
            case Author:
                return (this with { Authors = [.. Authors, value.TrimStart('@')] }, null);
            case not (After or Before):
                return (this with { Others = [.. Others, (name, value)] }, null);
        }
        if (PeriodOf(value) is not { } period)
            return (this, T["SearchDate", value]);
        return (name == After ? this with { From = period.Start } : this with { Until = period.Start }, null);
    }

    /// <summary>These filters, except for those that the others have too.</summary>
    internal SearchFilters ReplacedBy(SearchFilters others) =>
        new(
            others.Channels.Any(slug => !IsTitles(slug)) ? others.Channels : [.. Channels, .. others.Channels],
            others.Authors.Count > 0 ? others.Authors : Authors,
            others.From ?? From,
            others.Until ?? Until
        )
        {
            Others = [.. Others, .. others.Others],
            Excluded = others.Excluded ?? Excluded,
            InTitles = InTitles,
        };

    private static bool IsState(string value) =>
        new[] { Solved.Value, Unsolved.Value, Unanswered.Value }.Contains(value, StringComparer.OrdinalIgnoreCase);

    private static IEnumerable<string> NamesWith(IEnumerable<string> others) => [Channel, Author, After, Before, .. others];

    /// <summary>A year, month or day in UTC: <c>2026</c>, <c>2026-05</c> or <c>2026-05-01</c>.</summary>
    private static (DateTimeOffset Start, DateTimeOffset End)? PeriodOf(string? text)
    {
        text = text?.Trim();
        if (Is("yyyy-MM-dd", out var start))
            return (start, start.AddDays(1));
        if (Is("yyyy-MM", out start))
            return (start, start.AddMonths(1));
        return Is("yyyy", out start) ? (start, start.AddYears(1)) : null;

        // The last year has no end.
        bool Is(string format, out DateTimeOffset date) =>
            DateTimeOffset.TryParseExact(text, format, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out date)
            && date.Year < DateTimeOffset.MaxValue.Year;
    }
}
