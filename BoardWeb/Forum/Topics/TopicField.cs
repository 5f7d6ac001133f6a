using System.Security.Claims;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Channels;

namespace Connect.BoardWeb.Forum.Topics;

/// <summary>Something that people can add to a new topic, in the form and in the API. A feature registers it as a service.</summary>
public interface ITopicField
{
    /// <summary>Its name in the API's request, and in errors.</summary>
    string Name { get; }

    /// <summary>The value in the form; null if it was not filled in.</summary>
    object? ValueOf(IFormCollection form);

    /// <summary>Checks a value of the form or of the API.</summary>
    ValueTask<TopicAddition> PlanAsync(object value, ChannelView channel, ClaimsPrincipal user, CancellationToken cancel);

    /// <summary>True if an earlier topic with the same texts has this value too. Then the form was only sent again.</summary>
    bool IsIn(Guid topic, object value) => false;
}

/// <summary>What the rows of a new topic refer to.</summary>
/// <param name="Next">The source of ids.</param>
/// <param name="Post">The first post.</param>
public readonly record struct NewTopicIds(Func<Guid> Next, Guid Topic, Guid Post, Guid Author);

/// <summary>What an <see cref="ITopicField"/> saves in the transaction of a new topic.</summary>
/// <param name="Key">All that the user chose. A request with another key is about another topic.</param>
public sealed record TopicAddition(string Key, Func<NewTopicIds, IEnumerable<NewRow>> Rows)
{
    /// <summary>What is wrong, as a message for the user; null if the value is valid.</summary>
    public string? Fault { get; init; }

    /// <summary>The words of the user. The word list applies to them as to the title.</summary>
    public string Text { get; init; } = "";

    public static TopicAddition Invalid(string fault) => new("", _ => []) { Fault = fault };
}
