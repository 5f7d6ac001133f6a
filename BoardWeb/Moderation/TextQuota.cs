using System.Security.Claims;
using System.Text;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Posts;

namespace Connect.BoardWeb.Moderation;

/// <summary>
/// Limits how much text an account can write in posts and edits, because every node stores it for ever. It is a leaky bucket. Each node
/// counts separately, from its start. Thread-safe.
/// </summary>
public sealed class TextQuota(TimeProvider time)
{
    /// <summary>2 MiB in UTF-8: 64 of the longest posts, or 6,000 usual ones.</summary>
    public const int BytesPerDay = 2 << 20;

    /// <summary>With more authors, counting begins again. About 10 MB.</summary>
    private const int MaxAccounts = 100_000;

    private readonly BoundedCache<Guid, double> _written = new(MaxAccounts, time);
    private readonly Lock _gate = new();

    /// <summary>Counts a text of a signed-in user. Tokens that are marked unlimited are exempt.</summary>
    /// <returns>Null if the text is within the limit. Otherwise it is not counted.</returns>
    public Refusal? Add(ClaimsPrincipal user, string text)
    {
        if (user.HasClaim(Identity.Unlimited, "1") || Identity.AccountOf(user) is not { } account)
            return null;
        double bytes = Encoding.UTF8.GetByteCount(text);
        lock (_gate)
        {
            if (_written.Find(account) is { } earlier)
                bytes += Math.Max(0, earlier.Value - (earlier.Age.TotalDays * BytesPerDay));
            if (bytes <= BytesPerDay)
            {
                _written.Put(account, bytes);
                return null;
            }
        }
        var wait = TimeSpan.FromDays((bytes - BytesPerDay) / BytesPerDay);
        return new(StatusCodes.Status429TooManyRequests, [("body", T["TooMuchText", (int)Math.Ceiling(wait.TotalMinutes)])], wait);
    }
}
