using System.Security.Claims;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing;
using Connect.BoardWeb.Web.Fragments;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>All that the views of a topic read outside their placeholders. Topics with equal values share a
/// <see cref="PageFrame"/>.</summary>
public sealed record TopicFrame
{
    public TopicFrame(TopicModel model)
    {
        var (page, user) = (model.Shown, model.User);
        var (topic, channel, posts) = (page.Topic, page.Channel, page.Posts);
        HasChannel = channel is not null;
        HasParent = channel?.Parent is not null;
        TakesTopics = channel is { IsArchived: false, Openers.Audience: Audience.Everybody };
        HasFigures = page.Figures.Length > 0;
        HasPresence = page.Here is not null;
        Badges = new([.. TopicBadges.Of(topic, channel?.Audience ?? default)]);
        MayRename = TopicEditing.MayRename(topic, channel, user);
        Level = page.Level;
        Closed = page.Closed;
        IsArchived = Closed is not null && TopicRules.IsArchivedFor(channel, user);
        IsSplit = model.SplitFrom is not null;
        HasEarlier = posts.HasEarlier;
        HasLater = posts.HasLater;
        Marks = posts.Posts.Count > 0 && page.Positions is { Count: >= Timeline.MinPosts } ? model.Marks.Count : null;
        HasUnread = page.Unread is not null;
        HasDivider = HasUnread && model.ReadCount != 0 && model.ReadCount != posts.Posts.Count;
        HasNextUnread = page.HasNextUnread && posts.Posts.Count > 0;
        HasSkipped = page.Next is not null;
        ReportsReading = model.ReadWithoutScripts is not null;
        More = model.More.Count;
        IsLinked = model.Linking.Count > 0;
        IsOld = !topic.IsConversation && model.QuietYears > 0;
    }

    public bool HasChannel { get; }

    public bool HasParent { get; }

    /// <summary>All members can start topics in the channel.</summary>
    public bool TakesTopics { get; }

    public bool HasFigures { get; }

    public bool HasPresence { get; }

    public SequenceKey<string> Badges { get; }

    public bool MayRename { get; }

    public string? Level { get; }

    public string? Closed { get; }

    public bool IsArchived { get; }

    public bool IsSplit { get; }

    public bool HasEarlier { get; }

    public bool HasLater { get; }

    /// <summary>The number of marks in the timeline; null if the page has no timeline.</summary>
    public int? Marks { get; }

    public bool HasUnread { get; }

    /// <summary>The page has both read and unread posts.</summary>
    public bool HasDivider { get; }

    public bool HasNextUnread { get; }

    /// <summary>The page has a <see cref="TopicPage.Next"/>.</summary>
    public bool HasSkipped { get; }

    /// <summary>The page has a <see cref="TopicModel.ReadWithoutScripts"/>.</summary>
    public bool ReportsReading { get; }

    /// <summary>The number of other topics.</summary>
    public int More { get; }

    /// <summary>The page has <see cref="TopicModel.Linking"/> topics.</summary>
    public bool IsLinked { get; }

    public bool HasOthers => More > 0 || IsLinked;

    /// <summary>The form for a reply warns that the latest post is at least a year old.</summary>
    public bool IsOld { get; }

    /// <summary>Adds what the parts of features read. Null for private conversations, topics with more than posts, and forms with a text,
    /// whose views read more.</summary>
    /// <returns>Also true if only pages of this topic can have the key.</returns>
    internal (object? Key, bool IsOfTopic) KeyOf(TopicModel model)
    {
        var (page, user) = (model.Shown, model.User);
        if (page.Topic is { IsConversation: true } or { Kind: not null } || model is not { Body: null, InReplyTo: null })
            return (null, true);
        var (key, isOfTopic) = ((object)this, false);
        foreach (var part in model.HttpContext.RequestServices.GetServices<PagePart>())
            if (part.Slot is PageSlot.Composer && part.Applies(model.Composer, user))
            {
                key = (key, part.View);
            }
            else if (part.Slot is PageSlot.BelowTheTitle or PageSlot.AboveThePosts or PageSlot.AboveTheReply && part.Applies(page, user))
            {
                key = (key, part.View, part.ShapeInTopic?.Invoke(page, user));
                isOfTopic |= part.ShapeInTopic is null;
            }
        return (isOfTopic ? WithTopic(key, page, user) : key, isOfTopic);
    }

    private static object? WithTopic(object key, TopicPage page, ClaimsPrincipal user) =>
        page.Posts.IsKept ? (key, page.Topic, page.Channel, page.Own, TopicEditing.MayChange(page.Topic, user)) : null;
}
