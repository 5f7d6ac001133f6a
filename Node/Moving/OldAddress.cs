using System.Buffers.Binary;
using System.Globalization;
using System.Security.Cryptography;
using System.Text;

namespace Connect.Node.Moving;

/// <summary>What a key of another forum names. The names are stored in lower case, so they must not change.</summary>
public enum OldPlace
{
    /// <summary>The front page. Its key is empty.</summary>
    Home,
    Person,
    PersonName,
    Group,
    Channel,
    ChannelSlug,
    Topic,
    Post,

    /// <summary>A further post that a long one has become.</summary>
    PostPart,
    File,
    Tag,

    /// <summary>An address that the forum itself led to a topic or post.</summary>
    Path,
}

/// <summary>What an address of another forum names (docs/use/moving-day.md).</summary>
/// <param name="Number">With a topic: the number of one of its posts, from 1; otherwise 0.</param>
public sealed record OldAddress(OldPlace Kind, string Key, int Number = 0)
{
    /// <summary>Numbers with up to this many digits are below <see cref="Hashed"/>.</summary>
    internal const int MaxDigits = 18;

    /// <summary>The bit that tells a stored hash from a stored number.</summary>
    private const long Hashed = 1L << 62;

    /// <summary>What an address can mean, the most likely first. It never throws.</summary>
    /// <param name="program"><c>phpbb</c>, <c>flarum</c>, <c>discourse</c> or <c>nodebb</c>.</param>
    /// <param name="pathAndQuery">Relative to the folder of the forum, escaped as in a link. It can have a fragment.</param>
    public static IReadOnlyList<OldAddress> Parse(string program, string pathAndQuery)
    {
        var url = new OldUrl(pathAndQuery);
        var found = program switch
        {
            _ when url.Segments is [] => [new(OldPlace.Home, "")],
            "phpbb" => OldRoutes.Phpbb(url),
            "flarum" => OldRoutes.Flarum(url),
            "discourse" => OldRoutes.Discourse(url),
            "nodebb" => OldRoutes.NodeBb(url),
            _ => [],
        };
        return
        [
            .. found
                .Concat([new(OldPlace.Path, url.PathAndQuery), new(OldPlace.Path, url.Path)])
                .OfType<OldAddress>()
                .Select(address => address with { Key = Fold(address.Kind, address.Key) })
                .Where(address => address.Key.Length > 0 || address.Kind == OldPlace.Home)
                .Distinct(),
        ];
    }

    /// <summary>The spelling in which names, slugs and paths are compared. Other keys do not change.</summary>
    public static string Fold(OldPlace kind, string key) =>
        kind switch
        {
            OldPlace.PersonName or OldPlace.ChannelSlug => Uri.UnescapeDataString(key).ToLowerInvariant(),
            OldPlace.Path => Uri.UnescapeDataString(key).Trim('/').ToLowerInvariant(),
            _ => key,
        };

    /// <summary>The name of a kind in rows.</summary>
    public static string NameOf(OldPlace kind) => kind.ToString().ToLowerInvariant();

    /// <summary>A key as the board stores it. Only plain ids stay readable, so no row keeps a name or a title.</summary>
    /// <param name="salt">The id of the forum; or a secret, if no address has the key.</param>
    public static long Stored(OldPlace kind, string key, string salt) =>
        kind is not (OldPlace.PersonName or OldPlace.ChannelSlug or OldPlace.Path)
        && key is "0" or [>= '1' and <= '9', ..] and { Length: <= MaxDigits }
        && long.TryParse(key, NumberStyles.None, CultureInfo.InvariantCulture, out var number)
            ? number
            : (BinaryPrimitives.ReadInt64BigEndian(SHA256.HashData(Encoding.UTF8.GetBytes($"{salt}\n{key}"))) & (Hashed - 1)) | Hashed;
}
