using System.Globalization;
using Connect.BoardWeb.Data.Writes;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Why an action changed nothing. Pages and the API turn it into their answers.</summary>
/// <param name="Status">The HTTP status: 403, 404, 409, 413, 422 or 429.</param>
/// <param name="Errors">What is wrong and what to do, in the reader's language; at least one. The field has its name in the API; it is
/// empty if the error is not about a field.</param>
/// <param name="RetryAfter">When the same request can succeed; null if it has to be changed.</param>
public sealed record Refusal(int Status, IReadOnlyList<(string Field, string Message)> Errors, TimeSpan? RetryAfter = null)
{
    public Refusal(int status, string message)
        : this(status, [("", message)]) { }

    /// <summary>All errors as one text.</summary>
    public string Reason => string.Join(' ', Errors.Select(e => e.Message));

    /// <summary>It is the question of <see cref="Access.MoreReaders"/>, which the user can confirm.</summary>
    public bool IsQuestion => Status == StatusCodes.Status422UnprocessableEntity && Errors is [(Access.MoreReaders.Field, _)];

    /// <inheritdoc cref="Closed"/>
    public bool IsClosed { get; private init; }

    /// <summary>The text of a post is the reason.</summary>
    public static Refusal OfBody(string message) => Invalid("body", message);

    public static Refusal Invalid(string field, string message) => new(StatusCodes.Status422UnprocessableEntity, [(field, message)]);

    public static Refusal Forbidden(string message) => new(StatusCodes.Status403Forbidden, message);

    /// <summary>The user may see the form, but its place takes no such change now: it is locked or archived, for example. The API answers
    /// 403, and a page shows its form again.</summary>
    public static Refusal Closed(string message) => new(StatusCodes.Status403Forbidden, message) { IsClosed = true };

    public static Refusal Of(NotAllowedException refused) =>
        refused.IsQuestion ? Invalid(Access.MoreReaders.Field, refused.Message) : Forbidden(refused.Message);

    public static Refusal NotFound(string message) => new(StatusCodes.Status404NotFound, message);

    public static Refusal Conflict(string message) => new(StatusCodes.Status409Conflict, message);

    /// <summary>Null if no field has an error.</summary>
    public static Refusal? OfFields(params (string Field, string? Error)[] fields) =>
        OfFields(StatusCodes.Status422UnprocessableEntity, fields);

    /// <summary>Null if no field has an error.</summary>
    public static Refusal? OfFields(int status, params (string Field, string? Error)[] fields)
    {
        (string, string)[] errors = [.. fields.Where(f => f.Error is not null).Select(f => (f.Field, f.Error!))];
        return errors.Length == 0 ? null : new(status, errors);
    }

    public void SetRetryAfter(HttpResponse response)
    {
        if (RetryAfter is { } after)
            response.Headers.RetryAfter = Math.Max(1, (int)Math.Ceiling(after.TotalSeconds)).ToString(CultureInfo.InvariantCulture);
    }
}
