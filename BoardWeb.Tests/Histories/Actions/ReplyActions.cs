using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories.Actions;

/// <summary>Saved replies and duplicates.</summary>
internal static class ReplyActions
{
    [Action(1)]
    public static async Task SaveReply(Scene s)
    {
        var (who, word) = (s.Moderator(), s.Model.NewWord());
        await s.SendAsync(who, s.Either($"POST /api/v1/saved-replies", $"POST /moderation/replies"), ("title", word), ("body", word));
        s.Add(new Item("saved reply", word, who, "/api/v1/saved-replies", "/moderation/replies"));
        s.Model.Allow(word, p => p.Moderates);
    }

    [Action(2)]
    public static async Task CloseOrReopenDuplicate(Scene s)
    {
        var (topic, original) = (s.Any<Topic>(t => t.Channel is not null), s.Any<Topic>(t => t.Channel is not null));
        var address = $"/api/v1/topics/{topic.Id}/duplicate";
        s.Changes(address, $"/t/{topic.Id}", $"/t/{original.Id}");
        await s.SendAsync(s.Moderator(), $"PUT {address}", ("original", original.Id));
        if (s.Chance(25))
            await s.SendAsync(s.Moderator(), $"DELETE {address}");
    }
}
