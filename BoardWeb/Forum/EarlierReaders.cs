using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Forum;

/// <summary>Applies the rule for earlier versions of posts to reasons and reports: they stay with those to whom their topic was open when
/// they were written. It keeps what it has read, because each view of a page asks.</summary>
public sealed class EarlierReaders(ReadAccess access, Versions versions)
{
    /// <summary>The maximum number of kept pasts, about 300 bytes each.</summary>
    private const int MaxPasts = 20_000;

    private readonly Cache<(Guid Topic, Viewer Viewer, bool SeesHidden), PastAccess> _pasts = new(MaxPasts, versions, (key, _) =>
        Math.Max(versions.Of(CoreTables.Decision, CoreTables.GroupMember), versions.Of(key.Topic, CoreTables.Participant))
    );

    /// <summary>True if the row was written for this reader. The caller checks that they can see the topic now.</summary>
    /// <param name="seesHidden">Hiding the topic did not keep the row from them, as for a moderator of its channel.</param>
    public async ValueTask<bool> IncludeAsync(Viewer viewer, Guid topic, Guid row, bool seesHidden, CancellationToken cancel)
    {
        // Most topics were public, and then all readers share one past.
        return await WasOpenAsync(Viewer.Guest) || await WasOpenAsync(viewer);

        async ValueTask<bool> WasOpenAsync(Viewer reader)
        {
            var past = await _pasts.GetAsync((topic, reader, seesHidden), () => ReadAsync(topic, reader, seesHidden), cancel);
            return past.ReadsAll || past.WasOpen(row, row);
        }
    }

    private Task<PastAccess> ReadAsync(Guid topic, Viewer reader, bool seesHidden) =>
        seesHidden
            ? access.PastIfShownAsync(topic, reader, CancellationToken.None)
            : access.PastAsync(topic, reader, CancellationToken.None);
}
