namespace Connect.BoardWeb.Pages.Frame;

/// <summary>What a page asks before it carries out a form. Its button sends the same form again, without files.</summary>
/// <param name="Effect">What will happen.</param>
/// <param name="Button">Names the action.</param>
public sealed record Question(string Title, string Effect, string Button)
{
    /// <summary>The field with which a form confirms an ordinary question.</summary>
    public const string Confirmed = "Confirmed";

    /// <summary>The field with which a form names the version of what it destroys.</summary>
    public const string Shown = "Shown";

    /// <summary>The id of the form.</summary>
    public string Id { get; private init; } = "confirm";

    /// <summary>The field that the button sends.</summary>
    public string Field { get; private init; } = Confirmed;

    public string? Hint { get; init; }

    /// <summary>The version of what the question describes; null if that cannot be replaced by something else.</summary>
    public string? Version { get; init; }

    public static Question OfMoreReaders(string effect) =>
        new(T["MoreReadersTitle"], effect, T["MoreReadersAllow"])
        {
            Id = "more-readers",
            Field = "AllowMoreReaders",
            Hint = T["MoreReadersAsk"],
        };
}
