using Connect.Importers.Forums;
using Connect.Importers.Transfer;

namespace Connect.Importers.Moving;

/// <summary>A channel as the import creates it.</summary>
/// <param name="Parent">The slug of its parent.</param>
/// <param name="Audience"><c>everybody</c>, <c>members</c>, <c>people</c> or <c>moderators</c>, as in the old forum.</param>
/// <param name="Groups">The names of the groups that can read it, with their sizes.</param>
/// <param name="People">The names of the people who can read it.</param>
internal sealed record ChannelLine(
    string Key,
    string Title,
    string Slug,
    string? Parent,
    int Topics,
    string Audience,
    IReadOnlyList<(string Name, int Members)> Groups,
    IReadOnlyList<string> People
);

/// <summary>An administrator or moderator of the old forum.</summary>
/// <param name="Role">The role on this board.</param>
/// <param name="Why">Why it is not the old one; null if it is.</param>
internal sealed record StaffLine(string Name, string OldRole, string Role, string? Why);

/// <summary>What becomes of a forum, for the report. Only one thread at a time may change it.</summary>
internal sealed class MoveTally
{
    private readonly long[] _imported = new long[Enum.GetValues<OldKind>().Length];
    private readonly Dictionary<(OldKind Kind, string Why), long> _leftOut = [];
    private readonly List<string> _notes = [];

    public List<ChannelLine> Channels { get; } = [];

    public List<StaffLine> Staff { get; } = [];

    public List<(OldKind Kind, string Old, string New, string Why)> Renamed { get; } = [];

    public List<OldTable> Tables { get; } = [];

    public List<OldLoss> Losses { get; } = [];

    public UnconvertedMarkup Markup { get; } = new();

    /// <summary>The first <see cref="ImportReport.MaxRemarks"/> of them.</summary>
    public IReadOnlyList<string> Notes => _notes;

    /// <summary>The number of pictures that this run has given to a decoder.</summary>
    public long ConvertedPictures { get; set; }

    /// <summary>The endings of the attachments that were left out for their type, in lower case and without the dot.</summary>
    public SortedSet<string> OtherEndings { get; } = new(StringComparer.Ordinal);

    /// <summary>The first few files that were not found, in words. Only those that guests could see have their names.</summary>
    public List<string> MissingFiles { get; } = [];

    public long Noted { get; private set; }

    /// <summary>What the operator should read before anything is written.</summary>
    public List<string> Warnings { get; } = [];

    /// <summary>What the import changes about who gets into the board.</summary>
    public List<string> Entry { get; } = [];

    /// <summary>The keys of the channels that only moderators read until the forum is opened.</summary>
    public HashSet<string> ClosedChannels { get; } = [];

    public void Import(OldKind kind, long count = 1) => _imported[(int)kind] += count;

    /// <param name="why">A few words in lower case, which are the same for many rows.</param>
    public void LeaveOut(OldKind kind, string why, long count = 1)
    {
        if (count > 0)
            _leftOut[(kind, why)] = _leftOut.GetValueOrDefault((kind, why)) + count;
    }

    public void Note(string text)
    {
        if (Noted++ < ImportReport.MaxRemarks)
            _notes.Add(text);
    }

    public long Imported(OldKind kind) => _imported[(int)kind];

    /// <summary>The most frequent reason first.</summary>
    public List<(string Why, long Count)> LeftOut(OldKind kind) =>
        [.. _leftOut.Where(r => r.Key.Kind == kind).OrderByDescending(r => r.Value).Select(r => (r.Key.Why, r.Value))];

    public long Read(OldKind kind) => Imported(kind) + LeftOut(kind).Sum(r => r.Count);
}
