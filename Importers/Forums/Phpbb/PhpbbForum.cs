using System.Net;
using System.Security.Cryptography;
using System.Text;
using Connect.Importers.Dumps;

namespace Connect.Importers.Forums.Phpbb;

/// <summary>Reads phpBB 3.0 to 3.3.</summary>
internal sealed class PhpbbForum : IOldForum
{
    public static readonly DumpLayout Layout = new(
        "phpBB",
        ["config", "users", "forums", "topics", "posts"],
        [
            .. PhpbbRights.Tables,
            "banlist",
            "ranks",
            "attachments",
            "privmsgs",
            "privmsgs_to",
            "poll_options",
            "poll_votes",
            "thanks",
            "ext",
            "words",
            "bbcodes",
            "forums_watch",
            "topics_watch",
        ]
    );

    private readonly Dump _dump;
    private readonly Dictionary<string, string> _config;
    private readonly PhpbbRights _rights;
    private readonly PhpbbPeople _people;
    private readonly PhpbbFiles _files;
    private readonly PhpbbChannels _channels;
    private readonly PhpbbTopics _topics;
    private readonly PhpbbMessages _messages;
    private readonly ShownTexts _shown;

    public PhpbbForum(Dump dump)
    {
        _dump = dump;
        _config = dump.Settings("config", "config_name", "config_value");
        if (!dump.Has("posts", "post_visibility") && !dump.Has("posts", "post_approved"))
            throw new DumpException("The posts in this dump are not those of phpBB 3. Upgrade phpBB 2 to version 3, and make a new dump.");
        dump.Index("posts", "topic_id", "post_time", "post_id");
        dump.Index("topics", "topic_id");
        dump.Index("users", "user_id");
        _rights = new(dump);
        _people = new(dump, _config, _rights);
        _files = new(dump, _config);
        _channels = new(dump, _rights, _people.Standings, _files.Forums);
        var texts = new PhpbbTexts(dump);
        _topics = new(dump, _people, _channels, _files, texts);
        _messages = new(dump, _people, _files, texts);
        _shown = new(texts.Words, hasEmoji: false);
    }

    public string Program => "phpbb";

    public string Description => $"phpBB {Setting("version")}, {WebUtility.HtmlDecode(Setting("sitename"))}";

    /// <summary>The installer chooses the salt and the time, and nothing changes them.</summary>
    public string Identity =>
        Convert.ToHexStringLower(
            SHA256.HashData(Encoding.UTF8.GetBytes($"{Setting("avatar_salt")} {_people.Installed?.ToUnixTimeSeconds()}"))
        );

    public Uri? Address
    {
        get
        {
            var port = Setting("server_port") is "" or "0" or "80" or "443" ? "" : ":" + Setting("server_port");
            var scheme = Setting("server_protocol").StartsWith("https", StringComparison.OrdinalIgnoreCase) ? "https" : "http";
            var path = $"/{Setting("script_path").Trim('/')}/".Replace("//", "/", StringComparison.Ordinal);
            var host = Setting("server_name");
            return host != "" && Uri.TryCreate($"{scheme}://{host}{port}{path}", UriKind.Absolute, out var address) ? address : null;
        }
    }

    public DateTimeOffset? LastActivity =>
        _dump.Latest("users", "user_regdate", "user_lastvisit", "user_last_active", "user_lastpost_time");

    /// <summary>With activation 2, administrators activate new accounts, and with 3 nobody can register. A directory can choose the
    /// people too, and so can the exceptions from a ban of all mail addresses.</summary>
    public OldSignUp SignUp =>
        (Setting("require_activation"), Setting("auth_method")) switch
        {
            ("3", _) => OldSignUp.Invitation,
            ("2", _) or (_, not ("" or "db" or "oauth")) => OldSignUp.Approval,
            _ when _dump.Rows("banlist").Any(ban => ban.Key("ban_email") is "*" or "*@*" or "*@*.*") => OldSignUp.Approval,
            _ => OldSignUp.Everybody,
        };

    public IEnumerable<OldPerson> People() => _people.All();

    public IEnumerable<OldGroup> Groups() => _people.Groups;

    public IEnumerable<OldChannel> Channels() => _channels.All.Select(_shown.Of);

    public IEnumerable<OldTopic> Topics() => _topics.All().Concat(_messages.All()).Select(_shown.Of);

    public IEnumerable<OldSubscription> Subscriptions() =>
        Watched("forums_watch", "forum_id", OldSubject.Channel).Concat(Watched("topics_watch", "topic_id", OldSubject.Topic));

    public IEnumerable<OldRest> Rest() =>
        _people
            .Rest()
            .Append(_dump.Rest(OldKind.Channel, "links to other pages", "forums", "forum_type = 2"))
            .Concat(_topics.Rest())
            .Append(_messages.Rest())
            .Concat(_files.Rest(_messages.Listed))
            .Where(rest => rest.Count > 0);

    public IEnumerable<OldTable> Tables() => PhpbbLeftovers.Tables.Of(_dump);

    public IEnumerable<OldLoss> Losses() => PhpbbLeftovers.Losses(_dump);

    public IEnumerable<string> Notes()
    {
        if (_rights.Missing.Count > 0)
            yield return $"The dump lacks permissions ({string.Join(", ", _rights.Missing)}). Only founders can read the channels.";
        if (!_dump.Has("banlist"))
            yield return "The dump has no table of bans, so nobody is banned.";
        foreach (var note in _channels.Notes)
            yield return note;
        // phpBB installs VigLink itself, and it only changes links.
        var extensions = _dump.Rows("ext").Where(row => row.Flag("ext_active")).Select(row => row.Key("ext_name"));
        if (string.Join(", ", extensions.Where(name => name != "phpbb/viglink")) is { Length: > 0 } names)
            yield return $"If one of these extensions hid topics or parts of posts, these are not hidden here: {names}.";
    }

    /// <summary>These tables have no unique key.</summary>
    private IEnumerable<OldSubscription> Watched(string table, string column, OldSubject subject) =>
        from row in _dump.HasRows(table) ? _dump.Query($"SELECT DISTINCT user_id, {column} FROM {table} ORDER BY 1, 2") : []
        select new OldSubscription(row.Key("user_id"), subject, row.Key(column), OldInterest.Follow);

    private string Setting(string name) => _config.GetValueOrDefault(name, "");
}
