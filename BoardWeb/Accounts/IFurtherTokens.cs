using Connect.BoardWeb.Data.Writes;

namespace Connect.BoardWeb.Accounts;

/// <summary>Stored ways into an account that need no session. They end together with all its API tokens (<see cref="WaysIn"/>). A feature
/// registers it as a service.</summary>
public interface IFurtherTokens
{
    /// <summary>For each of them, the row that revokes it. It gets the id of that row.</summary>
    Task<List<Func<Guid, NewRow>>> RevocationsAsync(Guid account, CancellationToken cancel);
}
