using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Tests.Integrations.Callbacks;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Archive.People;

[Trait("Run", "slow")]
public sealed class SilentSubscriptionTests
{
    [Fact]
    public async Task An_imported_follower_is_mailed_only_after_signing_in_and_if_the_old_forum_still_did()
    {
        const string Address = "ann@old.example";
        await using var stage = new CallbackStage();
        await stage.InitializeAsync();
        var (node, witness, ann) = (stage.Ring.A, await stage.PersonAsync(), OldPeople.Id());
        var (topic, _) = await stage.MentionAsync(witness, $"Opened {PageTests.Unique()}");
        var people = new OldPeople(node, stage.Ring.Token);
        var imported = await people.ImportAsync(
            OldPeople.Account(ann, "Follower"),
            OldPeople.Password(ann, "secret"),
            OldPeople.Address(ann, Address),
            OldPeople.GitHub(ann, "101"),
            OldPeople.Level(ann, topic, "follow")
        );
        Assert.Equal((5, 0, 0), imported);

        await stage.CallAsync($"POST topics/{topic}/posts", new { body = $"@Follower {witness.Mention} news" });
        await stage.ReceivedAsync(witness, "news");

        Assert.Empty(stage.Sink.To(Address));
        Assert.Null(await node.Service<MailAddresses>().InUseAsync(ann, default));
        var account = await node.Service<AccountReader>().FindAsync(ann, default);
        foreach (var route in node.Service<IEnumerable<ICallbackRoute>>())
            Assert.Empty(await route.TargetsAsync(account!, default));

        var quiet = await people.AddAsync("Quiet", "secret");
        var stopped = new
        {
            type = "subscription",
            id = OldPeople.Id(),
            account = quiet,
            kind = Subscription.Announcements,
            enabled = false,
        };
        Assert.Equal((2, 0, 0), await people.ImportAsync(stopped, OldPeople.Address(quiet, "quiet@old.example")));
        foreach (var name in new[] { "Follower", "Quiet" })
            Assert.Equal(name, await people.SignInAsync(name, "secret"));
        await node.StepAsync();
        Assert.False((await node.Service<MailChoices>().OfAsync(quiet, default)).Enabled);

        await stage.CallAsync($"POST topics/{topic}/posts", new { body = "@Follower welcome back" });
        await Wait.UntilAsync(() => Task.FromResult(stage.Sink.To(Address).Count > 0), "the email has arrived");
        Assert.Contains("welcome back", Assert.Single(stage.Sink.To(Address)).TextBody, StringComparison.Ordinal);

        await node.Service<MailChoices>().ChooseAsync(ann, false, default);
        await people.SignInAsync("Follower", "secret");
        Assert.False((await node.Service<MailChoices>().OfAsync(ann, default)).Enabled);
    }
}
