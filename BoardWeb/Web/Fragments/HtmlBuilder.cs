using System.Globalization;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Components;

namespace Connect.BoardWeb.Web.Fragments;

/// <summary>Writes the HTML that a page has many times, such as posts and rows, for which a Razor component is too slow. Values in an
/// interpolated string are encoded, except for a <see cref="MarkupString"/>. Attributes need their quotation marks.</summary>
public sealed class HtmlBuilder(int capacity = 256)
{
    private readonly StringBuilder _html = new(capacity);

    /// <param name="html">Has written itself when this runs.</param>
    public HtmlBuilder Add([InterpolatedStringHandlerArgument("")] Handler html) => this;

    /// <summary>Adds an attribute with a space before it, unless the value is null.</summary>
    public HtmlBuilder AddAttribute(string name, string? value) => value is null ? this : Add($" {name}=\"{value}\"");

    /// <summary>The HTML so far. Afterwards the builder is empty.</summary>
    public string Take()
    {
        var html = _html.ToString();
        _html.Clear();
        return html;
    }

    [InterpolatedStringHandler]
    public readonly ref struct Handler
    {
        private readonly StringBuilder _html;

        public Handler(int literalLength, int formattedCount, HtmlBuilder builder) => _html = builder._html;

        public void AppendLiteral(string markup) => _html.Append(markup);

        public void AppendFormatted(MarkupString markup) => _html.Append(markup.Value);

        public void AppendFormatted(string? text) => _html.Append(HtmlEncoder.Default.Encode(text ?? ""));

        public void AppendFormatted(Guid id) => _html.Append(CultureInfo.InvariantCulture, $"{id}");

        public void AppendFormatted(int number) => _html.Append(CultureInfo.InvariantCulture, $"{number}");
    }
}
