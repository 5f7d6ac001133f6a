using System.Diagnostics;
using System.Net;
using Connect.BoardWeb.Tests.Stage;
using Connect.Cli.Local;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Webhooks;

// The code and the commands of docs/reference/bots.md, as they stand there.
public sealed partial class WebhookTests
{
    [Fact, Trait("Run", "slow")]
    public async Task The_bot_of_the_guide_answers_a_topic_once_and_refuses_a_wrong_signature()
    {
        await using var proxy = await WebhookReceiver.StartAsync();
        var stage = await stages.BeginAsync();
        await stage.A.ReadyAsync();
        var port = Server.FreePort();
        await File.WriteAllTextAsync(Path.Combine(stage.Server.Folder, "bot.mjs"), BlockOf("bots.md", "js"));
        var start = new ProcessStartInfo(
            "bash",
            ["-euo", "pipefail", "-c", $"exec 2>&1\n{BlockOf("api.md", "sh")}{BlockOf("bots.md", "sh")}"]
        )
        {
            WorkingDirectory = stage.Server.Folder,
            RedirectStandardOutput = true,
            Environment =
            {
                ["BOARD"] = stage.A.Url,
                ["TOKEN_FILE"] = "token",
                ["BOT_PORT"] = $"{port}",
                ["BOT_URL"] = proxy.Url,
            },
        };
        using var bot = Process.Start(start)!;
        try
        {
            Assert.Equal("The bot is listening.", await bot.StandardOutput.ReadLineAsync().WaitAsync(TimeSpan.FromMinutes(2)));
            var accepted = 0;
            proxy.Answer = async (context, delivery) =>
            {
                // The first answer is lost, so the board sends the event again.
                var isSecond = await PassOnAsync(delivery) == HttpStatusCode.NoContent && Interlocked.Increment(ref accepted) > 1;
                context.Response.StatusCode = isSecond ? 204 : 502;
            };
            var (topic, _) = await stage.TopicAsync("Grüße aus 東京");
            await stage.RunJobUntilAsync("webhooks", () => Task.FromResult(accepted > 1), "the bot has got the event twice");

            Assert.Equal(HttpStatusCode.Unauthorized, await PassOnAsync(proxy.Deliveries.First() with { Id = "another" }));
            var posts = (await CallAsync(stage, $"GET topics/{topic}/posts")).GetProperty("items").EnumerateArray();
            Assert.Equal(["administrator", "Greeter"], posts.Select(post => post.GetProperty("author").GetString()));
        }
        finally
        {
            bot.Kill(entireProcessTree: true);
        }

        async Task<HttpStatusCode> PassOnAsync(Delivery delivery)
        {
            using var http = stage.A.Client(retries: false);
            http.DefaultRequestHeaders.Add("webhook-id", delivery.Id);
            http.DefaultRequestHeaders.Add("webhook-timestamp", delivery.Timestamp);
            http.DefaultRequestHeaders.Add("webhook-signature", delivery.Signature);
            return (await http.PostAsync($"http://127.0.0.1:{port}/", new StringContent(delivery.Body))).StatusCode;
        }
    }

    /// <summary>The first block of code in this language.</summary>
    private static string BlockOf(string page, string language) =>
        File.ReadAllText(Path.Combine(Programs.Repository, "docs", "reference", page)).Split($"```{language}\n")[1].Split("```")[0];
}
