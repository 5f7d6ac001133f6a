using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Scenarios;

/// <summary>What simulated people do on a board.</summary>
/// <param name="Name">The name on the command line.</param>
/// <param name="Description">A sentence for the help and the report.</param>
/// <param name="Rate">Requests per second, if the command line says nothing else.</param>
/// <param name="PostEvery">Every n-th request is a post. The others read pages. 0 if nobody posts.</param>
/// <param name="SignedIn">True if the readers have accounts.</param>
public sealed record BoardScenario(string Name, string Description, double Rate, int PostEvery, bool SignedIn)
{
    /// <summary>The name of the step that posts.</summary>
    public const string PostStep = "post";

    public static IReadOnlyList<BoardScenario> All { get; } =
    [
        new("post", "People post in one topic.", Rate: 50, PostEvery: 1, SignedIn: false),
        new("read", "Guests read the front page and the topics on it.", Rate: 100, PostEvery: 0, SignedIn: false),
        new("members", "Members read the front page and the topics on it.", Rate: 50, PostEvery: 0, SignedIn: true),
        new("mixed", "Members read, and every tenth request is a post.", Rate: 50, PostEvery: 10, SignedIn: true),
    ];

    /// <summary>True if a post is sent only once, and gets <see cref="Posting.PostingClient.Timeout"/> for its answer.</summary>
    public bool PostsOnce { get; init; }

    /// <summary>If it is above 0, it replaces <see cref="PostEvery"/>: a faster board gets more reads, but no more posts.</summary>
    public int PostsPerSecond { get; init; }

    public bool HasPosts => PostEvery > 0 || PostsPerSecond > 0;

    public bool HasReaders => PostEvery != 1;
}

/// <summary>The board of a load test.</summary>
/// <param name="Url">The address of the load balancer, or of one board.</param>
/// <param name="Token">An administrator's token, to which no limits apply. Null if there is none; then nobody can post.</param>
/// <param name="Ring">The ring, if it runs on this machine.</param>
public sealed record LoadTarget(string Url, string? Token, RingUnderTest? Ring)
{
    /// <summary>The paths of the topics that people read; null for those on the front page.</summary>
    public IReadOnlyList<string>? Topics { get; init; }
}
