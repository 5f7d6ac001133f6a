using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.Mail;

/// <summary>The addresses that wait to replace a confirmed one. They have a table of their own, so the confirmed one holds meanwhile. A
/// request ends with the row that it would replace.</summary>
public sealed class AddressRequests(LatestRows rows) : IFurtherTokens
{
    private static readonly RowOrder Order = new(CoreTables.AddressRequest);

    /// <summary>The address that waits to replace this row; null if there is none.</summary>
    public async Task<string?> OfAsync(Guid account, Guid confirmed, CancellationToken cancel) =>
        await LatestAsync(account, cancel) is { Address.Length: > 0 } request && request.Replaces == confirmed ? request.Address : null;

    public async Task<List<Func<Guid, NewRow>>> RevocationsAsync(Guid account, CancellationToken cancel) =>
        await LatestAsync(account, cancel) is { Address.Length: > 0 } request
            ? [id => new NewAddressRequest(id, account, "", request.Replaces)]
            : [];

    private Task<Row?> LatestAsync(Guid account, CancellationToken cancel) => rows.FindAsync<Row>(Order, new { account }, cancel);

    private sealed record Row(string Address, Guid Replaces);
}
