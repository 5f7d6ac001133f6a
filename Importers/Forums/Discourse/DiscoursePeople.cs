using System.Globalization;
using System.Text.RegularExpressions;
using Connect.Importers.Dumps;
using Connect.Importers.Markup;
using Connect.Node.Security;

namespace Connect.Importers.Forums.Discourse;

/// <summary>The accounts and groups of a Discourse site.</summary>
internal sealed partial class DiscoursePeople
{
    /// <summary>The rounds of all hashes from the time when Discourse did not store their number.</summary>
    private const int EarlyIterations = 64_000;

    /// <summary>Discourse stores "forever" as a thousand years.</summary>
    private const int EndlessYear = 2500;

    /// <summary>The ids below this one belong to the groups that Discourse keeps itself: staff and trust levels.</summary>
    private const int FirstOwnGroup = 15;

    private const int SuspendAction = 10;

    /// <summary>The default of the setting <c>bounce_score_threshold</c>.</summary>
    private const int MaxBounceScore = 4;

    /// <summary>The value of <c>email_level</c> and <c>email_messages_level</c> that stands for no emails.</summary>
    private const int Never = 2;

    private readonly DiscourseSite _site;
    private readonly DiscourseSignIns _signIns;
    private readonly HashSet<string> _bouncing;
    private readonly DiscourseUploads _uploads;
    private readonly HashSet<string> _known = [];
    private readonly List<string> _administrators = [];
    private readonly Func<string, IEnumerable<DumpRow>> _mails,
        _passwords,
        _profiles,
        _options,
        _masks,
        _history,
        _members;

    public DiscoursePeople(DiscourseSite site, DiscourseUploads uploads)
    {
        (_site, _uploads) = (site, uploads);
        _signIns = new(site);
        var maxScore = int.TryParse(site.Setting("bounce_score_threshold"), out var score) ? score : MaxBounceScore;
        _bouncing = [.. site.Rows("user_stats").Where(row => row.Number("bounce_score") >= maxScore).Select(row => row.Key("user_id"))];
        _mails = site.By("user_emails", "user_id");
        _passwords = site.By("user_passwords", "user_id");
        _profiles = site.By("user_profiles", "user_id");
        _options = site.By("user_options", "user_id");
        _masks = site.By("anonymous_users", "user_id");
        _history = site.By("user_histories", "target_user_id", "id");
        _members = site.By("group_users", "group_id", "user_id");
        foreach (var user in site.Rows("users"))
        {
            _known.Add(user.Key("id"));
            if (user.Flag("admin") && user.Number("id") > 0)
                _administrators.Add(user.Key("id"));
        }
    }

    public IReadOnlyCollection<string> Administrators => _administrators;

    private bool HasPasswords => !_site.IsOff("enable_local_logins") && !_site.HasSingleSignOn;

    private bool HasPublicProfiles => !_site.NeedsSignIn && !_site.IsOn("hide_user_profiles_from_public");

    public bool Knows(string key) => _known.Contains(key);

    /// <summary>Bots have negative ids.</summary>
    public bool IsHuman(string key) => Knows(key) && !key.StartsWith('-');

    public IEnumerable<string> MembersOf(string group) => _members(group).Select(row => row.Key("user_id")).Where(IsHuman).Distinct();

    public IEnumerable<OldPerson> All() => _site.Query("users", "SELECT * FROM users ORDER BY id").Select(Person);

    /// <summary>The site's own groups, and the automatic ones that a category names.</summary>
    public IEnumerable<OldGroup> Groups(IReadOnlySet<string> used) =>
        _site
            .Query("groups", "SELECT * FROM \"groups\" ORDER BY id")
            .Where(row => IsKept(row, used))
            .Select(row => new OldGroup(row.Key("id"), row.Key("name"), [.. MembersOf(row.Key("id"))])
            {
                About = PlainText.OfHtml(row.Key("bio_cooked")),
                Title = row.Key("title"),
                ListedFor = new(
                    HasPublicProfiles && row.Number("visibility_level") == 0 && row.Number("members_visibility_level") == 0
                        ? OldLevel.Everybody
                        : OldLevel.Members
                ),
                IsHidden =
                    row.Number("visibility_level") > 1
                    || row.Number("members_visibility_level") > 1
                    || (!row.IsNull("visible") && !row.Flag("visible")),
            });

    public IEnumerable<OldRest> Rest(IReadOnlySet<string> used) =>
        [
            new(OldKind.Group, _site.Rows("groups").Count(row => !IsKept(row, used)), "automatic groups"),
            .. _signIns.Rest(All().Sum(person => person.SignIns.Count)),
        ];

    public IEnumerable<string> Notes()
    {
        if (!HasPasswords)
            yield return "Signing in with a password was switched off in Discourse, so no passwords are imported.";
        if (!HasPublicProfiles)
            yield return "Guests could not see profiles in Discourse. Their texts are left out, but names and avatars are public here.";
        var guarded = _site.Rows("user_second_factors").Where(row => row.Flag("enabled")).Select(row => row.Key("user_id")).Distinct();
        if (guarded.Count() is > 0 and var count)
            yield return $"Accounts with a second factor: {count}. It is not imported, so they sign in without it.";
    }

    private static bool IsKept(DumpRow group, IReadOnlySet<string> used) =>
        !(group.Flag("automatic") && group.Number("id") < FirstOwnGroup) || used.Contains(group.Key("id"));

    /// <summary>Early versions had two switches in place of the levels, and at first kept all of them in the row of the user.</summary>
    private static bool WantsNoMail(DumpRow options) =>
        !options.Flag("email_digests")
        && !options.Flag("mailing_list_mode")
        && (
            options.IsNull("email_level")
                ? !options.IsNull("email_direct") && !options.Flag("email_direct") && !options.Flag("email_private_messages")
                : options.Number("email_level") == Never && options.Number("email_messages_level") == Never
        );

    private OldPerson Person(DumpRow user)
    {
        var key = user.Key("id");
        var person = new OldPerson(key, user.Key("username"), user.Time("created_at") ?? DateTimeOffset.UnixEpoch)
        {
            Slug = user.Key("username").ToLowerInvariant(),
            Role = OldRole.Inactive,
            Avatar = _uploads.WithId(user.Key("uploaded_avatar_id")),
        };

        // An account of the anonymous mode keeps nothing that leads to the person behind it.
        if (!IsHuman(key) || _masks(key).Any())
            return person;

        var mail = _mails(key).Where(row => row.Flag("primary")).Select(row => row.Text("email")).FirstOrDefault() ?? user.Text("email");
        var ban = Ban(user);
        return person with
        {
            Role = Role(user),
            Password = HasPasswords && !user.Flag("staged") ? Password(user) : null,
            Mail = mail is null || mail.EndsWith(".invalid", StringComparison.OrdinalIgnoreCase) ? null : mail,
            IsMailConfirmed = user.Flag("active") && !user.Flag("staged"),
            IsMailStopped = _bouncing.Contains(key) || WantsNoMail(_options(key).FirstOrDefault() ?? user),
            SignIns = user.Flag("staged") ? [] : _signIns.Of(key),
            About = ban is null ? About(user) : null,
            Ban = ban,
        };
    }

    private OldRole Role(DumpRow user)
    {
        if (!user.Flag("active") || user.Flag("staged"))
            return OldRole.Inactive;
        if (user.Flag("admin"))
            return OldRole.Administrator;
        if (_site.IsOn("must_approve_users") && !user.Flag("approved"))
            return OldRole.Inactive;
        return user.Flag("moderator") ? OldRole.Moderator : OldRole.Member;
    }

    private string? Password(DumpRow user)
    {
        var rows = _passwords(user.Key("id"));
        return rows.Any()
            ? rows.Where(row => row.IsNull("password_expired_at")).Select(row => Hash(row, "password_salt")).FirstOrDefault()
            : Hash(user, "salt");
    }

    private static string? Hash(DumpRow row, string saltColumn)
    {
        if (row.Text("password_hash") is not { Length: > 0 } hash || row.Text(saltColumn) is not { Length: > 0 } salt)
            return null;
        if (row.Text("password_algorithm") is not { Length: > 0 } algorithm)
            return OldPasswordHash.OfPbkdf2(EarlyIterations, salt, hash);
        return Algorithm().Match(algorithm) is { Success: true } match
            ? OldPasswordHash.OfPbkdf2(int.Parse(match.Groups[1].ValueSpan, CultureInfo.InvariantCulture), salt, hash)
            : null;
    }

    /// <summary>Only a text that guests could read. Discourse hides those of new accounts, and of people without posts.</summary>
    private string? About(DumpRow user)
    {
        var key = user.Key("id");
        if (!HasPublicProfiles || user.Number("trust_level") == 0 || user.IsNull("last_posted_at"))
            return null;
        if (_options(key).Any(row => row.Flag("hide_profile") || row.Flag("hide_profile_and_presence")))
            return null;
        return _profiles(key).Select(row => PlainText.OfHtml(row.Key("bio_cooked"))).FirstOrDefault(text => text.Length > 0);
    }

    private OldBan? Ban(DumpRow user)
    {
        var suspended = user.Time("suspended_till");
        var silenced = user.Flag("blocked") ? DateTimeOffset.MaxValue : user.Time("silenced_till");
        if (suspended > DateTimeOffset.UtcNow)
            return new(End(silenced > suspended ? silenced : suspended), Reason(user.Key("id")) ?? "Suspended in Discourse");
        return silenced > DateTimeOffset.UtcNow ? new(End(silenced), "Silenced in Discourse", MayRead: true) : null;

        static DateTimeOffset? End(DateTimeOffset? time) => time?.Year >= EndlessYear ? null : time;
    }

    /// <summary>The lines after the first one are the mail that the person got.</summary>
    private string? Reason(string user) =>
        _history(user)
            .Where(row => row.Number("action") == SuspendAction && !_site.IsOn("hide_suspension_reasons"))
            .Select(row => row.Key("details").Split('\n')[0].Trim())
            .LastOrDefault(reason => reason.Length > 0);

    [GeneratedRegex(@"^\$pbkdf2-sha256\$i=([0-9]{1,9}),l=32\$$")]
    private static partial Regex Algorithm();
}
