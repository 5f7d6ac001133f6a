using System.Globalization;
using System.Net;
using System.Net.Http.Headers;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Integrations.Webhooks;

/// <summary>The events that a webhook can get.</summary>
public static class WebhookEvent
{
    public const string PostCreated = EventQuery.PostCreated,
        TopicCreated = EventQuery.TopicCreated,
        PostChanged = EventQuery.PostChanged,
        ReportCreated = EventQuery.ReportCreated;

    /// <summary>An alert. It has no row, because it must also be sent when nothing can be written.</summary>
    public const string RingHealth = "ring.health";

    /// <summary>An alert about warnings. Programs that listen to <see cref="RingHealth"/> would take them for problems.</summary>
    public const string RingWarning = "ring.warning";

    /// <summary>Sent only on request.</summary>
    public const string Test = "test";

    /// <summary>It never changes. Later events are in <see cref="FeatureEvents"/>.</summary>
    public static readonly IReadOnlyList<string> OfAllReleases = [PostCreated, TopicCreated, PostChanged, ReportCreated, RingHealth];

    public static readonly IReadOnlyList<string> OfAlerts = [RingHealth, RingWarning];
}

/// <summary>The forms of a request's body.</summary>
public static class WebhookFormat
{
    public const string Json = "json",
        Slack = "slack",
        Discord = "discord",
        Mattermost = "mattermost";

    public static readonly IReadOnlyList<string> All = [Json, Slack, Discord, Mattermost];

    public static string TitleOf(string format) =>
        format switch
        {
            Slack => "Slack",
            Discord => "Discord",
            Mattermost => "Mattermost",
            _ => T["HookJson"],
        };
}

/// <summary>The states of a webhook.</summary>
public static class WebhookState
{
    /// <summary>Enabled; disabled by an administrator; disabled by the board after too many failures; deleted.</summary>
    public const string On = "on",
        Off = "off",
        Failing = "failing",
        Deleted = "deleted";
}

/// <summary>The outcome of an attempt.</summary>
public static class WebhookOutcome
{
    /// <summary>Accepted; not accepted, will be retried; not accepted for a day; nothing to send.</summary>
    public const string Delivered = "delivered",
        Failed = "failed",
        GivenUp = "given-up",
        Skipped = "skipped";

    /// <summary>An SQL condition: the event of a delivery was sent at least once. Earlier releases wrote a skipped one for each private
    /// post.</summary>
    internal const string WasTried = $"(outcome <> '{Skipped}' OR attempt > 1)";
}

/// <summary>The rules for webhooks, and the pauses between retries.</summary>
public static class WebhookRules
{
    /// <summary>The maximum number of webhooks.</summary>
    public const int MaxHooks = 20;

    public const int MaxUrl = 500;

    /// <summary>How long an event is retried. One day.</summary>
    public static readonly TimeSpan GiveUpAfter = TimeSpan.FromDays(1);

    /// <summary>How long the old secret also signs deliveries after a change. One day.</summary>
    public static readonly TimeSpan Overlap = TimeSpan.FromDays(1);

    private static readonly TimeSpan MaxPause = TimeSpan.FromHours(6),
        MaxWebhookPause = TimeSpan.FromMinutes(5);

    /// <summary>The error in a URL, or null. The IP address is checked again for each request (<see cref="WebhookClient"/>).</summary>
    public static string? UrlFault(string? url, HookSettings settings)
    {
        if (
            url is null
            || url.Length is 0 or > MaxUrl
            || url.Any(c => char.IsControl(c) || char.IsWhiteSpace(c))
            || !Uri.TryCreate(url, UriKind.Absolute, out var address)
            || address.Host.Length == 0
        )
            return T["HookUrlInvalid", MaxUrl];
        if (address.UserInfo.Length > 0 || address.Fragment.Length > 0)
            return T["HookUrlParts"];
        if (address.Scheme != Uri.UriSchemeHttps && !(address.Scheme == Uri.UriSchemeHttp && address.IsLoopback && settings.AllowLoopback))
            return T["HookUrlHttps"];
        return IPAddress.TryParse(address.Host.Trim('[', ']'), out var ip) && !ReachableAddresses.Allows(ip, settings)
            ? T["HookUrlPrivate"]
            : null;
    }

    /// <summary>The error in a list of events, or null.</summary>
    public static string? EventsFault(IReadOnlyList<string> events, IReadOnlyList<string> known) =>
        events.Count == 0 ? T["HookEventMissing"]
        : events.Any(e => !known.Contains(e)) ? T["HookEventUnknown", string.Join(", ", known)]
        : null;

    /// <summary>The pause before an event is retried, by the number of its failed attempts.</summary>
    public static TimeSpan PauseAfter(int attempts, HookSettings settings) =>
        TimeSpan.FromSeconds(Math.Min(MaxPause.TotalSeconds, settings.RetrySeconds * Math.Pow(3, Math.Min(attempts - 1, 20))));

    /// <summary>The pause of a whole webhook, by the number of its consecutive failures.</summary>
    public static TimeSpan WebhookPauseAfter(int failures, HookSettings settings) =>
        TimeSpan.FromSeconds(Math.Min(MaxWebhookPause.TotalSeconds, settings.RetrySeconds * failures));

    /// <summary>The time between two messages. Slack takes one in a second, and Discord not many more.</summary>
    public static TimeSpan GapOf(string format) =>
        format is WebhookFormat.Slack or WebhookFormat.Discord ? TimeSpan.FromSeconds(1) : TimeSpan.Zero;

    /// <summary>The time in <c>Retry-After</c>, at most the longest pause; null without one. Its seconds can have a fraction.</summary>
    public static TimeSpan? WaitIn(HttpResponseHeaders headers, DateTimeOffset now)
    {
        var text = headers.NonValidated.TryGetValues("Retry-After", out var values) ? values.ToString() : "";
        var seconds = decimal.TryParse(text, NumberStyles.Float, CultureInfo.InvariantCulture, out var number)
            ? (double)number
            : (headers.RetryAfter?.Date - (headers.Date ?? now))?.TotalSeconds;
        return seconds is { } asked ? TimeSpan.FromSeconds(Math.Clamp(asked, 0, MaxPause.TotalSeconds)) : null;
    }

    /// <summary>Whether a pause is over. One that ends later than the longest one began while a clock was ahead.</summary>
    public static bool IsOver(DateTimeOffset end, DateTimeOffset now) => end <= now || end - now > MaxPause + Uuid7.MaxDrift;
}
