using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Languages;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Data.Settings;

/// <summary>
/// Keeps the current settings of the board in memory. Pages inject <see
/// cref="BoardSettings"/>, which stay the same during a request, so that no page shows some old and some new ones.
/// </summary>
public sealed class BoardSettingsReader(DecisionReader decisions, LatestRows rows, ChangeFeed feed) : IProjection
{
    private static readonly RowOrder Revisions = new(CoreTables.PostRevision, "kind");

    private volatile BoardSettings _current = BoardSettings.Default;

    public BoardSettings Current => _current;

    /// <summary>Reads the settings now, for example after a change on this node.</summary>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time.</exception>
    public Task ReadAsync(CancellationToken cancel) => feed.LatestAsync(cancel);

    /// <summary>The rules of the board, which are too long for a decision; empty if there are none. Each call is a query.</summary>
    public async Task<string> RulesAsync(CancellationToken cancel) =>
        (await rows.FindAsync<Rules>(Revisions, new { post = BoardSettings.Subject, kind = RevisionKind.Rules }, cancel))?.Body ?? "";

    public Task ApplyAsync(IReadOnlyList<RowChange> changes, CancellationToken cancel) =>
        changes.Any(c =>
            c.Table == CoreTables.ImportNote || (c.Table == CoreTables.Decision && c.IdIn("subject_id") == BoardSettings.Subject)
        )
            ? ResetAsync(cancel)
            : Task.CompletedTask;

    public async Task ResetAsync(CancellationToken cancel)
    {
        var before = _current;
        _current = BoardSettings.Of(await decisions.OfAsync(BoardSettings.Subject, cancel));
        // Any post and excerpt in memory can look different now.
        if (_current.HasFormulas != before.HasFormulas || _current.Repository != before.Repository)
            feed.Versions.AddAll();
    }

    public static void Add(IServiceCollection services)
    {
        services.AddProjection<BoardSettingsReader>();
        services.AddScoped(p => p.GetRequiredService<BoardSettingsReader>().Current);
        services.AddProjection<BoardLanguages>().AddSingleton<IBoardLanguages>(p => p.GetRequiredService<BoardLanguages>());
    }

    private sealed record Rules(string? Body);
}
