using Connect.Importers.Forums;
using Connect.Importers.Markup;
using Xunit;
using static Connect.BoardWeb.Tests.Integrations.Archive.Forums.SmallFlarum;

namespace Connect.BoardWeb.Tests.Integrations.Archive.Forums;

/// <summary>The permissions and content of Flarum. Ann is a moderator, Ann and Ben are in the crew, and Cid is in no group.</summary>
public sealed class FlarumReaderTests
{
    private const int Ann = 2,
        Ben = 3,
        Cid = 4,
        Crew = 5;

    private const string Everybody = "guests newcomers root ann ben cid";

    private readonly SmallFlarum _forum = new();

    public FlarumReaderTests()
    {
        _forum.Add("groups", new { id = Crew, name_plural = "Crew" });
        _forum.User(Ann, "ann", Moderators, Crew);
        _forum.User(Ben, "ben", Crew);
        _forum.User(Cid, "cid");
        _forum.Tag(1, "Boats");
    }

    [Theory]
    [InlineData("allow_sign_up", "1", "Everybody")]
    [InlineData("allow_sign_up", "0", "Invitation")]
    [InlineData("extensions_enabled", """["flarum-tags","fof-doorman"]""", "Invitation")]
    public void The_settings_say_who_could_sign_up(string key, string value, string signUp)
    {
        _forum.Remove("settings", "key", key);
        _forum.Add("settings", new { key, value });
        using var dump = _forum.Open();
        Assert.Equal(signUp, dump.Forum.SignUp.ToString());
    }

    [Fact]
    public void Moderators_of_a_tag_need_the_permissions_for_all_restricted_tags_of_its_discussions()
    {
        _forum.Tag(2, "Crew", Crew);
        _forum.Tag(3, "Race", Crew);
        _forum.SecondaryTag(4, "Secret", Crew);
        _forum.Allow(Crew, "tag2.discussion.hidePosts tag2.discussion.editPosts tag3.discussion.hidePosts tag3.discussion.editPosts");
        _forum.Discussion(1, 3, 4);
        _forum.Post(1, 1, Ben);

        using var dump = _forum.Open();
        Assert.Equal(["all readers", "ann ben", ""], dump.Forum.Channels().Select(channel => dump.Forum.Who(channel.Moderators)));
    }

    [Fact]
    public void The_singular_name_of_a_group_is_its_title()
    {
        _forum.Define("groups", "", "name_singular");
        _forum.Row("groups", "id", Crew).With(new { name_singular = "Sailor" });
        _forum.Allow(Members, "searchUsers");

        using var dump = _forum.Open();
        var titled = Assert.Single(dump.Forum.Groups(), group => group.Title.Length > 0);
        Assert.Equal(("Sailor", OldLevel.Members), (titled.Title, titled.ListedFor!.Level));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public void Readers_need_every_tag_and_its_parent_and_no_restricted_name_becomes_a_tag(bool isPostgres)
    {
        (_forum.IsPostgres, _forum.Prefix) = (isPostgres, "fl_");
        _forum.Tag(2, "Crew", Crew);
        _forum.Tag(3, "Tactics").With(new { parent_id = 2 });
        _forum.SecondaryTag(4, "Staff", Moderators);
        _forum.SecondaryTag(5, "Help");
        int[][] tags =
        [
            [1, 5],
            [2, 3],
            [3],
            [1, 4],
            [1, 2],
            [2, 4, 5],
            [4],
            [5],
            [],
            [1, 99],
        ];
        foreach (var (index, each) in tags.Index())
            _forum.Discussion(index + 1, each);

        using var dump = _forum.Open();
        var forum = dump.Forum;
        const string OfCrew = "root ann ben";
        Assert.Equal(
            [Everybody, OfCrew, OfCrew, "root ann", OfCrew, "root ann", "root ann", Everybody, Everybody, "root"],
            forum.Topics().Select(topic => forum.Readers(topic.Channel!))
        );
        Assert.Equal(["Help", "Help", "Help"], forum.Topics().SelectMany(topic => topic.Tags));
        Assert.Equal(["Boats", "Discussions"], forum.Channels().Where(c => c.Readers.Level != OldLevel.Named).Select(c => c.Title));
        Assert.Equal(("2", "tactics"), (forum.Channel("3").Parent, forum.Channel("3").Slug));
    }

    [Theory]
    [InlineData(Members, "newcomers root ann ben cid")]
    [InlineData(Crew, "root ann ben")]
    public void The_general_permission_limits_all_open_tags(int group, string readers)
    {
        _forum.Remove("group_permission", "permission", "viewForum");
        _forum.Allow(group, "viewForum");
        _forum.Tag(2, "Welcome", Guests);
        _forum.Discussion(1);

        using var dump = _forum.Open();
        Assert.Equal([readers, Everybody, readers], dump.Forum.Channels().Select(channel => dump.Forum.Who(channel.Readers)));

        // Now those who see only one primary tag see nothing at all.
        _forum.Add("settings", new { key = "flarum-tags.min_primary_tags", value = "2" });
        using var stricter = _forum.Open();
        Assert.Equal(readers, stricter.Forum.Readers("2"));
    }

    [Fact]
    public void A_restricted_tag_has_its_own_writers()
    {
        _forum.Tag(2, "News", Moderators);
        _forum.Allow(Guests, "tag2.viewForum");
        _forum.Allow(Crew, "tag2.discussion.reply");
        _forum.Discussion(1, 1, 2);

        using var dump = _forum.Open();
        var (forum, both) = (dump.Forum, dump.Forum.Channel(dump.Forum.Topic("1").Channel!));
        Assert.Equal((Everybody, "root ann", "root ann ben"), (forum.Who(both.Readers), forum.Who(both.Openers), forum.Who(both.Writers)));
        Assert.Null(forum.Channel("1").Writers);
    }

    [Fact]
    public void Unconfirmed_and_suspended_people_read_as_guests()
    {
        _forum.Tag(2, "Crew", Crew);
        _forum.User(5, "dee", Administrators, Crew).With(new { is_email_confirmed = 0 });
        _forum
            .Row("users", "id", Ann)
            .With(
                new
                {
                    suspended_until = Past,
                    nickname = "Ann A.",
                    password = "$2y$10$x",
                    avatar_url = "a.png",
                }
            );
        _forum.Row("users", "id", Cid).With(new { suspended_until = "2038-01-01 00:00:00" });

        using var dump = _forum.Open();
        var (forum, ann) = (dump.Forum, dump.Forum.Person("ann"));
        Assert.Equal("root ann ben", forum.Readers("2"));
        Assert.Equal("Administrator Moderator Member Member Inactive", string.Join(' ', forum.People().Select(person => person.Role)));
        Assert.Equal([null, null, null, new OldBan(null, ""), null], forum.People().Select(person => person.Ban));
        Assert.Equal(("ann", "Ann A.", "bcrypt:$2y$10$x"), (ann.Slug, ann.About, ann.Password));
        Assert.Contains("public/assets/avatars/a.png", ann.Avatar!.Places);
    }

    [Fact]
    public void Hidden_unapproved_and_private_rows_are_not_visible()
    {
        object[] states = [new { is_approved = 1 }, new { hidden_at = Past }, new { is_approved = 0 }, new { is_private = 1 }];
        foreach (var (index, state) in states.Index())
        {
            _forum.Discussion(index + 1, 1).With(state);
            _forum.Post(index + 1, 1, Ann).With(state);
        }
        _forum.Post(5, 1, Ann).With(new { type = "discussionRenamed" });
        _forum.Post(6, 99, Ann);

        using var dump = _forum.Open();
        OldState[] expected = [OldState.Visible, OldState.Deleted, OldState.Unapproved, OldState.Unapproved];
        Assert.Equal(expected, dump.Forum.Topics().Select(topic => topic.State));
        Assert.Equal(expected, dump.Forum.Topic("1").Posts.Select(post => post.State));
        Assert.Equal(2, dump.Forum.Left(OldKind.Post));
    }

    [Fact]
    public void Private_discussions_and_dialogs_are_only_for_their_present_recipients()
    {
        _forum.Tag(2, "Staff", Moderators);
        for (var id = 1; id <= 4; id++)
        {
            _forum.Discussion(id, id == 2 ? 2 : 1).With(new { is_private = id == 4 ? 0 : 1 });
            _forum.Post(id, id, Ann, $"<t>text {id}</t>");
            _forum.Add(
                "recipients",
                new
                {
                    discussion_id = id,
                    user_id = Cid,
                    removed_at = Past,
                }
            );
            _forum.Add(
                "recipients",
                new
                {
                    discussion_id = id,
                    group_id = Crew,
                    removed_at = id > 2 ? Past : null,
                }
            );
        }
        _forum.Define("dialogs", "id", "created_at");
        _forum.Define("dialog_user", "dialog_id user_id");
        _forum.Define("dialog_messages", "id dialog_id user_id", "content created_at");
        _forum.Add("dialogs", new { id = 1 });
        _forum.Add("dialog_user", new { dialog_id = 1, user_id = Ben });
        _forum.Add("dialog_user", new { dialog_id = 1, user_id = Cid });
        _forum.Add(
            "dialog_messages",
            new
            {
                id = 1,
                dialog_id = 1,
                user_id = Ben,
                content = "<t>hello</t>",
            }
        );

        using var dump = _forum.Open();
        Assert.Equal(["ann ben: text 1", "ann: text 2", "ben cid: hello"], dump.Forum.Conversations());
        Assert.Equal((OldState.Deleted, "1"), (dump.Forum.Topic("3").State, dump.Forum.Topic("4").Channel));
        Assert.Distinct(dump.Forum.Topics().SelectMany(topic => topic.Posts).Select(post => post.Key));
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void Tables_from_Nitro_Porter_are_only_for_staff(bool inInstalledForum)
    {
        _forum.Define("discussions", "tag_id");
        if (!inInstalledForum)
        {
            _forum.Drop("group_permission");
            _forum.Drop("settings");
            _forum.Drop("discussions", "is_private");
        }
        _forum.Row("users", "id", Ben).With(new { is_email_confirmed = (int?)null, password = "0123abcd" });
        _forum.SecondaryTag(2, "Without a position");
        _forum.Discussion(1, 2);
        _forum.Discussion(2);
        _forum.Post(1, 2, Ben);
        _forum.Add("recipients", new { discussion_id = 2, user_id = Ben });

        using var dump = _forum.Open();
        Assert.Equal(["root", "root"], dump.Forum.Channels().Select(channel => dump.Forum.Who(channel.Readers)));
        Assert.Equal(["ben: Text"], dump.Forum.Conversations());
        Assert.Equal((OldRole.Member, null), (dump.Forum.Person("ben").Role, dump.Forum.Person("ben").Password));
        Assert.Contains(dump.Forum.Notes(), note => note.Contains("Only staff can read", StringComparison.Ordinal));
    }

    [Fact]
    public void Nitro_Porter_is_recognized_by_its_own_tables_which_are_technical()
    {
        _forum.Drop("group_permission");
        _forum.Row("users", "id", Ben).With(new { is_email_confirmed = (int?)null });
        _forum.Prefix = "FLA_";
        _forum.OtherSql = "CREATE TABLE `PORT_User` (`UserID` integer);\nINSERT INTO `PORT_User` VALUES (1);\n";

        using var dump = _forum.Open();
        // Only in converted tables is an account active without a confirmed address.
        Assert.Equal(OldRole.Member, dump.Forum.Person("ben").Role);
        Assert.Equal("root", dump.Forum.Readers("1"));
        var own = Assert.Single(dump.Forum.Tables(), table => table.Name.EndsWith("port_user", StringComparison.Ordinal));
        Assert.Equal(TableUse.Technical, own.Use);
    }

    [Theory]
    [InlineData(true, "sha1$ben$0123abcd", "<t>{0}</t>", true)]
    [InlineData(true, "sha1$ben$0123abcd", "<t><p>{0}</p></t>", false)]
    [InlineData(true, "0123abcd", "<t>{0}</t>", false)]
    [InlineData(false, "sha1$ben$0123abcd", "<t>{0}</t>", false)]
    public void HTML_is_decoded_only_in_posts_that_Nitro_Porter_took_from_SMF(bool isConverted, string password, string xml, bool isDecoded)
    {
        const string Stored = "one&lt;br /&gt;two&amp;nbsp; &amp;quot;three&amp;quot; &amp;lt;hr&amp;gt;";
        if (isConverted)
            _forum.Define("discussions", "tag_id");
        _forum.Row("users", "id", Ben).With(new { password });
        _forum.Discussion(1, 1);
        _forum.Post(1, 1, Ben, xml.Replace("{0}", Stored, StringComparison.Ordinal));

        using var dump = _forum.Open();
        var text = dump.Forum.Topic("1").Posts.Single().Text(new NoLinks());
        Assert.Matches(isDecoded ? @"\Aone[ \\]*\n+two +""three"" .*hr" : "one.*br.*two.*nbsp.*quot", text);
    }

    [Fact]
    public void Restricted_tags_without_the_table_that_assigns_them_close_everything()
    {
        _forum.Tag(2, "Staff", Moderators);
        _forum.Discussion(1, 2);
        _forum.Drop("discussion_tag");

        using var dump = _forum.Open();
        Assert.Equal("root", dump.Forum.Readers(dump.Forum.Topic("1").Channel!));
    }

    [Fact]
    public void Posts_keep_numbers_replies_likes_answers_and_suggest_the_address()
    {
        _forum.Discussion(1, 1).With(new { best_answer_post_id = 2, is_sticky = 1 });
        _forum.Post(1, 1, null, """<r><URL url="https://other.example/d/1-else">x</URL></r>""").With(new { number = 1 });
        _forum.Post(2, 1, Ben, """<r><POSTMENTION discussionid="7" id="1" number="1">@a</POSTMENTION></r>""").With(new { number = 4 });
        _forum.Post(3, 1, Ben, """<r><URL url="https://example.org/forum/d/1-discussion-1/4">x</URL></r>""").With(new { number = 5 });
        _forum.Add("post_likes", new { post_id = 2, user_id = Cid });

        using var dump = _forum.Open();
        var topic = dump.Forum.Topic("1");
        Assert.Equal(("2", true), (topic.Answer, topic.IsPinned));
        Assert.Equal(
            ["1///", "4/3/1/4", "5/3//"],
            topic.Posts.Select(p => $"{p.Number}/{p.Author}/{p.ReplyTo}/{string.Join(',', p.Likes)}")
        );
        Assert.Equal("https://example.org/forum/", $"{dump.Forum.Address}");
    }

    [Fact]
    public void Uploads_are_found_by_uuid_and_address_and_downloads_keep_their_permission()
    {
        _forum.Define("fof_upload_files", "id", "uuid base_name path url upload_method");
        for (var id = 1; id <= 3; id++)
        {
            _forum
                .Add(
                    "fof_upload_files",
                    new
                    {
                        id,
                        uuid = $"u-{id}",
                        base_name = $"{id}.png",
                        path = $"day/{id}.png",
                    }
                )
                .With(new { url = $"http://old.example/assets/files/day/{id}.png", upload_method = id == 3 ? "private-shared" : "local" });
        }
        _forum.Allow(Crew, "fof-upload.download");
        _forum.Discussion(1, 1);
        _forum.Post(1, 1, Ann, """<r><UPL-FILE size="1kB" uuid="u-1">1.png</UPL-FILE></r>""");
        _forum.Discussion(2, 1);
        _forum.Post(2, 2, Ann, """<r><UPL-IMAGE-PREVIEW url="https://new.example/assets/files/day/2.png">x</UPL-IMAGE-PREVIEW></r>""");
        _forum.Post(3, 2, Ann, """<r><UPL-IMAGE-PREVIEW uuid="u-3">x</UPL-IMAGE-PREVIEW></r>""");

        using var dump = _forum.Open();
        var posts = dump.Forum.Topics().SelectMany(topic => topic.Posts).ToList();
        Assert.Equal(["root ann ben", Everybody], dump.Forum.Topics().Select(topic => dump.Forum.Readers(topic.Channel!)));
        Assert.Equal(["1.png", "2.png"], posts.SelectMany(post => post.Files).Select(file => file.Name));
        Assert.Equal(["FILE1", "FILE2"], posts.Take(2).Select(post => post.Markdown()));
        Assert.Contains("assets/files/day/1.png", posts[0].Files[0].Places);
        Assert.Equal(1, dump.Forum.Left(OldKind.File));
    }

    [Theory]
    [InlineData("discussion_id", null, 1, true)]
    [InlineData("post_id", """{"public_poll":false,"allow_multiple_votes":true,"max_votes":0}""", 2, false)]
    public void Polls_of_both_versions_keep_their_votes(string column, string? settings, int most, bool isOpen)
    {
        _forum.Define("polls", $"id public_poll {column}?", "question settings?");
        _forum.Define("poll_options", "id poll_id", "answer");
        _forum.Define("poll_votes", "option_id user_id?");
        _forum.Discussion(1, 1);
        _forum.Post(1, 1, Ann);
        _forum.Add(
            "polls",
            new
            {
                id = 1,
                question = "When?",
                public_poll = 1,
                settings,
            }
        )[column] = 1;
        _forum.Add("polls", new { id = 2, question = "In no post" });
        _forum.Add(
            "poll_options",
            new
            {
                id = 1,
                poll_id = 1,
                answer = "Now",
            }
        );
        _forum.Add(
            "poll_options",
            new
            {
                id = 2,
                poll_id = 1,
                answer = "Later",
            }
        );
        foreach (var (choice, user) in new (int, int?)[] { (1, Ben), (1, null), (9, Ben) })
            _forum.Add("poll_votes", new { option_id = choice, user_id = user });

        using var dump = _forum.Open();
        var poll = Assert.Single(dump.Forum.Topic("1").Posts.Single().Polls);
        Assert.Equal(("When?", most, isOpen), (poll.Question, poll.MaxChoices, poll.IsOpen));
        Assert.Equal(["Now 2 3", "Later 0 "], poll.Choices.Select(c => $"{c.Text} {c.Votes} {string.Join(',', c.Voters)}"));
        Assert.Equal((1, 1), (dump.Forum.Left(OldKind.Poll), dump.Forum.Left(OldKind.Vote)));
    }
}
