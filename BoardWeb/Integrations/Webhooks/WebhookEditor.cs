using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Integrations.Webhooks;

/// <summary>What an administrator has entered. Null keeps a value.</summary>
/// <param name="Channels">Their slugs.</param>
public sealed record WebhookRequest(
    string? Url,
    IReadOnlyList<string>? Events,
    string? Format,
    IReadOnlyList<string?>? Channels,
    IReadOnlyList<string?>? Tags
);

/// <summary>Creates, changes and deletes webhooks. Each change is a row with all properties of the webhook.</summary>
public sealed class WebhookEditor(
    WriteBatcher writes,
    WebhookReader hooks,
    WebhookSecrets secrets,
    WebhookLimits limits,
    FeatureEvents events,
    NodeSettings node,
    TimeProvider time
)
{
    /// <summary>Creates a webhook and returns its secret, which is not shown again. The secret is empty with a refusal.</summary>
    public async Task<(string Secret, Outcome Outcome)> CreateAsync(ClaimsPrincipal by, WebhookRequest request, CancellationToken cancel)
    {
        var (secret, author) = (WebhookSecrets.New(), Identity.ActorOf(by, null));
        var blank = new Webhook(
            default,
            default,
            author,
            "",
            WebhookOptions.None,
            secrets.Encrypt(secret),
            "",
            0,
            WebhookState.On,
            default
        );
        var (hook, invalid) = await ApplyAsync(request with { Url = request.Url ?? "", Events = request.Events ?? [] }, blank, cancel);
        if (invalid is not null)
            return ("", invalid);
        if ((await hooks.AllAsync(cancel)).Count >= WebhookRules.MaxHooks)
            return ("", new Refusal(StatusCodes.Status409Conflict, [("url", T["HooksFull", WebhookRules.MaxHooks])]));
        return (secret, await WriteAsync(hook, author, true));
    }

    /// <summary>Changes the properties that are not null. A webhook that is enabled gets events from then on.</summary>
    public async Task<Outcome> ChangeAsync(Webhook hook, ClaimsPrincipal by, WebhookRequest request, bool? on, CancellationToken cancel)
    {
        var (wanted, invalid) = await ApplyAsync(request, hook, cancel);
        if (invalid is not null)
            return invalid;
        if (on is { } isOn && isOn != hook.IsOn)
            wanted = wanted with { State = isOn ? WebhookState.On : WebhookState.Off };
        return wanted == hook
            ? await writes.WriteAsync(Write.Nothing)
            : await WriteAsync(wanted, Identity.ActorOf(by, null), wanted.IsOn && !hook.IsOn);
    }

    /// <summary>Creates a new secret. The old one also signs deliveries for <see cref="WebhookRules.Overlap"/>.</summary>
    public async Task<(string Secret, WriteResult Result)> RotateAsync(Webhook hook, ClaimsPrincipal by)
    {
        var secret = WebhookSecrets.New();
        var until = (time.GetUtcNow() + WebhookRules.Overlap).ToUnixTimeMilliseconds();
        return (
            secret,
            await WriteAsync(
                hook with
                {
                    Secret = secrets.Encrypt(secret),
                    Before = hook.Secret,
                    BeforeUntil = until,
                },
                Identity.ActorOf(by, null),
                false
            )
        );
    }

    public Task<WriteResult> DeleteAsync(Webhook hook, ClaimsPrincipal by) =>
        WriteAsync(hook with { State = WebhookState.Deleted }, Identity.ActorOf(by, null), false);

    /// <summary>Disables a webhook that failed too often.</summary>
    internal Task<WriteResult> DisableAsync(Webhook hook) => WriteAsync(hook with { State = WebhookState.Failing }, hook.Author, false);

    private async Task<(Webhook Wanted, Refusal? Invalid)> ApplyAsync(WebhookRequest request, Webhook hook, CancellationToken cancel)
    {
        const int MaxUrlWithOptions = WebhookRules.MaxUrl - WebhookOptions.FragmentLength;
        var (url, before) = (request.Url ?? hook.Url, hook.Options with { Tags = (await limits.NamesAsync(hook.Options, cancel)).Tags });
        var channels = await limits.ParseChannelsAsync(request.Channels ?? [], before, cancel);
        var tags = limits.ParseTags(request.Tags ?? []);
        var options = new WebhookOptions(
            request.Events is null ? before.Events : [.. events.Names.Intersect(request.Events)],
            request.Format ?? before.Format,
            request.Channels is null ? before.Channels : channels.Ids,
            request.Tags is null ? before.Tags : tags.Names
        );
        var tooLong = options.NeedsRow && url.Length > MaxUrlWithOptions ? T["HookUrlInvalid", MaxUrlWithOptions] : null;
        var invalid = Refusal.OfFields(
            ("url", tooLong ?? (request.Url is null ? null : WebhookRules.UrlFault(url, node.Hooks))),
            ("events", request.Events is null ? null : WebhookRules.EventsFault(request.Events, events.Names)),
            ("format", WebhookFormat.All.Contains(options.Format) ? null : T["HookFormatUnknown", string.Join(", ", WebhookFormat.All)]),
            ("channels", channels.Fault),
            ("tags", tags.Fault)
        );
        return (hook with { Url = url, Options = options.SayTheSame(before) ? hook.Options : options }, invalid);
    }

    /// <param name="hook">A new one has the empty id as its version.</param>
    private Task<WriteResult> WriteAsync(Webhook hook, Guid author, bool isEnabled) =>
        writes.WriteAsync(
            new(next =>
            {
                var id = next();
                var added = hook.Options is { NeedsRow: true, Row: null } ? hook.Options.ToRow(next()) : null;
                var options = added?.Id ?? hook.Options.Row;
                var row = new NewWebhook(
                    id,
                    hook.Version == Guid.Empty ? id : hook.Id,
                    author,
                    options is null ? hook.Url : $"{hook.Url}#{options:N}",
                    options is null ? string.Join(' ', hook.Events) : "",
                    hook.Secret,
                    hook.Before,
                    hook.BeforeUntil,
                    hook.State,
                    isEnabled ? id : hook.Since
                );
                return added is null ? [row] : [row, added];
            })
        );
}
