using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Features.Polls;

/// <summary>A new or changed poll.</summary>
/// <param name="Choices">Their texts, as plain text.</param>
/// <param name="Multiple">People can pick several choices.</param>
/// <param name="MaxChoices">With <paramref name="Multiple"/>: how many; null for all.</param>
/// <param name="Secret">Nobody sees who voted for what, or the result before the poll closes. It cannot be switched off; null keeps it
/// as it is.</param>
/// <param name="ClosesAt">Null for no end, but a closed poll stays closed.</param>
/// <param name="DiscardVotes">Allows a change after which votes do not count any more. Without it, the response is 409.</param>
public sealed record PollBody(
    string? Question,
    IReadOnlyList<string?>? Choices,
    bool? Multiple = null,
    int? MaxChoices = null,
    bool? Secret = null,
    DateTimeOffset? ClosesAt = null,
    bool? DiscardVotes = null
);

/// <summary>What a poll asks, and the rules for it. Lengths are in characters.</summary>
/// <param name="Limit">How many choices one person can pick if <paramref name="IsMultiple"/>; 0 for all.</param>
internal sealed record PollWording(string Question, IReadOnlyList<string> Choices, bool IsMultiple, int Limit, bool IsSecret)
{
    /// <summary>Each vote sends the whole poll to all open pages, and the ids of all choices must fit into a vote.</summary>
    public const int MaxChoices = BoardLimits.MaxChoices;

    /// <summary>The length of the question and of each choice. They are single lines, a little longer than titles.</summary>
    public const int MaxText = BoardLimits.MaxPollText;

    /// <summary>A later closing time is probably a typing error.</summary>
    private const int MaxYearsOpen = 100;

    /// <summary>All words of the author, for the word list.</summary>
    public string Text => string.Join('\n', Choices.Prepend(Question));

    public IEnumerable<string> ChoiceIds => Choices.Select(choice => IdOf(IsMultiple, Question, choice));

    /// <summary>The id of a choice. It is made of all that gives a vote its meaning, so no edit on any node can change that meaning.
    /// 128 bits, because an author could find two texts with the same shorter id.</summary>
    public static string IdOf(bool isMultiple, string question, string choice) =>
        Convert.ToHexStringLower(
            SHA256.HashData(Encoding.UTF8.GetBytes($"{(isMultiple ? "several" : "one")}\n{question}\n{choice}")),
            0,
            16
        );

    public static PollWording Of(PollBody body, bool wasSecret = false)
    {
        List<string> choices = [.. (body.Choices ?? []).Select(Trimmed)];
        var limit = body is { Multiple: true, MaxChoices: { } max } && max < choices.Count ? max : 0;
        return new(Trimmed(body.Question), choices, body.Multiple == true, limit, body.Secret ?? wasSecret);
    }

    public static PollWording Of(Poll poll) =>
        new(
            poll.Question,
            [.. poll.Choices.Select(choice => choice.Text)],
            poll.IsMultiple,
            poll.IsMultiple && poll.MaxChoices < poll.Choices.Count ? poll.MaxChoices : 0,
            poll.IsSecret
        );

    /// <summary>Null if the body is valid.</summary>
    /// <param name="before">The poll that it replaces, also a removed one.</param>
    public static Refusal? Check(PollBody body, Poll? before, DateTimeOffset now)
    {
        var wording = Of(body);
        var isTimeValid = body.ClosesAt is not { } end || end == before?.ClosesAt || (end > now && end < now.AddYears(MaxYearsOpen));
        return Refusal.OfFields(
            StatusCodes.Status422UnprocessableEntity,
            ("question", UserText.IsInvisible(wording.Question) ? T["Polls.QuestionMissing"] : FaultOf(wording.Question)),
            ("choices", FaultOf(wording.Choices)),
            ("maxChoices", body.MaxChoices is < 1 || body is { MaxChoices: > 1, Multiple: not true } ? T["Polls.LimitInvalid"] : null),
            ("secret", body.Secret == false && before?.IsSecret == true ? T["Polls.StaysSecret"] : null),
            ("closesAt", isTimeValid ? null : T["Polls.TimeNotAhead", MaxYearsOpen])
        );
    }

    public bool IsLike(PollWording other) => other with { Choices = Choices } == this && Choices.SequenceEqual(other.Choices);

    /// <summary>True if the poll may have votes that would not count with this wording.</summary>
    /// <param name="poll">A result of <see cref="Poll.AsShown"/>, so that the answer reveals no secret vote.</param>
    public bool DiscardsVotesOf(Poll poll)
    {
        var kept = ChoiceIds.ToHashSet();
        return poll.Choices.Any(choice => choice.Votes is not 0 && (IsSecret != poll.IsSecret || !kept.Contains(choice.Id)));
    }

    /// <summary>Text from a spreadsheet has tabs.</summary>
    private static string Trimmed(string? text) => (text ?? "").Replace('\t', ' ').Trim();

    private static string? FaultOf(string line) =>
        line switch
        {
            { Length: > MaxText } => T["Polls.TextTooLong", UserText.Cut(line, 30), MaxText, line.Length],
            _ when line.Any(char.IsControl) => T["Polls.TextControl"],
            _ => null,
        };

    private static string? FaultOf(IReadOnlyList<string> choices) =>
        choices switch
        {
            { Count: < 2 or > MaxChoices } => T["Polls.ChoiceCount", MaxChoices, choices.Count],
            _ when choices.Any(UserText.IsInvisible) => T["Polls.ChoiceEmpty"],
            _ when choices.GroupBy(choice => choice).FirstOrDefault(same => same.Count() > 1) is { } twice => T[
                "Polls.ChoiceTwice",
                twice.Key
            ],
            _ => choices.Select(FaultOf).FirstOrDefault(fault => fault is not null),
        };
}
