using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories.Actions;

/// <summary>Events and timers. Their times are so far ahead that no job acts.</summary>
internal static class EventActions
{
    [Action(3)]
    public static async Task AddEvent(Scene s)
    {
        var firsts = s.All<Post>().DistinctBy(post => post.Topic).Except(s.All<Meeting>().Select(other => other.Post)).ToList();
        var meeting = s.Touch(
            new Meeting(s.Any<Post>(post => post is { IsPublished: true, Topic.Channel: not null } && firsts.Contains(post)))
        );
        await SaveAsync(s, meeting);
        s.Add(meeting);
    }

    [Action(2, After = nameof(AddEvent))]
    public static Task ChangeEvent(Scene s) => SaveAsync(s, AnyMeeting(s));

    [Action(3, Needs.Nothing, After = nameof(AddEvent))]
    public static Task AnswerEvent(Scene s)
    {
        var post = AnyMeeting(s).Post;
        return AnswerAsync(s, post, s.Writer(post.Topic.IsOpenTo));
    }

    [Action(2, Needs.TwoSides)]
    public static async Task AnswerEventOnBothSides(Scene s)
    {
        var post = AnyMeeting(s).Post;
        var who = s.Writer(post.Topic.IsOpenTo);
        await AnswerAsync(s, post, who);
        s.ChangeSides();
        await AnswerAsync(s, post, who);
    }

    [Action(3, After = nameof(AddEvent))]
    public static async Task RepeatEvent(Scene s)
    {
        var meeting = AnyMeeting(s);
        meeting.Repeats = true;
        var day = await SaveAsync(s, meeting);
        var (post, date) = (meeting.Post, $"{day.AddDays(14 * s.Number(3)):O}");
        var address = $"/api/v1/posts/{post.Id}/event";
        await s.SendAsync(s.Writer(post.Topic.IsOpenTo), $"PUT {address}/answer", ("answer", s.OneOf("going", "cannot")), ("date", date));
        await s.SendAsync(Editor(s, post), $"PUT {address}/date", ("date", date), ("startsAt", $"{date}T12:00:00Z"), ("allDay", false));
        await s.SendAsync(Editor(s, post), $"PUT {address}/date", ("date", date), ("cancelled", true));
        if (s.Chance())
            await s.SendAsync(Editor(s, post), $"POST /p/{post.Id}/event/edit?handler=state&date={date}", ("state", "planned"));
    }

    [Action(1, After = nameof(AddEvent))]
    public static async Task RemoveEvent(Scene s)
    {
        var meeting = AnyMeeting(s);
        await s.SendAsync(
            Editor(s, meeting.Post),
            $"POST /p/{meeting.Post.Id}/event/edit?handler=state",
            ("state", "removed"),
            ("confirmed", true)
        );
        meeting.Word = null;
    }

    [Action(2)]
    public static Task SetTimers(Scene s)
    {
        var topic = s.Any<Topic>(topic => topic.Channel is not null);
        s.Changes($"/api/v1/topics/{topic.Id}/timers");
        (string, object?)[] timers =
        [
            ("lockAt", s.Chance() ? Later(s) : null),
            ("unpinAt", Later(s)),
            ("lockDaysAfterAnswer", s.Number(3)),
        ];
        return s.SendAsync(s.Moderator(), $"PUT /api/v1/topics/{topic.Id}/timers", timers);
    }

    [Action(1)]
    public static Task SetTimerOfChannel(Scene s) =>
        s.SendAsync(s.Administrator, $"PUT /api/v1/channels/{s.Any<Channel>().Slug}/timers", ("lockDaysAfterAnswer", s.Number(3)));

    private static DateTimeOffset Later(Scene s) => DateTimeOffset.UtcNow.AddDays(5 + s.Number(50));

    private static Meeting AnyMeeting(Scene s) => s.Any<Meeting>(meeting => meeting is { Word: not null, Post.IsPublished: true });

    private static Person Editor(Scene s, Post post) => s.Writer(p => (p == post.Author || p.Moderates) && post.Topic.IsOpenTo(p));

    private static Task<Answer> AnswerAsync(Scene s, Post post, Person who) =>
        s.SendAsync(
            who,
            s.Either($"PUT /api/v1/posts/{post.Id}/event/answer", $"POST /p/{post.Id}/event"),
            ("answer", s.OneOf("going", "maybe", "cannot", "none"))
        );

    /// <summary>The place is a new word. Exactly the readers of the post find it, until the next change.</summary>
    /// <returns>Its first day.</returns>
    private static async Task<DateOnly> SaveAsync(Scene s, Meeting meeting)
    {
        var start = Later(s);
        var (post, topic, word) = (meeting.Post, meeting.Post.Topic, s.Model.NewWord());
        await s.SendAsync(
            Editor(s, post),
            $"PUT /api/v1/posts/{post.Id}/event",
            ("startsAt", start),
            ("repeats", meeting.Repeats ? "weekly" : "never"),
            ("everyWeeks", 2),
            ("place", word),
            ("allDay", s.Chance())
        );
        meeting.Word = word;
        s.Model.Allow(word, p => meeting.Word == word && !post.IsDeleted && post.Allows(post.Versions[^1], p));
        s.Model.Expect(word, $"/t/{topic.Id}", p => post.Topic == topic && IsShown(p));
        s.Model.Expect(word, BoardModel.Search, p => IsShown(p) && post is { IsHeld: false, Topic.IsHeld: false });
        s.Model.Expect(word, "/events", p => IsShown(p) && post is { IsHeld: false, Topic.IsHeld: false });
        return DateOnly.FromDateTime(start.UtcDateTime);

        bool IsShown(Person p) => meeting.Word == word && post.Shows(post.Versions[^1], p);
    }

    private sealed class Meeting(Post post) : ISubject
    {
        public Post Post => post;

        /// <summary>Its place; null if it was removed.</summary>
        public string? Word { get; set; }

        public bool Repeats { get; set; }

        public IEnumerable<string> Addresses =>
            [$"/p/{post.Id}/event", $"/t/{post.Topic.Id}", $"/api/v1/posts/{post.Id}/event/answers", "/", "/events", "/events.ics"];
    }
}
