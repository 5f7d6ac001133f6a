using Connect.BoardWeb.Forum.Posts;

namespace Connect.BoardWeb.Forum;

/// <summary>Describes the board in plain text, for link previews, feeds and the installed app.</summary>
public static class BoardDescription
{
    /// <param name="welcome">The welcome text in Markdown; may be empty.</param>
    public static string Of(string title, string welcome) =>
        Excerpt.PlainText(welcome) is { Length: > 0 } text ? text : T["BoardDescription", title];
}
