using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Microsoft.AspNetCore.Diagnostics;

namespace Connect.BoardWeb.Web;

/// <summary>What a request that has failed has saved before. Only this type says that: the message of an error names its cause, and does
/// not know which writes came earlier.</summary>
/// <param name="Saved">For programs: <c>nothing</c>, <c>unknown</c> or <c>some</c>.</param>
/// <param name="Message">Null if the cause says it already.</param>
/// <param name="Changes">Null unless some of the counted changes are done, and some are left.</param>
public sealed record FailedWrites(string Saved, string? Message, ChangeCount? Changes = null)
{
    /// <summary>The fields of a problem document.</summary>
    public Dictionary<string, object?> Fields =>
        Changes is null
            ? new() { ["saved"] = Saved }
            : new()
            {
                ["saved"] = Saved,
                ["done"] = Changes.Done,
                ["total"] = Changes.Total,
            };

    /// <summary>Follows the writes of each request that is no GET or HEAD.</summary>
    public static void Use(WebApplication app) =>
        app.Use((HttpContext context, RequestDelegate next) => OnlyReads(context) ? next(context) : FollowAsync(context, next));

    /// <summary>Null if there is nothing to say: the request only reads, or was refused before its first write.</summary>
    public static FailedWrites? Of(HttpContext context)
    {
        var cause = context.Features.Get<IExceptionHandlerFeature>()?.Error;
        return context.Features.Get<WriteProgress>() switch
        {
            { HasSaved: true, Changes: { Done: > 0 } count } when count.Done < count.Total => new(
                "some",
                T["Saved.Counted", count.Done, count.Total],
                count
            ),
            { HasSaved: true } => new("some", T["Saved.Some"]),
            _ when cause is OutcomeUnknownException => new("unknown", null),
            { MayHaveSaved: true } => new("unknown", T["Saved.Unknown"]),
            _ when cause is DatabaseUnavailableException && !OnlyReads(context) => new("nothing", T["Saved.Nothing"]),
            _ => null,
        };
    }

    /// <summary>The cause, followed by what was saved.</summary>
    public string? After(string? cause) => cause is null || Message is null ? cause ?? Message : $"{cause} {Message}";

    private static bool OnlyReads(HttpContext context) =>
        HttpMethods.IsGet(context.Request.Method) || HttpMethods.IsHead(context.Request.Method);

    private static async Task FollowAsync(HttpContext context, RequestDelegate next)
    {
        // The error page passes here again.
        WriteProgress.Current = context.Features.Get<WriteProgress>() ?? new();
        context.Features.Set(WriteProgress.Current);
        await next(context);
    }
}
