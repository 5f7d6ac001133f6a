using System.Globalization;

namespace Connect.Node.Decisions;

/// <summary>The values of a kind of decision, and which of them allow more.</summary>
/// <param name="Compare">Gets the value before, the new one, and the time before which ends do not count.</param>
public sealed record Values(Func<string, string, DateTimeOffset, Effect> Compare)
{
    public const string Yes = "1";

    /// <summary>The first character of a value that names something. An id follows.</summary>
    public const char Added = '+',
        Removed = '-';

    /// <summary>Any text. It describes or records something, and changes no right.</summary>
    public static readonly Values Text = Events(_ => Effect.None);

    /// <summary>Each decision ends some access, whatever its value is.</summary>
    public static readonly Values Ending = Events(_ => Effect.Restricts);

    /// <summary>Each decision gives some access.</summary>
    public static readonly Values Opening = Events(_ => Effect.Grants);

    /// <summary><see cref="Yes"/> forbids something.</summary>
    public static readonly Values Prohibition = Ranked(value => value == Yes ? 0 : 1, Yes);

    /// <summary>Every value except the empty one forbids the same.</summary>
    public static readonly Values AnyProhibits = Ranked(value => value.Length > 0 ? 0 : 1, Yes);

    /// <summary><see cref="Yes"/> allows something.</summary>
    public static readonly Values Permission = Ranked(value => value == Yes ? 1 : 0, "");

    /// <summary>The end of a prohibition as a round-trip time; empty if it was lifted.</summary>
    public static readonly Values Until = new((before, value, now) => OfGain(EndOf(before, now).CompareTo(EndOf(value, now))))
    {
        Strictest = $"{DateTimeOffset.MaxValue:O}",
    };

    /// <summary><see cref="Added"/> or <see cref="Removed"/>, and the id of an account or group.</summary>
    public static readonly Values Naming = Ranked(value => value.StartsWith(Added) ? 1 : 0, "") with
    {
        Initial = value => Removed + value.TrimStart(Added, Removed),
    };

    /// <summary>Each value can allow something that another one does not.</summary>
    public static readonly Values Unordered = new((before, value, _) => before == value ? Effect.None : Effect.Both);

    /// <summary>Something that people must do; empty for nothing.</summary>
    public static readonly Values Requirement = new(
        (before, value, _) =>
            (before, value) switch
            {
                _ when before == value => Effect.None,
                ("", _) => Effect.Restricts,
                (_, "") => Effect.Grants,
                _ => Effect.Both,
            }
    );

    /// <summary>The value without any decision. It gets another value of the same property.</summary>
    public Func<string, string> Initial { get; init; } = _ => "";

    /// <summary>The value that allows least; null if there is none.</summary>
    public string? Strictest { get; init; }

    /// <summary>The latest value says what is allowed, so deciding an earlier one again takes a grant back.</summary>
    public bool IsState { get; private init; } = true;

    /// <summary>What a stored value means if people decide it about themselves.</summary>
    public Func<string, string> IfOwn { get; init; } = value => value;

    /// <summary>Decisions that count on their own, whatever came before.</summary>
    public static Values Events(Func<string, Effect> effect) => new((_, value, _) => effect(value)) { IsState = false };

    /// <param name="rank">A higher number allows more.</param>
    public static Values Ranked(Func<string, long> rank, string strictest) =>
        new((before, value, _) => OfGain(rank(value).CompareTo(rank(before)))) { Strictest = strictest };

    /// <param name="initial">What a missing or empty value means.</param>
    /// <param name="ascending">Each allows more than the previous one. An unknown value counts as the first.</param>
    public static Values OneOf(string initial, params string[] ascending) =>
        Ranked(value => Math.Max(0, Array.IndexOf(ascending, value.Length == 0 ? initial : value)), ascending[0]) with
        {
            Initial = _ => initial,
        };

    /// <summary>The id in a value of <see cref="Naming"/>; null if the value is invalid.</summary>
    public static Guid? IdIn(string value) => value.Length > 0 && Guid.TryParse(value.AsSpan(1), out var id) ? id : null;

    /// <summary>The time in a value of <see cref="Until"/>; null if there is none.</summary>
    public static DateTimeOffset? TimeIn(string value) =>
        DateTimeOffset.TryParse(value, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out var time) ? time : null;

    /// <param name="before">Null if nothing was decided.</param>
    /// <param name="now">A prohibition that has ended by then is none. By default, all count.</param>
    public Effect EffectOf(string? before, string value, DateTimeOffset now = default) => Compare(before ?? Initial(value), value, now);

    internal static Effect OfGain(int gain) =>
        gain switch
        {
            > 0 => Effect.Grants,
            < 0 => Effect.Restricts,
            _ => Effect.None,
        };

    private static DateTimeOffset EndOf(string value, DateTimeOffset now) => TimeIn(value) is { } end && end > now ? end : now;
}
