using System.Text.Json.Nodes;
using Connect.BoardWeb.Tests.Histories.Model;

namespace Connect.BoardWeb.Tests.Histories.Actions;

/// <summary>Polls and votes.</summary>
internal static class PollActions
{
    [Action(3)]
    public static Task AddPoll(Scene s) => AddAsync(s, isSecret: false);

    [Action(2)]
    public static Task AddSecretPoll(Scene s) => AddAsync(s, isSecret: true);

    [Action(2, After = nameof(AddPoll))]
    public static Task RewordChoice(Scene s) => SaveAsync(s, AnyPoll(s));

    [Action(4, Needs.Nothing, After = nameof(AddPoll))]
    public static Task Vote(Scene s) => VoteAsync(s, AnyPoll(s, poll => !poll.IsSecret && !poll.IsClosed));

    [Action(3, Needs.Nothing, After = nameof(AddSecretPoll))]
    public static Task VoteSecretly(Scene s) => VoteAsync(s, AnyPoll(s, poll => poll.IsSecret && !poll.IsClosed));

    [Action(2, Needs.TwoSides)]
    public static async Task VoteOnBothSides(Scene s)
    {
        var poll = AnyPoll(s);
        var who = s.Writer(poll.Post.Topic.IsOpenTo);
        await VoteAsync(s, poll, who);
        s.ChangeSides();
        await VoteAsync(s, poll, who);
    }

    [Action(2, Needs.Nothing, After = nameof(AddPoll))]
    public static Task WithdrawVote(Scene s)
    {
        var post = AnyPoll(s, poll => !poll.IsClosed).Post;
        var call = s.Either($"DELETE /api/v1/posts/{post.Id}/poll/vote", $"POST /p/{post.Id}/poll?handler=withdraw");
        return s.SendAsync(s.Writer(post.Topic.IsOpenTo), call);
    }

    [Action(2, After = nameof(AddPoll))]
    public static async Task ClosePoll(Scene s)
    {
        var poll = AnyPoll(s, poll => !poll.IsClosed);
        var call = s.Either($"POST /api/v1/posts/{poll.Post.Id}/poll/close", $"POST /p/{poll.Post.Id}/poll/edit?handler=close");
        await s.SendAsync(Editor(s, poll), call, ("confirmed", call.Format.Contains("handler", StringComparison.Ordinal) ? true : null));
        poll.IsClosed = true;
    }

    [Action(1, After = nameof(ClosePoll))]
    public static async Task ReopenPoll(Scene s)
    {
        var poll = AnyPoll(s, poll => poll is { IsClosed: true, IsSecret: false });
        var call = s.Either($"POST /api/v1/posts/{poll.Post.Id}/poll/reopen", $"POST /p/{poll.Post.Id}/poll/edit?handler=reopen");
        await s.SendAsync(Editor(s, poll), call);
        poll.IsClosed = false;
    }

    [Action(1, After = nameof(AddPoll))]
    public static async Task RemovePoll(Scene s)
    {
        var poll = AnyPoll(s);
        var call = s.Either($"DELETE /api/v1/posts/{poll.Post.Id}/poll", $"POST /p/{poll.Post.Id}/poll/edit?handler=remove");
        await s.SendAsync(Editor(s, poll), call, ("confirmed", call.Format.StartsWith("POST", StringComparison.Ordinal) ? true : null));
        poll.Word = null;
    }

    private static Poll AnyPoll(Scene s, Func<Poll, bool>? where = null) =>
        s.Any<Poll>(poll => poll is { Word: not null, Post.IsPublished: true } && where?.Invoke(poll) != false);

    private static Person Editor(Scene s, Poll poll) =>
        s.Writer(p => (p == poll.Post.Author || p.Moderates) && poll.Post.Topic.IsOpenTo(p));

    private static async Task AddAsync(Scene s, bool isSecret)
    {
        var post = s.Any<Post>(p => p.IsPublished && s.All<Poll>(poll => poll.Post == p).Count == 0);
        var poll = s.Touch(new Poll(post, isSecret, s.Chance()));
        await SaveAsync(s, poll);
        s.Add(poll);
    }

    /// <summary>One choice is a new word. Exactly the readers of the post find it, until the next edit.</summary>
    private static async Task SaveAsync(Scene s, Poll poll)
    {
        var (post, word) = (poll.Post, s.Model.NewWord());
        var call = s.Either($"PUT /api/v1/posts/{post.Id}/poll", $"POST /p/{post.Id}/poll/edit");
        string[] choices = ["Tea", "Coffee", word];
        (string, object?)[] fields = IsApi(call)
            ? [("question", "Which?"), ("choices", choices), ("multiple", poll.IsMultiple), ("secret", poll.IsSecret)]
            :
            [
                ("PollQuestion", "Which?"),
                ("PollChoices", string.Join('\n', choices)),
                ("PollMultiple", On(poll.IsMultiple)),
                ("PollSecret", On(poll.IsSecret)),
            ];
        await s.SendAsync(Editor(s, poll), call, [.. fields, ("discardVotes", true)]);
        poll.Word = word;
        var topic = post.Topic;
        s.Model.Allow(word, p => poll.Word == word && !post.IsDeleted && post.Allows(post.Versions[^1], p));
        s.Model.Expect(word, $"/t/{topic.Id}", p => post.Topic == topic && IsShown(p));
        s.Model.Expect(word, BoardModel.Search, p => IsShown(p) && post is { IsHeld: false, Topic: { IsHeld: false, Channel: not null } });

        bool IsShown(Person p) => poll.Word == word && post.Shows(post.Versions[^1], p);

        static string? On(bool isChecked) => isChecked ? "on" : null;
    }

    private static async Task VoteAsync(Scene s, Poll poll, Person? who = null)
    {
        var id = poll.Post.Id;
        who ??= s.Writer(poll.Post.Topic.IsOpenTo);
        if (await s.GetAsync(who, $"/api/v1/posts/{id}/poll") is not { Status: 200 } read)
            throw new NotPossibleException("the poll has not arrived");
        string[] choice = [(string)JsonNode.Parse(read.Body)!["choices"]![s.Number(3)]!["id"]!];
        var call = s.Either($"PUT /api/v1/posts/{id}/poll/vote", $"POST /p/{id}/poll?handler=vote", $"POST /p/{id}/poll?handler=pick");
        await s.SendAsync(who, call, IsApi(call) ? [("choices", choice)] : [("choice", choice), ("give", choice)]);
    }

    private static bool IsApi(FormattableString call) => call.Format.Contains("/api/");

    private sealed class Poll(Post post, bool isSecret, bool isMultiple) : ISubject
    {
        public Post Post => post;
        public bool IsSecret => isSecret;
        public bool IsMultiple => isMultiple;
        public bool IsClosed { get; set; }

        /// <summary>Its last choice; null if it was removed.</summary>
        public string? Word { get; set; }

        public IEnumerable<string> Addresses =>
            [
                $"/p/{post.Id}/poll",
                $"/t/{post.Topic.Id}",
                $"/api/v1/posts/{post.Id}/poll",
                $"/api/v1/posts/{post.Id}/poll/vote",
                $"/api/v1/posts/{post.Id}/poll/votes",
            ];
    }
}
