using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Web.Fragments;
using Microsoft.AspNetCore.Components;

namespace Connect.BoardWeb.Features.Reactions;

/// <summary>The reactions at the foot of a post.</summary>
internal static class ReactionLinks
{
    private static readonly MarkupString Face = new(
        """<svg viewBox="0 0 18 18" aria-hidden="true"><path d="M16 9a7 7 0 1 1-7-7M6 11q3 3 6 0M7 6v2m4-2v2m4-8v6m-3-3h6"/></svg>"""
    );

    public static void AddTo(HtmlBuilder html, PostView post)
    {
        html.Add($"<span class=\"reactions\">");
        foreach (var (kind, people) in post.Details.Count == 0 ? [] : post.Details.OfType<ReactionCount>())
            html.Add($"<a class=\"reaction\" rel=\"nofollow\" href=\"/p/{post.Id}#react\" data-react=\"{kind.Name}\" ")
                .Add($"data-send=\"?handler=react&amp;toggle={kind.Name}\">{kind.Sign}")
                .Add($" <span class=\"sr\">{T["Reaction." + kind.Name]}: </span>{people}</a>");
        if (!post.IsHeld && post.DetailOf<ClosedPost>() is not { IsArchived: true })
            html.Add($"<a class=\"choose\" rel=\"nofollow\" href=\"/p/{post.Id}#react\" data-script=\"/js/reactions.js\">")
                .Add($"{Face}<span>{T["React"]}</span></a>");
        if (post.DetailOf<ReactionCount>() is not null)
            html.Add($"<a class=\"who\" href=\"/p/{post.Id}/reactions\" rel=\"nofollow\" data-more>{T["WhoReacted"]}</a>");
        html.Add($"</span>");
    }
}
