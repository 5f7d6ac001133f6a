using Connect.Importers.Forums;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Connect.Node.Moving;

namespace Connect.Importers.Moving.Newer;

/// <summary>What earlier imports have decided about readers.</summary>
internal sealed class StoredRights(EarlierImports earlier, ForumLedger ledger)
{
    private readonly HashSet<Guid> _notes = [.. earlier.Facts.Values.Where(f => f.Name == PostKinds.Review).Select(f => f.Subject)];
    private readonly HashSet<string> _kept = [];

    private readonly HashSet<(Guid Subject, string Property)> _audiences =
    [
        .. from fact in earlier.Facts.Values
        where fact.Name == ChannelKinds.Audience || PlannedKinds.ByProperty.Values.Contains(fact.Name)
        select (fact.Subject, fact.Name),
    ];

    /// <inheritdoc cref="ForumLedger.IsStored"/>
    public bool Has(MovedObject fact) => ledger.IsStored(fact);

    /// <param name="property">The audience of a channel, or one of the <see cref="PlannedKinds"/>.</param>
    public bool HasAny(Guid subject, string property) => _audiences.Contains((subject, property));

    public bool IsNote(Guid post) => _notes.Contains(post);

    /// <summary>Call it before <see cref="KeepsStaffTopic"/>, so that all passes get the same answer.</summary>
    public void Look(OldTopic topic, MoveOptions options)
    {
        if (TargetsOf(OldPlace.Topic, topic.Key + ForumIds.OfStaff).ToList() is not [_, ..] staff)
            return;
        if (
            staff.Exists(earlier.Used.Contains)
            || TargetsOf(OldPlace.Topic, topic.Key).Concat(staff).Any(earlier.Limited.Contains)
            || topic.Posts.Any(post => post.State == OldState.StaffOnly && post.Files.Any(file => NeedsStored(post, file, options)))
        )
            _kept.Add(topic.Key);
    }

    /// <summary>True if the staff-only posts of a topic are in a topic of their own, and notes would lose a file, or lose or undo
    /// something that this board has changed.</summary>
    public bool KeepsStaffTopic(string topic) => _kept.Contains(topic);

    private static bool IsFound(OldFile file, MoveOptions options)
    {
        foreach (var place in file.Places)
        {
            using var stream = options.OpenFile(place);
            if (stream is not null)
                return true;
        }
        return false;
    }

    /// <summary>A note gets its files anew. That needs their originals, and would bring back those that were hidden or erased here.
    /// A file has the time of its post.</summary>
    private bool NeedsStored(OldPost post, OldFile file, MoveOptions options)
    {
        var times = TargetsOf(OldPlace.Post, post.Key).Select(id => Uuid7.TimeOf(id)).ToHashSet();
        return earlier
            .Of(OldPlace.File, ledger.KeyOf(OldPlace.File, file.Key))
            .Select(target => target.Row)
            .Where(row => row.Present && times.Contains(Uuid7.TimeOf(row.Target)))
            .Any(row => earlier.Limited.Contains(row.Target) || (row.Exists && !IsFound(file, options)));
    }

    private IEnumerable<Guid> TargetsOf(OldPlace kind, string key) =>
        earlier
            .Of(kind, ledger.KeyOf(kind, key))
            .Where(target => target.Row is { Present: true, Exists: true })
            .Select(target => target.Row.Target);
}
