using System.Text.Json.Nodes;
using Connect.Importers.Transfer;
using Connect.Node.Moving;

namespace Connect.Cli.Demo;

// Groups, the rights in channels, tags, accepted answers, ideas, events and polls.
internal sealed partial class DemoSource
{
    private Guid GroupId(string name) => Id(ring, start - Age, "group", name);

    private static IEnumerable<(string Property, string Value)> SettingsOf(DemoGroup group) =>
        [
            ("group", group.Name),
            ("group-about", group.About),
            ("group-visibility", "everybody"),
            ("group-member-list", "everybody"),
            ("group-mention", "members"),
        ];

    private IEnumerable<JsonObject> Members(DemoGroup group, Guid by) =>
        group.Members.Select(name =>
            Made(
                "groupMember",
                Id(ring, start - Age, "member", $"{group.Name}/{name}"),
                new()
                {
                    ["group"] = GroupId(group.Name),
                    ["account"] = _people[name],
                    ["present"] = true,
                    ["author"] = by,
                }
            )
        );

    /// <summary>The decisions on who reads a channel and starts its topics. The parent is a part of the audience.</summary>
    private IEnumerable<(string Property, string Value)> RightsOf(DemoChannel channel)
    {
        var parent = channel.Parent is { } slug ? $" in {ChannelId(content.Channels.First(c => c.Slug == slug)):N}" : "";
        if (channel.Readers is not null || channel.Parent is not null)
            yield return ("audience", (channel.Readers is null ? "everybody" : "people") + parent);
        if (channel.Readers is { } readers)
            yield return BoardValues.Naming("reader-", GroupId(readers));
        if (channel.Starters is { } starters)
        {
            yield return ("openers", "people");
            yield return BoardValues.Naming("opener-", GroupId(starters));
        }
    }

    private IEnumerable<JsonObject> TagsAndAnswer(DemoTopic topic, Guid id, Guid[] posts)
    {
        var author = _people[topic.Posts[0].Author];
        foreach (var tag in topic.Tags)
            yield return Made(
                "topic-tag",
                Id(ring, start - topic.Posts[0].Age, "tag", $"{id}/{tag}"),
                new()
                {
                    ["topic"] = id,
                    ["author"] = author,
                    ["name"] = tag,
                    ["given"] = true,
                }
            );
        foreach (var (i, _) in topic.Posts.Index().Where(post => post.Item.IsAnswer))
            yield return Made(
                "accepted-answer",
                Id(ring, start - topic.Posts[^1].Age, "answer", $"{id}"),
                new()
                {
                    ["post"] = posts[i],
                    ["topic"] = id,
                    ["question"] = posts[0],
                    ["author"] = author,
                    ["accepted"] = true,
                }
            );
    }

    /// <summary>So many people, each with the id of their row. The order of these ids decides who.</summary>
    private IEnumerable<(Guid Account, Guid Row)> SomePeople(int count, DateTimeOffset time, string kind, Guid subject) =>
        _people.Values.Select(person => (person, Row: Id(ring, time, kind, $"{subject}/{person}"))).OrderBy(each => each.Row).Take(count);

    private IEnumerable<JsonObject> Votes(DemoTopic topic, Guid id) =>
        SomePeople(topic.Votes, start - topic.Posts[^1].Age, "idea-vote", id)
            .Select(vote =>
                Made(
                    "idea-vote",
                    vote.Row,
                    new()
                    {
                        ["topic"] = id,
                        ["author"] = vote.Account,
                        ["given"] = true,
                    }
                )
            );

    private IEnumerable<JsonObject> EventOf(DemoPost post, Guid id)
    {
        if (post.Event is not { } planned)
            yield break;
        var midnight = new DateTimeOffset(start.UtcDateTime.Date, TimeSpan.Zero);
        yield return Made(
            "event",
            Id(ring, start - post.Age, "event", $"{id}"),
            new()
            {
                ["post"] = id,
                ["author"] = _people[post.Author],
                ["state"] = "planned",
                ["startsAt"] = (midnight + planned.Starts).ToUnixTimeMilliseconds(),
                ["endsAt"] = (midnight + planned.Ends).ToUnixTimeMilliseconds(),
                ["allDay"] = false,
                ["timeZone"] = "UTC",
                ["place"] = planned.Place,
            }
        );
        foreach (var (person, row) in SomePeople(planned.Going, start - (post.Age / 2), "event-answer", id))
            yield return Made(
                "event-answer",
                row,
                new()
                {
                    ["post"] = id,
                    ["author"] = person,
                    ["answer"] = "going",
                }
            );
    }

    private IEnumerable<JsonObject> PollOf(DemoPost post, Guid id)
    {
        if (post.Poll is not { } poll)
            yield break;
        var (asked, voted) = (start - post.Age, start - (post.Age / 2));
        yield return Row(
            poll.IsSecret ? "secret" : "open",
            asked,
            new() { ["choices"] = string.Join('\n', poll.Choices.Select(c => c.Text)) }
        );
        if (poll.ClosesIn is { } end)
            yield return Row("closing", asked, new() { ["closesAt"] = (start + end).ToUnixTimeMilliseconds() });
        if (poll.IsSecret)
        {
            var totals = string.Join('\n', poll.Choices.Select(c => $"{c.Votes} {c.Text}"));
            yield return Row("totals", voted, new() { ["choices"] = totals, ["voters"] = poll.Choices.Sum(c => c.Votes) });
            yield break;
        }
        // The choices are handed out in turn. With several, fewer people take part, so that some of them get more than one.
        Guid[] people = [.. _people.Values.OrderBy(person => Id(ring, voted, "voter", $"{id}/{person}"))];
        var voters = poll.IsMultiple ? poll.Choices.Max(c => c.Votes) + poll.Choices.Count : people.Length;
        var chosen = poll
            .Choices.SelectMany(c => Enumerable.Repeat(PollChoices.IdOf(poll.IsMultiple, poll.Question, c.Text), c.Votes))
            .Index();
        foreach (var vote in chosen.GroupBy(choice => people[choice.Index % voters], choice => choice.Item))
            yield return Made(
                "vote",
                Id(ring, voted, "vote", $"{id}/{vote.Key}"),
                new()
                {
                    ["post"] = id,
                    ["author"] = vote.Key,
                    ["choices"] = string.Join(' ', vote),
                }
            );

        JsonObject Row(string kind, DateTimeOffset time, JsonObject fields)
        {
            (fields["post"], fields["author"], fields["kind"]) = (id, _people[post.Author], kind);
            (fields["question"], fields["multiple"]) = (poll.Question, poll.IsMultiple);
            return Made("poll", Id(ring, time, "poll", $"{id}/{kind}"), fields);
        }
    }
}
