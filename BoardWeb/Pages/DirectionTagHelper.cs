using Microsoft.AspNetCore.Razor.TagHelpers;

namespace Connect.BoardWeb.Pages;

/// <summary>
/// Adds <c>dir="auto"</c> to the elements that show names and texts by users, so that Hebrew and Arabic texts run from right to left. Razor
/// components, and the views of a topic, which must be fast, have the attribute in their markup. On pages from right to left,
/// <c>rtl.css</c> keeps these elements aligned.
/// </summary>
[HtmlTargetElement("h1")]
[HtmlTargetElement("h2")]
[HtmlTargetElement("a")]
[HtmlTargetElement("b")]
[HtmlTargetElement("q")]
[HtmlTargetElement("option")]
[HtmlTargetElement("textarea")]
[HtmlTargetElement("input", TagStructure = TagStructure.WithoutEndTag)]
public sealed class DirectionTagHelper : TagHelper
{
    public override void Process(TagHelperContext context, TagHelperOutput output)
    {
        if (!output.Attributes.ContainsName("dir") && (context.TagName != "input" || IsText(output)))
            output.Attributes.Add("dir", "auto");
    }

    private static bool IsText(TagHelperOutput input) =>
        !input.Attributes.TryGetAttribute("type", out var type) || type.Value.ToString() is "text" or "search";
}
