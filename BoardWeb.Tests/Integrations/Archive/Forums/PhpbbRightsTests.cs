using Connect.Importers.Forums;
using Xunit;
using static Connect.BoardWeb.Tests.Integrations.Archive.Forums.SmallPhpbb;

namespace Connect.BoardWeb.Tests.Integrations.Archive.Forums;

/// <summary>Who reads and writes in the forums of phpBB. Ann and Ben are in the crew, and Cid is not.</summary>
public sealed class PhpbbRightsTests
{
    private const int Ann = 10,
        Ben = 11,
        Cid = 12,
        Crew = 20;

    private readonly SmallPhpbb _board = new();

    public PhpbbRightsTests()
    {
        _board.Group(Crew, "Crew");
        _board.User(Ann, "Ann", Crew);
        _board.User(Ben, "Ben", Crew);
        _board.User(Cid, "Cid");
    }

    [Theory]
    [InlineData("require_activation", "1", "Everybody")]
    [InlineData("require_activation", "2", "Approval")]
    [InlineData("require_activation", "3", "Invitation")]
    [InlineData("auth_method", "db", "Everybody")]
    [InlineData("auth_method", "ldap", "Approval")]
    public void The_settings_say_who_could_sign_up(string name, string value, string signUp)
    {
        _board.Set(name, value);
        using var dump = _board.Open();
        Assert.Equal(signUp, dump.Forum.SignUp.ToString());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Groups_people_and_roles_give_permissions_and_never_wins(bool isPostgres)
    {
        _board.IsPostgres = isPostgres;
        _board.Role(1, ToRead);
        _board.Role(2, "f_read", setting: 0);
        _board.PublicForum(1, "Public");
        for (var id = 2; id <= 6; id++)
            _board.Forum(id, $"Forum {id}");
        _board.Add(
            "acl_groups",
            new
            {
                group_id = Registered,
                forum_id = 2,
                auth_role_id = 1,
            }
        );
        _board.Allow(Crew, 3, ToRead);
        _board.AllowUser(Cid, 3, ToRead);
        _board.Add(
            "acl_users",
            new
            {
                user_id = Ben,
                forum_id = 3,
                auth_role_id = 2,
            }
        );
        _board.Allow(Registered, 4, ToRead);
        _board.Allow(Crew, 4, "f_read", setting: 0);
        _board.AllowUser(Ann, 4, ToRead);
        _board.Allow(Registered, 5, "f_list");
        _board.Allow(Registered, 5, "f_read", setting: -1);
        _board.Allow(Crew, 5, "f_read");

        using var dump = _board.Open();
        var forum = dump.Forum;
        Assert.Equal("guests newcomers founder Ann Ben Cid", forum.Readers("1"));
        Assert.Equal("newcomers founder Ann Ben Cid", forum.Readers("2"));
        Assert.Equal("Ann Cid", forum.Readers("3"));
        Assert.Equal("newcomers founder Cid", forum.Readers("4"));
        Assert.Equal("Ann Ben", forum.Readers("5"));
        Assert.Equal([$"{Crew}"], forum.Channel("5").Readers.Groups);
        Assert.Equal("", forum.Readers("6"));
    }

    [Fact]
    public void Applicants_inactive_people_and_leaders_without_the_rights_are_not_in_a_group()
    {
        _board.Row("groups", "group_id", Crew).With(new { group_skip_auth = 1 });
        _board.Join(Cid, Crew).With(new { user_pending = 1 });
        _board.Join(Founder, Crew).With(new { group_leader = 1 });
        _board.Row("users", "user_id", Ben).With(new { user_type = 1 });
        _board.AllowUser(Ben, 1, ToRead);
        _board.Forum(1, "Crew");
        _board.Allow(Crew, 1, ToRead);

        using var dump = _board.Open();
        Assert.Equal("Ann", dump.Forum.Readers("1"));
        Assert.Equal((OldRole.Inactive, false), (dump.Forum.Person("Ben").Role, dump.Forum.Person("Ben").IsMailConfirmed));
    }

    [Fact]
    public void What_new_or_young_members_could_not_read_stays_closed_to_them()
    {
        _board.Set("new_member_post_limit", "3");
        _board.Join(Ben, NewlyRegistered);
        _board.Remove("user_group", "user_id", Cid);
        _board.Join(Cid, Coppa);
        _board.Forum(1, "Regulars");
        _board.Allow(Registered, 1, ToRead);
        _board.Allow(NewlyRegistered, 1, "f_read", setting: 0);
        _board.Forum(2, "Members");
        _board.Allow(Registered, 2, ToRead);

        using var dump = _board.Open();
        Assert.Equal("founder Ann", dump.Forum.Readers("1"));
        Assert.Equal("newcomers founder Ann Ben", dump.Forum.Readers("2"));
    }

    [Fact]
    public void Passwords_and_hidden_missing_or_circular_parents_close_a_forum_with_a_note()
    {
        _board.PublicForum(1, "Locked").With(new { forum_password = "hash" });
        _board.PublicForum(2, "Below locked", parent: 1);
        _board.Forum(3, "Heading").With(new { forum_type = 0 });
        _board.Allow(Crew, 3, "f_list");
        _board.PublicForum(4, "Below heading", parent: 3);
        _board.PublicForum(5, "Orphan", parent: 99);
        _board.PublicForum(6, "Circle", parent: 6);
        _board.PublicForum(7, "Link").With(new { forum_type = 2 });

        using var dump = _board.Open();
        var forum = dump.Forum;
        Assert.Equal(
            ["founder", "founder", "Ann Ben", "Ann Ben", "founder", "founder"],
            forum.Channels().Select(c => forum.Who(c.Readers))
        );
        Assert.Equal([null, "1", null, "3", null, null], forum.Channels().Select(channel => channel.Parent));
        Assert.Equal(["Locked", "Below locked", "Below heading", "Orphan", "Circle"], forum.Notes().Select(note => note.Split('"')[1]));
        Assert.Equal(1, forum.Left(OldKind.Channel));
    }

    [Theory]
    [InlineData("acl_users")]
    [InlineData("acl_roles_data")]
    [InlineData("user_group")]
    public void Without_a_table_of_permissions_only_founders_read(string table)
    {
        _board.PublicForum(1, "Public");
        _board.Drop(table);

        using var dump = _board.Open();
        Assert.Equal("founder", dump.Forum.Readers("1"));
        Assert.Contains(table, Assert.Single(dump.Forum.Notes()), StringComparison.Ordinal);
    }

    [Fact]
    public void Topics_with_files_are_only_for_those_who_could_download()
    {
        _board.PublicForum(1, "Boats");
        _board.Allow(Guests, 1, "f_download", setting: 0);
        _board.AllowUser(Cid, 0, "u_download", setting: 0);
        foreach (var id in new[] { 1, 2 })
        {
            _board.Topic(id, 1, "Topic");
            _board.Post(id, id, Ann, "Text");
        }
        _board.Attachment(1, 2, "plan.png");

        using var dump = _board.Open();
        Assert.Equal(
            ["guests newcomers founder Ann Ben Cid", "newcomers founder Ann Ben"],
            dump.Forum.Topics().Select(topic => dump.Forum.Readers(topic.Channel!))
        );
        Assert.Contains("Boats (with files)", Assert.Single(dump.Forum.Notes()), StringComparison.Ordinal);
    }

    [Fact]
    public void A_global_announcement_without_a_forum_is_for_the_readers_of_any_forum()
    {
        _board.Forum(1, "Crew");
        _board.Allow(Crew, 1, ToRead);
        _board.Topic(1, 0, "News").With(new { topic_type = 3 });
        _board.Topic(2, 0, "Lost");

        using var dump = _board.Open();
        Assert.Equal("Ann Ben", dump.Forum.Readers(Assert.Single(dump.Forum.Topics()).Channel!));
        Assert.Equal(1, dump.Forum.Left(OldKind.Topic));
    }

    [Fact]
    public void Rights_to_write_and_locks_are_kept()
    {
        _board.PublicForum(1, "Old").With(new { forum_status = 1 });
        _board.Forum(2, "News");
        _board.Allow(Registered, 2, ToRead + " f_reply");
        _board.Allow(Crew, 2, "f_post");

        using var dump = _board.Open();
        var (old, news) = (dump.Forum.Channel("1"), dump.Forum.Channel("2"));
        Assert.Equal((true, "all readers"), (old.IsArchived, dump.Forum.Who(old.Openers)));
        Assert.Equal(("Ann Ben", "all readers"), (dump.Forum.Who(news.Openers), dump.Forum.Who(news.Writers)));
    }

    [Fact]
    public void Only_rights_for_the_whole_board_make_staff()
    {
        _board.Remove("user_group", "user_id", Founder);
        _board.Join(Ann, Moderators);
        _board.AllowUser(Ben, 1, "m_edit m_delete");
        _board.AllowUser(Cid, 0, "a_user");

        using var dump = _board.Open();
        Assert.Equal([OldRole.Administrator, OldRole.Moderator, OldRole.Member, OldRole.Member], dump.Forum.People().Select(p => p.Role));
    }

    [Fact]
    public void Only_all_rights_of_a_moderator_in_a_forum_make_one_of_its_channel()
    {
        _board.PublicForum(1, "Boats");
        _board.PublicForum(2, "Knots");
        _board.Allow(Crew, 1, ToModerate);
        _board.AllowUser(Ben, 1, "m_delete", setting: 0);
        _board.AllowUser(Cid, 2, "m_edit m_delete");
        _board.AllowUser(Founder, 0, ToModerate);

        using var dump = _board.Open();
        Assert.Equal(["Ann", ""], dump.Forum.Channels().Select(channel => dump.Forum.Who(channel.Moderators)));
        Assert.Equal(2, dump.Forum.Notes().Count(note => note.Contains("only a part", StringComparison.Ordinal)));
    }

    [Fact]
    public void The_rank_of_a_group_is_its_title()
    {
        _board.Define("groups", "group_rank");
        _board.Define("ranks", "rank_id", "rank_title");
        _board.Add("ranks", new { rank_id = 3, rank_title = "Mast &amp; sail" });
        _board.Row("groups", "group_id", Crew).With(new { group_rank = 3 });
        _board.Allow(Registered, 0, "u_viewprofile");

        using var dump = _board.Open();
        var titled = Assert.Single(dump.Forum.Groups(), group => group.Title.Length > 0);
        Assert.Equal(("Crew", "Mast & sail", OldLevel.Members), (titled.Name, titled.Title, titled.ListedFor!.Level));
    }

    [Fact]
    public void An_account_in_no_group_closes_nothing()
    {
        _board.Remove("user_group", "user_id", Cid);
        _board.PublicForum(1, "Quay");
        _board.Forum(2, "Yard");
        _board.Allow(Registered, 2, ToWrite);

        using var dump = _board.Open();
        var forum = new Moving.MemoryForum();
        forum.People.AddRange(dump.Forum.People());
        forum.Channels.AddRange(dump.Forum.Channels());
        var (objects, tally, ids) = forum.Convert();
        Assert.Equal(["everybody", "members"], tally.Channels.Select(channel => channel.Audience));
        Assert.DoesNotContain(objects, item => (string?)item.Fields["property"] is "openers" or "writers");
        Assert.Contains(objects, item => item.Key == $"{ids.Account($"{Cid}"):N}/refused");
    }

    [Fact]
    public void Bans_apply_by_account_and_address_unless_they_are_expired_or_excluded()
    {
        const int Later = 2_100_000_000;
        _board.User(13, "Dee").With(new { user_email = "dee@SPAM.example" });
        _board.User(14, "Eve").With(new { user_email = "eve@spam.example" });
        _board.User(15, "Fay").With(new { user_email = "fay@mail.junk.example" });
        _board.Ban(Founder);
        _board
            .Ban(Ann)
            .With(
                new
                {
                    ban_end = Later,
                    ban_reason = "among staff",
                    ban_give_reason = "Rude &amp; loud",
                }
            );
        _board.Ban(Ben).With(new { ban_end = Start });
        _board.Ban(0).With(new { ban_ip = "192.0.2.1" });
        _board.Ban(0).With(new { ban_email = "*@spam.example" });
        _board.Ban(0).With(new { ban_email = "*@*.junk.example" });
        _board.Ban(14).With(new { ban_exclude = 1 });

        using var dump = _board.Open();
        Assert.Equal(["Ann", "Dee", "Fay"], dump.Forum.People().Where(person => person.Ban is not null).Select(person => person.Name));
        Assert.Equal(new(DateTimeOffset.FromUnixTimeSeconds(Later), "Rude & loud"), dump.Forum.Person("Ann").Ban);
        Assert.Equal(4, dump.Forum.Left(OldKind.Ban));
    }

    [Fact]
    public void Each_message_is_only_for_those_who_have_it_and_blind_copies_stay_blind()
    {
        _board.Message(1, Ann, "one", to: [Ben], bcc: [Cid, Founder]);
        _board.Message(2, Ben, "two", to: [Ann], root: 1);
        _board.Message(3, Ann, "three", to: [Ben, Cid], root: 1);
        _board.Message(4, Ann, "deleted by Ben", to: [Ben, Cid]);
        _board.Rows("privmsgs_to").RemoveAll(row => Equals(row["msg_id"], 4) && Equals(row["user_id"], Ben));
        _board.Message(5, Ann, "taken back", to: [Ben]);
        _board.Remove("privmsgs_to", "msg_id", 5);
        _board.Add(
            "privmsgs_to",
            new
            {
                msg_id = 5,
                user_id = Ben,
                pm_deleted = 1,
            }
        );

        using var dump = _board.Open();
        Assert.Equal(
            ["Ann Ben: one, two", "founder Ann: one", "Ann Cid: one", "Ann Ben Cid: three", "Ann Cid: deleted by Ben"],
            dump.Forum.Conversations()
        );
        Assert.Distinct(dump.Forum.Topics().SelectMany(topic => topic.Posts).Select(post => post.Key));
        Assert.Equal(1, dump.Forum.Left(OldKind.Message));
    }

    [Theory]
    [InlineData(0, "g_20", "", "Ann Ben Cid: text")]
    [InlineData(2, "g_20", "", "Ann Cid: text|Ben Cid: text")]
    [InlineData(0, "", "g_20", "Ann Cid: text|Ben Cid: text")]
    [InlineData(0, "g_20", "u_11", "Ann Cid: text|Ben Cid: text")]
    public void A_message_to_a_group_reveals_nobody_who_was_hidden(int type, string to, string bcc, string expected)
    {
        _board.Row("groups", "group_id", Crew).With(new { group_type = type });
        _board.Message(1, Cid, "text", to: [Ann, Ben]).With(new { to_address = to, bcc_address = bcc });

        using var dump = _board.Open();
        Assert.Equal(expected.Split('|'), dump.Forum.Conversations());
    }
}
