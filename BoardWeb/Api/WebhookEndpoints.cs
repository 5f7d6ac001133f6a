using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Integrations.Webhooks;
using static Connect.BoardWeb.Api.ApiResponses;

namespace Connect.BoardWeb.Api;

/// <param name="Events">Such as <c>post.created</c>, <c>topic.created</c> or <c>ring.health</c>. The manual lists all.</param>
/// <param name="Format"><c>json</c> (the default), <c>slack</c>, <c>discord</c> or <c>mattermost</c>.</param>
/// <param name="Channels">Slugs. It gets only topics in these channels and their subchannels; without any, those of all channels.</param>
/// <param name="Tags">It gets only topics with one of these tags; without any, all topics.</param>
public sealed record NewWebhookBody(
    string? Url,
    IReadOnlyList<string>? Events,
    string? Format = null,
    IReadOnlyList<string?>? Channels = null,
    IReadOnlyList<string?>? Tags = null
);

/// <param name="On">False disables the webhook.</param>
/// <param name="Channels">An empty list ends the limit, as for <c>tags</c>.</param>
public sealed record WebhookBody(
    string? Url,
    IReadOnlyList<string>? Events,
    bool? On,
    string? Format = null,
    IReadOnlyList<string?>? Channels = null,
    IReadOnlyList<string?>? Tags = null
);

/// <param name="State"><c>on</c>, <c>off</c>, or <c>failing</c>: disabled by the board after too many failures.</param>
public sealed record WebhookItem(
    Guid Id,
    string Url,
    IReadOnlyList<string> Events,
    string State,
    DateTimeOffset CreatedAt,
    DateTimeOffset ChangedAt,
    string Format,
    IReadOnlyList<string> Channels,
    IReadOnlyList<string> Tags
)
{
    public static async Task<WebhookItem> OfAsync(Webhook hook, WebhookLimits limits, CancellationToken cancel)
    {
        var (channels, tags) = await limits.NamesAsync(hook.Options, cancel);
        return new(hook.Id, hook.Url, hook.Events, hook.State, hook.CreatedAt, hook.ChangedAt, hook.Options.Format, channels, tags);
    }
}

/// <param name="Secret">The secret that signs deliveries. It is not shown again.</param>
public sealed record WebhookSecretItem(Guid Id, string Secret, string Node, int Copies);

public sealed record WebhookChanged(Guid Id, string Node, int Copies);

/// <param name="Outcome"><c>delivered</c>, <c>failed</c> (will be retried), <c>given-up</c> or <c>skipped</c>.</param>
/// <param name="Status">The HTTP status; 0 without a response.</param>
/// <param name="Node">The node that sent it.</param>
public sealed record WebhookDeliveryItem(
    Guid Id,
    Guid EventId,
    string Event,
    int Attempt,
    string Outcome,
    int Status,
    string Note,
    DateTimeOffset At,
    string? Node
)
{
    public static WebhookDeliveryItem Of(WebhookDelivery d, string? node) =>
        new(d.Id, d.EventId, d.Event, d.Attempt, d.Outcome, d.Status, d.Note, d.At, node);
}

/// <summary>API endpoints for webhooks (administrators).</summary>
internal static class WebhookEndpoints
{
    public static void AddWebhooks(this IServiceCollection services) =>
        services
            .AddSingleton<WebhookSecrets>()
            .AddSingleton<WebhookClient>()
            .AddSingleton<WebhookReader>()
            .AddSingleton<WebhookLimits>()
            .AddSingleton<FeatureEvents>()
            .AddSingleton<WebhookPayloads>()
            .AddSingleton<WebhookEditor>()
            .AddSingleton<WebhookSender>()
            .AddJobs<WebhookDispatcher>();

    public static void MapWebhooks(this RouteGroupBuilder group)
    {
        var api = group
            .MapGroup("/hooks")
            .WithMetadata(new NeededScope(TokenScopes.Administer))
            .ProducesProblem(403)
            .AddEndpointFilter(
                async (context, next) =>
                    context.HttpContext.User.May(Right.ChangeWebhooks)
                        ? await next(context)
                        : Problem(403, "Only administrators can manage webhooks.")
            );
        api.MapGet("", List).Produces<Listing<WebhookItem>>().WithSummary("List all webhooks");
        api.MapPost("", Create).Creates<WebhookSecretItem>(409, 422).WithSummary("Create a webhook; its secret is shown only once");
        api.MapGet("/{id:guid}", Get).Returns<WebhookItem>(404).WithSummary("Get a webhook");
        api.MapPatch("/{id:guid}", Change)
            .Changes<WebhookChanged>(404, 422)
            .WithSummary("Change a webhook's URL, events, format or limits, or enable or disable it");
        api.MapDelete("/{id:guid}", Delete).Changes<WebhookChanged>(404).WithSummary("Delete a webhook");
        api.MapPost("/{id:guid}/secret", Rotate)
            .Changes<WebhookSecretItem>(404)
            .WithSummary("Create a new secret; the old one also signs deliveries for 24 hours");
        api.MapPost("/{id:guid}/test", Test).Returns<WebhookDeliveryItem>(404).WithSummary("Send a test and return its result");
        api.MapGet("/{id:guid}/deliveries", Deliveries)
            .Returns<Listing<WebhookDeliveryItem>>(404)
            .WithSummary("List a webhook's recent deliveries, latest first");
    }

    private static async Task<IResult> List(WebhookReader hooks, WebhookLimits limits, CancellationToken cancel) =>
        Listed(await Task.WhenAll((await hooks.AllAsync(cancel)).Select(hook => WebhookItem.OfAsync(hook, limits, cancel))));

    private static async Task<IResult> Create(NewWebhookBody body, ApiCall call, WebhookEditor editor)
    {
        var request = new WebhookRequest(body.Url, body.Events, body.Format, body.Channels, body.Tags);
        var (secret, outcome) = await editor.CreateAsync(call.User, request, call.Cancel);
        return outcome.Result is { } result
            ? Created($"/hooks/{result.Ids[0]}", new WebhookSecretItem(result.Ids[0], secret, call.Node, result.Copies), result)
            : call.Refused(outcome.Refusal!);
    }

    private static async Task<IResult> Get(Guid id, WebhookReader hooks, WebhookLimits limits, CancellationToken cancel) =>
        await hooks.FindAsync(id, cancel) is { } hook ? Results.Ok(await WebhookItem.OfAsync(hook, limits, cancel)) : NoWebhook();

    private static async Task<IResult> Change(Guid id, WebhookBody body, ApiCall call, WebhookReader hooks, WebhookEditor editor) =>
        await hooks.FindAsync(id, call.Cancel) is { } hook
            ? Changed(
                id,
                await editor.ChangeAsync(
                    hook,
                    call.User,
                    new(body.Url, body.Events, body.Format, body.Channels, body.Tags),
                    body.On,
                    call.Cancel
                ),
                call
            )
            : NoWebhook();

    private static async Task<IResult> Delete(Guid id, ApiCall call, WebhookReader hooks, WebhookEditor editor) =>
        await hooks.FindAsync(id, call.Cancel) is { } hook ? Changed(id, await editor.DeleteAsync(hook, call.User), call) : NoWebhook();

    private static async Task<IResult> Rotate(Guid id, ApiCall call, WebhookReader hooks, WebhookEditor editor)
    {
        if (await hooks.FindAsync(id, call.Cancel) is not { } hook)
            return NoWebhook();
        var (secret, result) = await editor.RotateAsync(hook, call.User);
        return Done(null, new WebhookSecretItem(id, secret, call.Node, result.Copies), result);
    }

    private static async Task<IResult> Test(Guid id, WebhookReader hooks, WebhookSender deliveries, ApiCall call) =>
        await hooks.FindAsync(id, call.Cancel) is { } hook
            ? Results.Ok(WebhookDeliveryItem.Of(await deliveries.TestAsync(hook, call.Cancel), call.Node))
            : NoWebhook();

    private static async Task<IResult> Deliveries(Guid id, string? after, int? limit, WebhookReader hooks, ApiCall call)
    {
        if (Page(after, limit, out var cursor, out var count) is { } invalid)
            return invalid;
        if (await hooks.FindAsync(id, call.Cancel) is null)
            return NoWebhook();
        var found = await hooks.DeliveriesAsync(id, cursor, count + 1, call.Cancel);
        return Listed(found, count, d => d.Id, d => WebhookDeliveryItem.Of(d, call.Names[d.Origin]));
    }

    private static IResult Changed(Guid id, Outcome outcome, ApiCall call) =>
        call.Done(outcome, null, result => new WebhookChanged(id, call.Node, result.Copies));

    private static IResult NoWebhook() => Problem(404, "Webhook not found.");
}
