using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Forum.Channels;

/// <summary>The colors that were chosen for channels, in memory, because the layout of every page needs them.</summary>
public sealed class ChannelColors(BoardDatabase database, DecisionReader decisions, TopicDirectory directory) : IProjection
{
    /// <summary>Four times as many as lists show. An import can bring any number.</summary>
    private const int MaxKnown = 4 * ChannelReader.MaxShown;

    private volatile List<Decision> _chosen = [];

    /// <summary>The colors of the channels that a reader can see.</summary>
    public IEnumerable<BoardColor> Of(Viewer viewer)
    {
        var chosen = _chosen;
        if (chosen.Count == 0)
            return [];
        var closed = directory.Known.ChannelsClosedTo(viewer).ToHashSet();
        return chosen.Where(d => !closed.Contains(d.Subject)).Select(d => BoardColor.OfStored(d.Value)).OfType<BoardColor>();
    }

    public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel) =>
        changes.Any(c =>
            c.Table == CoreTables.ImportNote || (c.Table == CoreTables.Decision && c.TextIn("property") == DecisionProperty.ChannelColor)
        )
            ? ResetAsync(cancel)
            : Task.CompletedTask;

    public async Task ResetAsync(CancellationToken cancel) =>
        _chosen = await database.ReadAsync(c => decisions.Latest(c, DecisionProperty.ChannelColor, "#", MaxKnown), cancel);
}
