using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Lists;

namespace Connect.BoardWeb.Pages.Triage;

/// <summary>The model of <see cref="View"/>, which opens a menu.</summary>
/// <param name="Topic">Its id, which can be a placeholder; null in a list.</param>
/// <param name="State">What the topic has now; null to show the title of the menu.</param>
public sealed record MenuButton(ITopicMenu Menu, string? Topic = null, string? State = null)
{
    public const string View = "/Pages/Triage/_MenuButton.cshtml";

    /// <summary>The page has shown a button, so it needs <c>_MenuFiles.cshtml</c>.</summary>
    public static bool IsUsed(HttpContext context) => context.Items.ContainsKey(View);

    /// <summary>The menus that the user can use for any of these topics.</summary>
    /// <param name="topics">With their details.</param>
    public static ITopicMenu[] MenusFor(HttpContext context, IEnumerable<TopicView> topics) =>
        [.. context.RequestServices.GetServices<ITopicMenu>().Where(menu => topics.Any(t => menu.WhyNot(t, context.User) is null))];

    /// <summary>Only moderators get menus in lists. They are a part of the key of its frame.</summary>
    public static ITopicMenu[] MenusOfList(HttpContext context, IReadOnlyList<TopicRow> rows) =>
        context.User.MaySomewhere(Right.ArrangeTopic) ? MenusFor(context, rows.Select(row => row.Topic)) : [];
}
