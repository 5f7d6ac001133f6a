using Connect.BoardWeb.Tests.Integrations.Archive.Forums;
using Connect.BoardWeb.Tests.Integrations.Archive.PostgresForums;
using Connect.Importers.Forums;
using Connect.Importers.Markup;
using Xunit;
using static Connect.BoardWeb.Tests.Integrations.Archive.PostgresForums.DiscourseTables;

namespace Connect.BoardWeb.Tests.Integrations.Archive.People;

/// <summary>What the readers find of sign-ins, subscriptions, templates, votes and assignments.</summary>
public sealed class KeptPeopleReaderTests
{
    [Theory]
    [InlineData("title", "Harbour", "ben github 11, ben google 12, cid github 13")]
    [InlineData("enable_github_logins", "f", "ben google 12")]
    [InlineData("enable_discourse_connect", "t", "")]
    public void Discourse_keeps_the_sign_ins_by_GitHub_and_Google_that_worked(string setting, string value, string expected)
    {
        using var site = new DiscourseTables();
        site.Set(setting, value);
        site.User(5, "staged", new { staged = true });
        site.User(6, "anonymous");
        site.Add("anonymous_users", new { user_id = 6 });
        site.SignIn(Ben, "github", "11");
        site.Add("google_user_infos", new { user_id = Ben, google_user_id = "12" });
        site.SignIn(Cid, "github", "13");
        site.SignIn(Cid, "facebook", "14");
        site.SignIn(5, "github", "15");
        site.SignIn(6, "github", "16");
        site.SignIn(null, "github", "17");
        var forum = site.Read();

        var found = forum.People().SelectMany(p => p.SignIns, (p, signIn) => $"{p.Name} {signIn.Provider.Name} {signIn.Subject}").ToList();
        Assert.Equal(expected, string.Join(", ", found));
        Assert.Equal(7, found.Count + forum.Rest().Where(rest => rest.Kind == OldKind.SignIn).Sum(rest => rest.Count));
    }

    [Fact]
    public void Discourse_keeps_the_levels_that_are_no_copies_of_a_category_or_tag()
    {
        using var site = new DiscourseTables();
        site.Add("tags", new { id = 1, name = "knots" });
        site.Add("tags", new { id = 2, name = "SECRET" });
        site.Add("tag_group_memberships", new { tag_id = 2, tag_group_id = 1 });
        foreach (var level in new[] { 0, 1, 2, 3, 4 })
            site.Watch("category", Ben, 10 + level, level);
        site.Watch("tag", Ben, 1, 3);
        site.Watch("tag", Ben, 2, 3);
        (int Level, int Reason)[] topics = [(3, 1), (0, 2), (1, 2), (2, 4), (3, 6), (0, 7), (3, 10), (0, 11)];
        foreach (var (i, (level, reason)) in topics.Index())
            site.Watch("topic", Ben, i, level, reason);

        Assert.Equal(
            "3 Channel 10 Mute, 3 Channel 13 Follow, 3 Channel 14 Follow, 3 Tag knots Follow, 3 Tag  Follow, "
                + "3 Topic 0 Follow, 3 Topic 1 Mute, 3 Topic 2 Normal, 3 Topic 7 Mute",
            SubscriptionsOf(site.Read())
        );
    }

    [Fact]
    public void Discourse_had_stopped_mail_that_bounced_or_was_all_turned_off()
    {
        using var site = new DiscourseTables();
        site.Add("user_stats", new { user_id = Ada, bounce_score = "3.9" });
        site.Add("user_stats", new { user_id = Mo, bounce_score = "4" });
        site.Add("user_options", new { user_id = Ben, email_digests = false }, new { email_level = 2, email_messages_level = 2 });
        site.Add("user_options", new { user_id = Cid, email_digests = false }, new { email_level = 2, email_messages_level = 0 });

        Assert.Equal(["mo", "ben"], NotMailed(site.Read()));
    }

    [Theory]
    [InlineData("f", "2", "Topics Support Ideas Support")]
    [InlineData("t", "1 2", "Support Support Ideas Support")]
    public void Discourse_keeps_an_assignment_only_if_all_readers_could_see_it(string isPublic, string assigned, string purposes)
    {
        using var site = new DiscourseTables();
        site.Set("assigns_public", isPublic);
        site.Category(2, true, null, (Staff, Create));
        site.Category(3, false);
        site.Category(4, false);
        site.Add("discourse_voting_category_settings", new { category_id = 3 });
        site.Add("discourse_voting_votes", new { topic_id = 3, user_id = Cid });
        site.Add("category_custom_fields", new { category_id = 4 }, new { name = "enable_accepted_answers", value = "true" });
        foreach (var id in new[] { 1, 2, 3 })
            site.Topic(id, id);
        site.Assign(1, Mo);
        site.Assign(2, Mo);
        site.Assign(3, Mo, new { active = false });
        site.Assign(3, Mo, new { target_type = "Post" });
        site.Assign(3, Crew, new { assigned_to_type = "Group" });
        var forum = site.Read();

        var topics = forum.Topics().Where(topic => topic.Assignee == $"{Mo}").Select(topic => topic.Key).ToList();
        Assert.Equal(assigned, string.Join(' ', topics));
        Assert.Equal(5, topics.Count + forum.Rest().Where(rest => rest.Kind == OldKind.Assignment).Sum(rest => rest.Count));
        Assert.Equal(isPublic == "f", forum.Notes().Any(note => note.Contains("assigns public", StringComparison.Ordinal)));
        Assert.Equal(purposes, string.Join(' ', forum.Channels().Select(channel => channel.Purpose)));
        Assert.Equal([$"{Cid}"], forum.Topics().SelectMany(topic => topic.Voters));
    }

    [Fact]
    public void Discourse_keeps_the_templates_of_categories_and_those_that_its_plugin_offered()
    {
        const string Template = "**Version:**\n\n## Steps\n\n1. First\n\n```\nlog\n```";
        using var site = new DiscourseTables();
        site.Set("discourse_templates_categories", "2");
        site.Category(2, false, new { topic_id = 1, topic_template = Template.ReplaceLineEndings("\r\n") });
        site.Category(3, false, new { parent_category_id = 2 });
        (int, object?)[] topics = [(2, null), (3, null), (2, new { archived = true }), (2, new { visible = false }), (1, null)];
        foreach (var (i, (category, more)) in topics.Index())
        {
            site.Topic(i + 1, category, more);
            site.Post(i + 1, i + 1, $"Thanks {i + 1}");
        }
        var forum = site.Read();

        Assert.Equal(["", Template, ""], forum.Channels().Select(channel => channel.Template));
        Assert.Equal(["Topic 2: Thanks 2"], forum.SavedReplies().Select(reply => $"{reply.Title}: {reply.Text(new NoLinks())}"));
    }

    [Fact]
    public void PhpBB_keeps_watched_forums_and_topics_once_and_the_refusal_of_mass_mail()
    {
        var phpbb = new SmallPhpbb();
        phpbb.Define("users", "user_allow_massemail?");
        phpbb.Define("forums_watch", "forum_id user_id");
        phpbb.Define("topics_watch", "topic_id user_id");
        phpbb.User(10, "Ann").With(new { user_allow_massemail = 0 });
        phpbb.User(11, "Ben").With(new { user_allow_massemail = 1 });
        phpbb.Add("forums_watch", new { forum_id = 1, user_id = 10 });
        phpbb.Add("topics_watch", new { topic_id = 2, user_id = 11 });
        phpbb.Add("topics_watch", new { topic_id = 2, user_id = 11 });
        using var dump = phpbb.Open();

        Assert.Equal("10 Channel 1 Follow, 11 Topic 2 Follow", SubscriptionsOf(dump.Forum));
        Assert.Equal(["Ann"], NotMailed(dump.Forum));
    }

    [Fact]
    public void Flarum_keeps_followed_tags_as_channels_or_tags_and_the_refusal_of_every_email()
    {
        var flarum = new SmallFlarum();
        flarum.Define("users", "", "preferences?");
        flarum.Define("discussion_user", "user_id discussion_id", "subscription?");
        flarum.Define("tag_user", "user_id tag_id", "subscription?");
        flarum.User(2, "ann").With(new { preferences = """{"notify_newPost_alert":true,"notify_newPost_email":false}""" });
        flarum.User(3, "ben").With(new { preferences = """{"notify_postLiked_email":false,"notify_newPost_email":true}""" });
        flarum.Tag(1, "Boats");
        flarum.SecondaryTag(2, "knots");
        flarum.Add("tag_user", new { user_id = 2, tag_id = 1 }).With(new { subscription = "hide" });
        flarum.Add("tag_user", new { user_id = 2, tag_id = 2 }).With(new { subscription = "lurk" });
        foreach (var (discussion_id, subscription) in new[] { "follow", "ignore", null }.Index())
            flarum.Add("discussion_user", new { user_id = 3, discussion_id }).With(new { subscription });
        using var dump = flarum.Open();

        Assert.Equal("2 Channel 1 Mute, 2 Tag knots Follow, 3 Topic 0 Follow, 3 Topic 1 Mute", SubscriptionsOf(dump.Forum));
        Assert.Equal(["ann"], NotMailed(dump.Forum));
    }

    [Fact]
    public void NodeBB_keeps_what_people_watch_and_ignore()
    {
        using var site = new NodeBbTables();
        foreach (var state in new[] { 1, 2, 3, 4 })
            site.Score("cid:1:uid:watch:state", state, state);
        site.Score("tag:c++:followers", 3);
        site.Member("tid:7:followers", 3);
        site.Member("tid:7:ignorers", 4);

        Assert.Equal(
            "1 Channel 1 Mute, 4 Channel 1 Follow, 3 Tag c++ Follow, 3 Topic 7 Follow, 4 Topic 7 Mute",
            SubscriptionsOf(site.Read())
        );
    }

    [Fact]
    public void The_followers_of_a_real_NodeBB_are_found()
    {
        using var dump = ForumDump.Open(Samples.At("nodebb/pg_dump.sql.gz"), null, null, false, _ => { }, CancellationToken.None);

        Assert.Contains("2 Topic 2 Follow, 3 Topic 3 Follow, 3 Topic 4 Follow", SubscriptionsOf(dump.Forum), StringComparison.Ordinal);
    }

    private static string SubscriptionsOf(IOldForum forum) =>
        string.Join(", ", forum.Subscriptions().Select(each => $"{each.Person} {each.Subject} {each.Key} {each.Interest}"));

    private static IEnumerable<string> NotMailed(IOldForum forum) => forum.People().Where(p => p.IsMailStopped).Select(p => p.Name);
}
