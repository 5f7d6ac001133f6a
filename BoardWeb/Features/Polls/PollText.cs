namespace Connect.BoardWeb.Features.Polls;

/// <summary>What people must know about a poll before they vote.</summary>
internal static class PollText
{
    /// <param name="poll">A result of <see cref="Poll.AsShown"/>.</param>
    public static string Voters(Poll poll) => poll.Voters is { } voters ? T.Count("Polls.Voters", voters) : T["Polls.ResultLater"];

    public static IEnumerable<string> Rules(Poll poll, bool isClosed)
    {
        if (poll.IsMultiple && !isClosed)
            yield return poll.MaxChoices < poll.Choices.Count ? T["Polls.UpTo", poll.MaxChoices] : T["Polls.Several"];
        yield return poll.IsSecret ? T["Polls.SecretVotes"] : T["Polls.OpenVotes"];
        if (poll.HasOnlyTotals)
            yield return T["Polls.Imported"];
    }
}
