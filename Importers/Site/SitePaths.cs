using System.Text;
using Connect.Node.Files;

namespace Connect.Importers.Site;

/// <summary>Decides where in the folder of a static site an address of the board is stored. A path is relative and not escaped.</summary>
internal static class SitePaths
{
    public const string Index = "index.html";

    /// <summary>The longest name that file systems take, in bytes.</summary>
    private const int MaxNameBytes = 255;

    /// <summary>So many characters of an uploaded name fit into that with any ending.</summary>
    private const int MaxStem = 70;

    /// <summary>What the board itself makes, by its media type.</summary>
    private static readonly Dictionary<string, string> OwnEndings = new()
    {
        ["text/css"] = "css",
        ["text/javascript"] = "js",
        ["font/woff2"] = "woff2",
        ["image/svg+xml"] = "svg",
    };

    /// <summary>True if the path stays in the folder, and names nothing hidden, such as <c>.git</c> or <c>.htaccess</c>.</summary>
    public static bool IsSafe(string path) => Array.TrueForAll(path.Split('/'), IsSafeName);

    /// <summary>Null if no folder can have this address.</summary>
    public static string? OfPage(string address) => Join([.. NamesIn(address), Index]);

    /// <summary>
    /// A server chooses the type of a file by its endings, and browsers guess if it knows none. So an upload gets exactly one ending,
    /// which follows from its content and never runs a script.
    /// </summary>
    /// <param name="type">Its media type on the board, without parameters.</param>
    public static string OfUpload(Guid id, string name, string? type)
    {
        var kind = FileKind.Named(type ?? "") ?? FileKind.Other;
        var ending = Path.GetExtension(name).TrimStart('.');
        if (kind == FileKind.OtherText || !kind.Endings.Contains(ending))
            ending = kind.Endings[0];
        var stem = (name.EndsWith($".{ending}", StringComparison.Ordinal) ? name[..^(ending.Length + 1)] : name).Replace('.', '_');
        // The end tells the sizes of a picture apart.
        return $"f/{id}/{FileRules.Name($"{stem[Math.Max(0, stem.Length - MaxStem)..]}.{ending}", kind)}";
    }

    /// <summary>For a stylesheet, a font, a script or a picture that the board makes. Null for other types.</summary>
    /// <inheritdoc cref="OfUpload" path="/param"/>
    public static string? OfAsset(string address, string? type)
    {
        var ending = FileKind.Named(type ?? "") is { IsPicture: true } kind ? kind.Endings[0] : OwnEndings.GetValueOrDefault(type ?? "");
        if (ending is null || Join(NamesIn(address)) is not { } path)
            return null;
        return path.EndsWith($".{ending}", StringComparison.Ordinal) ? path : $"{path}.{ending}";
    }

    /// <summary>The path as in a link.</summary>
    public static string Escaped(string path) => string.Join('/', path.Split('/').Select(name => Uri.EscapeDataString(name)));

    /// <summary>Leads from a file to the top of the site. Links are relative, so the site works in any folder of a server.</summary>
    public static string RootFrom(string path) => string.Concat(Enumerable.Repeat("../", path.Count(c => c == '/')));

    private static string[] NamesIn(string address) =>
        Array.ConvertAll(address.Split('/', StringSplitOptions.RemoveEmptyEntries), name => Uri.UnescapeDataString(name));

    private static string? Join(string[] names) => Array.TrueForAll(names, IsSafeName) ? string.Join('/', names) : null;

    private static bool IsSafeName(string name) =>
        name is [not '.', ..] && Encoding.UTF8.GetByteCount(name) <= MaxNameBytes && !name.Any(c => c is '/' or '\\' || char.IsControl(c));
}
