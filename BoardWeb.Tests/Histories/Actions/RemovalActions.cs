using System.Text.Json;
using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories.Actions;

/// <summary>Removing everything of an account, and acting on several things at once.</summary>
internal static class RemovalActions
{
    /// <summary>Other actions change and answer these posts, but do not choose their author.</summary>
    [Action(3)]
    public static async Task Spam(Scene s)
    {
        var (channel, post) = (
            s.Any<Channel>(c => c.IsOpenTo(Person.Guest)),
            s.Any<Post>(p => p.IsPublished && p.Topic.IsOpenTo(Person.Guest))
        );
        if (s.Model.NeedsApproval)
            await BoardActions.SaveSettings(s, needsApproval: false);
        await AccountActions.SignUp(s);
        var who = s.All<Person>()[^1];
        s.Model.Subjects.Remove(who);
        s.Add(new Item("spammer", who.Id, who, $"/u/{who.Id}/removal", $"/api/v1/accounts/{who.Id}/removal"));
        await PostActions.Open(s, channel, who, "everybody");
        await s.SendAsync(who, $"PUT /api/v1/posts/{post.Id}/reactions/{"like"}");
        await PostActions.Write(s, post.Topic, who);
    }

    [Action(6, After = nameof(Spam))]
    public static async Task RemoveEverything(Scene s)
    {
        var who = Spammer(s, isRemoved: false);
        var call = s.Either($"PUT /api/v1/accounts/{who.Id}/removal", $"POST /u/{who.Id}/removal?handler=remove");
        await s.SendAsync(s.Moderator(), call, ("reason", "spam"));
        who.IsBanned = who.IsRemoved = true;
    }

    [Action(3, After = nameof(RemoveEverything))]
    public static async Task RestoreEverything(Scene s)
    {
        var who = Spammer(s, isRemoved: true);
        await s.SendAsync(
            s.Moderator(),
            s.Either($"DELETE /api/v1/accounts/{who.Id}/removal?allowMoreReaders=true", $"POST /u/{who.Id}/removal?handler=restore")
        );
        who.IsBanned = who.IsRemoved = false;
    }

    [Action(3)]
    public static async Task DeleteSeveralPosts(Scene s)
    {
        Post[] posts = [s.Any<Post>(p => p.IsPublished && p.Topic.Channel is not null), s.Any<Post>(p => p.Topic.Channel is not null)];
        var ids = posts.Select(post => post.Id).ToArray();
        var call = s.Either($"POST /api/v1/decisions", $"POST /moderation/select?handler=selection", $"POST /moderation?handler=selection");
        await s.SendAsync(s.Moderator(), call, IsApi(call) ? [("action", "delete"), ("ids", ids)] : [("act", "delete"), ("selected", ids)]);
        Array.ForEach(posts, post => post.IsDeleted = true);
    }

    [Action(3)]
    public static async Task HideSeveralTopicsAndUndoIt(Scene s)
    {
        Topic[] topics = [s.Any<Topic>(t => t is { Channel: not null, IsHidden: false }), s.Any<Topic>(t => t.Channel is not null)];
        var done = await s.SendAsync(
            s.Moderator(),
            $"POST /api/v1/decisions",
            ("action", "hide"),
            ("ids", topics.Select(t => t.Id).ToArray())
        );
        var call = s.Either(
            $"POST /api/v1/decisions/undo",
            $"POST /moderation/log?handler=undo",
            $"POST /moderation/select?handler=undo",
            $"POST /moderation?handler=undo"
        );
        await s.SendAsync(
            s.Moderator(),
            call,
            (IsApi(call) ? "decisions" : "selected", JsonSerializer.Deserialize<string[]>(done["decisions"]))
        );
    }

    /// <summary>The moderator is new, because the model does not know who has decided what.</summary>
    [Action(3)]
    public static async Task RewindModerator(Scene s)
    {
        var post = s.Any<Post>(p => p is { IsPublished: true, Topic: { Channel: not null, IsHidden: false, IsMerged: false } });
        if (s.Model.NeedsApproval)
            await BoardActions.SaveSettings(s, needsApproval: false);
        await AccountActions.SignUp(s);
        var who = s.All<Person>()[^1];
        await s.SendAsync(s.Administrator, $"PUT /api/v1/accounts/{who.Id}/role", ("role", "moderator"));
        who.Role = "moderator";
        await s.SendAsync(who, $"DELETE /api/v1/posts/{post.Id}");
        post.IsDeleted = true;
        await s.SendAsync(who, $"PATCH /api/v1/topics/{post.Topic.Id}", ("hidden", true));
        post.Topic.IsHidden = true;
        if (s.Chance())
        {
            await s.SendAsync(s.Administrator, $"POST /api/v1/posts/{post.Id}/restore?allowMoreReaders=true");
            post.IsDeleted = false;
        }
        var preview = await s.GetAsync(s.Administrator, $"/admin/rewind?person={who.Id}&since=2000-01-01");
        await s.SendAsync(
            s.Administrator,
            $"POST /admin/rewind?person={who.Id}&since=2000-01-01",
            ("last", preview.Find("name=\"Last\" value=\"([^\"]+)")),
            ("digest", preview.Find("name=\"Digest\" value=\"([^\"]+)")),
            ("allowMoreReaders", true)
        );
        (post.IsDeleted, post.Topic.IsHidden) = (false, false);
    }

    private static bool IsApi(FormattableString call) => call.Format.Contains("/api/", StringComparison.Ordinal);

    private static Person Spammer(Scene s, bool isRemoved)
    {
        var who = s.Any<Item>(item => item.Kind == "spammer" && item.Owner.IsRemoved == isRemoved).Owner;
        s.All<Post>(post => post.Author == who).ForEach(post => s.Touch(post));
        return who;
    }
}
