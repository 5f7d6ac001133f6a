using System.Globalization;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Languages;
using Connect.Node.Database;
using Connect.Node.Files;
using Microsoft.AspNetCore.Antiforgery;
using Microsoft.AspNetCore.Diagnostics;
using Microsoft.AspNetCore.WebUtilities;

namespace Connect.BoardWeb.Web;

/// <summary>Error responses: problem documents (RFC 9457) for programs, pages for people. They never contain a stack trace.</summary>
public static class ErrorResponses
{
    /// <summary>The key in <c>HttpContext.Items</c> for the reason of a refusal, as a message for the user.</summary>
    public static readonly object ReasonKey = new();

    /// <summary>Retry-After in seconds when a database server did not answer.</summary>
    private const string RetrySoon = "2";

    public static void UseErrorResponses(this WebApplication app)
    {
        app.UseWhen(IsForPrograms, branch =>
        {
            branch.UseExceptionHandler(
                new ExceptionHandlerOptions
                {
                    SuppressDiagnosticsCallback = c => IsExpected(c.Exception),
                    ExceptionHandler = context =>
                    {
                        LanguageChoice.Resume(context);
                        var error = context.Features.Get<IExceptionHandlerFeature>()!.Error;
                        return WriteAsync(context, StatusOf(error), DetailOf(error));
                    },
                }
            );
            branch.UseStatusCodePages(context =>
            {
                var http = context.HttpContext;
                return WriteAsync(http, http.Response.StatusCode, http.Items[ReasonKey] as string ?? InvalidParameter(http));
            });
        });
        app.UseWhen(
            context => !IsForPrograms(context),
            branch =>
            {
                branch.UseExceptionHandler(
                    new ExceptionHandlerOptions
                    {
                        SuppressDiagnosticsCallback = c => IsExpected(c.Exception),
                        ExceptionHandlingPath = "/error",
                        StatusCodeSelector = StatusOf,
                    }
                );
                branch.UseStatusCodePagesWithReExecute("/error");
            }
        );
    }

    public static bool IsForPrograms(HttpContext context) =>
        context.Request.Path.StartsWithSegments("/api")
        || context.Request.Path.StartsWithSegments("/health")
        || context.Request.Path.StartsWithSegments("/openapi")
        || context.Request.Path.StartsWithSegments("/write")
        || context.Request.Path.StartsWithSegments("/search/suggestions")
        || context.Request.Path.Value!.EndsWith("/live", StringComparison.Ordinal);

    public static int StatusOf(Exception error) =>
        error switch
        {
            // A database error concerns this node, not the request. Another node may be able to answer.
            DatabaseUnavailableException or TimeoutException or System.Data.Common.DbException => StatusCodes.Status503ServiceUnavailable,
            BucketException => StatusCodes.Status503ServiceUnavailable,
            BadHttpRequestException bad when UnknownField(bad) is not null => StatusCodes.Status422UnprocessableEntity,
            BadHttpRequestException bad => bad.StatusCode,
            NotAllowedException e => e.IsQuestion ? StatusCodes.Status422UnprocessableEntity : StatusCodes.Status403Forbidden,
            AntiforgeryValidationException => StatusCodes.Status400BadRequest,
            TooManyRequestsException => StatusCodes.Status429TooManyRequests,
            OperationCanceledException => 499, // the client has closed the connection
            _ when IsWithoutKeys(error) => StatusCodes.Status503ServiceUnavailable,
            _ => StatusCodes.Status500InternalServerError,
        };

    /// <summary>Expected errors are reported to the client and not logged.</summary>
    private static bool IsExpected(Exception error) =>
        error is not System.Data.Common.DbException && StatusOf(error) != StatusCodes.Status500InternalServerError;

    /// <summary>A message for the user; null if there is none. Internal details are only logged.</summary>
    public static string? DetailOf(Exception? error) =>
        error switch
        {
            OutcomeUnknownException => T["OutcomeUnknown"],
            NodeBusyException or NotArrivedException or ContentMissingException or TooManyRequestsException => error.Message,
            NotAllowedException => error.Message,
            WriteRefusedException e => T["NodeCannotWrite", e.Message],
            BucketException => T["Store.Down"],
            DatabaseUnavailableException { Refusal: { } reason } => T["DatabaseError", reason],
            DatabaseUnavailableException => T["DatabaseSlow"],
            System.Data.Common.DbException e => T["DatabaseError", e.Message],
            BadHttpRequestException e when UnknownField(e) is { } field =>
                $"This request has no field '{field}'. Nothing was changed. See /openapi/v1.json for its fields.",
            BadHttpRequestException { InnerException: System.Text.Json.JsonException { InnerException: TimeZoneNotFoundException } time } =>
                $"The time at {time.Path} needs an offset, as in 2030-05-08T09:00:00+02:00.",
            BadHttpRequestException { StatusCode: 413 } => T["RequestTooLarge", RequestLimits.PostBytes],
            BadHttpRequestException e => e.InnerException is System.Text.Json.JsonException json
                ? $"The request body is not the JSON that this request needs (error at {json.Path ?? "$"})."
                : e.Message,
            _ => null,
        };

    public static Task WriteAsync(HttpContext context, int status, string? detail)
    {
        PrepareRetry(context, status);
        context.Response.StatusCode = status;
        var writes = FailedWrites.Of(context);
        detail = writes?.After(detail) ?? detail;
        var answer = ErrorFormat.Of(context) is { } format
            ? format.Failure(status, detail ?? ReasonPhrases.GetReasonPhrase(status))
            : Results.Problem(detail, statusCode: status, instance: context.Request.Path, extensions: writes?.Fields);
        return answer.ExecuteAsync(context);
    }

    /// <summary>The generated code of endpoints gives no reason for a parameter that it cannot read, like <c>?limit=x</c>.</summary>
    private static string? InvalidParameter(HttpContext context) =>
        context.Response.StatusCode == StatusCodes.Status400BadRequest
        && context.Request.Path.StartsWithSegments("/api")
        && context.Request.QueryString.HasValue
            ? "A parameter in the address has an invalid value. See /openapi/v1.json for the parameters of this request."
            : null;

    /// <summary>Says when the client can retry. After a 503, the load balancer will probably choose another node.</summary>
    public static void PrepareRetry(HttpContext context, int status)
    {
        if (context.Features.Get<IExceptionHandlerFeature>()?.Error is TooManyRequestsException error)
            context.Response.Headers.RetryAfter = error.Seconds.ToString(CultureInfo.InvariantCulture);
        if (status == StatusCodes.Status503ServiceUnavailable && !context.Response.Headers.ContainsKey("Retry-After"))
            context.Response.Headers.RetryAfter = RetrySoon;
    }

    /// <summary>The path of a field in the request body that the call does not have; null if there is none.</summary>
    private static string? UnknownField(BadHttpRequestException error) =>
        error.InnerException is System.Text.Json.JsonException json
        && json.Message.Contains("could not be mapped to any .NET member", StringComparison.Ordinal)
            ? json.Path?.Replace("$.", "", StringComparison.Ordinal)
            : null;

    /// <summary>True if Data Protection has no key: the ring has not been created, or its first key has not arrived yet.</summary>
    private static bool IsWithoutKeys(Exception error) =>
        (error as System.Security.Cryptography.CryptographicException ?? error.InnerException) is { } e
        && (e.ToString().Contains("key ring", StringComparison.OrdinalIgnoreCase));
}
