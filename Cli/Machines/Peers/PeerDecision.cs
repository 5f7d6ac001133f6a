using Connect.Node.Security;
using Connect.RingDaemon.Daemon;

namespace Connect.Cli.Machines;

/// <summary>What a folder without the settings of a node contains.</summary>
internal enum FolderContent
{
    Nothing,

    /// <summary>Keys or passwords from an interrupted start.</summary>
    Secrets,

    /// <summary>A database, or the members of a ring.</summary>
    Data,
}

/// <summary>What came of asking one peer.</summary>
/// <param name="Host">The host that was asked.</param>
/// <param name="Answer">Its proved answer; null if there is none.</param>
/// <param name="Fault">Why there is none, and what to do.</param>
internal sealed record PeerReply(string Host, PeerAnswer? Answer, string? Fault = null);

/// <summary>What a node without a board does next.</summary>
internal abstract record PeerStep
{
    /// <summary>It creates the board.</summary>
    public sealed record Found : PeerStep;

    /// <summary>It joins through the first of these members that lets it.</summary>
    public sealed record Join(IReadOnlyList<PeerAnswer> Members) : PeerStep;

    /// <summary>It asks again later.</summary>
    /// <param name="Why">The reasons, and what to do.</param>
    public sealed record Wait(string Why) : PeerStep;
}

/// <summary>Decides whether a node without a board joins one, creates one, or waits. Pure.</summary>
internal static class PeerDecision
{
    /// <param name="list">This node and its peers.</param>
    /// <param name="own">What its folder contains.</param>
    /// <param name="replies">Of one round of questions. Answers of earlier rounds prove nothing.</param>
    public static PeerStep Next(PeerList list, FolderContent own, IReadOnlyList<PeerReply> replies)
    {
        PeerAnswer[] answers = [.. replies.Select(reply => reply.Answer).OfType<PeerAnswer>()];
        if (DifferentBoards(answers) is { } boards)
            return new PeerStep.Wait(boards);
        PeerAnswer[] members =
        [
            .. answers.Where(a => a is { State: PeerState.Member, Authority: not null, Refusal: null } && a.Host != list.Own),
        ];
        // A member that was down during a lock-out may still offer the keys of before.
        if (members.Length > 0 && !answers.Any(answer => answer.HasSecretEnded))
            return new PeerStep.Join(members);
        var unasked = list.Others.Except(replies.Select(reply => reply.Host)).Select(host => new PeerReply(host, null));
        var doubts = replies.Concat(unasked).Select(reply => DoubtAbout(list, reply));
        string[] reasons = [.. doubts.Prepend(WhyNotHere(list, own, answers)).OfType<string>()];
        return reasons.Length == 0 ? new PeerStep.Found() : new PeerStep.Wait(string.Join(' ', reasons));
    }

    /// <summary>Which peers have which board, and what to do; null if there is at most one board.</summary>
    public static string? DifferentBoards(IEnumerable<PeerAnswer> answers)
    {
        string[] boards =
        [
            .. answers
                .Where(answer => answer.Authority is not null)
                .GroupBy(answer => CertificateAuthority.IdentityOf(answer.Authority!), answer => answer.Host)
                .Select(hosts => $"one on {string.Join(", ", hosts.Distinct())}"),
        ];
        return boards.Length < 2
            ? null
            : $"The peers have {boards.Length} different boards: {string.Join("; ", boards)}. They are never merged. "
                + "Stop the nodes of the wrong one, save what you need of it, and start them with empty volumes.";
    }

    /// <summary>Why this node may not create a board, whatever the others lack; null if it may.</summary>
    private static string? WhyNotHere(PeerList list, FolderContent own, PeerAnswer[] answers)
    {
        if (answers.Any(answer => answer.State != PeerState.Empty))
            return "No member lets this node join yet.";
        if (list.Founder is null)
            return "No peer that answers has a board. For a new board, give all nodes the same --founder.";
        if (list.Founder != list.Own)
            return $"No peer that answers has a board. Only the founder {list.Founder} creates one, and this node is {list.Own}.";
        return own == FolderContent.Data
            ? "This node has data of a board, but no settings. Restore its volume, or empty it to create a new board."
            : null;
    }

    /// <summary>Null if the reply proves that this peer has no board and will not create one.</summary>
    private static string? DoubtAbout(PeerList list, PeerReply reply) =>
        reply.Answer switch
        {
            null => reply.Fault ?? $"{reply.Host} was not asked yet.",
            // A wrong entry in DNS can lead here from the name of a member that has the board.
            var a when a.Host == list.Own =>
                $"{reply.Host} answers as {list.Own}, which is this node. Name each node once in --peers, as its --address does.",
            { State: PeerState.Member } a => a.Refusal ?? $"{reply.Host} has a board.",
            { HasSecretEnded: true } a => a.Refusal ?? $"The secret has ended on {reply.Host}.",
            { State: not PeerState.Empty } =>
                $"{reply.Host} has keys or data of a board, but is not in a ring. If it is not starting or copying, read its log.",
            var a when a.Host != reply.Host => $"{reply.Host} answers as {a.Host}. Name each node once in --peers, as its --address does.",
            var a when a.Founder != list.Founder =>
                $"The founder is {a.Founder ?? "missing"} on {reply.Host}, and {list.Founder ?? "missing"} here. "
                    + "Give all nodes the same --founder.",
            var a when !a.Hosts.ToHashSet().SetEquals(list.All) =>
                $"The peers are {string.Join(',', a.Hosts)} on {reply.Host}, and {string.Join(',', list.All)} here. "
                    + "Give all nodes the same --peers.",
            _ => null,
        };
}
