using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Connect.BoardWeb.Web.Fragments;

/// <summary>The placeholders of the frame that is being rendered. It is a feature of the request for that time.</summary>
public sealed class PlaceholderList
{
    /// <summary>The digits of the number at the end of a marker.</summary>
    private const int Digits = 4;

    /// <summary>It is random and never sent, so no text of a user contains it. No encoder changes it.</summary>
    private static readonly string Prefix = RandomNumberGenerator.GetHexString(32);

    private static readonly byte[] PrefixBytes = Encoding.ASCII.GetBytes(Prefix);

    private readonly List<Action<PageWriter>> _placeholders = [];

    /// <returns>The marker, which a view can write any number of times.</returns>
    public string Add(Action<PageWriter> placeholder)
    {
        _placeholders.Add(placeholder);
        return Prefix + (_placeholders.Count - 1).ToString($"D{Digits}", CultureInfo.InvariantCulture);
    }

    /// <summary>The first marker with its placeholder; the end of the text without a placeholder if there is none.</summary>
    public (int Start, int Length, Action<PageWriter>? Placeholder) FirstIn(ReadOnlySpan<byte> html) =>
        html.IndexOf(PrefixBytes) is >= 0 and var at
            ? (at, Prefix.Length + Digits, _placeholders[int.Parse(html.Slice(at + Prefix.Length, Digits), CultureInfo.InvariantCulture)])
            : (html.Length, 0, null);
}
