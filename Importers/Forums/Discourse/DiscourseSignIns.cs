using Connect.Importers.Dumps;
using Connect.Node.Moving;

namespace Connect.Importers.Forums.Discourse;

/// <summary>The accounts at GitHub and Google with which the people of a Discourse site signed in.</summary>
internal sealed class DiscourseSignIns
{
    private const string Associated = "user_associated_accounts";

    private static readonly Source[] Sources =
    [
        new(OldProvider.GitHub, "github", "github_user_infos", "github_user_id"),
        new(OldProvider.Google, "google_oauth2", "google_user_infos", "google_user_id"),
    ];

    private readonly DiscourseSite _site;
    private readonly ILookup<string, OldSignIn> _byUser;

    public DiscourseSignIns(DiscourseSite site)
    {
        _site = site;
        // A setting that the backup lacks came from the environment, or the site would have no such accounts.
        var offered = Sources.Where(source => !site.HasSingleSignOn && !site.IsOff($"enable_{source.Name}_logins"));
        _byUser = (
            from source in offered
            from link in LinksOf(source).DistinctBy(link => link.User)
            where link.Subject.Length > 0
            select (link.User, SignIn: new OldSignIn(source.Provider, link.Subject))
        ).ToLookup(link => link.User, link => link.SignIn);
    }

    public static IEnumerable<string> Tables => Sources.Select(source => source.EarlierTable).Append(Associated);

    public IReadOnlyList<OldSignIn> Of(string user) => [.. _byUser[user]];

    /// <param name="imported">The number of sign-ins that the people have.</param>
    public IEnumerable<OldRest> Rest(long imported)
    {
        var others = _site.Rows(Associated).Count(row => !Array.Exists(Sources, source => source.Name == row.Key("provider_name")));
        var unusable = Sources.Sum(source => LinksOf(source).Count) - imported;
        return
        [
            new(OldKind.SignIn, others, "by other sites than GitHub and Google"),
            new(OldKind.SignIn, unusable, "switched off, or of no account that could sign in"),
        ];
    }

    /// <summary>The earlier table stayed for a time after its rows were copied, and was not changed any more.</summary>
    private List<(string User, string Subject)> LinksOf(Source source)
    {
        var present = _site.Query(Associated, $"SELECT user_id, provider_uid FROM {Associated} WHERE provider_name = $1", source.Name);
        return Links(present, "provider_uid") is [_, ..] links ? links : Links(_site.Rows(source.EarlierTable), source.EarlierColumn);

        static List<(string User, string Subject)> Links(IEnumerable<DumpRow> rows, string column) =>
            [.. rows.Select(row => (row.Key("user_id"), row.Key(column)))];
    }

    /// <param name="Name">That of the provider in Discourse.</param>
    /// <param name="EarlierTable">Where versions before 2.7 kept its ids.</param>
    private sealed record Source(OldProvider Provider, string Name, string EarlierTable, string EarlierColumn);
}
