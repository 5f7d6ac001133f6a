namespace Connect.LoadTests.Performance.Pages;

/// <param name="PostsPerTopic">The mean.</param>
/// <param name="BigShare">The share of the posts that are in the first topic.</param>
public sealed record BoardSize(int Posts, int PostsPerTopic, double BigShare)
{
    public const int UsualChannels = 30;

    /// <summary>The last channels are for moderators, and the one before them is for members.</summary>
    public int StaffChannels { get; init; } = 1;

    /// <summary>Posts have one paragraph instead of one to three, and some have <see cref="BoardRows.StaffWord"/>.</summary>
    public bool HasShortTexts { get; init; }

    /// <summary>Posts have <see cref="EnglishWords"/>. Such a board is kept without its search index.</summary>
    public bool HasEnglishTexts { get; init; }

    /// <summary>All topics but the first and the last few have the same number of posts.</summary>
    public bool HasEqualTopics { get; init; }

    public bool IsLopsided { get; private init; }

    public int PostsPerReport { get; init; } = 500;

    /// <summary><see cref="BoardRows.Member"/> follows about one of so many topics.</summary>
    public int TopicsPerFollowed { get; init; } = 20;

    /// <summary>The share of <see cref="BoardRows.Member"/> in the conversations and bookmarks.</summary>
    public int MemberPercent { get; init; } = 10;

    public int Years => IsLopsided ? 10 : 3;

    public int Channels => IsLopsided ? Math.Max(UsualChannels, Posts / 1000) : UsualChannels;

    public int PublicChannels => Channels - (IsLopsided ? Channels / 5 : StaffChannels + 1);

    public int Tags => IsLopsided ? Posts / 60 : 300;

    public int Topics => Posts / PostsPerTopic;

    public int PostsPerConversation => IsLopsided ? 60 : 300;

    public int Accounts => Math.Max(300, Posts / (IsLopsided ? 3 : 100));

    /// <summary>Only the first accounts write.</summary>
    public int Writers => IsLopsided ? Math.Max(250, Accounts * 2 / 25) : Accounts;

    /// <summary>An old board with one endless topic, one very active member, many silent ones, and a queue that nobody has emptied.
    /// loadtests/README.md lists its contents.</summary>
    public static BoardSize Lopsided(int posts) => new(posts, PostsPerTopic: 15, BigShare: 0.107) { IsLopsided = true };
}
