using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Pages.Site;
using Connect.BoardWeb.Web.Fragments;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Features.Duplicates;

/// <summary>What a reader gets of the original and of the duplicates of a topic that they see. It needs no query.</summary>
public sealed class DuplicateLinks(DuplicateDirectory duplicates, TopicDirectory directory, TopicLinks links) : ISiteNotice
{
    /// <summary>The number of duplicates that an original names, so that its question stays in view.</summary>
    public const int MaxShown = 5;

    /// <summary>How many merges in a row are followed. Two sides of a partition can merge topics in a circle.</summary>
    private const int MaxMerges = 20;

    public static bool IsDuplicate(TopicView topic) => topic.State.Text(TopicKinds.DuplicateOf) is not null;

    /// <summary>The original, or the topic that it was merged into since. Null if there is none that the reader can see.</summary>
    public TopicEntry? OriginalOf(TopicView topic, Viewer viewer)
    {
        if (!Guid.TryParse(topic.State.Text(TopicKinds.DuplicateOf), out var original))
            return null;
        var table = directory.Known;
        for (var i = 0; i < MaxMerges && table.IsOpenTo(viewer, original) && table.MergedEntryOf(original)?.Merge?.Into is { } into; i++)
            original = into;
        return original == topic.Id ? null : links.NamedIn(topic.Id, original, viewer);
    }

    /// <summary>The newest ones among those that are published and that the reader can see.</summary>
    public IEnumerable<TopicEntry> DuplicatesOf(Guid topic, Viewer viewer) =>
        duplicates
            .DuplicatesOf(topic)
            .Select(each => links.NamedIn(topic, each, viewer))
            .OfType<TopicEntry>()
            .Where(each => each is { Hidden: false, Readers: { HeldFor: null } })
            .Take(MaxShown);

    public bool AreShown(TopicView topic, Viewer viewer) =>
        IsDuplicate(topic) || (duplicates.DuplicatesOf(topic.Id).Any() && DuplicatesOf(topic.Id, viewer).Any());

    /// <summary>Writes the lines above the posts.</summary>
    public void AddTo(HtmlBuilder html, TopicView topic, Viewer viewer)
    {
        if (IsDuplicate(topic))
        {
            var notice = OriginalOf(topic, viewer) is { } original
                ? T.Markup("Duplicates.Of", TopicAddress.Of(original.Id, original.Title), original.Title)
                : T.Markup("Duplicates.OfUnseen");
            html.Add($"<p id=\"original\" class=\"notice\">{notice}</p>");
        }
        if (DuplicatesOf(topic.Id, viewer).ToList() is not [var first, ..] all)
            return;
        html.Add($"<p id=\"duplicates\" class=\"meta\">{T["Duplicates.List"]}");
        foreach (var each in all)
        {
            html.AddMarkup(each == first ? " " : " · ");
            html.Add($"<a href=\"{TopicAddress.Of(each.Id, each.Title)}\" dir=\"auto\">{each.Title}</a>");
        }
        html.AddMarkup("</p>");
    }
}
