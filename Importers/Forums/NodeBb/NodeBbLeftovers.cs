using System.Text.RegularExpressions;
using Connect.Importers.Dumps;

namespace Connect.Importers.Forums.NodeBb;

/// <summary>What a NodeBB forum has besides that which is imported. Its keys count in families, where N stands for a number.</summary>
internal static partial class NodeBbLeftovers
{
    /// <summary>Further unknown families count as one. NodeBB with plugins has about 200 families.</summary>
    private const int MaxFamilies = 500;

    /// <summary>The number of forms of keys whose family is remembered. Keys with random parts have many forms.</summary>
    private const int MaxForms = 20_000;

    private static readonly KnownTables Tables = new(
        technical: "session sessions legacy_object legacy_string searchtopic searchpost searchchat socket.io* pubsub *admin.system.*",
        lost: "edit history = legacy_list"
    );

    private static readonly KnownTables Keys = new(
        read: """
        config user:N userRemote:* group:* group:*:members category:N cid:N:privilegeMask topic:N topic:*-*-* topic:*:tags topic:*:thumbs
        topics:scheduled post:N post:http* pid:*:upvote chat:room:N chat:room:N:mids chat:room:N:uids message:N poll:N poll:N:*
        tid:*:posts uid:N:ban:N uid:N:mute:N uid:N:bans:timestamp uid:N:mutes:timestamp
        tid:*:followers tid:*:ignorers cid:N:uid:watch:state tag:*:followers
        """,
        technical: """
        global locks lastrestart schemaLog schemaDate cronJob* analytics* errors:* searches:* sess:* ip:* confirm:* reset:* lockout:*
        loginAttempts:* digest:* *digestcounter plugins:active username:* userslug:* fullname:* email:* users:* groups:* groupslug:*
        group:*:member:pids group:*:editor:pids categories:* categoryhandle:* handle:* topics:* posts:* messages:* tags:* tag:*:topics
        cid:N:children cid:N:pids cid:N:recent_tids cid:N:tids* cid:N:tags cid:N:tag:*:topics cid:N:uid:N:* tid:*:posters tid:*:posts:votes
        pid:*:replies pid:*:backlinks mid:N:replies upload:* post:N:uploads uid:*:posts uid:*:topics uid:*:cids uid:N:upvote uid:N:downvote
        uid:N:uploads uid:N:profile:pictures uid:N:ip uid:N:sessions uid:N:sessionUUID:* uid:N:chat:rooms* chat:rooms*
        chat:room:N:uids:online registration:queue:approval:* ap.* ap:* activities:* instances:* usersRemote:* remoteUrl:* followersUrl:*
        userRemote:*:keys nodebb-plugin-dbsearch polls uid:*:posts:votes cid:N:read_by_uid uid:N:followed_* uid:N:ignored_tids
        """,
        lost: """
        edit history = diff:* post:*:diffs
        bookmarks = uid:N:bookmarks pid:*:users_bookmarked
        what people have read = uid:N:tids_read uid:N:tids_unread tid:*:bookmarks
        ignored categories of early versions = cid:N:ignorers
        followed and blocked people = followers:* following:* uid:N:blocked_uids
        notifications = notifications notifications:* uid:N:notifications:*
        people's preferences = user:N:settings chat:room:N:notification:settings
        earlier names and addresses = user:N:usernames user:N:emails
        custom fields = user-custom-field*
        downvotes = pid:*:downvote
        reactions = pid:*:reaction* mid:N:reaction*
        events in topics, such as "locked" = topicEvent:* topic:*:events
        the log of staff actions = event:N events:* uid:N:unban* uid:N:unmute*
        reports = flag:* flags:*
        notes on people = uid:N:moderation:*
        posts and accounts that wait for approval = post:queue post:queue:* registration:queue registration:queue:*
        invitations, and requests to join groups = invitation:* group:*:pending group:*:invited
        owners of groups and chats = group:*:owners chat:room:N:owners
        pins in chats = chat:room:N:mids:pinned
        chats of early versions = uid:N:chat:room:N:mids messages:uid:*
        further editors of posts = pid:*:editors*
        topics in further categories = crosspost:* *:crossposts
        rules for tags = cid:N:tag:whitelist
        rewards = rewards:* condition:* conditions:* uid:N:rewards
        keys for the API = token:* tokens:*
        second factors = Nfactor:*
        sign-in through other sites = *id:uid oauthN-multiple:*
        bans of IP addresses = ip-blacklist-rules
        settings and appearance = settings:* widgets:* navigation:* custom-reason* social:*
        federation = followersRemote:* followingRemote:* followRequests:* categoryRemote:* cid:N:following relays:* blocklist*
            *:recipients pid:*:announces uid:*:shares uid:N:inbox
        """
    );

    /// <summary>The families of keys stand for the tables that contain them.</summary>
    public static IEnumerable<OldTable> Of(Dump dump)
    {
        var (families, forms) = (new Dictionary<OldTable, long>(), new Dictionary<string, OldTable>());
        var staged = NodeBbForum.Layout.Needed.Where(dump.HasRows);
        foreach (var row in staged.SelectMany(table => dump.Query($"SELECT _key, count(*) AS n FROM {table} GROUP BY _key")))
        {
            var form = Number().Replace(row.Key("_key"), "N");
            if (!forms.TryGetValue(form, out var family))
            {
                family = Keys.Family(form) ?? new(UnknownFamily(form), 0, TableUse.Unknown);
                if (family.Use == TableUse.Unknown && families.Count >= MaxFamilies && !families.ContainsKey(family))
                    family = family with { Name = "*" };
                if (forms.Count < MaxForms)
                    forms[form] = family;
            }
            families[family] = families.GetValueOrDefault(family) + row.Number("n");
        }
        return families
            .Select(family => family.Key with { Rows = family.Value })
            .Concat(Tables.Of(dump).Where(table => table.Use != TableUse.Read));
    }

    /// <param name="knows">Whether an account is imported.</param>
    /// <param name="profiles">The number of people who get the text of their profile.</param>
    public static IEnumerable<OldLoss> Losses(NodeBbStore store, Func<string, bool> knows, int profiles)
    {
        (string Lost, string[] Fields)[] ofPeople =
        [
            ("signatures", ["signature"]),
            ("full names", ["fullname"]),
            ("fields of profiles, such as the location", ["location", "website", "birthday", "cover:url"]),
            ("reputation", ["reputation"]),
            ("profiles that guests could not read", ["aboutme"]),
        ];
        var (counts, remote) = (new long[ofPeople.Length], 0);
        foreach (var user in store.All("user:").Where(user => knows(user.Id)))
        {
            foreach (var (i, part) in ofPeople.Index())
                counts[i] += part.Fields.Any(user.Flag) ? 1 : 0;
            remote += user.Flag("picture") && NodeBbFiles.At(user["picture"]) is null ? 1 : 0;
        }
        counts[^1] -= profiles;
        var likes = store.Containing("post:", "\"upvotes\"").Where(post => post.Flag("upvotes"));
        return
        [
            .. ofPeople.Select((part, i) => new OldLoss("user:N", counts[i], part.Lost)),
            new("user:N", remote, "avatars on other sites"),
            new("topic:N", store.Containing("topic:", "\"viewcount\"").Count(topic => topic.Flag("viewcount")), "numbers of views"),
            new(
                "pid:*:upvote",
                likes.Sum(post => store.Set($"pid:{post.Id}:upvote").Count(voter => !knows(voter))),
                "upvotes of deleted accounts and from other sites"
            ),
        ];
    }

    /// <summary>Further parts of a key can be names, addresses or secrets. Only a word after a number says what it is.</summary>
    private static string UnknownFamily(string form) =>
        DumpException.Shown(
            form.Split(':') switch
            {
                [var only] => only,
                [var first, "N"] => $"{first}:N",
                [var first, "N", var word] when word.All(char.IsAsciiLetter) => $"{first}:N:{word}",
                [var first, "N", ..] => $"{first}:N:*",
                var parts => $"{parts[0]}:*",
            }
        );

    /// <summary>Categories for other sites have negative ids.</summary>
    [GeneratedRegex("(?<=:)-?[0-9]+|[0-9]+")]
    private static partial Regex Number();
}
