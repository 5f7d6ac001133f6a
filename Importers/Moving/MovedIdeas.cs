using Connect.Importers.Forums;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.Importers.Moving;

/// <summary>What channels for ideas and support get: a channel's template, and a topic's votes and assignee.</summary>
internal sealed class MovedIdeas(ForumIds ids, MoveTally tally)
{
    private const string WithTopic = "of conversations, or of topics that are left out";

    private readonly MovedTemplates _templates = new(ids, tally);

    /// <summary>What the report of a newer dump calls a decision of these objects; null for other decisions.</summary>
    public static string? NameOf(string property) =>
        property switch
        {
            IdeaKinds.Template => "templates",
            IdeaKinds.Assignee => "assignments",
            _ => null,
        };

    public IEnumerable<MovedObject> Of(OldChannel channel, Guid id) =>
        channel.Template.Length > 0 && _templates.Fits(channel.Template, BoardLimits.MaxTemplate)
            ? _templates.Named(id, IdeaKinds.Template, "topic-template", new() { ["channel"] = id, ["body"] = channel.Template })
            : [];

    /// <param name="id">Null for a conversation, and for a topic that is left out.</param>
    public IEnumerable<MovedObject> Of(OldTopic topic, Guid? id)
    {
        var assignments = topic.Assignee is null ? 0 : 1;
        if (id is not { } own)
        {
            tally.LeaveOut(OldKind.IdeaVote, WithTopic, topic.Voters.Count);
            tally.LeaveOut(OldKind.Assignment, WithTopic, assignments);
            yield break;
        }
        List<Guid> voters = [.. topic.Voters.Select(ids.Account).OfType<Guid>().Distinct()];
        tally.Import(OldKind.IdeaVote, voters.Count);
        tally.LeaveOut(OldKind.IdeaVote, "by unknown people, or repeated", topic.Voters.Count - voters.Count);
        foreach (var voter in voters)
            yield return MovedObject.About(
                own,
                "idea-vote",
                $"{voter:N}",
                new()
                {
                    ["topic"] = own,
                    ["author"] = voter,
                    ["given"] = true,
                }
            );
        if (ids.Account(topic.Assignee) is { } assignee)
        {
            tally.Import(OldKind.Assignment);
            yield return MovedObject.Decision(own, IdeaKinds.Assignee, $"{assignee:N}", ids.Forum);
        }
        else
        {
            tally.LeaveOut(OldKind.Assignment, "to unknown people", assignments);
        }
    }
}
