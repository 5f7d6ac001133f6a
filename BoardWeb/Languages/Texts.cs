global using static Connect.BoardWeb.Languages.Texts;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Components;
using Microsoft.AspNetCore.Html;

namespace Connect.BoardWeb.Languages;

/// <summary>
/// All texts of the board in the language of the current request: <c>T["SignIn"]</c>. The texts are in <c>Texts.resx</c> (English) and
/// <c>Texts.de.resx</c>, and a board can change them (<see cref="Wording"/>). The API, the log and background work use unchanged English.
/// </summary>
[SuppressMessage("Performance", "CA1822", Justification = "Callers write T.Count as they write T[...], and an indexer cannot be static.")]
public sealed class Texts
{
    private Texts() { }

    public static Texts T { get; } = new();

    /// <summary>The text of a key, or the key itself if it does not exist.</summary>
    public string this[string key] => Language.InUse.TextOf(key);

    /// <summary>The text of a key with values for <c>{0}</c>, <c>{1}</c>. Numbers are formatted for the language.</summary>
    public string this[string key, params object?[] values] => Filled(this[key], values);

    /// <summary>A number of things, with the number as <c>{0}</c>. The resources have <c>key.One</c> and <c>key.Many</c>, and other
    /// languages have their own forms.</summary>
    public string Count(string key, int number) => Filled(FormOf(key, number), [number]);

    /// <summary>As <see cref="Count(string, int)"/>, with a value for <c>{1}</c>.</summary>
    public string Count(string key, int number, object? value) => Filled(FormOf(key, number), [number, value]);

    /// <summary>A counted text for the function <c>counted</c> of the scripts: lines with <see cref="PluralRule.Digits"/> and each form.
    /// </summary>
    public string Forms(string key)
    {
        var text = Language.InUse.CountedOf(key);
        return string.Join('\n', text.Forms.Prepend(text.Rule.Digits));
    }

    /// <summary>A text with HTML markup, for example a link in a sentence. Values are encoded, unless they are HTML already.</summary>
    public IHtmlContent Html(string key, params object?[] values) => HtmlOf(this[key], values);

    /// <summary>As <see cref="Html"/>, for a Razor component.</summary>
    public MarkupString Markup(string key, params object?[] values) => MarkupOf(this[key], values);

    /// <summary>The same for one text, which each post needs several times.</summary>
    public MarkupString Markup(string key, string? value)
    {
        var html = HtmlEncoder.Default.Encode(IsRightToLeft(value) ? Isolate(value) : value ?? "");
        return new(string.Format(CultureInfo.InvariantCulture, Language.InUse.AsHtml(this[key]), html));
    }

    /// <summary>A counted text with markup, for a Razor component.</summary>
    /// <param name="shown">The number as readers see it.</param>
    public MarkupString CountMarkup(string key, int number, string shown) => MarkupOf(FormOf(key, number), [shown]);

    private static string FormOf(string key, int number) => Language.InUse.CountedOf(key).For(number);

    private static string Filled(string text, object?[] values) => string.Format(CultureInfo.CurrentCulture, text, Isolated(values));

    private static HtmlFormattableString HtmlOf(string text, object?[] values) =>
        new(CultureInfo.CurrentCulture, Language.InUse.AsHtml(text), Isolated(values));

    private static MarkupString MarkupOf(string text, object?[] values)
    {
        using var html = new StringWriter(CultureInfo.InvariantCulture);
        HtmlOf(text, values).WriteTo(html, HtmlEncoder.Default);
        return new(html.ToString());
    }

    /// <summary>
    /// Names and titles in Hebrew, Arabic and other scripts from right to left would change the order of the words around them. So they are
    /// put between the characters for an isolate.
    /// </summary>
    private static object?[] Isolated(object?[] values) =>
        Array.Exists(values, IsRightToLeft) ? [.. values.Select(v => IsRightToLeft(v) ? Isolate(v) : v)] : values;

    private static string Isolate(object? value) => $"\u2068{value}\u2069";

    private static bool IsRightToLeft(object? value) => value is string text && TextDirection.CanBeRightToLeft(text);

    /// <summary>The text of a key in a given language.</summary>
    internal static string In(Wording language, string key) => language.TextOf(key);
}
