using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Tests.Integrations.Callbacks;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Tables;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations;

public sealed class EndedDisputeTests
{
    [Theory, Trait("Run", "all")]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task An_old_post_whose_place_is_approved_is_not_new_for_webhooks_and_followers(string engine)
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        await using var stage = new CallbackStage();
        await stage.StartAsync(engine);
        var ann = await stage.PersonAsync();
        var (topic, _) = await stage.Ring.TopicAsync("A topic");
        var old = await ReplyAsync("zqold");
        string[] events = ["post.created"];
        await stage.CallAsync("POST hooks", new { url = receiver.Url, events });
        await stage.CallAsync("PUT channels/general/attention", new { level = "follow" }, ann);
        await stage.CallAsync("PUT mail/subscriptions", new { posts = true }, ann);

        var dispute = new Write(next => [new NewDecision(next(), old, "waits", "disputed", ann.Account.Id, "")]);
        await stage.Ring.A.Service<WriteBatcher>().WriteAsync(dispute);
        await Wait.UntilAsync(async () => $"{await stage.CallAsync($"GET posts/{old}")}".Contains("disputed"), "the post is disputed");
        await stage.CallAsync($"POST waiting/{old}/approve", new { });
        await ReplyAsync("zqnew");

        await receiver.WaitAsync(1).WithJobAsync("webhooks", stage.Ring.A);
        await Wait.UntilAsync(() => Task.FromResult(stage.Sink.To(ann.Address).Count > 0), "the follower has an email");
        Assert.Contains("zqnew", Assert.Single(receiver.Deliveries).Body);
        Assert.Contains("zqnew", Assert.Single(stage.Sink.To(ann.Address)).TextBody);

        async Task<Guid> ReplyAsync(string body) =>
            (await stage.CallAsync($"POST topics/{topic}/posts", new { body })).GetProperty("id").GetGuid();
    }

    [Theory, Trait("Run", "all")]
    [MemberData(nameof(Engines.Both), MemberType = typeof(Engines))]
    public async Task An_event_that_a_dispute_has_held_back_is_delivered_once_when_the_place_is_approved(string engine)
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        await using var stage = new CallbackStage();
        await stage.StartAsync(engine);
        var (node, author) = (stage.Ring.A, (await stage.PersonAsync()).Account.Id);
        var (topic, _) = await stage.Ring.TopicAsync("A topic");
        string[] events = ["post.created", "topic.created"];
        await stage.CallAsync("POST hooks", new { url = receiver.Url, events });
        var late = (await WriteAsync(DisputedPost)).Ids[0];
        var told = await ReplyAsync();
        await receiver.WaitAsync(1).WithJobAsync("webhooks", node);
        var origin = (await node.Service<PostReader>().FindAsync(told, Viewer.Staff, default))!.Origin;
        await Wait.UntilAsync(() => Task.FromResult(node.Service<ChangeFeed>().Settled[origin] >= late), "the sender can pass the post");
        var next = await ReplyAsync();
        await receiver.WaitAsync(2).WithJobAsync("webhooks", node);

        await WriteAsync(id => [new NewDecision(id(), told, "waits", "disputed", author, "")]);
        await stage.CallAsync($"POST waiting/{told}/approve", new { });
        await stage.CallAsync($"POST waiting/{late}/approve", new { });
        var last = await ReplyAsync();
        await receiver.WaitAsync(4).WithJobAsync("webhooks", node);
        Assert.Equal([told, next, late, last], receiver.Deliveries.Select(d => d.Data.GetProperty("post").GetProperty("id").GetGuid()));

        IReadOnlyList<NewRow> DisputedPost(Func<Guid> id)
        {
            var post = new NewRow(id(), CoreTables.Post, [topic, author, null, "Late", null]);
            return [post, new NewDecision(id(), post.Id, "waits", "disputed", author, "")];
        }

        Task<WriteResult> WriteAsync(Func<Func<Guid>, IReadOnlyList<NewRow>> rows) => node.Service<WriteBatcher>().WriteAsync(new(rows));

        async Task<Guid> ReplyAsync() =>
            (await stage.CallAsync($"POST topics/{topic}/posts", new { body = "In time" })).GetProperty("id").GetGuid();
    }
}
