using System.Text.Json.Nodes;
using Connect.Importers.Forums;

namespace Connect.Importers.Moving;

/// <summary>What the people of a forum follow and mute. Each level has the time of its topic or account, so that every choice on the board
/// is later, and wins.</summary>
internal sealed class MovedSubscriptions(ForumIds ids, MovedChannels channels, MovedTopics topics, MoveTally tally)
{
    private readonly HashSet<(Guid Account, string Tag)> _tags = [];

    public IEnumerable<MovedObject> Objects(IEnumerable<OldSubscription> subscriptions)
    {
        foreach (var subscription in subscriptions)
        {
            if (ids.Account(subscription.Person) is not { } account)
            {
                tally.LeaveOut(OldKind.Subscription, "of unknown people");
            }
            else if (subscription is { Subject: OldSubject.Tag, Interest: not OldInterest.Follow })
            {
                tally.LeaveOut(OldKind.Subscription, "tags cannot be muted here");
            }
            else if (ObjectOf(subscription, account) is { } item)
            {
                tally.Import(OldKind.Subscription);
                yield return item;
            }
            else
            {
                tally.LeaveOut(OldKind.Subscription, "to conversations, or to what is left out");
            }
        }
    }

    private MovedObject? ObjectOf(OldSubscription subscription, Guid account)
    {
        var key = subscription.Key;
        return subscription.Subject switch
        {
            OldSubject.Topic when topics.IsConversation(key) => null,
            OldSubject.Topic when ids.Topic(key) is { } topic => Level(topic > account ? topic : account, "topic", topic),
            OldSubject.Channel when channels.Has(key) => Level(account, "topic", ids.Channel(key)),
            OldSubject.Tag when MovedTopics.TagOf(key) is { } tag && _tags.Add((account, MovedTopics.TagKey(tag))) => Level(
                account,
                "tag",
                tag
            ),
            _ => null,
        };

        // A vote makes its voter follow a topic, unless a level is later.
        MovedObject Level(Guid timeOf, string field, JsonNode subject) =>
            MovedObject.About(
                timeOf,
                "attention",
                $"{account:N}/{subscription.Subject}/{key}",
                new()
                {
                    ["account"] = account,
                    [field] = subject,
                    ["level"] = subscription.Interest.ToString().ToLowerInvariant(),
                },
                later: 1
            );
    }
}
