using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Previews;

/// <summary>Whether an administrator has turned previews on.</summary>
public sealed class PreviewSwitch(DecisionReader decisions) : IProjection
{
    /// <summary>The board: <see cref="DecisionProperty.Yes"/> or empty.</summary>
    public const string Property = SettingKinds.Previews;

    /// <summary>Null while previews are off.</summary>
    private volatile Decision? _turnedOn;

    public bool IsOn => _turnedOn is not null;

    /// <summary>Rows with lower ids were written before previews were turned on.</summary>
    public Guid Since => _turnedOn?.Id ?? Guid.AllBitsSet;

    public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel) =>
        changes.Any(c => c.Table == CoreTables.ImportNote || (c.Table == CoreTables.Decision && c.TextIn("property") == Property))
            ? ResetAsync(cancel)
            : Task.CompletedTask;

    public async Task ResetAsync(CancellationToken cancel)
    {
        var state = await decisions.OfAsync(BoardSettings.Subject, cancel);
        _turnedOn = state.Is(Property) ? state[Property] : null;
    }
}
