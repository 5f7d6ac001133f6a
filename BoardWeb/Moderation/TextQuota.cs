using System.Security.Claims;
using System.Text;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Posts;

namespace Connect.BoardWeb.Moderation;

/// <summary>
/// Limits how much text an account can write in posts and edits, because every node stores it for ever. Each node counts
/// separately, from its start. Thread-safe.
/// </summary>
public sealed class TextQuota(TimeProvider time)
{
    /// <summary>2 MiB in UTF-8: 64 of the longest posts, or 6,000 usual ones.</summary>
    public const int BytesPerDay = 2 << 20;

    private readonly LeakyBuckets<Guid> _written = new(BytesPerDay, TimeSpan.FromDays(1), time);
    private readonly Lock _gate = new();

    /// <summary>Counts a text of a signed-in user. Tokens that are marked unlimited are exempt.</summary>
    /// <returns>Null if the text is within the limit. Otherwise it is not counted.</returns>
    public Refusal? Add(ClaimsPrincipal user, string text)
    {
        if (user.HasClaim(Identity.Unlimited, "1") || Identity.AccountOf(user) is not { } account)
            return null;
        var bytes = Encoding.UTF8.GetByteCount(text);
        lock (_gate)
        {
            if (_written.WaitFor(account, bytes) is { } wait)
                return new(StatusCodes.Status429TooManyRequests, [("body", T["TooMuchText", (int)Math.Ceiling(wait.TotalMinutes)])], wait);
            _written.Add(account, bytes);
            return null;
        }
    }
}
