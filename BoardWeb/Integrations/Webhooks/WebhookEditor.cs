using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Integrations.Webhooks;

/// <summary>Creates, changes and deletes webhooks. Each change is a row with all properties of the webhook.</summary>
public sealed class WebhookEditor(WriteBatcher writes, WebhookReader hooks, WebhookSecrets secrets, NodeSettings node, TimeProvider time)
{
    /// <summary>Creates a webhook and returns its secret, which is not shown again. The secret is empty with a refusal.</summary>
    public async Task<(string Secret, Outcome Outcome)> CreateAsync(
        ClaimsPrincipal by,
        string url,
        IReadOnlyList<string> events,
        CancellationToken cancel
    )
    {
        if (Invalid(url, events) is { } invalid)
            return ("", invalid);
        if ((await hooks.AllAsync(cancel)).Count >= WebhookRules.MaxHooks)
            return ("", new Refusal(StatusCodes.Status409Conflict, [("url", T["HooksFull", WebhookRules.MaxHooks])]));
        var secret = WebhookSecrets.New();
        var encrypted = secrets.Encrypt(secret);
        return (
            secret,
            await writes.WriteAsync(
                new(next =>
                {
                    var id = next();
                    return [new NewWebhook(id, id, Identity.ActorOf(by, null), url, Joined(events), encrypted, "", 0, WebhookState.On, id)];
                })
            )
        );
    }

    /// <summary>Changes the properties that are not null. A webhook that is enabled gets events from then on.</summary>
    public async Task<Outcome> ChangeAsync(Webhook hook, ClaimsPrincipal by, string? url, IReadOnlyList<string>? events, bool? on)
    {
        if (Invalid(url, events) is { } invalid)
            return invalid;
        var wanted = hook with
        {
            Url = url ?? hook.Url,
            Events = events is null ? hook.Events : Joined(events).Split(' '),
            State =
                on is null || on == hook.IsOn ? hook.State
                : on.Value ? WebhookState.On
                : WebhookState.Off,
        };
        return HasSameProperties(wanted, hook)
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

    private Refusal? Invalid(string? url, IReadOnlyList<string>? events) =>
        Refusal.OfFields(
            ("url", url is null ? null : WebhookRules.UrlFault(url, node.Hooks)),
            ("events", events is null ? null : WebhookRules.EventsFault(events))
        );

    private Task<WriteResult> WriteAsync(Webhook hook, Guid author, bool isEnabled) =>
        writes.WriteAsync(
            new(next =>
            {
                var id = next();
                return
                [
                    new NewWebhook(
                        id,
                        hook.Id,
                        author,
                        hook.Url,
                        Joined(hook.Events),
                        hook.Secret,
                        hook.Before,
                        hook.BeforeUntil,
                        hook.State,
                        isEnabled ? id : hook.Since
                    ),
                ];
            })
        );

    private static string Joined(IEnumerable<string> events) => string.Join(' ', WebhookEvent.All.Where(events.Contains));

    private static bool HasSameProperties(Webhook one, Webhook other) =>
        one.Url == other.Url && one.State == other.State && one.Events.SequenceEqual(other.Events);
}
