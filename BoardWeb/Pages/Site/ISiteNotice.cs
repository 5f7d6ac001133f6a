using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Web.Fragments;

namespace Connect.BoardWeb.Pages.Site;

/// <summary>Lines that the static site shows above the posts of a topic.</summary>
public interface ISiteNotice
{
    void AddTo(HtmlBuilder html, TopicView topic, Viewer viewer);
}
