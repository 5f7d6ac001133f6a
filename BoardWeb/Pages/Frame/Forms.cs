using Microsoft.AspNetCore.Mvc.ViewFeatures;
using Microsoft.AspNetCore.Razor.TagHelpers;
using Microsoft.AspNetCore.WebUtilities;

namespace Connect.BoardWeb.Pages.Frame;

/// <summary>A component that is a form. It needs no script. Attributes that it does not know, such as <c>id</c>, go to the form.</summary>
public abstract class FrameFormTagHelper(IHtmlGenerator generator) : FrameTagHelper
{
    /// <summary>The page that gets the form; null for this one.</summary>
    public string? Action { get; set; }

    public string? Handler { get; set; }

    /// <summary>Hidden fields: <c>field-Token="@id"</c>.</summary>
    [HtmlAttributeName(DictionaryAttributePrefix = "field-")]
    public IDictionary<string, string> Fields { get; } = new Dictionary<string, string>();

    /// <summary>It removes or forbids something, so its button is red.</summary>
    public bool Danger { get; set; }

    protected string ButtonStyle => Danger ? "quiet danger" : "quiet";

    protected void BecomeForm(TagHelperOutput output, string style)
    {
        Become(output, "form", style);
        var page = Action ?? View.HttpContext.Request.Path.ToUriComponent();
        output.Attributes.SetAttribute("method", "post");
        output.Attributes.SetAttribute("action", Handler is null ? page : QueryHelpers.AddQueryString(page, "handler", Handler));
        output.PreContent.AppendHtml(generator.GenerateAntiforgery(View));
        foreach (var (name, value) in Fields)
            output.PreContent.AppendHtml(Html($"<input type=\"hidden\" name=\"{name}\" value=\"{value}\">"));
    }
}

/// <summary><c>&lt;post-button handler&gt;</c>: a button that acts at once. Its content names the action.</summary>
[HtmlTargetElement("post-button")]
public sealed class PostButtonTagHelper(IHtmlGenerator generator) : FrameFormTagHelper(generator)
{
    public override void Process(TagHelperContext context, TagHelperOutput output)
    {
        BecomeForm(output, "post-button");
        output.PreContent.AppendHtml(Html($"<button class=\"{ButtonStyle}\">"));
        output.PostContent.AppendHtml("</button>");
    }
}

/// <summary><c>&lt;switch-row title hint name on handler&gt;</c>: a row that turns something on or off at once.</summary>
[HtmlTargetElement("switch-row")]
public sealed class SwitchRowTagHelper(IHtmlGenerator generator) : FrameFormTagHelper(generator)
{
    public string Title { get; set; } = "";

    /// <inheritdoc cref="RowTagHelper.Hint"/>
    public object? Hint { get; set; }

    /// <summary>The field with the wanted state, <c>true</c> or <c>false</c>.</summary>
    public string Name { get; set; } = "";

    public bool On { get; set; }

    public override void Process(TagHelperContext context, TagHelperOutput output)
    {
        Fields[Name] = On ? "false" : "true";
        BecomeForm(output, "card-row");
        output.PreContent.AppendHtml(Label(Title, Hint));
        var state = On ? "true" : "false";
        output.PostContent.AppendHtml(Html($"<button role=\"switch\" aria-checked=\"{state}\" aria-label=\"{Title}\"></button>"));
    }
}

/// <summary><c>&lt;form-row title hint button submit handler&gt;</c>: a row whose button opens a form. Its content are the fields. It is
/// open after its form was refused, and if the address names its id.</summary>
[HtmlTargetElement("form-row")]
public sealed class FormRowTagHelper(IHtmlGenerator generator) : FrameFormTagHelper(generator)
{
    /// <summary>A text, or HTML without links.</summary>
    public object? Title { get; set; }

    /// <summary>The current state: a text, or HTML without links.</summary>
    public object? Hint { get; set; }

    /// <inheritdoc cref="RowTagHelper.State"/>
    public string? State { get; set; }

    /// <summary>The word on the button that opens the form; null for "Change".</summary>
    public string? Button { get; set; }

    /// <summary>The button that sends the form, which names its action; null if the content has its own buttons.</summary>
    public string? Submit { get; set; }

    /// <summary>Decides instead of the request whether the form is open. Forms that share a handler need it.</summary>
    public bool? Open { get; set; }

    private bool WasRefused =>
        View.HttpContext is var http
        && HttpMethods.IsPost(http.Request.Method)
        && string.Equals(http.Request.Query["handler"], Handler, StringComparison.OrdinalIgnoreCase)
        && (http.Response.StatusCode >= StatusCodes.Status400BadRequest || !View.ModelState.IsValid);

    public override void Process(TagHelperContext context, TagHelperOutput output)
    {
        BecomeForm(output, "sheet");
        output.PreElement.AppendHtml(Open ?? WasRefused ? "<details class=\"form-row\" open>" : "<details class=\"form-row\">");
        var label = Label(Title, Hint, string.IsNullOrEmpty(State) ? null : State);
        var button = Html($"<span class=\"button {ButtonStyle}\">{Button ?? T["Change"]}</span>");
        output.PreElement.AppendHtml(Html($"<summary class=\"card-row\">{label}{button}</summary>"));
        if (Submit is not null)
            output.PostContent.AppendHtml(Html($"<p class=\"actions\"><button class=\"{(Danger ? "danger" : "")}\">{Submit}</button></p>"));
        output.PostElement.AppendHtml("</details>");
    }
}
