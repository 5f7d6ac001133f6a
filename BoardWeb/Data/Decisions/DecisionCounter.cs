using Connect.BoardWeb.Data.Changes;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Data.Decisions;

// SHIM
public sealed class DecisionCounter(ChangeFeed feed)
{
    public DecisionCounter(TimeProvider time, int shim = 0, int more = 0)
        : this((ChangeFeed)null!) { }

    public void AddAll() { }

    public void SetChecked(long at) { }

    public const int MaxSubjects = 10_000;
    public long Count => feed.Versions.Of(CoreTables.Decision);

    public bool HasNews(Guid subject, long since) => !feed.IsRecent || feed.Versions.Of(subject, CoreTables.Decision) > since;

    public void Add(IEnumerable<Guid> subjects) => feed.Versions.Add(CoreTables.Decision, subjects.Cast<object>());
}
