using System.Text.Json;

namespace Connect.Node.Settings;

/// <summary>The sign-in providers of a node that share links without <see cref="SignInSettings.SeparateLinks"/>, as they did up to
/// 0.1.3173. The daemon notes them once, at the upgrade, so a provider that is added later is not among them.</summary>
/// <param name="Until">The time of that start. Later links are not shared.</param>
/// <param name="Sites">Each <see cref="SignInSettings.Site"/>, which a new name does not change.</param>
public sealed record EarlierProviders(DateTimeOffset Until, string[] Sites)
{
    public const string FileName = "earlier-providers.json";

    /// <summary>The providers that the node has now.</summary>
    public static EarlierProviders Of(NodeSettings node) =>
        new(node.Clock.GetUtcNow(), [.. node.Web.SignIn.Where(entry => entry.SeparateLinks is null).Select(entry => entry.Site())]);

    /// <summary>What the daemon has noted; null if it has not, or the file cannot be read.</summary>
    public static EarlierProviders? Read(NodeSettings node)
    {
        try
        {
            var text = File.ReadAllText(Path.Combine(node.Resolve(node.StateFolder), FileName));
            return JsonSerializer.Deserialize<EarlierProviders>(text, JsonSerializerOptions.Web);
        }
        catch (Exception e) when (e is IOException or UnauthorizedAccessException or JsonException)
        {
            return null;
        }
    }

    /// <summary>Whether a provider signs in with a link of that time which was made under another name.</summary>
    public bool Shares(SignInSettings entry, DateTimeOffset linked) => linked <= Until && Sites.Contains(entry.Site());
}
