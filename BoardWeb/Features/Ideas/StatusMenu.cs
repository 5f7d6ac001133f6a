using System.Security.Claims;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages.Triage;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>Sets the status of ideas and requests.</summary>
public sealed class StatusMenu(IdeaWriter writer) : ITopicMenu
{
    public string Name => "status";

    public char Key => 's';

    public string Title => T["Ideas.Status"];

    public Refusal? WhyNot(TopicView topic, ClaimsPrincipal user) =>
        writer.WhyNotStatus(user, topic) ?? (Idea.Of(topic) is null ? IdeaWriter.OtherChannel : null);

    public Task<List<MenuChoice>> ChoicesAsync(
        IReadOnlyList<TopicView> topics,
        string typed,
        ClaimsPrincipal user,
        CancellationToken cancel
    )
    {
        var choices =
            from status in IdeaKinds.Statuses
            let name = Idea.NameOf(status)
            let place = name.IndexOf(typed, StringComparison.OrdinalIgnoreCase)
            where place >= 0
            orderby place
            select new MenuChoice(status, name) { IsCurrent = topics.All(topic => Idea.Of(topic)?.Status == status) };
        return Task.FromResult(choices.ToList());
    }

    public Task<Outcome> ChooseAsync(TopicView topic, string value, bool takes, ClaimsPrincipal user, CancellationToken cancel) =>
        writer.ChangeAsync(user, topic.Id, takes ? IdeaKinds.Open : value, null, cancel);
}
