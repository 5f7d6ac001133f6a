using Connect.BoardWeb.Data.Writes;

namespace Connect.BoardWeb.Accounts;

/// <summary>Secrets of a feature that open something of an account without a session. They end when the person revokes all their API
/// tokens. The feature registers it as a service.</summary>
public interface IFurtherTokens
{
    /// <summary>For each of them, the row that revokes it. It gets the id of that row.</summary>
    Task<List<Func<Guid, NewRow>>> RevocationsAsync(Guid account, CancellationToken cancel);
}
