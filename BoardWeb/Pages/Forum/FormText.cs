using System.Security.Cryptography;
using Microsoft.AspNetCore.WebUtilities;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>The form that a draft belongs to. An account has at most one draft for each place.</summary>
/// <param name="Kind">One of the constants.</param>
/// <param name="Subject">The slug of the channel, or the id of the topic, post or recipient. Empty if the author chooses the channel or
/// recipients in the form.</param>
/// <param name="Key">Tells apart several new topics or messages of one form. Empty for other kinds, and for drafts of earlier
/// releases.</param>
public sealed record FormPlace(string Kind, string Subject, string Key = "")
{
    public const string NewTopic = "topic",
        Reply = "reply",
        Note = "note",
        Edit = "edit",
        Message = "message";

    /// <summary>The query parameter that names a draft: by its <see cref="Key"/>, or a reply by the topic that it was begun in.</summary>
    public const string Query = "draft";

    /// <summary>The hexadecimal digits of a key: as many as fit into the column after the longest slug.</summary>
    private const int KeyLength = 9;

    /// <summary>The length of the column.</summary>
    private const int MaxLength = 80;

    /// <summary>The page with the form.</summary>
    public string Address => Key.Length == 0 ? FormAddress : QueryHelpers.AddQueryString(FormAddress, Query, Key);

    /// <summary>An author can have several drafts for this form, each with its own <see cref="Key"/>.</summary>
    public bool HasKeys => Kind is NewTopic or Message;

    /// <summary>The form has <see cref="FormText.Fields"/>.</summary>
    public bool HasFields => Kind is NewTopic or Message or Edit;

    private string FormAddress =>
        Kind switch
        {
            Reply => $"/t/{Subject}?end=1&reply=#reply",
            Note => $"/staff-note/{Subject}",
            Edit => $"/p/{Subject}#edit",
            Message => Subject.Length == 0 ? "/new-message" : $"/new-message?person={Subject}",
            _ when Subject.Length == 0 => "/new-topic",
            _ => $"/c/{Subject}/new",
        };

    /// <summary>The place for a further draft of this form.</summary>
    public FormPlace WithNewKey() => this with { Key = RandomNumberGenerator.GetHexString(KeyLength, lowercase: true) };

    public static FormPlace OfNewTopic(string? channel) => new(NewTopic, channel ?? "");

    public static FormPlace OfReply(Guid topic) => new(Reply, topic.ToString());

    public static FormPlace OfEdit(Guid post) => new(Edit, post.ToString());

    /// <param name="person">The recipient; null if the author enters the names.</param>
    public static FormPlace OfMessage(Guid? person) => new(Message, person?.ToString() ?? "");

    /// <summary>Reads the result of <see cref="ToString"/>; null if the text is something else.</summary>
    public static FormPlace? Parse(string? text)
    {
        if (text is null || text.Length > MaxLength)
            return null;
        if (text.Split('.') is [var form, var key])
            return key.Length == KeyLength && key.All(char.IsAsciiHexDigitLower) && Parse(form) is { HasKeys: true } place
                ? place with
                {
                    Key = key,
                }
                : null;
        if (text.Split('-', 2) is not [var kind, var subject])
            return null;
        return kind switch
        {
            Message when subject.Length == 0 => new(kind, ""),
            Reply or Note or Edit or Message when Guid.TryParseExact(subject, "D", out var id) => new(kind, id.ToString()),
            NewTopic when subject.All(c => char.IsAsciiLetterLower(c) || char.IsAsciiDigit(c) || c == '-') => new(kind, subject),
            _ => null,
        };
    }

    public override string ToString() => Key.Length == 0 ? $"{Kind}-{Subject}" : $"{Kind}-{Subject}.{Key}";
}

/// <summary>A text that somebody is still writing.</summary>
/// <param name="Title">The title of a new topic, else empty.</param>
/// <param name="About">The slug of the chosen channel and the audience, the id of the answered post, the version that is edited, or the
/// names of the recipients. May be empty.</param>
/// <param name="Body">Markdown.</param>
/// <param name="Version">When it was saved, in milliseconds since 1970. It increases with each change of the draft; 0 if it was not
/// saved.</param>
public sealed record FormText(FormPlace Place, string Title, string About, string Body, long Version = 0)
{
    /// <summary>The maximum length of <see cref="About"/>. 20 recipients with names of 40 characters fit.</summary>
    public const int MaxAbout = 1000;

    /// <summary>All other fields of the form, such as tags, a poll or the reason of an edit, as a query string.</summary>
    public string Fields { get; init; } = "";

    /// <summary>The text was posted or discarded, or nothing was written yet.</summary>
    public bool IsEmpty => string.IsNullOrWhiteSpace(Title) && string.IsNullOrWhiteSpace(Body) && Fields.Length == 0;

    public DateTimeOffset SavedAt => DateTimeOffset.FromUnixTimeMilliseconds(Math.Clamp(Version, 0, long.MaxValue / 1_000_000));

    /// <summary>An empty draft, which replaces the saved one.</summary>
    public static FormText Emptied(FormPlace place) => new(place, "", "", "");

    /// <summary>The value of one of the <see cref="Fields"/>; null if the form has not sent it.</summary>
    public string? Field(string name) => QueryHelpers.ParseQuery(Fields).GetValueOrDefault(name);

    public bool HasTextOf(FormText other) => (Title, About, Body, Fields) == (other.Title, other.About, other.Body, other.Fields);
}
