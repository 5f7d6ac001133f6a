using System.Data.Common;
using System.Security.Claims;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Web.Fragments;
using Connect.Node.Tables;
using Microsoft.AspNetCore.Mvc.ViewFeatures;

namespace Connect.BoardWeb.Features.Events;

/// <summary>Reads events with their posts, so an event has the readers of its post.</summary>
internal sealed class EventsInPosts(EventDirectory events, Attendance attendance, IFileVersionProvider files, TimeProvider time)
    : IPostPart,
        IReportedPart
{
    public Table Source => CoreTables.TopicEvent;

    public bool CanRead => events.IsUsed;

    public IEnumerable<(Guid Post, object Detail)> Read(DbConnection connection, IReadOnlyCollection<Guid> posts)
    {
        var counts = attendance.Of(connection, posts).CountBy(row => (row.Post, row.Answer)).ToDictionary();
        return EventTable.Latest(connection, posts).ConvertAll(row => (row.Post, DetailOf(row)));

        object DetailOf(StoredEvent row) => new PostEvent(row.Id, row.Plan, Count(row, Attendance.Going), Count(row, Attendance.Maybe));
        int Count(StoredEvent row, string answer) => counts.GetValueOrDefault((row.Post, answer));
    }

    public async ValueTask<IEnumerable<(Guid Post, object Detail)>> ReadShownAsync(
        ClaimsPrincipal? reader,
        IReadOnlyList<PostView> posts,
        CancellationToken cancel
    )
    {
        if (!events.IsUsed || !posts.Any(TakesAnswers))
            return [];
        var own = await attendance.OwnAsync(reader, cancel);
        return posts.Where(TakesAnswers).Select(post => (post.Id, (object)new OwnAnswer(own.GetValueOrDefault(post.Id, Attendance.None))));
    }

    public void AddAboveText(HtmlBuilder html, PostView post)
    {
        if (PostEvent.Of(post) is not { } shown)
            return;
        // The post can arrive on a page that had no event.
        html.Add($"<link rel=\"stylesheet\" href=\"{files.AddFileVersionToPath(default, "/css/events.css")}\">");
        EventCard.Add(html, post, shown, post.DetailOf<OwnAnswer>()?.Answer);
    }

    public ValueTask<string> TextAsync(PostView post, TopicView? opened, CancellationToken cancel) =>
        new(PostEvent.Of(post)?.Plan.WhenAndWhere() ?? "");

    private bool TakesAnswers(PostView post) => !post.IsHeld && PostEvent.Of(post)?.Plan.TakesAnswersAt(time.GetUtcNow()) == true;

    private sealed record OwnAnswer(string Answer);
}
