using Connect.BoardWeb.Features.SharedPosts;
using Connect.BoardWeb.Tests.Histories.Model;
using Xunit;

namespace Connect.BoardWeb.Tests.Histories.TwoSides;

/// <summary>Two sides vote, assign, merge, share and edit without seeing each other. The model lists what each side knows.</summary>
internal sealed class IdeaSidesHistory(Sides sides, int seed)
{
    private const int ActionsInPartition = 20;

    private readonly Random _random = new(seed);
    private readonly List<Fact> _facts = [];
    private readonly List<Guid> _topics = [];
    private readonly Login[] _people = [sides.Author, sides.Member];
    private Guid _post;

    /// <summary>Both sides know the facts before this index.</summary>
    private int _exchanged;

    public async Task RunAsync()
    {
        var channel = await sides.A.ChannelAsync();
        await sides.A.CallAsync($"PUT channels/{channel}/kind", new { kind = "ideas" });
        for (var i = 0; i < 5; i++)
            _topics.Add(await sides.A.TopicAsync(channel: channel));
        _post = await sides.A.ReplyAsync(_topics[^1], "First");
        await ShareAsync(sides.A, true);
        try
        {
            await HealAsync();
            for (var partition = 0; partition < 2; partition++)
            {
                for (var i = 0; i < ActionsInPartition; i++)
                    await ActAsync(sides.Both[_random.Next(2)], _people[_random.Next(2)]);
                await HealAsync();
            }
        }
        catch (Exception e)
        {
            throw new HistoryException($"Seed {seed}: {e.Message}\n{string.Join('\n', _facts)}", e);
        }
    }

    private async Task ActAsync(Side side, Login who)
    {
        var open = OpenOn(side);
        var topic = open[_random.Next(open.Count)];
        switch (_random.Next(14))
        {
            case < 6:
                var gives = !HasVoted(side, topic, who);
                await side.CallAsync($"{(gives ? "PUT" : "DELETE")} topics/{topic}/vote", null, who);
                foreach (var each in WithSources(side, topic).Where(t => t == topic || Latest(side, t, $"{who}") == "yes").ToList())
                    _facts.Add(new(side, each, $"{who}", gives ? "yes" : "no"));
                break;
            case < 8:
                var (field, value) =
                    _random.Next(2) == 0 ? ("assignee", $"{who}") : ("status", who == sides.Author ? "planned" : "waiting");
                await side.CallAsync($"PATCH topics/{topic}/idea", new Dictionary<string, string> { [field] = value });
                Decide(side, topic, field, value);
                break;
            case < 9 when open is [_, .., var into, var last]:
                await side.MoveAsync(last, into);
                Decide(side, last, "merged", $"{into}");
                break;
            case < 10:
                await ShareAsync(side, _random.Next(3) > 0);
                break;
            default:
                var (post, body) = (await side.FollowAsync(_post), $"Text {_facts.Count}");
                var answer = await side.TryAsync($"PUT posts/{post["id"]}", new { body, version = $"{post["version"]}" }, who);
                Assert.Equal(who == sides.Author || Latest(side, _post, "shared") == "yes", !answer.IsRefusal);
                if (!answer.IsRefusal)
                    _facts.Add(new(side, _post, "text", body, who));
                break;
        }
    }

    private async Task ShareAsync(Side side, bool shares)
    {
        await side.CallAsync($"{(shares ? "PUT" : "DELETE")} posts/{await side.IdAsync(_post)}/shared", null, sides.Author);
        Decide(side, _post, "shared", shares ? "yes" : "no");
    }

    private async Task HealAsync()
    {
        var edits = _facts[_exchanged..].FindAll(fact => fact.Name == "text");
        var before = await Task.WhenAll(_people.Select(who => NoticesAsync(sides.A, who)));
        _exchanged = _facts.Count;
        await sides.HealAsync();
        foreach (var side in sides.Both)
            await side.Board.Node.Service<SharedPostChecks>().LookAsync(default);
        await sides.ExchangeAsync();

        foreach (var side in sides.Both)
        foreach (var (i, who) in _people.Index())
        {
            var isReplaced = edits.Exists(edit => edit.By == who && edit.Side != edits[^1].Side);
            Assert.Equal(before[i] + (isReplaced ? 1 : 0), await NoticesAsync(side, who));
            var post = await side.FollowAsync(_post);
            Assert.Equal(Latest(side, _post, "text") ?? "First", $"{post["body"]}");
            Assert.Equal(Latest(side, _post, "shared") == "yes", (bool)(await side.CallAsync($"GET posts/{post["id"]}/shared"))["shared"]!);
            foreach (var topic in OpenOn(side))
            {
                var idea = await side.CallAsync($"GET topics/{topic}/idea", null, who);
                Assert.Equal(_people.Count(person => HasVoted(side, topic, person)), (int)idea["votes"]!);
                Assert.Equal(HasVoted(side, topic, who), (bool)idea["voted"]!);
                Assert.Equal(Latest(side, topic, "status") ?? "open", (string?)idea["status"]);
                Assert.Equal(Latest(side, topic, "assignee"), (string?)idea["assignee"]?["name"]);
            }
        }
    }

    /// <summary>Those about replaced edits since this history began.</summary>
    private async Task<int> NoticesAsync(Side side, Login who) =>
        (await side.CallAsync("GET notifications?limit=200", null, who))["items"]!
            .AsArray()
            .Count(item => $"{item!["kind"]}" == "replaced" && (Guid)item["id"]! > _post);

    private void Decide(Side side, Guid subject, string name, string value)
    {
        if (Latest(side, subject, name) != value)
            _facts.Add(new(side, subject, name, value));
    }

    private string? Latest(Side side, Guid subject, string name) =>
        _facts.Where((fact, i) => i < _exchanged || fact.Side == side).LastOrDefault(f => f.Subject == subject && f.Name == name)?.Value;

    private List<Guid> OpenOn(Side side) => _topics.FindAll(topic => Latest(side, topic, "merged") is null);

    private IEnumerable<Guid> WithSources(Side side, Guid topic) =>
        _topics.Where(other => Latest(side, other, "merged") == $"{topic}").SelectMany(other => WithSources(side, other)).Append(topic);

    private bool HasVoted(Side side, Guid topic, Login who) => WithSources(side, topic).Any(each => Latest(side, each, $"{who}") == "yes");

    /// <param name="Name">A property, or a voter.</param>
    private sealed record Fact(Side Side, Guid Subject, string Name, string Value, Login? By = null);
}
