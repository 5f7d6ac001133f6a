using System.Buffers;
using System.Buffers.Text;
using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Encodings.Web;
using Microsoft.AspNetCore.Components;

namespace Connect.BoardWeb.Web.Fragments;

/// <summary>Writes the HTML that a page has many times, such as posts and rows, for which a Razor component is too slow. Values in an
/// interpolated string are encoded, except for a <see cref="MarkupString"/>. Attributes need their quotation marks. The text is UTF-8, in
/// borrowed memory.</summary>
/// <param name="capacity">The expected size in bytes.</param>
public sealed class HtmlBuilder(int capacity = 4096) : IBufferWriter<byte>
{
    /// <summary>No id or number is longer.</summary>
    private const int MaxValueBytes = 36;

    private byte[] _bytes = [];
    private int _length;

    /// <summary>Valid until the next change.</summary>
    public ReadOnlyMemory<byte> Written => _bytes.AsMemory(0, _length);

    /// <param name="html">Has written itself when this runs.</param>
    public HtmlBuilder Add([InterpolatedStringHandlerArgument("")] Handler html) => this;

    /// <summary>Adds an attribute with a space before it, unless the value is null.</summary>
    public HtmlBuilder AddAttribute(string name, string? value) => value is null ? this : Add($" {name}=\"{value}\"");

    /// <summary>Adds HTML as it is.</summary>
    public void AddMarkup(ReadOnlySpan<char> html) =>
        Advance(Encoding.UTF8.GetBytes(html, GetSpan(Encoding.UTF8.GetMaxByteCount(html.Length))));

    public void AddAll(HtmlFragment[] fragments)
    {
        foreach (var fragment in fragments)
            this.Write(fragment.Utf8);
    }

    /// <summary>The HTML so far. Afterwards the builder is empty.</summary>
    public string Take()
    {
        var html = Encoding.UTF8.GetString(Written.Span);
        Clear();
        return html;
    }

    /// <inheritdoc cref="Take"/>
    public HtmlFragment TakeFragment()
    {
        var fragment = new HtmlFragment(Written.ToArray());
        Clear();
        return fragment;
    }

    /// <summary>Empties the builder, and gives its memory back.</summary>
    public void Clear()
    {
        ArrayPool<byte>.Shared.Return(_bytes);
        _bytes = [];
        _length = 0;
    }

    public void Advance(int count) => _length += count;

    public Memory<byte> GetMemory(int sizeHint = 0) => WithRoomFor(sizeHint).AsMemory(_length);

    public Span<byte> GetSpan(int sizeHint = 0) => WithRoomFor(sizeHint).AsSpan(_length);

    private byte[] WithRoomFor(int count)
    {
        if (_length + count < _bytes.Length)
            return _bytes;
        var larger = ArrayPool<byte>.Shared.Rent(Math.Max(capacity, _length + count + 1));
        Written.CopyTo(larger);
        ArrayPool<byte>.Shared.Return(_bytes);
        return _bytes = larger;
    }

    [InterpolatedStringHandler]
    public readonly ref struct Handler
    {
        private readonly HtmlBuilder _html;

        public Handler(int literalLength, int formattedCount, HtmlBuilder builder) => _html = builder;

        public void AppendLiteral(string markup) => _html.AddMarkup(markup);

        public void AppendFormatted(MarkupString markup) => _html.AddMarkup(markup.Value);

        public void AppendFormatted(string? text) => _html.AddMarkup(HtmlEncoder.Default.Encode(text ?? ""));

        public void AppendFormatted(Guid id) => _html.Advance(id.TryFormat(_html.GetSpan(MaxValueBytes), out var bytes) ? bytes : 0);

        public void AppendFormatted(int number) =>
            _html.Advance(Utf8Formatter.TryFormat(number, _html.GetSpan(MaxValueBytes), out var bytes) ? bytes : 0);
    }
}
