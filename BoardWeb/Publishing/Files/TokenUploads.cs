using System.Security.Claims;
using Connect.BoardWeb.Accounts;

namespace Connect.BoardWeb.Publishing.Files;

/// <summary>Tells the files that an administrator's token has uploaded for a person from the person's own, by the beginning of their stored
/// hash. So equal uploads of both are also never one file.</summary>
internal static class TokenUploads
{
    /// <summary>An SQL condition for the file <c>f</c>.</summary>
    public static readonly string Include = $"LEFT(f.source_hash, {Mark.Length}) = 0x{Convert.ToHexString(Mark)}";

    private static ReadOnlySpan<byte> Mark => "by token"u8;

    /// <summary>What is stored and compared for an upload with this hash.</summary>
    public static byte[] HashFor(ClaimsPrincipal user, byte[] hash) => Identity.IsLimited(user) ? [.. Mark, .. hash[Mark.Length..]] : hash;
}
