using System.Security.Cryptography;
using System.Text;

namespace Connect.BoardWeb.Tests.Integrations.Archive.PostgresForums;

/// <summary>A Discourse site with the administrator ada, the moderator mo, the members ben and cid, and the public category 1. The group
/// "crew" has ben, and trust level 2 has cid.</summary>
internal sealed class DiscourseTables : ForumTables
{
    public const int Ada = 1,
        Mo = 2,
        Ben = 3,
        Cid = 4;

    public const int Everyone = 0,
        Staff = 3,
        Level0 = 10,
        Level2 = 12,
        Crew = 41;

    /// <summary>Types of permission.</summary>
    public const int Create = 1,
        Reply = 2,
        See = 3;

    public const string Salt = "0123456789abcdef0123456789abcdef";

    public static readonly DateTimeOffset Start = new(2020, 3, 4, 5, 6, 7, TimeSpan.Zero);

    private readonly Dictionary<int, int> _numbers = [];

    public DiscourseTables(int founded = 0)
        : base("category_groups", "topics", "topic_allowed_users", "posts", "site_settings")
    {
        User(-1, "system", new { admin = true, created_at = Start.AddSeconds(-founded) });
        User(-2, "discobot", new { admin = true });
        User(Ada, "ada", new { admin = true });
        User(Mo, "mo", new { moderator = true });
        User(Ben, "ben");
        User(Cid, "cid");
        Group(Everyone, "everyone");
        Group(Staff, "staff", -1, Ada, Mo);
        Group(Level0, "trust_level_0", Ada, Mo, Ben, Cid);
        Group(Level2, "trust_level_2", Cid);
        Group(Crew, "crew", Ben);
        Category(1, false);
    }

    public void Set(string name, string value) => Add("site_settings", new { name, value });

    public void User(int id, string username, object? more = null) =>
        Add(
            "users",
            new
            {
                id,
                username,
                created_at = Start.AddHours(1),
            },
            new
            {
                active = true,
                approved = true,
                trust_level = 1,
            },
            more
        );

    public void Password(int user_id, string password)
    {
        var hash = Rfc2898DeriveBytes.Pbkdf2(password, Encoding.ASCII.GetBytes(Salt), 1000, HashAlgorithmName.SHA256, 32);
        var stored = new { password_hash = Convert.ToHexStringLower(hash), password_salt = Salt };
        Add("user_passwords", stored, new { user_id, password_algorithm = "$pbkdf2-sha256$i=1000,l=32$" });
    }

    public void SignIn(int? user_id, string provider_name, string provider_uid) =>
        Add("user_associated_accounts", new { user_id }, new { provider_name, provider_uid });

    /// <param name="what"><c>topic</c>, <c>category</c> or <c>tag</c>.</param>
    /// <param name="notification_level">0 is muted, and 3 watching.</param>
    public void Watch(string what, int user_id, int id, int notification_level, int notifications_reason_id = 2) =>
        Add(
            $"{what}_users",
            new { user_id, notification_level },
            what switch
            {
                "topic" => new { topic_id = id, notifications_reason_id },
                "category" => new { category_id = id },
                _ => (object)new { tag_id = id },
            }
        );

    public void Assign(int topic_id, int assigned_to_id, object? more = null) =>
        Add(
            "assignments",
            new { topic_id, assigned_to_id },
            new { target_type = "Topic", assigned_to_type = "User" },
            new { active = true },
            more
        );

    public void Group(int id, string name, params int[] members)
    {
        Add(
            "groups",
            new
            {
                id,
                name,
                automatic = id < Crew,
            }
        );
        foreach (var user_id in members)
            Add("group_users", new { group_id = id, user_id });
    }

    public void Category(int id, bool read_restricted, object? more = null, params (int Group, int Type)[] grants)
    {
        Add("categories", new { id, name = $"Category {id}" }, new { slug = $"category-{id}", read_restricted }, more);
        foreach (var (group_id, permission_type) in grants)
            Add("category_groups", new { category_id = id }, new { group_id, permission_type });
    }

    public void Topic(int id, int? category_id, object? more = null) =>
        Add(
            "topics",
            new { id, category_id },
            new { title = $"Topic {id}", user_id = Ben },
            new { archetype = "regular", created_at = Start.AddDays(id) },
            new { visible = true, deleted_at = (DateTimeOffset?)null },
            more
        );

    public void Conversation(int id, int[] people, object? more = null)
    {
        Topic(id, null, more ?? new { archetype = "private_message" });
        foreach (var user_id in people)
            Add("topic_allowed_users", new { topic_id = id, user_id });
    }

    public void Post(int id, int topic_id, string raw = "Text", object? more = null) =>
        Add(
            "posts",
            new { id, topic_id },
            new { raw, post_number = _numbers[topic_id] = _numbers.GetValueOrDefault(topic_id) + 1 },
            new { user_id = Ben, created_at = Start.AddDays(topic_id).AddMinutes(id) },
            new { post_type = 1, deleted_at = (DateTimeOffset?)null },
            new { hidden = false, user_deleted = false },
            more
        );

    /// <summary>Adds an upload whose SHA-1 repeats a digit, and returns the Markdown that links it.</summary>
    public string Upload(int id, string name, object? more = null)
    {
        var sha1 = new string((char)('0' + id), 40);
        var url = $"/uploads/default/original/1X/{sha1}{Path.GetExtension(name)}";
        Add("uploads", new { id, sha1 }, new { url, original_filename = name }, more);
        Files[url[1..]] = Encoding.UTF8.GetBytes($"Content of {name}");
        string[] shortNames = ["2qYGienNJ3f6DZuJpPgQ882RBJv", "4RXmAsLBs6udhYZsPExGgg5Jdt0", "7iW2SH9pb9JjVYucftOwoo8APcv"];
        return $"[{name}|attachment](upload://{shortNames[id - 1]}{Path.GetExtension(name)})";
    }
}
