using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Alerts;

/// <summary>Shares <see cref="SentAlerts"/> with the other nodes and with the next start. It never fails because of the database server:
/// an alert is then sent twice, at worst.</summary>
public sealed class AlertLog(BoardDatabase database, WriteBatcher writes, ILogger<AlertLog> log)
{
    /// <summary>The latest rows that are read. A finding that lasts gets a new one every week.</summary>
    private const int MaxRows = 500;

    private static readonly long LastTime = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    public async Task<IReadOnlyList<AlertNote>> ReadAsync(CancellationToken cancel)
    {
        const string Columns = "severity, about, kind, reason_hash, title, lasts, sender, sent_at";
        var sql = $"SELECT {Columns} FROM sent_alert ORDER BY id DESC LIMIT {MaxRows}";
        try
        {
            var rows = await database.ReadAsync(
                c => c.Query<(string Severity, string About, string Kind, string Hash, string Title, bool Lasts, string By, long At)>(sql),
                cancel
            );
            return
            [
                .. from row in rows
                let at = DateTimeOffset.FromUnixTimeMilliseconds(Math.Clamp(row.At, 0, LastTime))
                select new AlertNote(new(row.Severity, row.About, row.Kind, row.Hash), row.Title, row.Lasts, row.By, at),
            ];
        }
        catch (Exception e) when (JobFailures.IsExpected(e))
        {
            log.LogDebug("The sent alerts cannot be read: {Reason}", e.Message);
            return [];
        }
    }

    /// <returns>False if they must be saved later.</returns>
    public async Task<bool> SaveAsync(IReadOnlyList<AlertNote> notes)
    {
        if (writes.Closed is not null)
            return false;
        try
        {
            await writes.WriteAsync(new(next => [.. notes.Select(note => RowOf(next(), note))]));
            return true;
        }
        catch (Exception e) when (JobFailures.IsExpected(e))
        {
            log.LogDebug("The sent alerts are saved later: {Reason}", e.Message);
            return false;
        }
    }

    private static NewRow RowOf(Guid id, AlertNote note)
    {
        const int Max = CoreTables.MaxAlertTitle - 1; // a cut adds a character
        var (kind, title) = (UserText.Cut(note.Key.Kind, Max), UserText.Cut(note.Title, Max));
        var (key, at) = (note.Key, note.At.ToUnixTimeMilliseconds());
        return new(id, CoreTables.SentAlert, [key.Severity, key.Node, kind, key.ReasonHash, title, note.Lasts, note.Sender, at]);
    }
}
