using System.Security.Claims;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Ideas;

/// <summary>The two kinds of channels. Both have only topics, so an ordinary channel can become one, and change back.</summary>
public sealed class IdeaChannels(DecisionWriter decisions, WriteBatcher writes)
{
    /// <summary>The view with the reader's own assignments. All others are statuses.</summary>
    public const string Mine = "mine";

    public static readonly ChannelKind Ideas = new("ideas", "list")
    {
        Views = isSignedIn => ViewsOf(T["Ideas.MostVotes"], [IdeaKinds.Planned, IdeaKinds.InProgress], isSignedIn),
    };

    public static readonly ChannelKind Support = new("support", "list")
    {
        Views = isSignedIn => ViewsOf(Idea.NameOf(IdeaKinds.Open), [IdeaKinds.InProgress, IdeaKinds.Waiting], isSignedIn),
        IsForQuestions = true,
    };

    public static bool Is(string? kind) => kind == Ideas.Name || kind == Support.Name;

    /// <summary>Other kinds have content that a change would hide.</summary>
    public static bool CanChange(string? kind) => string.IsNullOrEmpty(kind) || Is(kind);

    /// <param name="kind">Empty for only topics. Votes, statuses and assignees are kept for a later change.</param>
    public async Task<Outcome> SetKindAsync(ClaimsPrincipal user, ChannelView channel, string? kind)
    {
        var current = channel.State.Text(ChannelKinds.Kind) ?? "";
        if (!user.May(Right.ChangeChannel))
            return Refusal.Forbidden(T["Ideas.OnlyAdministrators"]);
        if (kind is null || !CanChange(kind))
            return Refusal.Invalid("kind", T["ChannelKindUnknown", $"{Ideas.Name}, {Support.Name}"]);
        if (!CanChange(current))
            return Refusal.Invalid("kind", T["Ideas.KindIsFixed"]);
        if (writes.Closed is { } why)
            return new Refusal(StatusCodes.Status503ServiceUnavailable, why);
        return await decisions.SaveAsync(user, null, DecisionWriter.Text(channel.Id, ChannelKinds.Kind, current, kind));
    }

    private static IEnumerable<(string? Name, string Title)> ViewsOf(string first, string[] statuses, bool isSignedIn)
    {
        yield return (null, first);
        yield return (ChannelKind.Latest, T["Latest"]);
        foreach (var status in statuses.Append(IdeaKinds.Done))
            yield return (status, Idea.NameOf(status));
        if (isSignedIn)
            yield return (Mine, T["Ideas.Mine"]);
    }
}
