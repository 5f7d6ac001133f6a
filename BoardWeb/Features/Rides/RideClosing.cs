using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Features.Documents;
using Dapper;

namespace Connect.BoardWeb.Features.Rides;

/// <summary>Erases the rides of closed accounts, which tell where somebody was, and frees their seats.</summary>
internal sealed class RideClosing(BoardDatabase database, DocumentStore store, RideReader rides, RideWriter writer) : IClosingStep
{
    public async Task RunAsync(IReadOnlyCollection<Guid> accounts, CancellationToken cancel)
    {
        const string Sql = """
            SELECT DISTINCT SUBSTRING_INDEX(collection, ':', -1), SUBSTRING_INDEX(doc_key, ':', 1), author_id FROM document
            WHERE collection LIKE 'rides:%' AND author_id IN @accounts AND body IS NOT NULL
            """;
        var found = await database.ReadAsync(
            c => c.Query<(string Channel, string Ride, byte[] Account)>(Sql, new { accounts = accounts.Select(Ids.Bytes) }),
            cancel
        );
        foreach (var row in found)
        {
            if (!Guid.TryParse(row.Channel, out var channel) || await rides.FindAsync(channel, row.Ride, cancel) is not { } ride)
                continue;
            var account = Ids.Of(row.Account);
            if (ride.Driver == account)
                await writer.EraseAsync(account, channel, ride.Id, DecisionProperty.AccountClosed, cancel);
            else if (ride.HasPassenger(account))
                await store.WriteAsync(
                    new(Ride.CollectionOf(channel), $"{ride.Id}:{Guid.NewGuid():N}", account, new RideEvent(RideEvent.Leave)),
                    cancel
                );
        }
    }
}
