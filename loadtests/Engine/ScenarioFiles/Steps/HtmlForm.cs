using AngleSharp.Html.Dom;

namespace Connect.LoadTests.ScenarioFiles.Steps;

/// <summary>Sends a form of a page as a browser does: with its address, method, hidden fields and preset values.</summary>
internal static class HtmlForm
{
    /// <param name="typed">They replace the fields with their names.</param>
    /// <exception cref="StepException">The page has no such form.</exception>
    public static Request Submit(Answer? page, string selector, IReadOnlyList<KeyValuePair<string, string>> typed, long line)
    {
        if (page?.Html.QuerySelector(selector)?.Closest("form") is not IHtmlFormElement form)
            throw new StepException(line, "the page before it has no such form");
        var names = typed.Select(field => field.Key).ToHashSet(StringComparer.OrdinalIgnoreCase);
        KeyValuePair<string, string>[] fields =
        [
            .. form.Elements.SelectMany(FieldsOf).Where(field => !names.Contains(field.Key)),
            .. typed,
        ];
        var address = Request.Resolve(page.Address, form.GetAttribute("action") ?? "", line);
        if (form.Method.Equals("post", StringComparison.OrdinalIgnoreCase))
            return new Request(HttpMethod.Post, address).WithForm(fields, multipart: form.Enctype == "multipart/form-data");
        var query = string.Join('&', fields.Select(field => $"{Uri.EscapeDataString(field.Key)}={Uri.EscapeDataString(field.Value)}"));
        return new(HttpMethod.Get, Request.Resolve(address, "?" + query, line));
    }

    private static IEnumerable<KeyValuePair<string, string>> FieldsOf(IHtmlElement element) =>
        element.GetAttribute("name") is { Length: > 0 } name && !element.HasAttribute("disabled")
            ? ValuesOf(element).Select(value => KeyValuePair.Create(name, value))
            : [];

    private static IEnumerable<string> ValuesOf(IHtmlElement element) =>
        element switch
        {
            IHtmlInputElement { Type: "submit" or "button" or "reset" or "image" or "file" } => [],
            IHtmlInputElement { Type: "checkbox" or "radio" } box => box.IsChecked ? [box.GetAttribute("value") ?? "on"] : [],
            IHtmlInputElement input => [input.Value],
            IHtmlTextAreaElement text => [text.Value],
            IHtmlSelectElement { IsMultiple: true } list => list.Options.Where(option => option.IsSelected).Select(option => option.Value),
            IHtmlSelectElement list => list.Options.OrderByDescending(option => option.IsSelected).Take(1).Select(option => option.Value),
            _ => [],
        };
}
