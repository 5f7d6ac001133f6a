using System.Text;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Web;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>The rules for texts. Lengths are in characters unless stated otherwise.</summary>
public static partial class PostRules
{
    /// <summary>The maximum length of a post in bytes (UTF-8).</summary>
    public const int MaxBodyBytes = RequestLimits.PostBytes;

    public const int MaxTitle = BoardLimits.MaxTitle;

    public const int MaxKey = 200;

    public const int MaxReason = BoardLimits.MaxReason;

    public const int MaxDescription = BoardLimits.MaxValue;

    public const int MaxQuoted = 2000;

    /// <summary>The error in the text of a post, or null. TooLarge is true if it is only too long.</summary>
    public static (string? Fault, bool TooLarge) Body(string? body) =>
        UserText.IsInvisible(body) ? (T["BodyMissing"], false) : StoredBody(body);

    /// <summary>As <see cref="Body"/>, for posts that a board has accepted before. Some of them have no visible characters.</summary>
    public static (string? Fault, bool TooLarge) StoredBody(string? body)
    {
        if (string.IsNullOrWhiteSpace(body))
            return (T["BodyMissing"], false);
        var bytes = Encoding.UTF8.GetByteCount(body);
        if (bytes > MaxBodyBytes)
            return (T["BodyTooLong", MaxBodyBytes, bytes], true);
        return body.Contains('\0', StringComparison.Ordinal) ? (T["BodyNull"], false) : (null, false);
    }

    /// <summary>The start of a reply that quotes a post: up to <see cref="MaxQuoted"/> characters of its text.</summary>
    /// <param name="address">The address of the post, to which the name then leads.</param>
    public static string Quote(string author, string body, string? address = null)
    {
        var text = body.ReplaceLineEndings("\n").Trim();
        if (text.Length > MaxQuoted)
            text = Spoilers.RemoveUnfinished(UserText.Cut(text, MaxQuoted));
        var source = address is null ? $"**{author}**" : $"[**{author}**]({address})";
        return $"> {source}:\n> {text.Replace("\n", "\n> ", StringComparison.Ordinal)}\n\n";
    }

    /// <summary>The error in a title, or null.</summary>
    public static string? Title(string? title) =>
        UserText.IsInvisible(title) ? T["TitleMissing"]
        : title!.Any(char.IsControl) ? T["TitleControl"]
        : StoredTitle(title);

    /// <summary>As <see cref="Title"/>, for titles that a board contains already. Older versions accepted control characters.</summary>
    public static string? StoredTitle(string? title)
    {
        if (string.IsNullOrWhiteSpace(title))
            return T["TitleMissing"];
        return title.Length > MaxTitle ? T["TitleTooLong", MaxTitle, title.Length] : null;
    }

    /// <summary>The error in an idempotency key, or null. The key is optional.</summary>
    public static string? Key(string? key) => key?.Length > MaxKey ? T["KeyTooLong", MaxKey] : null;

    /// <summary>The error in the reason for a change, or null. The reason is optional.</summary>
    public static string? Reason(string? reason) => OnlyInvisible(reason) ?? StoredReason(reason);

    /// <summary>As <see cref="Reason"/>, for reasons that a board has accepted before.</summary>
    public static string? StoredReason(string? reason) =>
        reason?.Length > MaxReason ? T["ReasonTooLong", MaxReason, reason.Length]
        : reason?.Any(char.IsControl) == true ? T["ReasonControl"]
        : null;

    /// <summary>The error in the description of a channel, or null. The description is optional.</summary>
    public static string? Description(string? description) => OnlyInvisible(description) ?? StoredDescription(description);

    /// <summary>As <see cref="Description"/>, for descriptions that a board has accepted before.</summary>
    public static string? StoredDescription(string? description) =>
        description?.Length > MaxDescription ? T["DescriptionTooLong", MaxDescription, description.Length]
        : description?.Any(char.IsControl) == true ? T["DescriptionControl"]
        : null;

    /// <summary>The error in the slug of a channel, or null.</summary>
    public static string? Slug(string? slug) => SlugPattern().IsMatch(slug ?? "") ? null : T["SlugInvalid"];

    private static string? OnlyInvisible(string? optional) =>
        !string.IsNullOrWhiteSpace(optional) && UserText.IsInvisible(optional) ? T["OnlyInvisible"] : null;

    [GeneratedRegex("\\A[a-z0-9-]{1,64}\\z", RegexOptions.CultureInvariant)]
    private static partial Regex SlugPattern();
}
