using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.Webhooks;

/// <summary>A type of event that a feature adds to webhooks. Each new row of a table is one event, and must match only one type. The core
/// leaves out what guests cannot see, applies the webhook's limits, and adds <c>topic</c> and <c>post</c>.</summary>
/// <param name="Name">Such as <c>idea.voted</c>, with at most 20 characters. It never changes. Several tables can share a
/// name, and then the first one describes all their rows.</param>
/// <param name="Table">It must be <see cref="Table.Followed"/>.</param>
/// <param name="Subject">The column with the topic, or with the post if <see cref="IsAboutPost"/>.</param>
/// <param name="Label">For the form of a webhook and for chat messages, such as "An idea got a vote".</param>
public sealed record FeatureEvent(string Name, Table Table, string Subject, Func<string> Label)
{
    /// <summary>An SQL condition for the rows <c>e</c> that are events.</summary>
    public string Where { get; init; } = "TRUE";

    public bool IsAboutPost { get; init; }

    /// <summary>Reads what guests may know of the event at the time of sending. With a null result, nothing is sent.</summary>
    public required Func<EventRow, CancellationToken, Task<EventDetail?>> DescribeAsync { get; init; }

    internal EventQuery Query =>
        new(Name, IsAboutPost ? $"e.{Subject}" : FirstPost.In($"e.{Subject}"), $"{Table} e WHERE e.node = @origin AND ({Where})");
}

/// <param name="Id">The row that is the event.</param>
/// <param name="Post">For an event about a topic, its first post.</param>
public sealed record EventRow(Guid Id, TopicView Topic, PostView Post);

/// <param name="Field">The name under which <paramref name="Value"/> is added to <c>data</c>.</param>
/// <param name="Text">Plain text for chat messages. The core escapes it.</param>
public sealed record EventDetail(string Field, object Value, string Text = "");
