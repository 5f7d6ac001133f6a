using System.Text.RegularExpressions;
using Connect.Importers.Dumps;
using Connect.Node.Security;

namespace Connect.Importers.Forums.Flarum;

/// <summary>The accounts and groups of a Flarum forum, and their permissions.</summary>
internal sealed partial class FlarumPeople
{
    private const long Administrators = 1;
    private const long Guests = 2;
    private const long Members = 3;

    /// <summary>Flarum writes a suspension without an end as the first day of this year.</summary>
    private const int EndlessYear = 2038;

    private static readonly ForumStanding Guest = new([Guests]);

    private readonly Dump _dump;
    private readonly DateTimeOffset _now = DateTimeOffset.UtcNow;
    private readonly HashSet<(long Group, string Permission)> _permissions;

    /// <summary>Accounts without a confirmed address have the standing of a guest.</summary>
    private readonly Dictionary<long, ForumStanding> _accounts = [];

    public FlarumPeople(Dump dump)
    {
        _dump = dump;
        _permissions = [.. dump.Rows("group_permission").Select(row => (row.Number("group_id"), row.Key("permission")))];
        // Nitro Porter leaves its own column in the table, and the default permissions if it writes into an installed forum.
        IsConverted =
            dump.Has("discussions", "tag_id")
            || !dump.Has("discussions", "is_private")
            // Nitro Porter leaves its own tables beside Flarum's.
            || (_permissions.Count == 0 && dump.AllTables.Any(t => t.Table.EndsWith("PORT_User", StringComparison.OrdinalIgnoreCase)));
        var hasTagRights = _permissions.Any(right => right.Permission.StartsWith("tag", StringComparison.Ordinal));
        var isRestricted = dump.Rows("tags").Any(tag => tag.Flag("is_restricted"));
        var lacksTags = (hasTagRights || isRestricted) && !(dump.Has("tags") && dump.Has("discussion_tag"));
        IsClosed = _permissions.Count == 0 || lacksTags || (IsConverted && !isRestricted);
        if (IsClosed)
            _permissions.Clear();

        var groups = dump.Rows("groups").Where(row => row.Number("id") is not (Guests or Members)).DistinctBy(row => row.Number("id"));
        var members = groups
            .OrderBy(row => row.Number("id"))
            .ToDictionary(row => row.Number("id"), row => (Row: row, Keys: new List<string>()));
        var groupsOf = dump.Rows("group_user").ToLookup(row => row.Number("user_id"), row => row.Number("group_id"));
        Standings = new(Guest, [new([Guests, Members])], [.. members.Keys]);
        foreach (var user in Users())
        {
            var (id, key) = (user.Number("id"), user.Key("id"));
            if (!_accounts.TryAdd(id, Guest) || !IsActive(user))
                continue;
            var own = groupsOf[id].Where(members.ContainsKey).Distinct().ToList();
            _accounts[id] = Standings.Add(key, new([.. own.Append(Guests).Append(Members).Order()]));
            own.ForEach(group => members[group].Keys.Add(key));
        }
        // Flarum 1.0 has renamed the permission.
        var listedFor = Standings.Of(who => Has(who, "viewForum") && (Has(who, "searchUsers") || Has(who, "viewUserList")));
        Groups =
        [
            .. members.Values.Select(group => new OldGroup(group.Row.Key("id"), NameOf(group.Row), group.Keys)
            {
                IsHidden = group.Row.Flag("is_hidden") || IsClosed,
                Title = group.Row.Key("name_singular"),
                ListedFor = listedFor,
            }),
        ];
    }

    /// <summary>The tables were written by a converter.</summary>
    public bool IsConverted { get; }

    /// <summary>The permissions are unknown, so only administrators have any.</summary>
    public bool IsClosed { get; }

    public ForumStandings Standings { get; }

    public IReadOnlyList<OldGroup> Groups { get; }

    public static bool IsAdministrator(ForumStanding standing) => standing.Groups.Contains(Administrators);

    public bool Has(ForumStanding standing, string permission) => IsAdministrator(standing) || WasGiven(standing, permission);

    /// <summary>Whether a group of somebody has a permission. Administrators need none.</summary>
    public bool WasGiven(ForumStanding standing, string permission) =>
        standing.Groups.Any(group => _permissions.Contains((group, permission)));

    /// <summary>Whether any group has a permission, for the forum or for a tag. Otherwise its extension can be missing.</summary>
    public bool Knows(string permission) => _permissions.Any(right => right.Permission.EndsWith(permission, StringComparison.Ordinal));

    /// <summary>Null for an account that does not exist.</summary>
    public ForumStanding? StandingOf(long person) => _accounts.GetValueOrDefault(person);

    /// <summary>The key of the account in the column <c>user_id</c>, if it exists.</summary>
    public string? KeyIn(DumpRow row) => _accounts.ContainsKey(row.Number("user_id")) ? row.Key("user_id") : null;

    public IEnumerable<OldPerson> All() =>
        Users()
            .Select(user => new OldPerson(user.Key("id"), user.Key("username"), user.Time("joined_at") ?? DateTimeOffset.UnixEpoch)
            {
                Slug = user.Key("username"),
                Role = IsActive(user) ? RoleOf(_accounts[user.Number("id")]) : OldRole.Inactive,
                Password = PasswordOf(user.Key("password")),
                Mail = user.Key("email") is { Length: > 0 } mail ? mail : null,
                IsMailConfirmed = user.Flag("is_email_confirmed"),
                IsMailStopped = WantsNoMail(user.Key("preferences")),
                About = AboutOf(user),
                Avatar = AvatarOf(user),
                Ban = BanOf(user),
            });

    public IEnumerable<OldRest> Rest() =>
        [
            new(OldKind.Group, _dump.Rows("groups").Count() - Groups.Count, "automatic groups, such as all members"),
            new(OldKind.Ban, Users().Count(user => user.Time("suspended_until") <= _now), "expired"),
        ];

    private static string NameOf(DumpRow group) => group.Text("name_plural") ?? group.Key("name_singular");

    /// <summary>Flarum has no switch for all emails, but stores one for each kind as soon as a person changes any.</summary>
    private static bool WantsNoMail(string preferences) =>
        MailSwitch().Matches(preferences) is { Count: > 0 } switches && switches.All(each => each.Groups[1].Value == "false");

    [GeneratedRegex("\"notify_[A-Za-z]+_email\": ?(true|false)", RegexOptions.NonBacktracking)]
    private static partial Regex MailSwitch();

    private static string? PasswordOf(string hash) =>
        hash switch
        {
            ['$', '2', ..] => OldPasswordHash.OfBcrypt(hash),
            ['$', 'H' or 'P', '$' or '\\', ..] or ['$', 'a', 'r', 'g', 'o', 'n', ..] => OldPasswordHash.OfPhpbb(hash),
            _ => null,
        };

    private static OldFile? AvatarOf(DumpRow user)
    {
        if (user.Key("avatar_url") is not { Length: > 0 } avatar)
            return null;
        var (key, name) = ($"avatar-{user.Key("id")}-{avatar}", Path.GetFileName(avatar));
        return avatar.Contains("://", StringComparison.Ordinal)
            ? new(key, name, []) { Url = avatar }
            : new(key, name, FlarumFiles.Places("avatars", avatar));
    }

    private IEnumerable<DumpRow> Users() => _dump.Query("SELECT * FROM users ORDER BY id");

    /// <summary>A converter leaves the column empty if the other forum had no such state.</summary>
    private bool IsActive(DumpRow user) => user.Flag("is_email_confirmed") || (IsConverted && user.IsNull("is_email_confirmed"));

    private OldRole RoleOf(ForumStanding standing)
    {
        if (IsAdministrator(standing))
            return OldRole.Administrator;
        return Moderates(standing) && !Moderates(new([Guests, Members])) ? OldRole.Moderator : OldRole.Member;

        bool Moderates(ForumStanding who) => Has(who, "discussion.hidePosts") && Has(who, "discussion.editPosts");
    }

    /// <summary>Profiles are public here, so they get only what guests could see.</summary>
    private string? AboutOf(DumpRow user)
    {
        string[] lines = [user.Key("nickname"), Has(Guest, "fof-user-bio.view") ? user.Key("bio") : ""];
        var about = string.Join('\n', lines.Where(line => line != "" && line != user.Key("username")));
        return about != "" && Has(Guest, "viewForum") ? about : null;
    }

    /// <summary>Suspended people read only what guests read. The reason is the message to them, not the note among staff.</summary>
    private OldBan? BanOf(DumpRow user)
    {
        if (user.Time("suspended_until") is not { } until || until <= _now)
            return null;
        return new(until.Year >= EndlessYear ? null : until, user.Key("suspend_message"));
    }
}
