namespace Connect.BoardWeb.Tests.Histories.News;

/// <summary>The ways in which a board can break the rule for news.</summary>
internal enum NewsFault
{
    /// <summary>An email leaves out a post that came before another one.</summary>
    EarlierPostNotMailed,

    /// <summary>An answer by email marks a post as read that no email had.</summary>
    UnmailedPostLost,

    /// <summary>A mark covers a post that was approved later.</summary>
    ApprovedPostLost,

    /// <summary>A mark covers a post that reached its node later.</summary>
    LatePostLost,

    /// <summary>A post is not unread, notified or mailed for another reason.</summary>
    PostLost,

    /// <summary>The board tells of a post that was read, mailed, muted or blocked, or that the reader cannot see.</summary>
    FalseNews,

    /// <summary>The number of a tab or of the bell differs from its list.</summary>
    WrongCount,
}

internal sealed class NewsException(IReadOnlyList<(NewsFault Fault, string Text)> findings)
    : WrongAnswerException(string.Concat(findings.Select(finding => $"\n{finding.Fault}: {finding.Text}")))
{
    public IEnumerable<NewsFault> Faults => findings.Select(finding => finding.Fault);
}
