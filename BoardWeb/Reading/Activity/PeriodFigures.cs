namespace Connect.BoardWeb.Reading.Activity;

/// <summary>What was written in a period, and what has become of its new topics until now.</summary>
/// <param name="Topics">The new topics.</param>
/// <param name="Posts">The new posts, with the first ones of topics.</param>
/// <param name="NewAuthors">The people who posted for the first time, on the board or in the chosen channel.</param>
/// <param name="Answered">The new topics with a post by somebody other than their author.</param>
/// <param name="Solved">The new topics with an accepted answer or the status <c>done</c>.</param>
/// <param name="FirstReplyMinutes">The median time until the answered topics got that post; null if there is none.</param>
public record PeriodFigures(int Topics, int Posts, int NewAuthors, int Answered, int Solved, int? FirstReplyMinutes)
{
    /// <summary>The new accounts. Null for a channel, and for readers who do not see all accounts.</summary>
    public int? NewMembers { get; init; }

    /// <summary>From 0 to 1; null without new topics.</summary>
    public double? AnsweredShare => ShareOf(Answered);

    /// <summary>From 0 to 1; null without new topics.</summary>
    public double? SolvedShare => ShareOf(Solved);

    private double? ShareOf(int some) => Topics == 0 ? null : (double)some / Topics;
}
