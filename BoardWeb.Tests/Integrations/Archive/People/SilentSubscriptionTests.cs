using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Integrations.Callbacks;
using Connect.BoardWeb.Integrations.Mail;
using Connect.BoardWeb.Tests.Integrations.Callbacks;
using Connect.BoardWeb.Tests.Pages;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Archive.People;

[Trait("Run", "slow")]
public sealed class SilentSubscriptionTests
{
    [Fact]
    public async Task An_imported_follower_with_a_confirmed_address_and_a_link_is_sent_nothing()
    {
        const string Address = "ann@old.example";
        await using var stage = new CallbackStage();
        await stage.InitializeAsync();
        var (node, witness, ann) = (stage.Ring.A, await stage.PersonAsync(), OldPeople.Id());
        var (topic, _) = await stage.MentionAsync(witness, $"Opened {PageTests.Unique()}");
        var imported = await new OldPeople(node, stage.Ring.Token).ImportAsync(
            OldPeople.Account(ann, "Follower"),
            OldPeople.Address(ann, Address),
            OldPeople.GitHub(ann, "101"),
            OldPeople.Level(ann, topic, "follow")
        );
        Assert.Equal((4, 0, 0), imported);

        await stage.CallAsync($"POST topics/{topic}/posts", new { body = $"@Follower {witness.Mention} news" });
        await stage.ReceivedAsync(witness, "news");

        Assert.Empty(stage.Sink.To(Address));
        Assert.Null(await node.Service<MailAddresses>().InUseAsync(ann, default));
        var account = await node.Service<AccountReader>().FindAsync(ann, default);
        foreach (var route in node.Service<IEnumerable<ICallbackRoute>>())
            Assert.Empty(await route.TargetsAsync(account!, default));
    }
}
