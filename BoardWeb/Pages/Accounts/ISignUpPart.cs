using Connect.BoardWeb.Data.Writes;

namespace Connect.BoardWeb.Pages.Accounts;

/// <summary>Takes part in every way to sign up. It is registered as a service.</summary>
public interface ISignUpPart
{
    /// <summary>Adds its errors to the page's <c>ModelState</c>.</summary>
    /// <param name="invitation">The code that the browser has, which need not work; null if there is none.</param>
    /// <returns>Its rows, for the writer's thread. That gets the source of ids and the id of the account.</returns>
    Task<Func<Func<Guid>, Guid, IEnumerable<NewRow>>> PlanAsync(EntryPage page, string? invitation, CancellationToken cancel);
}
