namespace Connect.BoardWeb.Web;

/// <summary>
/// Counts long texts as work of their address (<see cref="WorkBudget"/>). Every node renders and indexes them later, so the duration of the
/// request says little. While the address exceeds its budget, its writes wait for their turn like its pages.
/// </summary>
/// <param name="clientOf">Null if no limit applies to a request.</param>
public sealed class WriteWork(Func<HttpContext, LimitedClient?> clientOf, WorkBudget budget, ClientShares shares)
{
    /// <summary>Requests up to this size are only limited by their number. 4 KiB.</summary>
    public const int FreeBytes = 4 << 10;

    /// <summary>The longest text. The rest of a request is files or encoding. 32 KiB.</summary>
    private const int MaxBytes = 32 << 10;

    /// <summary>An estimate for hostile Markdown on all nodes together. 20 µs.</summary>
    private static readonly TimeSpan PerByte = TimeSpan.FromMicroseconds(20);

    /// <summary>Longer than one pause, so that a person's next text is accepted. A queue of texts is refused instead of being written
    /// later. 5 s.</summary>
    private static readonly TimeSpan MaxWait = TimeSpan.FromSeconds(5);

    /// <summary>Must run after <see cref="WriteQuota"/>, which makes the length of a body in chunks known.</summary>
    public static void Use(WebApplication app) => app.Use(app.Services.GetRequiredService<WriteWork>().RunAsync);

    /// <exception cref="TooManyRequestsException">Earlier requests of the address are still waiting.</exception>
    public Task RunAsync(HttpContext context, RequestDelegate next) =>
        CanHaveLongText(context) && clientOf(context) is { Account: not null } client
            ? CountAsync(client.Address, context, next)
            : next(context);

    /// <summary>Drafts and drawings are only stored. Large uploads have their own limits, and their duration depends on the
    /// client.</summary>
    private static bool CanHaveLongText(HttpContext context) =>
        context.Request is { Method: "POST" or "PUT" or "PATCH", ContentLength: null or (> FreeBytes and <= RequestLimits.Bytes) }
        && !context.Request.Path.StartsWithSegments("/write")
        && context.GetEndpoint()?.Metadata.Any(m => m is UsesAttribute or FrequentWritesAttribute) != true;

    private async Task CountAsync(string address, HttpContext context, RequestDelegate next)
    {
        using var turn = budget.IsExceeded(address) ? await shares.EnterAsync(SharedResource.Pages, context, MaxWait) : null;
        var (request, body) = (context.Request, context.Request.Body);
        try
        {
            await next(context);
        }
        finally
        {
            if ((request.ContentLength ?? (body.CanSeek ? body.Length : 0)) is > FreeBytes and var bytes)
                budget.Add(address, PerByte * Math.Min(bytes, MaxBytes));
        }
    }
}
