using System.IO.Compression;

namespace Connect.LoadTests.Operations.Import;

/// <summary>Writes the dump of an invented phpBB 3.3 board, as mariadb-dump does. The same size gives the same dump.</summary>
public sealed class GeneratedForum(int posts)
{
    public const int PostsPerTopic = 15,
        PostsPerPerson = 50;

    private const int Forums = 20,
        RowsPerInsert = 1000;

    /// <summary>2010-01-01, in seconds since 1970. A topic follows every ten minutes.</summary>
    private const long Start = 1_262_304_000;

    /// <summary>The bcrypt hash of no known password.</summary>
    private const string Hash = "$2y$10$abcdefghijklmnopqrstuuJ3m1ZfV0m0yq3mZ0m0yq3mZ0m0yq3mu";

    private readonly Random _random = new(1);

    /// <summary>Each post has an attachment, which is named by <see cref="GeneratedPhotos"/>.</summary>
    public bool HasPictures { get; init; }

    private int Topics => (posts + PostsPerTopic - 1) / PostsPerTopic;

    private int People => Math.Max(1, posts / PostsPerPerson);

    public void Write(string path)
    {
        using var dump = new StreamWriter(new GZipStream(File.Create(path), CompressionLevel.Fastest));
        void Table(string name, string columns, IEnumerable<string> rows)
        {
            var types = columns.Split(' ').Select(c => c.EndsWith('$') ? $"`{c[..^1]}` text" : $"`{c}` int(10)");
            dump.Write($"CREATE TABLE `phpbb_{name}` (\n  {string.Join(",\n  ", types)}\n);\n");
            foreach (var some in rows.Chunk(RowsPerInsert))
                dump.Write($"INSERT INTO `phpbb_{name}` VALUES ({string.Join("),(", some)});\n");
        }

        // Guests (1) and members (2) read, start topics and reply everywhere.
        Table(
            "acl_groups",
            "group_id forum_id auth_option_id auth_role_id auth_setting",
            (from forum in Numbers(Forums) from who in Numbers(2) from option in Numbers(5) select $"{who},{forum},{option},0,1").Concat(
                Numbers(2).Select(who => $"{who},0,6,0,1")
            )
        );
        Table(
            "acl_options",
            "auth_option_id auth_option$",
            ["1,'f_list'", "2,'f_read'", "3,'f_post'", "4,'f_reply'", "5,'f_download'", "6,'u_download'"]
        );
        Table("acl_roles_data", "role_id auth_option_id auth_setting", []);
        Table("acl_users", "user_id forum_id auth_option_id auth_role_id auth_setting", []);
        Table(
            "attachments",
            "attach_id post_msg_id in_message is_orphan physical_filename$ real_filename$",
            Numbers(HasPictures ? posts : 0).Select(p => $"{p},{p},0,0,'{GeneratedPhotos.NameOf(p)}','photo{p}.jpg'")
        );
        Table(
            "config",
            "config_name$ config_value$",
            [
                "'version','3.3.13'",
                "'sitename','Measured'",
                "'server_name','old.example'",
                "'script_path','/'",
                $"'board_startdate','{Start}'",
            ]
        );
        Table("forums", "forum_id parent_id left_id forum_type forum_name$", Numbers(Forums).Select(f => $"{f},0,{2 * f},1,'Forum {f}'"));
        Table("groups", "group_id group_type group_name$", ["1,3,'GUESTS'", "2,3,'REGISTERED'"]);
        Table(
            "posts",
            "post_id topic_id forum_id poster_id post_time post_visibility post_text$ bbcode_uid$ post_username$",
            Numbers(posts).Select(Post)
        );
        Table(
            "topics",
            "topic_id forum_id topic_time topic_visibility topic_status topic_type topic_title$",
            Numbers(Topics).Select(t => $"{t},{ForumOf(t)},{Start + (600L * t)},1,0,0,'{Words(6)}'")
        );
        Table("user_group", "group_id user_id user_pending", Numbers(People + 1).Select(u => $"{Math.Min(u, 2)},{u},0"));
        Table(
            "users",
            "user_id user_type group_id user_regdate username$ user_password$ user_email$",
            Numbers(People + 1)
                .Select(u => u == 1 ? "1,2,1,0,'Anonymous','',''" : $"{u},0,2,{Start},'person{u}','{Hash}','p{u}@old.example'")
        );
    }

    private static IEnumerable<int> Numbers(int count) => Enumerable.Range(1, count);

    private static int ForumOf(int topic) => (topic % Forums) + 1;

    /// <summary>About 60 words. Each fifth post has a quote, a bold word and a link to an earlier post. Replies take hours, so topics
    /// overlap in time.</summary>
    private string Post(int post)
    {
        var (topic, number) = (((post - 1) / PostsPerTopic) + 1, (post - 1) % PostsPerTopic);
        var (author, time) = (_random.Next(People) + 2, Start + (600L * topic) + (3600L * number));
        var text = post % 5 == 0 ? Formatted(post) : $"<t>{Words(30)}<br/>\\n{Words(30)}</t>";
        return $"{post},{topic},{ForumOf(topic)},{author},{time},1,'{text}','abcd1234',''";
    }

    private string Formatted(int post)
    {
        var link = $"<URL url=\"http://old.example/viewtopic.php?p={_random.Next(post) + 1}\">here</URL>";
        return $"<r><QUOTE post_id=\"{post - 1}\" author=\"person2\">{Words(20)}</QUOTE><B>{Words(1)}</B> {Words(40)} {link}</r>";
    }

    /// <summary>From 20,000 words, of which few are frequent, as in a language.</summary>
    private string Words(int count) =>
        string.Join(' ', Numbers(count).Select(_ => string.Concat($"{(int)Math.Pow(20_000, _random.NextDouble())}".Select(Syllable))));

    private static string Syllable(char digit) => "tanoremisulakodepivu".Substring(2 * (digit - '0'), 2);
}
