using Microsoft.AspNetCore.Razor.TagHelpers;

namespace Connect.BoardWeb.Pages.Frame;

/// <summary><c>&lt;card title&gt;</c>: a box with rows, a table or a form.</summary>
[HtmlTargetElement("card")]
public sealed class CardTagHelper : FrameTagHelper
{
    /// <summary>A text or HTML; null for no heading.</summary>
    public object? Title { get; set; }

    public override void Process(TagHelperContext context, TagHelperOutput output)
    {
        Become(output, "section", "card");
        if (Title is not null)
            output.PreContent.AppendHtml(Html($"<h2 dir=\"auto\">{Title}</h2>"));
    }
}

/// <summary><c>&lt;row title hint state&gt;</c>: shows a state. Its content is the link or button that changes it.</summary>
[HtmlTargetElement("row")]
public sealed class RowTagHelper : FrameTagHelper
{
    /// <summary>A text or HTML.</summary>
    public object? Title { get; set; }

    /// <summary>A text or HTML below the title.</summary>
    public object? Hint { get; set; }

    /// <summary>A dot before the title: <c>good</c>, <c>warning</c> or <c>bad</c>. The words must say the same.</summary>
    public string? State { get; set; }

    public override void Process(TagHelperContext context, TagHelperOutput output)
    {
        Become(output, "div", "card-row");
        output.PreContent.AppendHtml(Label(Title, Hint, string.IsNullOrEmpty(State) ? null : State));
    }
}

/// <summary><c>&lt;data-table label&gt;</c>: a table that scrolls if it is too wide. Phones leave out the cells of class <c>wide</c>, and
/// those of class <c>figure</c> are numbers.</summary>
[HtmlTargetElement("data-table")]
public sealed class DataTableTagHelper : FrameTagHelper
{
    [HtmlAttributeName("label")]
    public string Name { get; set; } = "";

    public override void Process(TagHelperContext context, TagHelperOutput output)
    {
        Become(output, "table");
        output.PreElement.AppendHtml(Html($"<div class=\"data-table\" role=\"group\" tabindex=\"0\" aria-label=\"{Name}\">"));
        output.PostElement.AppendHtml("</div>");
    }
}

/// <summary><c>&lt;dropdown label&gt;</c>: a button that opens a menu of links and buttons.</summary>
[HtmlTargetElement("dropdown")]
public sealed class DropdownTagHelper : FrameTagHelper
{
    [HtmlAttributeName("label")]
    public string Name { get; set; } = "";

    public override void Process(TagHelperContext context, TagHelperOutput output)
    {
        Become(output, "details", "dropdown");
        output.PreContent.AppendHtml(Html($"<summary class=\"button quiet\">{Name}</summary><div>"));
        output.PostContent.AppendHtml("</div>");
    }
}

/// <summary><c>&lt;copy-text value&gt;</c>: a link or secret, with a button that copies it. Without scripts, a click selects it.</summary>
[HtmlTargetElement("copy-text")]
public sealed class CopyTextTagHelper : FrameTagHelper
{
    public string Value { get; set; } = "";

    public override void Process(TagHelperContext context, TagHelperOutput output)
    {
        Become(output, "p", "copy-text");
        output.Content.AppendHtml(Html($"<code class=\"secret\" dir=\"ltr\">{Value}</code>"));
        output.Content.AppendHtml(Html($"<button type=\"button\" class=\"quiet\" data-copied=\"{T["Copied"]}\">{T["Copy"]}</button>"));
    }
}
