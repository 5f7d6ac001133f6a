namespace Connect.Node.Moving;

/// <summary>A public site whose sign-ins an import brings. A link is stored under the site's address. So it works with each provider that
/// has this address, whatever its name is and whenever it is set up, and with no other.</summary>
/// <param name="Name">Stands for it in an imported row.</param>
/// <param name="Site">As <see cref="Settings.SignInSettings.Site"/>. It is also the issuer of the site's tokens.</param>
public sealed record OldProvider(string Name, string Title, string Site)
{
    public static readonly OldProvider GitHub = new("github", "GitHub", "https://github.com"),
        Google = new("google", "Google", "https://accounts.google.com");

    public static readonly IReadOnlyList<OldProvider> All = [GitHub, Google];

    public static OldProvider? Named(string? name) => All.FirstOrDefault(provider => provider.Name == name);
}
