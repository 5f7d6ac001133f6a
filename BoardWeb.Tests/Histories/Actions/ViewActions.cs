using Connect.BoardWeb.Tests.Histories.Model;
using Connect.BoardWeb.Tests.Stage;

namespace Connect.BoardWeb.Tests.Histories.Actions;

internal static class ViewActions
{
    /// <summary>The administrator also opens private topics. A browser with scripts marks nothing as read by that.</summary>
    [Action(3)]
    public static async Task ViewTopic(Scene s)
    {
        var topic = s.Any<Topic>();
        s.Changes("/top", "/api/v1/top", $"/api/v1/topics/{topic.Id}/views");
        await s.BeforeRequest();
        using var staff = s.Board.Node.Visitor("Gecko/20100101");
        staff.DefaultRequestHeaders.Add("Cookie", string.Join("; ", s.Administrator.Browser.Cookies.Values));
        await staff.ViewAsync($"/t/{topic.Id}");
        await s.Board.Node.ViewAsync(Guid.Parse(topic.Id), s.Number(3));
        if (s.Chance(20))
            await s.SendAsync(s.Administrator, $"DELETE /api/v1/topics/{topic.Id}/views");
    }
}
