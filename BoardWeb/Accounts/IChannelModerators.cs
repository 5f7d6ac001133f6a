using System.Security.Claims;

namespace Connect.BoardWeb.Accounts;

/// <summary>Adds to a new user what they moderate without a role. Users who do not pass here, as for emails, moderate nothing.</summary>
public interface IChannelModerators
{
    /// <param name="user">It is changed and returned, so nobody else may use it yet.</param>
    ValueTask<ClaimsPrincipal> AddToAsync(ClaimsPrincipal user, CancellationToken cancel);

    /// <summary>True if the user moderates a channel now, or did when <see cref="AddToAsync"/> was called.</summary>
    bool Include(ClaimsPrincipal user);
}
