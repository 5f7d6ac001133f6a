using System.Net.Http.Json;
using System.Text.Json;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Integrations;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Microsoft.Extensions.DependencyInjection;
using MimeKit;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Callbacks;

/// <summary>A member who has confirmed an address and has a device.</summary>
public sealed record Called(AccountView Account, string Token, string Address, PushBrowser Device)
{
    public string Mention => $"@\"{Account.Name}\"";
}

/// <summary>Two boards that send notifications without a delay, a mail server and a push service.</summary>
public sealed class CallbackStage : IAsyncLifetime
{
    public const string Board = "https://board.example";

    public SmtpSink Sink { get; } = SmtpSink.Start(authentication: false);

    public PushService Push { get; private set; } = null!;

    public SendingStage Ring { get; private set; } = null!;

    public static void WithoutDelay(IServiceCollection services) => services.AddSingleton(new CallbackDelays(TimeSpan.Zero, TimeSpan.Zero));

    /// <summary>Makes a board see these members, and waits until it has taken or lost the role of the sender.</summary>
    public static Task SeeAsync(BoardNode node, params string[] members)
    {
        node.Daemon.Members = [.. members.Select(name => (name, NodeState.Alive))];
        var sends = members[0] == node.Settings.Name;
        return Wait.UntilAsync(() => Task.FromResult(node.Service<SenderSelection>().IsThisNode == sends), "the board sees the members");
    }

    public async ValueTask InitializeAsync() => await StartAsync("MariaDB");

    public async Task StartAsync(string engine, Action<NodeSettings>? change = null)
    {
        Push = await PushService.StartAsync();
        Ring = await SendingStage.StartAsync(
            engine,
            settings =>
            {
                Configure(settings);
                change?.Invoke(settings);
            },
            WithoutDelay
        );
    }

    public void Configure(NodeSettings settings)
    {
        (settings.SenderSettleSeconds, settings.Web.PublicUrl) = (0, Board);
        (settings.Hooks.AllowLoopback, settings.Hooks.RetrySeconds, settings.Hooks.TimeoutSeconds) = (true, 0.1, 60);
        settings.Mail = new()
        {
            Host = "127.0.0.1",
            Port = Sink.Port,
            Tls = MailTls.None,
            From = "board@connect.example",
            RetrySeconds = 1,
        };
    }

    public async Task<Called> PersonAsync(string? address = null)
    {
        var name = $"Ann {PageTests.Unique()}";
        using (await Ring.MemberAsync(name)) { }
        return await ReachAsync((await Ring.A.Service<AccountReader>().NamedAsync(name, default))[0], address);
    }

    /// <summary>Gives an account a token, an address and a device.</summary>
    public async Task<Called> ReachAsync(AccountView account, string? address = null)
    {
        var token = await Ring.A.OwnTokenAsync(account, unlimited: true);
        var person = new Called(account, token, address ?? $"{account.Id:N}@reader.example", Push.Subscribe());
        await Ring.A.Service<MailAddresses>().GiveAsync(account.Id, person.Address);
        await CallAsync("POST mail/confirm", new { token = Ring.A.Service<MailTokens>().ForConfirming(account, person.Address) }, person);
        await CallAsync("POST push/devices", person.Device.Json, person);
        return person;
    }

    /// <summary>Calls the API, by default as the administrator on the first board.</summary>
    public async Task<JsonElement> CallAsync(string call, object? body = null, Called? by = null, BoardNode? node = null)
    {
        using var http = (node ?? Ring.A).Client(by?.Token ?? Ring.Token);
        using var request = new HttpRequestMessage(new(call.Split(' ')[0]), $"/api/v1/{call.Split(' ')[1]}");
        request.Content = body is null ? null : JsonContent.Create(body);
        using var answer = await http.SendAsync(request);
        Assert.True(answer.IsSuccessStatusCode, $"{call}: {await answer.Content.ReadAsStringAsync()}");
        return await answer.Content.ReadFromJsonAsync<JsonElement>();
    }

    /// <summary>Mentions a person in a new topic, and returns the topic and the post.</summary>
    public async Task<(Guid Topic, Guid Post)> MentionAsync(Called person, string text, BoardNode? node = null)
    {
        var made = await CallAsync("POST channels/general/topics", new { title = text, body = $"{person.Mention} {text}" }, null, node);
        return (made.GetProperty("id").GetGuid(), made.GetProperty("postId").GetGuid());
    }

    /// <summary>Waits for the email and the push with this text. Earlier notifications go out first, so none of those follows.</summary>
    public async Task<MimeMessage> ReceivedAsync(Called person, string text)
    {
        await Push.WaitAsync(person.Device, text);
        await Wait.UntilAsync(() => Task.FromResult(Sink.To(person.Address).Exists(Matches)), $"an email with {text}");
        return Sink.To(person.Address).Find(Matches)!;

        bool Matches(MimeMessage mail) => mail.TextBody!.Contains(text, StringComparison.Ordinal);
    }

    /// <summary>Waits until this number of emails and pushes to a person is recorded.</summary>
    public static Task RecordedAsync(BoardNode node, Called person, int count) =>
        Wait.UntilAsync(
            async () => (await node.Service<CallbackLog>().OfAsync(person.Account.Id, DateTimeOffset.UnixEpoch, default)).Count >= count,
            $"{count} rows say what was sent"
        );

    public async ValueTask DisposeAsync()
    {
        if (Ring is not null)
            await Ring.DisposeAsync();
        await Sink.DisposeAsync();
        await Push.DisposeAsync();
    }
}
