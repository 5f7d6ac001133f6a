using System.Globalization;
using System.Security.Claims;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Reading.Live;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Tests.Groups;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Tables;
using Xunit;

namespace Connect.BoardWeb.Tests.Reading;

/// <summary>Rows find the open pages whose bell they change.</summary>
[Trait("Run", "slow")]
public sealed class HeaderWatchTests(MariaDbStage ring)
{
    private const string Job = "header numbers";

    [Fact]
    public void A_read_mark_does_not_concern_the_other_readers_of_its_topic()
    {
        var (changes, owner, topic) = (new NotificationChanges(), Guid.NewGuid(), Guid.NewGuid());
        changes.Add(CoreTables.ViewCount, [topic]);
        Assert.True(changes.IsEmpty);
        changes.Add(CoreTables.ReadMark, [owner.ToByteArray(bigEndian: true), topic]);
        Assert.Contains(owner, changes.Accounts);
        Assert.Empty(changes.Sources);
        Assert.False(changes.ConcernEverybody);
    }

    [Fact]
    public async Task The_bell_of_an_open_page_follows_a_topic_a_channel_a_group_and_the_own_read_marks()
    {
        using var ann = await Reader.NewAsync(ring);
        using var bob = await Reader.NewAsync(ring);
        var (channel, other, group) = (await Reader.ChannelAsync(ring), await ring.TopicAsync(), await ring.GroupAsync(ann, bob));
        var topic = await bob.OpenAsync(await Reader.ChannelAsync(ring));
        using var page = await ann.ListenAsync("/header/live");
        var number = int.Parse((await page.NextAsync("bell").WithJobAsync(Job, ring.B)).Data, CultureInfo.InvariantCulture);
        await ann.CallAsync($"PUT topics/{topic}/attention", new { level = "follow" });
        await ann.CallAsync($"PUT channels/{channel}/attention", new { level = "follow" });
        await ring.B.RunJobAsync(Job);

        var post = await bob.PostAsync(topic);
        await ExpectAsync(1);
        await bob.OpenAsync(channel);
        await ExpectAsync(1);
        await bob.PostAsync(other, $"Hello @{group.Name}");
        await ExpectAsync(1);
        await ann.CallAsync($"PUT topics/{topic}/read", new { upTo = post });
        await ExpectAsync(-1);

        async Task ExpectAsync(int change)
        {
            number += change;
            Assert.Equal($"{number}", (await page.NextAsync("bell").WithJobAsync(Job, ring.B)).Data);
        }
    }

    [Fact, Trait("Run", "all")]
    public async Task A_round_looks_only_at_the_readers_whom_new_rows_concern()
    {
        await using var board = await MeteredBoard.StartAsync();
        var (watch, versions) = (board.Node.Service<HeaderWatch>(), board.Node.Service<Versions>());
        var accounts = Enumerable.Range(0, 10).Select(_ => Guid.CreateVersion7()).ToList();
        var pages = accounts.ConvertAll(id =>
            watch.Subscribe(new(new ClaimsIdentity([new(ClaimTypes.NameIdentifier, $"{id:N}")], "test")))
        );
        await ExpectAsync(accounts.Count, () => { });
        await ExpectAsync(0, () => versions.Add(CoreTables.Post, Guid.NewGuid()));
        await ExpectAsync(1, () => versions.Add(CoreTables.ReadMark, accounts[0], Guid.NewGuid()));
        await ExpectAsync(1, () => versions.Add(CoreTables.Mention, accounts[1]));
        await ExpectAsync(0, pages[0].Dispose);
        await ExpectAsync(accounts.Count - 1, () => versions.Add(CoreTables.Decision));

        async Task ExpectAsync(int readers, Action change)
        {
            var expected = watch.Checks + readers;
            change();
            await board.Node.RunJobUntilAsync(Job, () => Task.FromResult(watch.Checks >= expected), "the readers are checked");
            await board.Node.RunJobAsync(Job);
            Assert.Equal(expected, watch.Checks);
        }
    }
}
