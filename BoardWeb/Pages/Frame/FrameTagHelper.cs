using Microsoft.AspNetCore.Html;
using Microsoft.AspNetCore.Mvc.Rendering;
using Microsoft.AspNetCore.Mvc.ViewFeatures;
using Microsoft.AspNetCore.Razor.TagHelpers;

namespace Connect.BoardWeb.Pages.Frame;

/// <summary>A component of the pages for settings. The layout loads their styles and script only for a page that has one.</summary>
public abstract class FrameTagHelper : TagHelper
{
    private static readonly object Used = new();

    [ViewContext, HtmlAttributeNotBound]
    public ViewContext View { get; set; } = null!;

    public static bool IsUsed(HttpContext context) => context.Items.ContainsKey(Used);

    public override void Init(TagHelperContext context) => View.HttpContext.Items[Used] = true;

    /// <summary>Makes the component this element, and puts its class before those of the page.</summary>
    protected static void Become(TagHelperOutput output, string element, string? style = null)
    {
        (output.TagName, output.TagMode) = (element, TagMode.StartTagAndEndTag);
        if (style is not null)
            output.Attributes.SetAttribute("class", Html($"{style} {output.Attributes["class"]?.Value ?? ""}"));
    }

    /// <summary>Encodes the values, unless they are HTML already.</summary>
    protected static IHtmlContent Html(FormattableString html) => new HtmlFormattableString(html.Format, html.GetArguments());

    /// <summary>The words of a row.</summary>
    /// <param name="state">The class of a colored dot; null for none.</param>
    protected static IHtmlContent Label(object? title, object? hint, string? state = null)
    {
        var dot = state is null ? HtmlString.Empty : Html($"<span class=\"dot {state}\"></span>");
        var below = hint is null or "" ? HtmlString.Empty : Html($"<span class=\"hint\">{hint}</span>");
        return Html($"<span class=\"label\"><span>{dot}{title}</span>{below}</span>");
    }
}
