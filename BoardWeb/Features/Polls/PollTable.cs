using System.Data.Common;
using System.Globalization;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Features.Polls;

/// <summary>
/// The rows of polls. The latest row of each post and kind counts. Wording and closing time are different kinds, so an edit on one side of
/// a partition does not undo a closing on the other.
/// </summary>
internal static class PollTable
{
    /// <summary>The kinds of rows. A secret wording is a kind of its own, so that no later open one replaces it.</summary>
    private const string Open = "open",
        Totals = "totals";

    public const string Secret = "secret",
        Closing = "closing";

    private static readonly RowOrder Order = new(CoreTables.Poll, "kind");

    /// <param name="wording">Without a question, it removes the poll.</param>
    public static NewRow WordingRow(Guid id, Guid post, Guid by, PollWording wording)
    {
        var (question, choices) = wording.Question.Length == 0 ? default : (wording.Question, string.Join('\n', wording.Choices));
        return new(
            id,
            CoreTables.Poll,
            [post, by, wording.IsSecret ? Secret : Open, question, choices, wording.IsMultiple, wording.Limit, 0, 0]
        );
    }

    /// <param name="at">Null for no end.</param>
    public static NewRow ClosingRow(Guid id, Guid post, Guid by, DateTimeOffset? at) =>
        new(id, CoreTables.Poll, [post, by, Closing, null, null, false, 0, at?.ToUnixTimeMilliseconds() ?? 0, 0]);

    /// <summary>The result of a poll without its votes. It counts if its id is higher than that of the wording.</summary>
    public static NewRow TotalsRow(Guid id, Poll poll)
    {
        var lines = string.Join('\n', poll.Choices.Select(choice => $"{choice.Votes} {choice.Text}"));
        return new(id, CoreTables.Poll, [poll.Post, Guid.Empty, Totals, poll.Question, lines, poll.IsMultiple, 0, 0, poll.Voters ?? 0]);
    }

    /// <summary>The polls of these posts with their results, also removed ones. Each comes with the highest id of its rows and
    /// votes.</summary>
    public static List<(Poll Poll, Guid Latest)> Read(DbConnection connection, MergedAccounts merged, IEnumerable<Guid> posts)
    {
        var all = Uncounted(connection, posts);
        var ballots = VoteTable.Count(
            connection,
            merged,
            [.. all.Select(found => found.Poll).Where(p => !p.IsRemoved && !p.HasOnlyTotals)]
        );
        return all.ConvertAll(found =>
            (
                found.Poll.HasOnlyTotals ? found.Poll : Counted(found.Poll, ballots[found.Poll.Post]),
                ballots[found.Poll.Post].Select(ballot => ballot.Latest).Append(found.Latest).Max()
            )
        );
    }

    /// <summary>As <see cref="Read"/>, without the votes. Only imported results have numbers.</summary>
    public static List<(Poll Poll, Guid Latest)> Uncounted(DbConnection connection, IEnumerable<Guid> posts)
    {
        var rows = LatestRows.Read<Row>(connection, Order, new { post = posts }).ToLookup(row => row.Post);
        var rounds = AnswerRounds.OfPolls.Read(connection, [.. rows.Select(of => of.Key)]).ToLookup(round => round.Post);
        var polls = rows.Select(of => Fold(of, rounds[of.Key])).OfType<Poll>();
        return [.. polls.Select(poll => (poll, rows[poll.Post].Max(row => row.Id)))];
    }

    /// <summary>All rows about the poll of a post, oldest first.</summary>
    public static List<NewRow> History(DbConnection connection, Guid post) =>
        [
            .. connection
                .Query($"SELECT * FROM poll WHERE post_id = @post AND {ValidId.Is("id")} ORDER BY id", new { post = Ids.Bytes(post) })
                .Cast<IDictionary<string, object?>>()
                .Select(row => new NewRow(Ids.Of((byte[])row["id"]!), Order.Table, [.. Order.Table.Columns.Select(c => row[c.Name])])),
        ];

    public static bool IsClosing(NewRow row) => row["kind"] is Closing;

    public static bool IsTotals(NewRow row) => row["kind"] is Totals;

    /// <summary>True if a closing time came before another row replaced it.</summary>
    /// <param name="history">A result of <see cref="History"/>.</param>
    public static bool WasEverClosed(List<NewRow> history, DateTimeOffset now)
    {
        var closings = history.FindAll(IsClosing);
        var replaced = closings.Skip(1).Select(row => Uuid7.TimeOf(row.Id)).Append(now);
        return closings
            .Select(row => Convert.ToDecimal(row["closes_at"], CultureInfo.InvariantCulture))
            .Zip(replaced, (end, until) => end > 0 && end <= until.ToUnixTimeMilliseconds())
            .Contains(true);
    }

    /// <summary>Null if no wording has arrived.</summary>
    private static Poll? Fold(IEnumerable<Row> latest, IEnumerable<AnswerRound> rounds)
    {
        if (RowOrder.Latest(latest.Where(row => row.Kind is Open or Secret), row => row.Id) is not { } wording)
            return null;
        var totals = latest.FirstOrDefault(row => row.Kind == Totals && RowOrder.IsAfter(row.Id, wording.Id));
        var votes = totals is null ? null : VotesIn(totals);
        PollChoice[] choices =
        [
            .. from text in wording.Lines.Distinct().Take(PollWording.MaxChoices)
            let id = wording.IdOf(text)
            select new PollChoice(id, text, votes?.GetValueOrDefault(id)),
        ];
        var limit = wording.MaxChoices == 0 ? choices.Length : Math.Min(wording.MaxChoices, choices.Length);
        var closing = latest.FirstOrDefault(row => row is { Kind: Closing, ClosesAt: > 0 });
        var question = choices.Length == 0 ? null : wording.Question;
        return new(
            wording.Post,
            question ?? "",
            new(choices),
            wording.Multiple,
            wording.Multiple ? limit : 1,
            latest.Any(row => row.Kind == Secret)
        )
        {
            Begin = Uuid7.LowestAt(AnswerRounds.StartOf(rounds)),
            ClosesAt = closing?.End,
            IsClosedByHand = closing is not null && closing.End == Uuid7.TimeOf(closing.Id),
            HasOnlyTotals = totals is not null,
            Voters = totals is null ? null : (int)Math.Min(totals.Voters, int.MaxValue),
        };
    }

    private static Dictionary<string, int> VotesIn(Row totals)
    {
        var votes = new Dictionary<string, int>();
        foreach (var line in totals.Lines)
            if (
                line.Split(' ', 2) is [var number, var text]
                && int.TryParse(number, NumberStyles.None, CultureInfo.InvariantCulture, out var count)
            )
                votes[totals.IdOf(text)] = count;
        return votes;
    }

    private static Poll Counted(Poll poll, IEnumerable<Ballot> ballots)
    {
        var (votes, voters, outdated) = (poll.Choices.ToDictionary(choice => choice.Id, _ => 0), 0, 0);
        foreach (var ballot in ballots.Where(ballot => ballot.Choices.Length > 0))
        {
            var chosen = poll.ChosenIn(ballot.Choices);
            chosen.ForEach(id => votes[id] += ballot.People);
            (voters, outdated) = chosen.Count > 0 ? (voters + ballot.People, outdated) : (voters, outdated + ballot.People);
        }
        return poll with
        {
            List = new([.. poll.Choices.Select(choice => choice with { Votes = votes[choice.Id] })]),
            Voters = voters,
            Outdated = outdated,
        };
    }

    private sealed record Row(
        Guid Id,
        Guid Post,
        string Kind,
        string? Question,
        string? Choices,
        bool Multiple,
        int MaxChoices,
        ulong ClosesAt,
        uint Voters
    )
    {
        public string[] Lines => (Choices ?? "").Split('\n', StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);

        /// <summary>An imported row can have any number.</summary>
        public DateTimeOffset End =>
            DateTimeOffset.FromUnixTimeMilliseconds((long)Math.Min(ClosesAt, (ulong)Uuid7.LatestTime.ToUnixTimeMilliseconds()));

        public string IdOf(string choice) => PollWording.IdOf(Multiple, Question ?? "", choice);
    }
}
