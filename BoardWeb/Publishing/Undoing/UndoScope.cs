using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Acts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Publishing.Undoing;

/// <summary>What a rewind covers: the rows of one person from one id to another.</summary>
/// <param name="User">The administrator.</param>
/// <param name="Entries">Those that the log shows to the user, oldest first. A rule must reveal nothing about other things.</param>
public sealed record UndoScope(
    ClaimsPrincipal User,
    Guid Person,
    Guid First,
    Guid Last,
    IReadOnlyList<Decision> Entries,
    BoardDatabase Database,
    DecisionReader Decisions
)
{
    /// <summary>The number of things in one query, so that it meets its deadline.</summary>
    public const int ReadAtOnce = 200;

    /// <summary>The rows of one transaction get their ids within this time. 1 s.</summary>
    private static readonly TimeSpan OneWrite = TimeSpan.FromSeconds(1);

    private readonly HashSet<Guid> _authors = [.. Entries.Select(entry => entry.ById)];

    /// <summary>The rows in the names of others that came with a token which the person made.</summary>
    public required IReadOnlySet<Guid> Through { get; init; }

    public static bool AreOfOneWrite(Guid one, Guid other) => (Uuid7.TimeOf(one) - Uuid7.TimeOf(other)).Duration() < OneWrite;

    /// <summary>Of the entries about something that the person has created, those that came with it. No earlier state exists, and undoing
    /// them would open what began as private.</summary>
    public static List<Decision> OfCreation(IEnumerable<Decision> entries) =>
        [.. entries.DistinctBy(d => (d.Subject, d.Property)).Where(d => AreOfOneWrite(d.Id, d.Subject))];

    /// <summary>An SQL condition: the rewind covers the row.</summary>
    /// <param name="row">The alias of a table with an <c>author_id</c>.</param>
    public string Covers(string row) => $"{row}.id BETWEEN 0x{First:N} AND 0x{Last:N} AND {ActReader.IsBy(row, Person)}";

    public PastValue ValueOf(Guid row, Guid by, string value) =>
        new(row, by, value, (by == Person || Through.Contains(row)) && row >= First && row <= Last);

    /// <summary>Its author has deleted it. That does not count if the log shows that the person did it with the author's token.</summary>
    public bool StaysDeleted(PostView post) =>
        post.IsDeletedByAuthor
        && !(Through.Contains(post.State.Deleted!.Id) && Entries.Any(d => d.Subject == post.Id && d.Value == RevisionKind.Delete));

    /// <summary>The person has acted as this account.</summary>
    public bool IsOwn(Guid? account) => account == Person || (account is { } id && _authors.Contains(id));

    /// <summary>The entries whose kinds declare one of these ways.</summary>
    public List<Decision> With(Undo ways) => [.. Entries.Where(entry => entry.Kind is { } kind && (kind.Undo & ways) != 0)];

    /// <summary>One for each subject and property of these entries. What merges and corrections derive is no choice of anybody.
    /// A withdrawal of a file counts as its deletion.</summary>
    public async Task<List<Reversal>> ReverseAsync(IEnumerable<Decision> entries, CancellationToken cancel)
    {
        var found = new List<Reversal>();
        foreach (var things in entries.GroupBy(d => (d.Subject, d.Property)).Chunk(ReadAtOnce))
        {
            var subjects = things.Select(thing => thing.Key.Subject).Distinct();
            string[] properties = [.. things.Select(thing => thing.Key.Property).Distinct(), PostKinds.Withdrawn];
            var all = (await Database.ReadAsync(c => Decisions.History(c, subjects, properties), cancel))
                .Where(d => !(d.Property is DecisionProperty.Hidden or DecisionProperty.Role && IdMarks.IsDerived(d.Id)))
                .ToLookup(d => (d.Subject, d.Property == PostKinds.Withdrawn ? DecisionProperty.Hidden : d.Property));
            foreach (var thing in things)
            {
                var own = thing.Select(d => d.Id).ToHashSet();
                var history = all[thing.Key].Select(d => new PastValue(d.Id, d.ById, d.Value, own.Contains(d.Id)));
                if (Reversal.Of(thing.Key.Subject, thing.Key.Property, history) is { } reversal)
                    found.Add(reversal with { Entries = [.. thing] });
            }
        }
        return found;
    }
}
