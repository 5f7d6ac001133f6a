using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.KeyRing;
using Connect.BoardWeb.Web;

namespace Connect.BoardWeb.Pages.Administration;

/// <summary>Lets the session that has made a passphrase see its <see cref="RecoverySheet"/> for a while. The cookie is encrypted, and
/// does not contain the passphrase.</summary>
/// <param name="ReplacesOne">As in <see cref="RecoverySheet"/>.</param>
/// <param name="Notices">What the change has reported.</param>
public sealed record SheetCookie(bool ReplacesOne, IReadOnlyList<string> Notices)
{
    public const string Name = "connect-sheet";

    /// <summary>Enough to find a printer.</summary>
    public const int Minutes = 15;

    /// <summary>A cookie has at most 4 kB.</summary>
    private const int MaxNotices = 4;

    /// <summary>Null unless this session has made this passphrase within <see cref="Minutes"/>.</summary>
    public static SheetCookie? Read(HttpContext context, string passphrase)
    {
        try
        {
            return context.Request.Cookies[Name] is { } token
                ? JsonSerializer.Deserialize<SheetCookie>(Tokens(context, passphrase).Unprotect(token))
                : null;
        }
        catch (CryptographicException)
        {
            return null;
        }
    }

    public void Write(HttpContext context, string passphrase)
    {
        var lifetime = TimeSpan.FromMinutes(Minutes);
        var options = LastWrite.OptionsFor(context, lifetime);
        options.Path = BackupsModel.Address;
        var content = JsonSerializer.Serialize(this with { Notices = [.. Notices.Take(MaxNotices)] });
        context.Response.Cookies.Append(Name, Tokens(context, passphrase).Protect(content, lifetime), options);
    }

    private static ExpiringTokens Tokens(HttpContext context, string passphrase)
    {
        var holder = $"{Identity.AccountOf(context.User)} {Identity.BeganAt(context.User)?.UtcTicks} {passphrase}";
        var digest = Convert.ToHexString(SHA256.HashData(Encoding.UTF8.GetBytes(holder)));
        return context.RequestServices.GetRequiredService<ExpiringTokens>().For("recovery-sheet").For(digest);
    }
}
