using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories.Actions;

/// <summary>Levels of channels, blocks, messages to all moderators, and coming back to a conversation.</summary>
internal static class AttentionActions
{
    [Action(4, Needs.Nothing)]
    public static Task ChooseChannelLevel(Scene s)
    {
        var channel = s.Any<Channel>();
        s.Changes("/", "/unread", "/api/v1/notifications", $"/api/v1/channels/{channel.Slug}/attention");
        var call = s.Either($"PUT /api/v1/channels/{channel.Slug}/attention", $"POST /c/{channel.Slug}?handler=attention");
        return s.SendAsync(s.Writer(channel.IsOpenTo), call, ("level", s.OneOf("follow", "follow", "normal", "mute", "mute")));
    }

    [Action(4, Needs.Nothing)]
    public static async Task Block(Scene s)
    {
        var post = s.Any<Post>(p => !p.Author.Moderates);
        var (who, other) = (s.Writer(p => p != post.Author), post.Author.Id);
        var block = s.Touch(
            new Item("block", other, who, "/account/blocks", "/api/v1/blocks", "/api/v1/notifications", "/messages", $"/t/{post.Topic.Id}")
        );
        await s.SendAsync(who, s.Either($"PUT /api/v1/blocks/{other}", $"POST /account/blocks?handler=add&person={other}"));
        s.Add(block);
    }

    [Action(2, Needs.Nothing, After = nameof(Block))]
    public static Task Unblock(Scene s)
    {
        var block = s.AnyItem("block");
        var call = s.Either($"DELETE /api/v1/blocks/{block.Id}", $"POST /account/blocks?handler=remove&person={block.Id}");
        return s.SendAsync(s.Touch(block.Owner), call);
    }

    [Action(2)]
    public static async Task WriteToModerators(Scene s)
    {
        var (who, title, word) = (s.Writer(), s.Model.NewWord(), s.Model.NewWord());
        s.Moderator();
        s.Changes("/moderation", "/api/v1/notifications");
        var answer = await s.SendAsync(
            who,
            $"POST /api/v1/conversations",
            ("moderators", true),
            ("title", title),
            ("body", PostActions.Text(s, word))
        );
        await PostActions.Opened(s, new(answer.Id, who) { Participants = { who } }, title, word);
    }

    [Action(2, After = nameof(PostActions.StartConversation))]
    public static async Task LeaveAndComeBack(Scene s)
    {
        var topic = s.Any<Topic>(t => t.Channel is null && t.Participants.Count(p => p.Writes) > 1);
        var who = s.Writer(topic.Participants.Contains);
        var other = s.Writer(p => p != who && topic.Participants.Contains(p));
        await s.SendAsync(who, $"DELETE /api/v1/conversations/{topic.Id}/people");
        topic.Participants.Remove(who);
        s.Add(new Item("left", topic.Id, who, $"/messages/{topic.Id}/rejoin", "/messages", "/api/v1/notifications"));
        await s.SendAsync(other, $"POST /api/v1/conversations/{topic.Id}/people", ("to", new[] { who.Name }));
        await s.SendAsync(who, s.Either($"POST /api/v1/conversations/{topic.Id}/rejoin", $"POST /messages/{topic.Id}/rejoin"));
        topic.Participants.Add(who);
    }

    /// <summary>True if the person has ever left the conversation.</summary>
    internal static bool HasLeft(Scene s, Topic topic, Person person) =>
        s.All<Item>(item => (item.Kind, item.Id, item.Owner) == ("left", topic.Id, person)).Count > 0;
}
