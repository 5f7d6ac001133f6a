namespace Connect.BoardWeb.Tests.Histories.Acting.Rules;

/// <summary>A person, or a kind of people.</summary>
/// <param name="Keys">All under which an <see cref="Audience"/> can name them: their account, groups and conversations.</param>
internal sealed record Reader(string Name, HashSet<string> Keys)
{
    public const string Members = "members",
        Staff = "staff",
        Joiners = "joiners";

    public static Reader Guest { get; } = new("a guest", []);

    public static Reader Member { get; } = new("any member", [Members]);

    public static Reader Joiner { get; } = new("anybody who joins an open group", [Members, Joiners]);
}

/// <summary>The people who are in each of some lists. It names groups and not their members, so admitting somebody does not change
/// it.</summary>
internal sealed class Audience(params string[][] lists)
{
    private readonly string[][] _lists = lists;

    public static Audience Everybody { get; } = new();

    public static Audience Nobody { get; } =
        new([
            [],
        ]);

    public static Audience Members { get; } = new([Reader.Members]);

    public static Audience Staff { get; } = new([Reader.Staff]);

    /// <summary>Audiences with the same key are equal.</summary>
    public string Key => field ??= string.Concat(_lists.Select(list => $"({string.Join(' ', list)})"));

    /// <param name="named">Those whom <c>people</c> and <c>group</c> stand for.</param>
    public static Audience Of(string name, params IEnumerable<string> named) =>
        name switch
        {
            "" or "everybody" => Everybody,
            "members" => Members,
            "people" or "group" => new([
                [Reader.Staff, .. named],
            ]),
            _ => Staff,
        };

    public Audience Within(Audience other) => other == Everybody ? this : new([.. _lists, .. other._lists]);

    public bool Includes(Reader reader) => Array.TrueForAll(_lists, reader.Keys.Overlaps);
}
