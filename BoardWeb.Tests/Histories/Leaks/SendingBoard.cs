using System.Text.Json.Nodes;
using Connect.BoardWeb.Features.Push;
using Connect.BoardWeb.Integrations.Alerts;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Integrations.Mailings;
using Connect.BoardWeb.Integrations.Webhooks;
using Connect.BoardWeb.Tests.Histories.Model;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Settings;
using Microsoft.Extensions.DependencyInjection;

namespace Connect.BoardWeb.Tests.Histories.Leaks;

/// <summary>A board with a mail server and a receiver for webhooks. It sends only on request.</summary>
internal sealed class SendingBoard(HistoryBoard board, Replica replica, SmtpSink sink, WebhookReceiver receiver) : IAsyncDisposable
{
    /// <summary>As the time after which the board becomes the sender, in seconds.</summary>
    private const int Never = 3600;

    /// <summary>They would send by themselves, or to the push addresses of the history, which no test serves.</summary>
    private static readonly Type[] Senders =
    [
        typeof(DigestScheduler),
        typeof(CallbackScheduler),
        typeof(MailingScheduler),
        typeof(StaffMailScheduler),
        typeof(AlertWatch),
        typeof(PushRoute),
    ];

    public HistoryBoard Board => board;

    public static async Task<SendingBoard> StartAsync(Replica replica, Action<IServiceCollection>? bug)
    {
        var (sink, receiver) = (SmtpSink.Start(authentication: false), await WebhookReceiver.StartAsync());
        var board = await HistoryBoard.StartAsync(replica.Server, replica.Schema, ChangeServices, ChangeSettings);
        return new(board, replica, sink, receiver);

        void ChangeServices(IServiceCollection services)
        {
            SendOnRequest(services);
            bug?.Invoke(services);
        }

        void ChangeSettings(NodeSettings settings)
        {
            settings.Web.PublicUrl = "https://board.example";
            settings.Web.ShowReaders = false; // it depends on timers, and not on rows
            settings.SenderSettleSeconds = Never;
            settings.Hooks.AllowLoopback = true;
            settings.Mail = new()
            {
                Host = "127.0.0.1",
                Port = sink.Port,
                Tls = MailTls.None,
                From = "board@connect.example",
            };
        }
    }

    /// <summary>The board sends nothing by itself, and each notification is due at once.</summary>
    public static void SendOnRequest(IServiceCollection services)
    {
        foreach (var sender in Senders)
            services.Remove(services.Single(s => !s.IsKeyedService && s.ImplementationType == sender));
        // Rows that are ahead of the clock must not become due between the turns of two boards.
        services.AddSingleton(new CallbackDelays(-CallbackRules.MaxAge, -CallbackRules.MaxAge));
    }

    /// <summary>Afterwards pages and searches have these rows.</summary>
    public async Task ApplyAsync(IEnumerable<Row> rows)
    {
        await replica.ApplyAsync(rows);
        await board.IndexAsync();
    }

    /// <summary>The reader's digest, their email as a moderator, and the emails for all their notifications.</summary>
    public async Task<List<(string Route, string Text)>> MailAsync(Person reader)
    {
        var (account, address) = (Guid.Parse(reader.Id), Arrivals.AddressOf(reader));
        await board.Node.Service<DigestSender>().SendAsync(new(account, address, "daily", Guid.Empty), period: 1, default);
        var digests = sink.To(address).Count;
        await board.Node.Service<StaffMails>().TellAsync(account, default);
        var queue = sink.To(address).Skip(digests).Select(m => $"{m.Subject}\n{m.TextBody}\n{m.HtmlBody}\n").ToList();
        await AsSenderAsync(
            async () => !(await board.Node.Service<CallbackSender>().TakeTurnAsync(account, default) <= DateTimeOffset.UtcNow),
            "all notifications are sent"
        );
        var mails = sink.To(address).ConvertAll(m => $"{m.Subject} {m.MessageId} {m.References}\n{m.TextBody}\n{m.HtmlBody}\n");
        return
        [
            ("digest", string.Concat(mails[..digests])),
            ("email to moderators", string.Concat(queue)),
            ("notification emails", string.Concat(mails[(digests + queue.Count)..])),
        ];
    }

    /// <summary>The reader's emails for every post of their channels, their weekly summary, and an announcement to all members.</summary>
    public async Task<List<(string Route, string Text)>> BulkMailAsync(Person reader)
    {
        var (account, address, node) = (Guid.Parse(reader.Id), Arrivals.AddressOf(reader), board.Node);
        var taken = sink.To(address).Count;
        await AsSenderAsync(
            async () => !(await node.Service<CallbackSender>().TakeTurnAsync(account, default, TurnKind.List) <= DateTimeOffset.UtcNow),
            "all posts are sent"
        );
        return
        [
            ("list emails", Take()),
            ("summary", await SendAsync(node.Service<WeeklySummary>().MailingOf(period: 1))),
            ("announcement", await SendAsync(node.Service<Announcements>().MailingOf(account, new("News", "Text", null)))),
        ];

        async Task<string> SendAsync(Mailing mailing)
        {
            await node.Service<MailingSender>().SendAsync(mailing, account, () => Task.FromResult(true), default);
            return Take();
        }

        string Take()
        {
            var mails = sink.To(address)[taken..];
            taken += mails.Count;
            return string.Concat(
                mails.Select(m => $"{m.From} {m.Subject} {m.Headers["List-Id"]} {m.References}\n{m.TextBody}\n{m.HtmlBody}\n")
            );
        }
    }

    /// <summary>What a webhook gets about the whole history, and what the board lists about that.</summary>
    /// <param name="last">The latest event that counts. Events are sent in the order of their ids.</param>
    public async Task<List<(string Route, string Text)>> HookAsync(Person administrator, Arrivals arrivals, Guid last)
    {
        var hook = arrivals.Hook(receiver.Url, board.Node.Service<WebhookSecrets>().Encrypt(WebhookSecrets.New()));
        await ApplyAsync([hook]);
        var listed = new List<JsonNode>();
        await AsSenderAsync(
            async () => receiver.Deliveries.Any(delivery => Guid.Parse(delivery.Id) == last) && await ListAsync(),
            "the webhook has all events"
        );
        var fields = listed.Select(d => $"{d["eventId"]} {d["event"]} {d["attempt"]} {d["outcome"]} {d["status"]} {d["note"]}");
        var bodies = receiver.Deliveries.Where(d => Guid.Parse(d.Id) <= last).Select(d => $"{d.Id} {d.Body}");
        return [("/api/v1/hooks/$hook/deliveries", Sorted(fields)), ("webhook", Sorted(bodies))];

        static string Sorted(IEnumerable<string> lines) => string.Join('\n', lines.Order(StringComparer.Ordinal));

        async Task<bool> ListAsync()
        {
            listed.Clear();
            for (var after = ""; after is not null; )
            {
                var answer = await board.GetAsync(administrator.Program, $"/api/v1/hooks/{Guid.Parse(hook["id"])}/deliveries{after}");
                listed.AddRange(JsonNode.Parse(answer["items"])!.AsArray().OfType<JsonNode>().Where(d => (Guid)d["eventId"]! <= last));
                after = answer["next"] is [_, ..] next ? $"?after={next}" : null;
            }
            return listed.Exists(delivery => (Guid)delivery["eventId"]! == last);
        }
    }

    public async ValueTask DisposeAsync()
    {
        await board.DisposeAsync();
        await sink.DisposeAsync();
        await receiver.DisposeAsync();
    }

    private async Task AsSenderAsync(Func<Task<bool>> isDone, string what)
    {
        board.Node.Settings.SenderSettleSeconds = 0;
        await Wait.UntilAsync(isDone, what);
        board.Node.Settings.SenderSettleSeconds = Never;
    }
}
