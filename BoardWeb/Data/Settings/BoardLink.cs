using System.Text.RegularExpressions;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Data.Settings;

/// <summary>A link in the header or the footer. Each is a property of the board.</summary>
/// <param name="Position">Links are sorted by it.</param>
public sealed partial record BoardLink(bool IsInHeader, int Position, string Address, string Text)
{
    public const string Prefix = AppearanceKinds.OfLinks;

    /// <summary>Together they fit into the value of a decision.</summary>
    public const int MaxAddress = 340,
        MaxText = 40,
        MaxPosition = 999;

    private const string Header = "header",
        Footer = "footer";

    public string Property => Appearance.PropertyOf(Prefix, $"{IsInHeader} {Address}");

    public string Value => $"{(IsInHeader ? Header : Footer)} {Position} {Address} {Text}";

    /// <summary>True for web pages, email addresses and pages of this board.</summary>
    public static bool Allows(string address) => Allowed().IsMatch(address);

    /// <summary>Null unless the decision sets a valid link.</summary>
    public static BoardLink? Of(Decision decision) =>
        decision.Value.Split(' ', 4) is [(Header or Footer) and var place, var number, var address, { Length: > 0 } text]
        && int.TryParse(number, out var position)
        && Allows(address)
        && new BoardLink(place == Header, position, address, text) is var link
        && link.Property == decision.Property
            ? link
            : null;

    [GeneratedRegex(@"\A(?:https?://|mailto:|/(?![/\\]))[^\s\p{Cc}]*\z", RegexOptions.IgnoreCase | RegexOptions.CultureInvariant)]
    private static partial Regex Allowed();
}
