using Connect.BoardWeb.Tests.Groups;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Moderation;

/// <summary>Staff edit and delete a post while its topic is removed with its author.</summary>
[Trait("Run", "slow")]
public sealed class DeletedWhileRemovedTests(MariaDbStage ring)
{
    [Fact]
    public async Task A_moderator_of_the_channel_can_neither_read_nor_restore_it()
    {
        using var ada = await TestAccount.NewAsync(ring, ring.A, "administrator");
        using var carl = await TestAccount.NewAsync(ring, ring.A);
        using var sam = await TestAccount.NewAsync(ring, ring.A);
        var club = await ring.ChannelWithAsync();
        await ring.AdminAsync($"PATCH channels/{club}", $"{{'moderators':{{'people':['{carl.Name}']}},'allowMoreReaders':true}}");
        await ring.A.StepAsync();
        var (topic, _) = await sam.TopicAsync($"{club}", "Removed for a while");
        var post = await ada.ReplyAsync(topic, "Harmless");
        await ada.CallAsync($"PUT accounts/{sam.Id}/removal", new { });
        await ada.CallAsync($"PUT posts/{post}", new { body = "Secret" });
        await ada.CallAsync($"DELETE posts/{post}");
        await ada.CallAsync($"DELETE accounts/{sam.Id}/removal?allowMoreReaders=true");
        await ring.A.StepAsync();

        var history = await carl.CallAsync($"GET posts/{post}/revisions");

        Assert.DoesNotContain("Secret", history.ToJsonString(), StringComparison.Ordinal);
        await carl.RefusedAsync(403, $"POST posts/{post}/restore?allowMoreReaders=true");
    }
}
