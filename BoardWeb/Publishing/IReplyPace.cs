using System.Security.Claims;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;

namespace Connect.BoardWeb.Publishing;

/// <summary>Limits how often somebody replies in a topic. One feature can register it as a service.</summary>
public interface IReplyPace
{
    /// <summary>Every reply asks, so a topic without a limit must cost no query.</summary>
    ValueTask<ReplyLock> LockAsync(ClaimsPrincipal user, TopicView topic, CancellationToken cancel);
}

/// <summary>Lasts until a reply is saved or refused, so that the next one of its author can count it.</summary>
/// <param name="Refusal">Null if the reply can be saved now.</param>
public readonly record struct ReplyLock(Refusal? Refusal, Action? End) : IDisposable
{
    public void Dispose() => End?.Invoke();
}
