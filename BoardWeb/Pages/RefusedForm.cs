using System.Net;
using System.Text.Encodings.Web;
using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Components.Endpoints;
using Microsoft.AspNetCore.Html;
using Microsoft.AspNetCore.Http.Features;
using Microsoft.AspNetCore.Mvc.Rendering;

namespace Connect.BoardWeb.Pages;

/// <summary>Names fields of forms into which people type their own words. A refusal shows these again. It is a list, so that it never shows
/// a password, a code or the trap for robots.</summary>
public sealed record TypedFields(params string[] Names)
{
    public static TypedFields OfCore { get; } =
        new([
            .. "Title Subject Name Slug Label Address From To Into People Owners Assignee Tags".Split(' '),
            .. "Body Text Line Message Description About Note Reason Welcome Rules Contact".Split(' '),
            .. "Css Word Entries Addresses SignUpQuestion SignUpAnswers".Split(' '),
        ]);
}

/// <summary>Why a form was refused, and what was typed into it. A page shows both in its form. If it does not, because the form is gone or
/// has no place for the error, the layout shows them above the page.</summary>
/// <param name="Reasons">Can be empty.</param>
/// <param name="Typed">The fields that are not empty.</param>
public sealed partial record RefusedForm(IReadOnlyList<string> Reasons, IReadOnlyList<(string Field, string Text)> Typed)
{
    /// <summary>The field with the text of a post.</summary>
    public const string Body = "Body";

    /// <summary>All reasons as one text; null if there are none.</summary>
    public string? Reason => Reasons.Count == 0 ? null : string.Join(' ', Reasons);

    /// <summary>Null unless the page answers a form with an error.</summary>
    public static RefusedForm? Of(ViewContext view)
    {
        var http = view.HttpContext;
        if (!HttpMethods.IsPost(http.Request.Method) || http.Response.StatusCode < StatusCodes.Status400BadRequest)
            return null;
        // An earlier error of a field is from the framework, and less helpful.
        var reasons = view.ModelState.Values.Select(field => field.Errors.LastOrDefault()?.ErrorMessage ?? "");
        return Of(http, [.. reasons.Where(reason => reason.Length > 0).Distinct()]);
    }

    /// <summary>It has no typed fields if the form has not been read.</summary>
    public static RefusedForm Of(HttpContext http, IReadOnlyList<string> reasons)
    {
        var form = http.Features.Get<IFormFeature>()?.Form ?? FormCollection.Empty;
        var typed =
            from name in http.RequestServices.GetServices<TypedFields>().Prepend(TypedFields.OfCore).SelectMany(fields => fields.Names)
            let text = form[name].FirstOrDefault()
            // Some forms use these names for a switch or a choice.
            where !string.IsNullOrWhiteSpace(text) && text is not ("true" or "false") && !Guid.TryParse(text, out _)
            select (name, text);
        return new(reasons, [.. typed]);
    }

    /// <summary>The reasons with the typed fields that a page lacks; null if it has all reasons and all fields.</summary>
    public async Task<RefusedForm?> MissingInAsync(IHtmlContent page, HttpContext http)
    {
        await using var writer = new StringWriter();
        // The components of a page can only be written by their dispatcher.
        var components = http.RequestServices.GetRequiredService<IComponentPrerenderer>();
        await components.Dispatcher.InvokeAsync(() => page.WriteTo(writer, HtmlEncoder.Default));
        var html = writer.ToString();
        var values = Value().Matches(html).Select(found => Comparable(WebUtility.HtmlDecode(found.Groups["text"].Value))).ToHashSet();
        // A page can add links to the text of a post, or the edits of others.
        var lost = Typed.Where(typed => !values.Contains(Comparable(typed.Text)) && !(typed.Field == Body && FilledBody().IsMatch(html)));
        var (missing, words) = (this with { Typed = [.. lost] }, WebUtility.HtmlDecode(html));
        return missing.Typed.Count == 0 && Reasons.All(reason => words.Contains(reason, StringComparison.Ordinal)) ? null : missing;
    }

    private static string Comparable(string text) => text.ReplaceLineEndings("\n").Trim();

    [GeneratedRegex(""" value="(?<text>[^"]*)"|<(?:textarea|pre)\b[^>]*>(?<text>[^<]*)""")]
    private static partial Regex Value();

    [GeneratedRegex($"""<textarea\b[^>]* name="{Body}"[^>]*>\s*[^<\s]""")]
    private static partial Regex FilledBody();
}
