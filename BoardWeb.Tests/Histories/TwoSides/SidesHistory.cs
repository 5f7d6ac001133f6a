using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Tests.Histories.Model;
using Connect.BoardWeb.Tests.Stage;
using Xunit;

namespace Connect.BoardWeb.Tests.Histories.TwoSides;

/// <summary>Two sides decide about the same few posts without seeing each other, and then exchange their rows. A seed gives the
/// choices.</summary>
internal sealed class SidesHistory(Sides sides, int seed)
{
    private const int ActionsInPartition = 14;

    private readonly Random _random = new(seed);
    private readonly List<string> _log = [];
    private readonly List<SidesPost> _posts = [];
    private readonly List<SidesPost> _withEvent = [];
    private readonly List<Guid> _topics = [];
    private readonly Dictionary<Side, Knowledge> _known = sides.Both.ToDictionary(side => side, _ => new Knowledge());

    /// <summary>The second and the third topic begin in this channel.</summary>
    private readonly string _channel = $"c{Guid.NewGuid():N}"[..20];
    private int _words;

    /// <summary>They were deleted when the sides last met, so no queue had them.</summary>
    private List<SidesPost> _unreviewed = [];

    /// <exception cref="HistoryException">An answer is wrong. The message has the seed and all actions.</exception>
    public async Task RunAsync()
    {
        try
        {
            await BeginAsync();
            // The seeds of the normal test run are shorter.
            for (var partition = 0; partition < (seed <= 10 ? 2 : 4); partition++)
            {
                for (var i = 0; i < ActionsInPartition; i++)
                {
                    var side = OneOf(sides.Both);
                    await ActAsync(side);
                    await NotePlacesAsync(side);
                }
                await HealAsync();
            }
        }
        catch (Exception e)
        {
            throw new HistoryException($"Seed {seed}: {e.Message}\n{string.Join('\n', _log)}", e);
        }
    }

    private async Task BeginAsync()
    {
        await sides.A.CallAsync("POST channels", new { slug = _channel, title = "Open at first" });
        for (var i = 0; i < 3; i++)
        {
            var word = NewWord();
            var topic = AddTopic(sides.A, await sides.A.TopicAsync(word, i == 0 ? "general" : _channel), Readers.Guests);
            AddPost(sides.A, new((Guid)(await sides.A.CallAsync($"GET topics/{topic}/posts"))["items"]![0]!["id"]!, word));
            await sides.A.CallAsync($"PUT posts/{_posts[^1].Id}/event", new { startsAt = DateTimeOffset.UtcNow.AddDays(9) });
            _withEvent.Add(_posts[^1]);
            await ReplyAsync(sides.A, topic, isHeld: i == 0);
        }
        await sides.ExchangeAsync();
        _known[sides.B].Learn(_known[sides.A]);
        await NotePlacesAsync(sides.A);
    }

    /// <summary>Also checks that one side alone causes no dispute.</summary>
    private async Task NotePlacesAsync(Side side)
    {
        foreach (var post in _known[side].Posts.Where(post => !post.IsErased))
        {
            var now = await side.FollowAsync(post.Id);
            post.Places.Add((Guid)now["topic"]!);
            Assert.False(IsDisputed(now) && !_unreviewed.Contains(post), $"{post.Words[0]} is disputed on {side}");
        }
    }

    /// <summary>A moderator accepts the places of the disputed posts.</summary>
    private async Task ReviewDisputesAsync()
    {
        _unreviewed = _posts.FindAll(post => post.IsDeleted || post.IsErased);
        foreach (var post in _posts.Except(_unreviewed))
        {
            if (await sides.A.FollowAsync(post.Id) is var now && !IsDisputed(now))
                continue;
            _log.Add($"-- {post.Words[0]} is disputed");
            Assert.True(post.Places.Count(topic => _known[sides.A].Topics[topic] > Readers.Guests) > 1, "It had no two private places");
            Assert.Empty(await sides.B.FindAsync(post.Words[^1], sides.Author, [.. post.Places]));
            await sides.A.CallAsync($"POST waiting/{now["id"]}/approve", new { });
        }
        await sides.HealAsync();
    }

    private static bool IsDisputed(JsonNode post) => (string?)post["held"]?["state"] == "disputed";

    private async Task ActAsync(Side side)
    {
        var post = OneOf(_posts.FindAll(_known[side].Posts.Contains));
        var now = await side.FollowAsync(post.Id);
        var (id, topic, target) = ((Guid)now["id"]!, (Guid)now["topic"]!, OneOf(_topics.FindAll(_known[side].Topics.ContainsKey)));
        var (isDeleted, review) = ((bool)now["deleted"]!, (string?)now["held"]?["state"]);
        Guid[] chosen = [id];
        _log.Add($"{side}: {post.Words[0]} as {id} in T{_topics.IndexOf(topic)} (T{_topics.IndexOf(target)}):");
        if (_withEvent.Contains(post))
        {
            await side.TryAsync($"PUT posts/{id}/event/answer", new { answer = side == sides.A ? "going" : "maybe" });
            await side.TryAsync($"PUT topics/{topic}/timers", new { lockAt = DateTimeOffset.UtcNow.AddDays(_log.Count) });
        }
        switch (_random.Next(20))
        {
            case < 12 when isDeleted && _random.Next(2) == 0:
                post.IsDeleted &= await TryAsync(side, $"POST posts/{id}/restore?allowMoreReaders=true") is null;
                break;
            case < 12 when review is not (null or "disputed") && _random.Next(2) == 0:
                var approves = review == "rejected" || _random.Next(2) == 0;
                var verdict = approves ? "approve?overrule=true&allowMoreReaders=true" : "reject";
                if (await TryAsync(side, $"POST waiting/{id}/{verdict}", new { reason = "checked" }) is not null)
                    post.IsHeld = !approves;
                break;
            case < 5:
                await TryAsync(side, $"POST topics/{topic}/move", new { posts = chosen, to = target });
                break;
            case < 7:
                if (
                    await TryAsync(
                        side,
                        $"POST topics/{topic}/move",
                        new
                        {
                            posts = chosen,
                            title = "Split",
                            channel = "general",
                        }
                    ) is
                    { } split
                )
                    AddTopic(side, (Guid)split["topic"]!, _known[side].Topics[topic]);
                break;
            case < 10:
                await TryAsync(side, $"POST topics/{topic}/move", new { to = target });
                break;
            case < 12 when !isDeleted:
                post.IsDeleted |= await TryAsync(side, $"DELETE posts/{id}") is not null;
                break;
            case < 13:
                post.IsErased |= await TryAsync(side, $"POST posts/{id}/erase", new { reason = "private" }) is not null;
                break;
            case < 15:
                var word = NewWord();
                if (await TryAsync(side, $"PUT posts/{id}", new { body = word }) is not null)
                    post.Words.Add(word);
                break;
            case < 16 when _random.Next(2) == 0:
                await CloseChannelAsync(side);
                break;
            case < 17:
                await RestrictAsync(side, topic);
                break;
            case < 19:
                await ReplyAsync(side, topic, isHeld: _random.Next(2) == 0);
                break;
            default:
                var text = NewWord();
                if (await TryAsync(side, $"POST topics/{topic}/notes", new { body = text }) is { } note)
                    AddPost(side, new((Guid)note["id"]!, text) { IsForModerators = true });
                break;
        }
    }

    private async Task RestrictAsync(Side side, Guid topic)
    {
        var (change, readers) = OneOf<(object, Readers)>([
            (new { audience = "members" }, Readers.Members),
            (new { channel = Sides.Staff }, Readers.Moderators),
            (new { hidden = true }, Readers.Moderators),
        ]);
        // Otherwise it would add readers. A merged topic is hidden already, and then nothing is decided.
        if (readers > _known[side].Topics[topic] && await TryAsync(side, $"PATCH topics/{topic}", change) is { } done)
            _known[side].Restrict(topic, done["decided"]!.AsArray().Count > 0 ? readers : Readers.Guests);
    }

    /// <summary>Both sides choose the same audience, because the later one would count.</summary>
    private async Task CloseChannelAsync(Side side)
    {
        var (audience, readers) = seed % 3 == 0 ? ("moderators", Readers.Moderators) : ("members", Readers.Members);
        if (await TryAsync(side, $"PATCH channels/{_channel}", new { audience }) is not null)
            _topics[1..3].ForEach(topic => _known[side].Restrict(topic, readers));
    }

    private async Task ReplyAsync(Side side, Guid topic, bool isHeld)
    {
        var word = NewWord();
        var body = isHeld ? $"{word} {Sides.ListedWord}" : word;
        if (await TryAsync(side, $"POST topics/{topic}/posts", new { body }, sides.Author) is { } reply)
            AddPost(side, new((Guid)reply["id"]!, word) { IsOfAuthor = true, IsHeld = isHeld });
    }

    private async Task HealAsync()
    {
        foreach (var (side, known) in _known)
        {
            foreach (var post in known.Posts)
                post.Limit = new[] { post.Limit, known.Topics[(Guid)(await side.FollowAsync(post.Id))["topic"]!] }.Max();
            foreach (var topic in known.Topics.Keys)
                await side.ReadAsync(topic, sides.Guest); // so that caches have it
            await side.Board.Node.ViewAsync(_topics[0]);
            await side.Board.Node.ViewAsync(_topics.FindLast(known.Topics.ContainsKey));
        }
        _known[sides.A].Learn(_known[sides.B]);
        _known[sides.B].Learn(_known[sides.A]);
        _log.Add("-- the rows arrive");
        await sides.ExchangeAsync();
        await CheckAsync(isSettled: false);
        _log.Add("-- the boards settle");
        await sides.SettleAsync();
        await ReviewDisputesAsync();
        await CheckAsync(isSettled: true);
    }

    /// <param name="isSettled">Before, nobody may read too much. Afterwards, everybody must also find what is theirs.</param>
    private async Task CheckAsync(bool isSettled)
    {
        var places = new Dictionary<SidesPost, Guid>();
        foreach (var post in _posts.Where(post => !post.IsErased && !post.IsDeleted))
        {
            places[post] = (Guid)(await sides.A.FollowAsync(post.Id))["topic"]!;
            Assert.True(_known[sides.A].Topics[places[post]] >= post.Limit, $"{post.Words[0]} has more readers than {post.Limit}");
        }
        (Login, Readers)[] people =
        [
            (sides.Guest, Readers.Guests),
            (sides.Member, Readers.Members),
            (sides.Author, Readers.Members),
            (sides.Administrator, Readers.Moderators),
        ];
        foreach (var (who, reader) in people)
        {
            var list = await EqualAsync(async side =>
                (await side.Board.GetAsync(who, who == sides.Guest ? "/" : "/api/v1/topics")).Comparable
            );
            var top = await EqualAsync(async side =>
                (await side.Board.GetAsync(who, who == sides.Guest ? "/top" : "/api/v1/top")).Comparable
            );
            Assert.DoesNotContain(_topics, t => reader < _known[sides.A].Topics[t] && top.Contains($"{t}", StringComparison.Ordinal));
            var events = await EqualAsync(async side =>
                (await side.Board.GetAsync(who, who == sides.Guest ? "/events.ics" : "/api/v1/events?limit=200")).Body.Replace("\r\n ", "")
            );
            foreach (var topic in _topics)
            {
                var (text, name) = (await EqualAsync(side => side.ReadAsync(topic, who)), $"T{_topics.IndexOf(topic)} for {who}");
                var here = places.Keys.Where(post => places[post] == topic && reader >= _known[sides.A].Topics[topic]).ToList();
                var wanted = here.Where(post => post.IsShownTo(reader, who == sides.Author)).Select(post => post.Words[^1]).ToList();
                var found = Regex.Matches(Side.PostsIn(text), @"zq\d+w\d+x").Select(word => word.Value).Distinct().ToList();
                Assert.False(found.Except(wanted).Any(), $"{name} shows {string.Join(' ', found.Except(wanted))}");
                var (hasEvent, mayHave) = (events.Contains($"{topic}"), here.Intersect(_withEvent).Any(post => post.IsPublic));
                Assert.True(hasEvent == mayHave || (mayHave && !isSettled), $"{name} is among the events: {hasEvent}");
                if (!isSettled)
                    continue;
                Assert.False(wanted.Except(found).Any(), $"{name} lacks {string.Join(' ', wanted.Except(found))}");
                var isListed = list.Contains($"{topic}", StringComparison.Ordinal);
                Assert.True(isListed == here.Exists(post => post.IsPublic), $"{name} is listed: {isListed}");
            }
        }
    }

    private async Task<string> EqualAsync(Func<Side, Task<string>> read)
    {
        var answers = await Task.WhenAll(sides.Both.Select(read));
        Assert.Equal(answers[0], answers[1]);
        return answers[0];
    }

    /// <summary>Null if the board refuses it.</summary>
    private async Task<JsonNode?> TryAsync(Side side, string call, object? body = null, Login? who = null)
    {
        var answer = await side.TryAsync(call, body, who);
        _log.Add($"     {Regex.Replace(call, "[0-9a-f-]{36}", "_")} {body}: {answer.Status}");
        return answer.IsRefusal ? null : JsonNode.Parse(answer.Body);
    }

    private Guid AddTopic(Side side, Guid topic, Readers readers)
    {
        _topics.Add(topic);
        _known[side].Restrict(topic, readers);
        return topic;
    }

    private void AddPost(Side side, SidesPost post)
    {
        _posts.Add(post);
        _known[side].Posts.Add(post);
    }

    private string NewWord() => $"zq{seed}w{++_words}x";

    private T OneOf<T>(IReadOnlyList<T> choices) => choices[_random.Next(choices.Count)];
}
