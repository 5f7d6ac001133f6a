using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Connect.BoardWeb.Web.Fragments;

/// <summary>The gaps of the frame that is being rendered. It is a feature of the request for that time.</summary>
public sealed class GapList
{
    /// <summary>The digits of the number at the end of a placeholder.</summary>
    private const int Digits = 4;

    /// <summary>It is random and never sent, so no text of a user contains it. No encoder changes it.</summary>
    private static readonly string Prefix = RandomNumberGenerator.GetHexString(32);

    private static readonly byte[] PrefixBytes = Encoding.ASCII.GetBytes(Prefix);

    private readonly List<Action<PageWriter>> _gaps = [];

    /// <returns>The placeholder, which a view can write any number of times.</returns>
    public string Add(Action<PageWriter> gap)
    {
        _gaps.Add(gap);
        return Prefix + (_gaps.Count - 1).ToString($"D{Digits}", CultureInfo.InvariantCulture);
    }

    /// <summary>The first placeholder with its gap; the end of the text without a gap if there is none.</summary>
    public (int Start, int Length, Action<PageWriter>? Gap) FirstIn(ReadOnlySpan<byte> html) =>
        html.IndexOf(PrefixBytes) is >= 0 and var at
            ? (at, Prefix.Length + Digits, _gaps[int.Parse(html.Slice(at + Prefix.Length, Digits), CultureInfo.InvariantCulture)])
            : (html.Length, 0, null);
}
