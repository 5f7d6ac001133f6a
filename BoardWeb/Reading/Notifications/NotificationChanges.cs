using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Reading.Notifications;

/// <summary>Whose numbers of notifications may have changed. It must cover all versions that <see cref="NotificationCount"/> compares.
/// Not thread-safe.</summary>
public sealed class NotificationChanges
{
    /// <summary>With more subjects, it is cheaper to look at each reader.</summary>
    private const int MaxSubjects = 10_000;

    /// <summary>The rows of these tables can concern each reader.</summary>
    private static readonly Table[] OfEverybody = [CoreTables.Decision, CoreTables.Channel, CoreTables.TopicTag];

    /// <summary>These concern only their owner, although they also name a topic.</summary>
    private static readonly Table[] OfOwner = [CoreTables.ReadMark, CoreTables.Attention, CoreTables.AccountBlock];

    private static readonly Table[] OfSources = [CoreTables.Post, CoreTables.Topic, CoreTables.Mention, CoreTables.Participant];

    public bool ConcernEverybody { get; private set; }

    /// <summary>The readers who are concerned themselves. It also has ids of other things.</summary>
    public HashSet<Guid> Accounts { get; } = [];

    /// <summary>The topics, channels and groups whose readers are concerned. It also has ids of other things.</summary>
    public HashSet<Guid> Sources { get; } = [];

    public bool IsEmpty => !ConcernEverybody && Accounts.Count == 0;

    /// <summary>Notes one <see cref="Versions.Added"/>.</summary>
    public void Add(Table? table, ReadOnlySpan<object?> subjects)
    {
        if (table is null || OfEverybody.Contains(table) || Accounts.Count > MaxSubjects)
        {
            ConcernEverybody = true;
            return;
        }
        var isOfSources = OfSources.Contains(table);
        if (!isOfSources && !OfOwner.Contains(table))
            return;
        foreach (var subject in subjects)
        {
            if (subject is not (Guid or byte[] { Length: 16 }))
                continue;
            var id = subject is byte[] bytes ? Ids.Of(bytes) : (Guid)subject;
            Accounts.Add(id);
            if (isOfSources)
                Sources.Add(id);
        }
    }
}
