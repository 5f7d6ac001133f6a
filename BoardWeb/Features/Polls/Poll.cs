using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Polls;

/// <param name="Id">Stands for this text as an answer to this question. Another text or question has another id.</param>
/// <param name="Votes">Null until a secret poll has closed, and if the post was read without counting.</param>
public sealed record PollChoice(string Id, string Text, int? Votes);

/// <summary>The poll of a post with its result. Readers get it only through <see cref="AsShown"/>.</summary>
/// <param name="Question">Empty if the poll was removed or erased.</param>
/// <param name="MaxChoices">How many choices one person can pick.</param>
/// <param name="IsSecret">The post has or had a secret poll.</param>
public sealed record Poll(Guid Post, string Question, SequenceKey<PollChoice> List, bool IsMultiple, int MaxChoices, bool IsSecret)
    : ILargeDetail,
        IDetailInWords
{
    public IReadOnlyList<PollChoice> Choices => List.Items;

    public bool IsRemoved => Question.Length == 0;

    /// <summary>Later votes do not count; null if the poll has no end.</summary>
    public DateTimeOffset? ClosesAt { get; init; }

    /// <summary>It is closed also on a node whose clock has not reached <see cref="ClosesAt"/>.</summary>
    public bool IsClosedByHand { get; init; }

    /// <summary>The result was imported without its votes. Nobody knows who has voted, so the poll stays closed.</summary>
    public bool HasOnlyTotals { get; init; }

    /// <summary>The number of people whose vote counts.</summary>
    public int? Voters { get; init; }

    /// <summary>The number of people who voted only for choices that the poll does not have any more.</summary>
    public int? Outdated { get; init; }

    public int Bytes => 300 + (sizeof(char) * Question.Length) + Choices.Sum(choice => 150 + (sizeof(char) * choice.Text.Length));

    public Table Votes => IsSecret ? CoreTables.SecretVote : CoreTables.Vote;

    /// <summary>Votes with a lower id were cast before the poll began anew, for example after a removal.</summary>
    public Guid Begin { get; init; }

    /// <summary>Votes count if their id is lower.</summary>
    public Guid End => Uuid7.LowestAt(ClosesAt?.AddMilliseconds(1) ?? Uuid7.LatestTime);

    /// <summary>The poll that a post shows; null if there is none.</summary>
    public static Poll? Of(PostView post) =>
        post.IsDeleted ? null
        : LastOf(post) is { IsRemoved: false } poll ? poll
        : null;

    /// <summary>As <see cref="Of"/>, but also a removed one.</summary>
    public static Poll? LastOf(PostView post) => post.Details.Count == 0 ? null : post.Details.OfType<Poll>().FirstOrDefault();

    /// <summary>Without the votes, which would be out of date when they are read.</summary>
    public IEnumerable<string> InWords(DateTimeOffset now) =>
        IsRemoved ? [] : [T["Polls.InWords", Question], .. Choices.Select(choice => $"○ {choice.Text}")];

    public bool IsClosedAt(DateTimeOffset now) => IsClosedByHand || HasOnlyTotals || ClosesAt <= now;

    /// <summary>A secret poll has no numbers until it is closed. Otherwise the moment at which one rises could reveal a vote.</summary>
    public Poll AsShown(bool isClosed) =>
        IsSecret && !isClosed
            ? this with
            {
                List = new([.. Choices.Select(choice => choice with { Votes = null })]),
                Voters = null,
                Outdated = null,
            }
            : this;

    /// <summary>A secret poll that has shown its result takes no further votes, because the difference could reveal them.</summary>
    public bool IsFinalAt(DateTimeOffset now) => IsSecret && IsClosedAt(now);

    /// <summary>The ids in a stored vote that are choices of this poll, in its order.</summary>
    public List<string> ChosenIn(string? vote) => [.. Choices.Select(choice => choice.Id).Intersect((vote ?? "").Split(' '))];
}
