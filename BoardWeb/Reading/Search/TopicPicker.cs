using System.Net;
using System.Security.Claims;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Moves;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Reading.Search;

/// <summary>Finds the topics that somebody can mean by an address or by some words: for a link, a merge or a duplicate.</summary>
public sealed partial class TopicPicker(
    TopicSuggestions suggestions,
    TopicReader topics,
    PostReader posts,
    MovedPlaces places,
    ChannelReader channels
)
{
    private const string Id = "[0-9a-fA-F]{8}(?:-[0-9a-fA-F]{4}){3}-[0-9a-fA-F]{12}";

    /// <summary>The topic to which the address of a topic or post leads the user; null if the text is no such address. The caller checks
    /// that the user can read it.</summary>
    public async Task<Guid?> AddressedAsync(string typed, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (IdIn(PostId()) is { } id && await posts.FindAsync(await places.FindMovedAsync(id, cancel) ?? id, user, cancel) is { } post)
            return post.Topic;
        return IdIn(TopicId());

        Guid? IdIn(Regex pattern) => pattern.Match(typed) is { Success: true } found ? Guid.Parse(found.ValueSpan) : null;
    }

    /// <summary>The topics in channels that the user can read and may mean. Their addresses lack the words of the title, because a link
    /// would show those to all of its readers.</summary>
    public async Task<List<SuggestedTopic>> OfferAsync(string typed, ClaimsPrincipal user, CancellationToken cancel)
    {
        if (await AddressedAsync(typed, user, cancel) is { } id)
            return await DescribeAsync(id, user, cancel);
        if (typed.Length > SearchQuery.MaxLength || typed.TrimStart().Split(' ')[0].Contains("://", StringComparison.Ordinal))
            return [];
        return (await suggestions.ForWordsAsync(typed, user, cancel)).ConvertAll(WithoutWords);
    }

    /// <summary>As <see cref="OfferAsync"/>, before anything is typed.</summary>
    public async Task<List<SuggestedTopic>> SimilarToAsync(string title, ClaimsPrincipal user, CancellationToken cancel) =>
        (await suggestions.SimilarToAsync(title, user, cancel)).ConvertAll(WithoutWords);

    private static SuggestedTopic WithoutWords(SuggestedTopic topic) => topic with { Url = $"/t/{TopicId().Match(topic.Url).Value}" };

    private async Task<List<SuggestedTopic>> DescribeAsync(Guid id, ClaimsPrincipal user, CancellationToken cancel)
    {
        var topic = await places.FollowMergeAsync(id, user, cancel) ?? await topics.FindAsync(id, user, cancel);
        return topic is { IsConversation: false } && await channels.FindAsync(topic.Channel, user, cancel) is { } channel
            ? [new($"/t/{topic.Id}", WebUtility.HtmlEncode(topic.Title), channel.FullTitle)]
            : [];
    }

    /// <summary>With <c>old</c>, an address names a position in its topic, and does not follow the post.</summary>
    [GeneratedRegex("(?<=/p/|[?&]at=)" + Id + "(?!.*&old=)", RegexOptions.CultureInvariant)]
    private static partial Regex PostId();

    [GeneratedRegex(Id, RegexOptions.CultureInvariant)]
    private static partial Regex TopicId();
}
