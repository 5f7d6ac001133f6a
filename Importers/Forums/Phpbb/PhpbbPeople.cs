using System.Net;
using Connect.Importers.Dumps;
using Connect.Importers.Markup;
using Connect.Node.Security;

namespace Connect.Importers.Forums.Phpbb;

/// <summary>The accounts, guests and groups of a phpBB board.</summary>
internal sealed class PhpbbPeople
{
    private const long Anonymous = 1;
    private const long InactiveUser = 1;
    private const long HiddenGroup = 2;
    private const long SpecialGroup = 3;

    /// <summary>phpBB keeps guests and search engines as users of type 2.</summary>
    private const string Accounts = "user_type <> 2 AND user_id <> 1";

    private static readonly string[] AutomaticGroups = ["GUESTS", "REGISTERED", "REGISTERED_COPPA", "NEWLY_REGISTERED", "BOTS"];

    private readonly Dump _dump;
    private readonly Dictionary<string, string> _config;
    private readonly PhpbbRights _rights;
    private readonly PhpbbBans _bans;
    private readonly Dictionary<long, OldRole> _roles = [];

    public PhpbbPeople(Dump dump, Dictionary<string, string> config, PhpbbRights rights)
    {
        (_dump, _config, _rights, _bans) = (dump, config, rights, new(dump));
        Installed = dump.Query("SELECT * FROM users WHERE user_id = 1").Select(row => row.Time("user_regdate")).FirstOrDefault();
        var groups = dump.Rows("groups").DistinctBy(row => row.Number("group_id")).ToDictionary(row => row.Number("group_id"));
        var groupsOf = dump.Rows("user_group")
            .Where(row => groups.TryGetValue(row.Number("group_id"), out var group) && Counts(row, group))
            .ToLookup(row => row.Number("user_id"), row => row.Number("group_id"));
        long[] Special(params string[] names) => [.. groups.Where(group => IsSpecial(group.Value, names)).Select(group => group.Key)];

        List<ForumStanding> newcomers = [new(Special("REGISTERED"))];
        if (config.GetValueOrDefault("new_member_post_limit") is not (null or "" or "0"))
            newcomers.Add(new(Special("REGISTERED", "NEWLY_REGISTERED")));
        var members = groups.Keys.Except(Special(AutomaticGroups)).Order().ToDictionary(group => group, _ => new List<string>());
        Standings = new(rights.StandingOf(Anonymous, groupsOf[Anonymous]), newcomers, [.. members.Keys]);
        foreach (var user in dump.Query($"SELECT user_id, user_type FROM users WHERE {Accounts} ORDER BY user_id"))
        {
            var (id, key) = (user.Number("user_id"), user.Key("user_id"));
            if (!_roles.TryAdd(id, OldRole.Inactive) || user.Number("user_type") == InactiveUser)
                continue;
            var standing = Standings.Add(key, rights.StandingOf(id, groupsOf[id]));
            _roles[id] = RoleOf(standing);
            foreach (var group in standing.Groups)
                members.GetValueOrDefault(group)?.Add(key);
        }
        var ranks = dump.Settings("ranks", "rank_id", "rank_title");
        var listedFor = Standings.Of(standing => rights.Has(standing, PhpbbRights.Right.ListMembers));
        Groups = [.. members.Select(group => GroupOf(groups[group.Key], group.Value, ranks) with { ListedFor = listedFor })];
    }

    public DateTimeOffset? Installed { get; }

    public ForumStandings Standings { get; }

    public IReadOnlyList<OldGroup> Groups { get; }

    public bool Exists(long person) => _roles.ContainsKey(person);

    /// <summary>The key of the account or guest that wrote a post.</summary>
    public string? AuthorOf(DumpRow post) => Exists(post.Number("poster_id")) ? post.Key("poster_id") : GuestKey(post);

    public IEnumerable<OldPerson> All()
    {
        foreach (var user in _dump.Query($"SELECT * FROM users WHERE {Accounts} ORDER BY user_id"))
        {
            var id = user.Number("user_id");
            var name = WebUtility.HtmlDecode(user.Key("username"));
            yield return new(user.Key("user_id"), name, user.Time("user_regdate") ?? Installed ?? DateTimeOffset.UnixEpoch)
            {
                Role = _roles[id],
                Password = PasswordOf(user),
                Mail = user.Key("user_email") is { Length: > 0 } mail ? WebUtility.HtmlDecode(mail) : null,
                // phpBB keeps no proof, but it sends new passwords to the address of every active account.
                IsMailConfirmed = _roles[id] != OldRole.Inactive,
                IsMailStopped = user.Text("user_allow_massemail") == "0",
                Avatar = AvatarOf(user),
                Ban = _bans.Of(id),
            };
        }
        if (!_dump.Has("posts", "post_username"))
            yield break;

        // Only visible posts count: the name above a deleted post is often spam. The time must not depend on which posts remain.
        var guests = _dump.Query(
            $"""
            SELECT DISTINCT post_username FROM posts
            WHERE post_username <> '' AND {PhpbbTopics.VisiblePosts(
                _dump
            )} AND poster_id NOT IN (SELECT user_id FROM users WHERE {Accounts})
            ORDER BY post_username
            """
        );
        foreach (var guest in guests)
        {
            var name = WebUtility.HtmlDecode(guest.Key("post_username"));
            yield return new(GuestKey(guest)!, name, Installed ?? DateTimeOffset.UnixEpoch) { Role = OldRole.Inactive };
        }
    }

    public IEnumerable<OldRest> Rest() =>
        [
            _dump.Rest(OldKind.Person, "search engines and the guest", "users", $"NOT ({Accounts})"),
            new(OldKind.Group, _dump.Rows("groups").Count() - Groups.Count, "automatic groups, such as all members"),
            .. _bans.Rest,
        ];

    private static string? GuestKey(DumpRow post) => post.Key("post_username") is { Length: > 0 } name ? $"guest:{name}" : null;

    private static bool IsSpecial(DumpRow group, string[] names) =>
        group.Number("group_type") == SpecialGroup && names.Contains(group.Key("group_name"));

    /// <summary>A group can deny its own leaders its permissions.</summary>
    private static bool Counts(DumpRow member, DumpRow group) =>
        !member.Flag("user_pending") && !(member.Flag("group_leader") && group.Flag("group_skip_auth"));

    private static OldGroup GroupOf(DumpRow group, List<string> members, Dictionary<string, string> ranks)
    {
        var name = group.Key("group_name") switch
        {
            "ADMINISTRATORS" => "Administrators",
            "GLOBAL_MODERATORS" => "Global moderators",
            var other => WebUtility.HtmlDecode(other),
        };
        return new(group.Key("group_id"), name, members)
        {
            About = PlainText.OfPhpbb(group.Key("group_desc"), group.Key("group_desc_uid")),
            Title = WebUtility.HtmlDecode(ranks.GetValueOrDefault(group.Key("group_rank"), "")),
            IsHidden = group.Number("group_type") == HiddenGroup,
        };
    }

    private static string? PasswordOf(DumpRow user)
    {
        var hash = user.Key("user_password");
        // 3.0 marks the hashes of other programs in a column, later versions with a prefix.
        var prefix = user.Flag("user_pass_convert") && !hash.StartsWith('$') ? "$CP$" : "";
        return hash == "" ? null : OldPasswordHash.OfPhpbb(prefix + hash);
    }

    private OldRole RoleOf(ForumStanding standing)
    {
        if (_rights.IsAdministrator(standing))
            return OldRole.Administrator;
        return _rights.Has(standing, PhpbbRights.Right.Moderate) ? OldRole.Moderator : OldRole.Member;
    }

    private OldFile? AvatarOf(DumpRow user)
    {
        var avatar = WebUtility.HtmlDecode(user.Key("user_avatar"));
        if (avatar == "")
            return null;
        var (key, name) = ($"avatar-{user.Key("user_id")}-{avatar}", Path.GetFileName(avatar));
        // The column has "ID_TIME.png", but the file is "SALT_ID.png".
        var stored = $"{_config.GetValueOrDefault("avatar_salt")}_{avatar.Split('_', '.')[0]}{Path.GetExtension(avatar)}";
        return user.Key("user_avatar_type") switch
        {
            "1" or "avatar.driver.upload" => new(key, name, Places("avatar_path", "upload", stored)),
            "2" or "avatar.driver.remote" => new(key, name, []) { Url = avatar },
            "3" or "avatar.driver.local" => new(key, name, Places("avatar_gallery_path", "gallery", avatar)),
            _ => null,
        };
    }

    private string[] Places(string setting, string folder, string file)
    {
        string[] folders =
        [
            _config.GetValueOrDefault(setting, "").Trim('/'),
            $"images/avatars/{folder}",
            $"avatars/{folder}",
            "avatars",
            "",
        ];
        return [.. folders.Distinct().Select(place => Path.Join(place, file))];
    }
}
