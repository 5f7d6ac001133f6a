using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using AngleSharp.Dom;
using AngleSharp.Html.Parser;
using Connect.BoardWeb.Tests.Histories.Model;
using Connect.BoardWeb.Tests.Histories.TwoSides;
using MimeKit;
using Xunit;

namespace Connect.BoardWeb.Tests.Histories.News;

/// <summary>Compares pages, notifications and emails with the model. A history goes on after a finding, so it can name several.</summary>
internal sealed class NewsCheck(NewsModel model, List<string> log)
{
    /// <summary>The kinds of notifications about one post, and that about all further posts of a topic.</summary>
    private static readonly string[] OfPost = ["reply", "mention", "private"];
    private const string OfTopic = "topic";

    public List<(NewsFault Fault, string Text)> Findings { get; } = [];

    /// <summary>How often a post had to be unread, notified or mailed.</summary>
    public int Expected { get; private set; }

    /// <returns>The page of unread topics.</returns>
    public async Task<IDocument> CheckAsync(Side side, Person reader)
    {
        var at = model.Now(side);
        var (unread, messages) = (await PageAsync(side, reader, "/unread"), await PageAsync(side, reader, "/messages"));
        var listed = JsonNode.Parse(await GetAsync(side, reader, "/api/v1/notifications?limit=200"))!["items"]!.AsArray();
        var notices = listed
            .Where(n => (bool)n!["new"]!)
            .Select(n => new Notice($"{n!["kind"]}", $"{n["topic"]}", $"{n["post"]}"))
            .ToList();
        foreach (var topic in model.Topics)
        {
            CheckUnread(topic, reader, at, (topic.IsPrivate ? messages : unread).QuerySelector($"#t-{topic.Id} a.unread"));
            CheckNotices(topic, reader, at, notices.FindAll(notice => notice.Topic == topic.Id));
        }
        CheckCount("[data-unread=topics]", unread.QuerySelectorAll("li.has-unread").Length);
        CheckCount("[data-unread=messages]", messages.QuerySelectorAll("li.has-unread").Length);
        CheckCount("#bell", notices.Count);
        return unread;

        void CheckCount(string selector, int rows)
        {
            if (NumberIn(unread.QuerySelector(selector)) is var shown && shown != rows)
                Add(NewsFault.WrongCount, $"{reader.Name} on {side}: {selector} shows {shown}, and its list has {rows}");
        }
    }

    /// <param name="mails">What the reader has got since the last call.</param>
    public void CheckMails(Person reader, Moment at, List<MimeMessage> mails)
    {
        var due = model.Posts.FindAll(post => model.Emailed(post, reader, at) == Told.Yes);
        Expected += due.Count;
        foreach (var mail in mails)
        {
            var posts = PostsIn(mail);
            log.Add($"       {reader.Name} gets an email with {WordsOf(posts)}");
            foreach (var post in posts)
            {
                if (model.Emailed(post, reader, at) == Told.No)
                    Report(NewsFault.FalseNews, reader, at, [post], $"{post.Word} is mailed");
                model.Mailed.Add((reader, post));
            }
        }
        foreach (var topic in due.Where(post => !model.Mailed.Contains((reader, post))).GroupBy(post => post.Topic))
        {
            var later = model.PostsIn(topic.Key).Where(post => post.Written.Number > topic.Last().Written.Number);
            var fault = later.Any(post => model.Mailed.Contains((reader, post))) ? NewsFault.EarlierPostNotMailed : NewsFault.PostLost;
            Report(fault, reader, at, [.. topic], $"no email has {WordsOf(topic)}");
        }
    }

    public void Note(string line) => log.Add(line);

    public List<NewsPost> PostsIn(MimeMessage mail) => model.Posts.FindAll(post => $"{mail.TextBody}".Contains(post.Word));

    private static async Task<IDocument> PageAsync(Side side, Person reader, string address) =>
        await new HtmlParser().ParseDocumentAsync(await GetAsync(side, reader, address));

    private static async Task<string> GetAsync(Side side, Person reader, string address)
    {
        var answer = await side.Board.GetAsync(reader.LoginFor(address), address);
        Assert.True(answer.Status == 200, $"{address} for {reader.Name} on {side}: {answer.Status} {Answer.ErrorIn(answer.Body)}");
        return answer.Body;
    }

    private static int NumberIn(IElement? element) =>
        Regex.Match(element?.TextContent ?? "", @"\d+") is { Success: true } number ? int.Parse(number.Value) : 0;

    private static string WordsOf(IEnumerable<NewsPost> posts) => string.Join(", ", posts.Select(post => post.Word).DefaultIfEmpty("none"));

    /// <param name="badge">It has the number of unread posts, and leads to the first one.</param>
    private void CheckUnread(NewsTopic topic, Person reader, Moment at, IElement? badge)
    {
        var posts = model.PostsIn(topic);
        var (needed, allowed) = (posts.FindAll(p => Of(p) == Told.Yes), posts.FindAll(p => Of(p) != Told.No));
        var (count, first) = (NumberIn(badge), badge?.GetAttribute("href")?[^36..]);
        var fromFirst = allowed.SkipWhile(post => post.Id != first).ToList();
        var text = $"{topic.Id} has {count} unread from {first ?? "none"}, instead of {WordsOf(needed)}";
        Expected += needed.Count;
        if (count > fromFirst.Count)
            Report(NewsFault.FalseNews, reader, at, posts.FindAll(post => post.Id == first), text, topic);
        else if (count < needed.Count || needed.Except(fromFirst).Any())
            Report(NewsFault.PostLost, reader, at, needed, text);

        Told Of(NewsPost post) => model.Unread(post, reader, at);
    }

    private void CheckNotices(NewsTopic topic, Person reader, Moment at, List<Notice> notices)
    {
        var posts = model.PostsIn(topic);
        var (needed, allowed) = (posts.FindAll(p => Of(p) == Told.Yes), posts.FindAll(p => Of(p) != Told.No));
        notices = notices.FindAll(notice => notice.Kind == OfTopic || OfPost.Contains(notice.Kind));
        Expected += needed.Count;
        // A mention or reply also leads to the other new posts of its topic.
        if (needed.FindAll(post => !notices.Exists(notice => notice.Post == post.Id || !post.Addresses(reader))) is [_, ..] lost)
            Report(NewsFault.PostLost, reader, at, lost, $"{WordsOf(lost)} has no new notification");
        else if (notices.Find(notice => !allowed.Exists(post => notice.Post == post.Id || notice.Kind == OfTopic)) is { } wrong)
            Report(NewsFault.FalseNews, reader, at, posts.FindAll(post => post.Id == wrong.Post), $"{wrong} is new", topic);

        Told Of(NewsPost post) => model.Notified(post, reader, at);
    }

    /// <param name="fault">It counts unless a mark has passed one of the posts.</param>
    private void Report(NewsFault fault, Person reader, Moment at, List<NewsPost> posts, string text, NewsTopic? topic = null)
    {
        var passed = posts.Find(post => model.Passed.ContainsKey((reader, post)));
        Add(passed is null ? fault : model.Passed[(reader, passed)], $"{reader.Name} on {at.Side}: {text}");
        model.Reported.UnionWith(model.PostsIn(topic ?? posts[0].Topic).Select(post => (reader, post)));
    }

    private void Add(NewsFault fault, string text)
    {
        Findings.Add((fault, text));
        log.Add($"  !! {fault}: {text}");
    }

    private sealed record Notice(string Kind, string Topic, string Post);
}
