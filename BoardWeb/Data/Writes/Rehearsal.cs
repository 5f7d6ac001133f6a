using System.Security.Claims;

namespace Connect.BoardWeb.Data.Writes;

/// <summary>The feature of a request that the board sends to itself in order to warm up. No request from the network can have it.</summary>
/// <param name="User">A member with the id <see cref="Account"/>.</param>
public sealed record Rehearsal(ClaimsPrincipal User)
{
    /// <summary>Its writes are checked and answered, but not saved. No row has this id, and it never leaves the process.</summary>
    public static readonly Guid Account = Guid.CreateVersion7();
}
