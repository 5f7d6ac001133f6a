using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Tests.Integrations.Callbacks;
using Connect.BoardWeb.Tests.Stage;
using SmtpServer.Protocol;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Mail;

[Trait("Run", "slow")]
public sealed class OutboxTests
{
    [Fact]
    public async Task A_reset_link_arrives_after_several_answers_421()
    {
        await using var stage = new CallbackStage();
        await stage.StartAsync("MariaDB");
        var ann = await stage.PersonAsync();
        stage.Sink.Refuses = new(SmtpReplyCode.ServiceUnavailable, "4.3.2 later");
        stage.Ring.A.Service<RequestedMails>().AskForReset(ann.Address);
        await Wait.UntilAsync(() => Task.FromResult(stage.Sink.Attempts >= 4), "four attempts");
        stage.Sink.Refuses = null;
        Assert.Contains("/reset?code=", (await stage.Sink.WaitAsync(ann.Address, "Reset your password")).TextBody);
    }
}
