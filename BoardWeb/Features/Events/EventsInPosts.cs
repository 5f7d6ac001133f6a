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

    public IEnumerable<(Guid Post, object Detail)> Read(DbConnection connection, IReadOnlyCollection<Guid> posts, bool counts)
    {
        var answers = (counts ? attendance.Of(connection, posts) : []).ToLookup(row => row.Post);
        return EventTable.Latest(connection, posts).ConvertAll(row => (row.Post, DetailOf(row)));

        object DetailOf(StoredEvent row) => new PostEvent(row.LastChange, row.Plan, new([.. CountsOf(answers[row.Post], row.Plan)]));
    }

    public async ValueTask<IEnumerable<(Guid Post, object Detail)>> ReadShownAsync(
        ClaimsPrincipal? reader,
        IReadOnlyList<PostView> posts,
        CancellationToken cancel
    )
    {
        if (!events.IsUsed || !posts.Any(post => PostEvent.Of(post) is not null))
            return [];
        var (own, now) = (await attendance.OwnAsync(reader, cancel), time.GetUtcNow());
        return from post in posts let shown = PostEvent.Of(post) where shown is not null select (post.Id, (object)ViewOf(post, shown.Plan));

        CardView ViewOf(PostView post, EventPlan plan)
        {
            var view = CardView.Of(plan, now);
            if (post.IsHeld || !view.Date.TakesAnswersAt(now))
                return view;
            var answer = Attendance.ByDay(own[post.Id], plan).GetValueOrDefault(view.Date.Day, Attendance.None);
            return view with { Answer = answer };
        }
    }

    public void AddAboveText(HtmlBuilder html, PostView post)
    {
        if (PostEvent.Of(post) is not { } shown)
            return;
        // The post can arrive on a page that had no event.
        html.Add($"<link rel=\"stylesheet\" href=\"{files.AddFileVersionToPath(default, "/css/events.css")}\">");
        EventCard.Add(html, post, shown, post.DetailOf<CardView>() ?? CardView.Of(shown.Plan, time.GetUtcNow()));
    }

    public ValueTask<string> TextAsync(PostView post, TopicView? opened, CancellationToken cancel) =>
        new(PostEvent.Of(post)?.Plan is { } plan ? string.Join(" · ", plan.OtherPlaces.Prepend(plan.WhenAndWhere())) : "");

    private static IEnumerable<AnswerCounts> CountsOf(IEnumerable<StoredAnswer> rows, EventPlan plan) =>
        from row in Attendance.Counting(rows, plan)
        group row.Answer by row.DayIn(plan) into day
        orderby day.Key
        select new AnswerCounts(
            day.Key,
            Going: day.Count(answer => answer == Attendance.Going),
            Maybe: day.Count(answer => answer == Attendance.Maybe),
            Cannot: day.Count(answer => answer == Attendance.Cannot)
        );
}
