using System.Text.Json.Nodes;
using Connect.Importers.Forums;
using Connect.Node.Database;
using Connect.Node.Moving;
using static Connect.Node.Tables.BoardLimits;

namespace Connect.Importers.Moving;

/// <summary>A poll of a forum within the limits of the board (docs/use/polls.md).</summary>
internal sealed class MovedPoll
{
    private readonly OldPoll _old;
    private readonly List<(string Text, int Votes, IReadOnlyList<string> Voters)> _choices;

    /// <param name="title">The question of a poll that has none.</param>
    public MovedPoll(OldPoll old, string title)
    {
        (_old, Question) = (old, OldText.Line(old.Question, MaxPollText, title));
        // The board knows a choice by its words.
        var seen = new HashSet<string>();
        _choices =
        [
            .. old.Choices.Select(
                (choice, i) => (Distinct(OldText.Line(choice.Text, MaxPollText, $"{i + 1}"), i), VotesOf(choice), choice.Voters)
            ),
        ];

        string Distinct(string text, int index)
        {
            var free = text;
            for (var number = index + 1; !seen.Add(free); number++)
                free = $"{OldText.Cut(text, MaxPollText - 15)} ({number})";
            return free;
        }
    }

    public string Question { get; }

    public bool Fits => _choices.Count is > 0 and <= MaxChoices;

    public static long VotesOf(OldPoll poll) => poll.Choices.Sum(choice => (long)VotesOf(choice));

    /// <summary>The result as Markdown, for a poll that does not fit.</summary>
    public string AsText(MoveTally tally)
    {
        var why = $"no choices, or more than {MaxChoices}: kept as text";
        tally.LeaveOut(OldKind.Poll, why);
        tally.LeaveOut(OldKind.Vote, why, VotesOf(_old));
        return $"**{OldText.Escaped(Question)}**\n\n" + string.Join('\n', _choices.Select(c => $"- {OldText.Escaped(c.Text)}: {c.Votes}"));
    }

    public IEnumerable<MovedObject> Objects(Guid post, Guid author, ForumIds ids, MoveTally tally)
    {
        var (isMultiple, all) = (_old.MaxChoices > 1, VotesOf(_old));
        var limit = isMultiple && _old.MaxChoices < _choices.Count ? _old.MaxChoices : 0;
        var votes = (
            from choice in _choices
            let id = PollChoices.IdOf(isMultiple, Question, choice.Text)
            from voter in choice.Voters.Distinct().Select(ids.Account).OfType<Guid>()
            select (Voter: voter, Choice: id)
        ).ToList();
        tally.Import(OldKind.Poll);
        yield return Row(
            _old.IsOpen ? "open" : "secret",
            new() { ["choices"] = string.Join('\n', _choices.Select(c => c.Text)), ["maxChoices"] = limit }
        );
        // The votes have the time of the post, and count only before the end.
        if (_old.Closes is { } end)
            yield return Row(
                "closing",
                new() { ["closesAt"] = Math.Max(end.ToUnixTimeMilliseconds(), Uuid7.TimeOf(post).ToUnixTimeMilliseconds() + 1) }
            );
        if (all > 0 && (!_old.IsOpen || votes.Count == 0))
        {
            var voters = isMultiple ? Math.Max(_choices.SelectMany(c => c.Voters).Distinct().Count(), _choices.Max(c => c.Votes)) : all;
            tally.Import(OldKind.Vote, all);
            yield return Row(
                "totals",
                new()
                {
                    ["choices"] = string.Join('\n', _choices.Select(c => $"{c.Votes} {c.Text}")),
                    ["voters"] = Math.Min(voters, int.MaxValue),
                },
                later: 1
            );
            yield break;
        }
        tally.Import(OldKind.Vote, votes.Count);
        tally.LeaveOut(OldKind.Vote, "by unknown people", all - votes.Count);
        foreach (var vote in votes.GroupBy(v => v.Voter, v => v.Choice))
            yield return MovedObject.About(
                post,
                "vote",
                $"{vote.Key:N}",
                new()
                {
                    ["post"] = post,
                    ["author"] = vote.Key,
                    ["choices"] = string.Join(' ', vote),
                }
            );

        MovedObject Row(string kind, JsonObject fields, int later = 0)
        {
            (fields["post"], fields["author"], fields["kind"]) = (post, author, kind);
            (fields["question"], fields["multiple"]) = kind == "closing" ? (null, false) : (Question, isMultiple);
            return MovedObject.About(post, "poll", kind, fields, later);
        }
    }

    private static int VotesOf(OldChoice choice) => Math.Max(choice.Votes, choice.Voters.Count);
}
