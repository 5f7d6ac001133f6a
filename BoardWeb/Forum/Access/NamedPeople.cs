using System.Security.Cryptography;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>
/// How the people of <see cref="Audience.People"/> are stored. Each person is a property of the channel. So changes about different people
/// on two sides of a partition all count, and exports and the moderation log contain them like other decisions. A group is stored like a
/// person.
/// </summary>
public static class NamedPeople
{
    /// <summary>The maximum number of people that can be entered for a channel. Each name needs a query. Groups have no limit.</summary>
    public const int Max = BoardLimits.MaxNamedPeople;

    /// <summary>The beginnings of the properties: of those who can read, start topics, reply, and moderate.</summary>
    public const string Prefix = ChannelKinds.OfReaders,
        OfOpeners = ChannelKinds.OfOpeners,
        OfWriters = ChannelKinds.OfWriters,
        OfModerators = ChannelKinds.OfModerators;

    /// <summary>The first character of a value. The id of the account follows.</summary>
    public const char Added = '+',
        Removed = '-';

    /// <summary>A property has at most 20 letters, which is too short for an id. These letters hold 61 bits of its hash.</summary>
    private const int HashLetters = 13;

    public static bool IsProperty(string property, string prefix = Prefix) => property.StartsWith(prefix, StringComparison.Ordinal);

    public static string PropertyOf(Guid account) => Change(account, Added, Prefix).Item1;

    /// <summary>The accounts that these latest values name. Invalid values name nobody.</summary>
    public static IReadOnlySet<Guid> Of(IEnumerable<string> values) =>
        values.Where(v => v.StartsWith(Added)).Select(AccountOf).OfType<Guid>().ToHashSet();

    /// <summary>The account that a value adds or removes; null if the value is invalid.</summary>
    public static Guid? AccountOf(string value) => value.Length > 0 && Guid.TryParse(value.AsSpan(1), out var account) ? account : null;

    /// <summary>The decisions that turn one list of people into another.</summary>
    public static IEnumerable<(string Property, string Value)> Changes(
        IReadOnlyCollection<Guid> before,
        IReadOnlyCollection<Guid> after,
        string prefix = Prefix
    ) => after.Except(before).Select(a => Change(a, Added, prefix)).Concat(before.Except(after).Select(a => Change(a, Removed, prefix)));

    private static (string, string) Change(Guid account, char sign, string prefix)
    {
        var letters = SHA256.HashData(Ids.Bytes(account)).Take(HashLetters).Select(b => (char)('a' + b % 26));
        return (prefix + string.Concat(letters), sign + DecisionProperty.IdText(account));
    }
}
