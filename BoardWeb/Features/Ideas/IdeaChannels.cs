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
    /// <summary>The views with the reader's own assignments, and with the queue of requests. All others are statuses.</summary>
    public const string Mine = "mine",
        NeedsReply = "needs-reply";

    public static readonly ChannelKind Ideas = new("ideas", "list")
    {
        Views = _ => [(null, T["Ideas.MostVotes"]), (ChannelKind.Latest, T["Latest"])],
        MoreViews = isSignedIn => [.. ViewsOf(IdeaKinds.Planned, IdeaKinds.InProgress, IdeaKinds.Done), .. OwnView(isSignedIn)],
    };

    public static readonly ChannelKind Support = new("support", "list")
    {
        Views = isSignedIn =>
            [(null, T["Ideas.NeedsReply"]), .. OwnView(isSignedIn), (ChannelKind.Latest, T["Latest"]), (IdeaKinds.Done, T["SearchSolved"])],
        MoreViews = _ => ViewsOf(IdeaKinds.Open, IdeaKinds.InProgress, IdeaKinds.Waiting),
        Count = (services, channel, viewer) => services.GetRequiredService<IdeaLists>().CountWaiting(channel, viewer),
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

    private static IEnumerable<(string? Name, string Title)> ViewsOf(params string[] statuses) =>
        statuses.Select(status => ((string?)status, Idea.NameOf(status)));

    private static IEnumerable<(string? Name, string Title)> OwnView(bool isSignedIn) => isSignedIn ? [(Mine, T["Ideas.Mine"])] : [];
}
