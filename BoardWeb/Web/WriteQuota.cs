using Connect.BoardWeb.Data;
using Connect.Node.Files;
using Microsoft.AspNetCore.Http.Features;

namespace Connect.BoardWeb.Web;

/// <summary>
/// Limits the bytes that an account, and all accounts at an address, send in requests that write: posts, drafts, files and everything
/// else. Every node gets them, at least in its binary log. Each node counts separately, from its start.
/// </summary>
/// <param name="clientOf">Null if no limit applies to a request.</param>
public sealed class WriteQuota(Func<HttpContext, LimitedClient?> clientOf, TimeProvider time)
{
    /// <summary>For one account. 128 MiB: the daily limit for files twice, and hours of saved drafts.</summary>
    public const int BytesPerDay = 128 << 20;

    /// <summary>Requests of at most this size are never refused, so that people can always sign out, react and moderate. 1 KiB.</summary>
    public const int SmallBytes = 1024;

    private readonly LeakyBuckets<string> _accounts = new(BytesPerDay, TimeSpan.FromDays(1), time),
        _addresses = new(BytesPerDay * LimitedClient.SharesOfAddress, TimeSpan.FromDays(1), time);

    /// <summary>Must run after authentication, and before the body is read.</summary>
    public static void Use(WebApplication app) => app.Use(app.Services.GetRequiredService<WriteQuota>().RunAsync);

    /// <summary>Runs a request, and counts its body if it succeeds.</summary>
    /// <exception cref="TooManyRequestsException">The account or the address has reached its limit.</exception>
    public Task RunAsync(HttpContext context, RequestDelegate next) =>
        context.Features.Get<IHttpRequestBodyDetectionFeature>() is not { CanHaveBody: false }
        // Endpoints that name a resource write nothing, for example previews.
        && context.GetEndpoint()?.Metadata.GetMetadata<UsesAttribute>() is null
        && clientOf(context) is { Account: { } account } client
            ? CountAsync(account, client.Address, context, next)
            : next(context);

    private async Task CountAsync(string account, string address, HttpContext context, RequestDelegate next)
    {
        var request = context.Request;
        if (request.ContentLength is not <= SmallBytes && (_accounts.WaitFor(account, 0) ?? _addresses.WaitFor(address, 0)) is { } wait)
            throw new TooManyRequestsException(T["TooManyBytes", (int)Math.Ceiling(wait.TotalMinutes)], wait);
        // The length of a body in chunks is known only after it has been read.
        if (request.ContentLength is null)
            request.EnableBuffering(RequestLimits.Bytes);
        var body = request.Body;
        try
        {
            await next(context);
        }
        catch (OperationCanceledException)
        {
            Count(); // the client has left, but its write may have been saved
            throw;
        }
        if (context.Response.StatusCode is < StatusCodes.Status400BadRequest or StatusCodes.Status499ClientClosedRequest)
            Count();

        void Count()
        {
            var bytes = Math.Min(request.ContentLength ?? body.Length, MaxStoredBytes(context));
            _accounts.Add(account, bytes);
            _addresses.Add(address, bytes);
        }
    }

    /// <summary>A photo counts like the largest file, because it is stored smaller. Only foreign calls keep the original.</summary>
    private static long MaxStoredBytes(HttpContext context) =>
        context.GetEndpoint() is not null && ForeignCallAttribute.Of(context) is null
            ? (long)FileRules.MaxBytes * Math.Max(1, context.Features.Get<IFormFeature>()?.Form?.Files.Count ?? 0)
            : long.MaxValue;
}
