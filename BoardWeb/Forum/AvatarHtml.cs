using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Web.Fragments;

namespace Connect.BoardWeb.Forum;

public static class AvatarHtml
{
    /// <summary>The letters are added by the stylesheet, so that they are neither read aloud nor copied with the name beside
    /// them.</summary>
    /// <param name="picture">As <see cref="Avatars.AddressOf"/>.</param>
    /// <param name="title">As <see cref="Avatar.Title"/>.</param>
    public static HtmlBuilder AddAvatar(this HtmlBuilder html, Guid account, string name, string? picture, string? title = null) =>
        picture is null
            ? html.Add($"<span class=\"avatar\" data-hue=\"{Avatar.HueOf(account)}\" data-letter=\"{Avatar.LettersOf(name)}\"")
                .AddAttribute("title", title)
                .Add($" aria-hidden=\"true\"></span>")
            : html.Add($"<img class=\"avatar\" src=\"{picture}\" width=\"{Avatars.Side}\" height=\"{Avatars.Side}\" alt=\"\"")
                .AddAttribute("title", title)
                .Add($" loading=\"lazy\" />");

    public static string HtmlOf(this Avatars avatars, Guid account, string name, string? title = null) =>
        new HtmlBuilder().AddAvatar(account, name, avatars.AddressOf(account), title).Take();
}
