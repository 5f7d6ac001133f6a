using System.Security.Claims;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>The channels that somebody moderates without a role. Equal sets are equal values, and the default is empty.</summary>
public readonly record struct ModeratedChannels
{
    private const string ClaimType = "moderates";

    /// <summary>The sorted ids as a list of SQL literals; null if there are none.</summary>
    private readonly string? _ids;

    private ModeratedChannels(string? ids) => _ids = ids;

    public bool IsEmpty => _ids is null;

    public static ModeratedChannels Of(IReadOnlyCollection<Guid> channels) =>
        new(channels.Count == 0 ? null : string.Join(',', channels.Distinct().Order().Select(LiteralOf)));

    public bool Contains(Guid channel) => _ids?.Contains(LiteralOf(channel), StringComparison.Ordinal) == true;

    internal static ModeratedChannels OfUser(ClaimsPrincipal user) => new(user.FindFirstValue(ClaimType));

    internal void AddTo(ClaimsPrincipal user)
    {
        if (_ids is not null)
            ((ClaimsIdentity)user.Identity!).AddClaim(new(ClaimType, _ids));
    }

    /// <summary>An SQL condition: this expression is one of the channels.</summary>
    internal string Includes(string channel) => _ids is null ? "FALSE" : $"{channel} IN ({_ids})";

    private static string LiteralOf(Guid channel) => $"X'{channel:N}'";
}
