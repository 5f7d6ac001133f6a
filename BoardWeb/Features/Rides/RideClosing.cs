using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.Documents;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>Erases the rides of closed accounts, which tell where somebody was, and frees their seats. It tells the people in the car. The
/// daemons then erase the requests for seats.</summary>
internal sealed class RideClosing(
    BoardDatabase database,
    DocumentStore store,
    RideReader rides,
    RideWriter writer,
    RideRecipients recipients,
    WriteBatcher writes
) : IClosingStep
{
    /// <summary>It reads the rows themselves, because readers do not find a ride that a <see cref="Removal"/> covers.</summary>
    private static readonly string Sql = $"""
        SELECT SUBSTRING_INDEX(x.collection, ':', -1), x.doc_key, x.author_id, {RowOrder.Latest("x.id")} FROM document x
        WHERE x.collection LIKE 'rides:%' AND x.author_id IN @accounts AND x.body IS NOT NULL
          AND (x.doc_key NOT LIKE '%:%' OR {ErasureSql.IsSeat} AND NOT ({ErasureSql.IsSeatOfClosedAccount}))
          AND NOT ({ErasedContent.Covers(CoreTables.Document.Erasure.Single(rule => rule.Of == Erasure.Document))})
        GROUP BY x.collection, x.doc_key, x.author_id
        """;

    public async Task RunAsync(IReadOnlyCollection<Guid> accounts, CancellationToken cancel)
    {
        var found = await database.ReadAsync(
            c => c.Query<(string Channel, string Key, byte[] Account, byte[] Revision)>(Sql, new { accounts = accounts.Select(Ids.Bytes) }),
            cancel
        );
        foreach (var row in found)
        {
            var (id, account) = (Ride.IdOf(row.Key), Ids.Of(row.Account));
            if (!Guid.TryParse(row.Channel, out var channel) || Ride.DepartureOf(id) is null)
                continue;
            var ride = await rides.FindAsync(channel, id, cancel);
            if (row.Key == id)
                await writer.EraseAsync(account, channel, (id, Ids.Of(row.Revision)), ride, DecisionProperty.AccountClosed, cancel);
            else
                await LeaveAsync(channel, row.Key, ride, account, cancel);
        }
    }

    /// <summary>The driver is told here, because the event is erased before <see cref="RideNotices"/> finds it.</summary>
    private async Task LeaveAsync(Guid channel, string key, Ride? ride, Guid account, CancellationToken cancel)
    {
        var leave = new DocumentChange(Ride.CollectionOf(channel), key + ErasureSql.EndOfSeat, account, new RideEvent(RideEvent.Leave));
        var (result, _) = await store.WriteAsync(leave, cancel);
        if (ride is null || !ride.HasPassenger(account) || ride.Departure < rides.RecentSince)
            return;
        var due = RideNotice.Of(ride with { Freed = [new(result!.Ids[0], account)] }).FindAll(each => each.Kind == RideNotice.SeatFreed);
        if (await recipients.FilterAsync(channel, due, cancel) is [var notice])
            await writes.WriteAsync(new(next => [notice.Row(next(), channel)]));
    }
}
