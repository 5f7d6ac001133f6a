using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Forum.Access;
using Connect.Importers.Forums;
using Connect.Importers.Moving;
using Xunit;
using static Connect.BoardWeb.Tests.Integrations.Archive.Moving.MemoryForum;
using static Connect.BoardWeb.Tests.Integrations.Archive.Moving.MovedChannelTests;

namespace Connect.BoardWeb.Tests.Integrations.Archive.Moving;

/// <summary>Exceptions from rights, notes, titles and moderators of channels, without a board.</summary>
public sealed class MovedRightsTests
{
    private static readonly OldAudience MembersButCid = Members with { Except = ["Cid"] };

    private readonly MemoryForum _forum = new() { People = { Person("Ann"), Person("Ben"), Person("Cid") } };

    [Fact]
    public void Somebody_who_was_denied_single_channels_reads_what_guests_read_and_gains_nothing_else()
    {
        _forum.Channels.AddRange([
            new("1", "Quay", Everybody with { Except = ["Cid"] }),
            new("2", "Yard", MembersButCid),
            new("3", "Hall", Everybody),
        ]);
        var (objects, tally, ids) = _forum.Convert();

        var quay = RulesOf(objects, ids.Channel("1"));
        Assert.Equal(["everybody", "people", "everybody"], tally.Channels.Select(channel => channel.Audience));
        Assert.Equal((Audience.People, Audience.People), (quay.Start.Audience, quay.Reply.Audience));
        Assert.DoesNotContain(objects, item => item.Type == "groupMember" && (Guid)item.Fields["account"]! == ids.Account("Cid"));
        Assert.Empty(ValuesOf(objects, "role"));
    }

    [Theory]
    [InlineData(true, 0)]
    [InlineData(false, 1)]
    public void Somebody_who_could_write_nowhere_gets_a_lower_standing_and_closes_nothing(bool readsAsMember, int refusals)
    {
        _forum.Channels.AddRange([
            new("1", "Quay", Everybody) { Openers = MembersButCid, Writers = MembersButCid },
            new("2", "Yard", readsAsMember ? Members : MembersButCid) { Openers = MembersButCid, Writers = MembersButCid },
        ]);
        var (objects, tally, _) = _forum.Convert();

        Assert.Equal(["everybody", "members"], tally.Channels.Select(channel => channel.Audience));
        Assert.Empty(ValuesOf(objects, "openers").Concat(ValuesOf(objects, "writers")));
        Assert.Equal(("reader", refusals), (Assert.Single(ValuesOf(objects, "role")), ValuesOf(objects, "refused").Count));
        Assert.Contains(tally.Notes, note => note.StartsWith("\"Cid\" could write in no channel", StringComparison.Ordinal));
    }

    [Fact]
    public void Nobody_moderates_a_subchannel_that_they_did_not_moderate()
    {
        _forum.Groups.Add(new("crew", "Crew", ["Ann", "Ben", "Cid"]));
        _forum.Channels.AddRange([
            new("1", "Quay", Everybody) { Moderators = InGroups("crew") },
            new("2", "Boats", Named("Ann", "Ben")) { Parent = "1", Moderators = Named("Ann") },
            new("3", "Hall", Everybody) { Moderators = InGroups("crew") },
            new("4", "Wiki", Everybody) { Moderators = Members },
        ]);
        _forum.Topics.Add(Topic("1", "1", "Tea", Post(1, "Ann", "Text")));
        var (objects, _, ids) = _forum.Convert();

        Assert.Equal(new[] { ids.Account("Ann")!.Value, ids.Account("Cid")!.Value }.Order(), ModeratorsOf("1").Order());
        Assert.Equal(ids.Group("crew"), Assert.Single(ModeratorsOf("3")));
        Assert.Empty(ModeratorsOf("4"));
        Assert.Empty(RulesOf(_forum.Convert(new() { WithoutStaff = true }).Objects, ids.Channel("3")).Moderators);

        IReadOnlySet<Guid> ModeratorsOf(string channel) => RulesOf(objects, ids.Channel(channel)).Moderators;
    }

    [Fact]
    public void A_title_shows_the_members_of_a_group_only_to_those_who_could_list_them()
    {
        var group = new OldGroup("1", "Crew", ["Ann"]) { Title = new string('x', 50), ListedFor = Everybody };
        _forum.Groups.AddRange([
            group,
            group with
            {
                Key = "2",
                ListedFor = MembersButCid,
            },
            group with
            {
                Key = "3",
                Title = "",
            },
            group with
            {
                Key = "4",
                IsHidden = true,
            },
        ]);
        var objects = _forum.Convert().Objects;

        Assert.Equal(["everybody", "group", "group", "group"], ValuesOf(objects, "group-member-list"));
        Assert.Equal([30, 30, 30], ValuesOf(objects, "group-title").Select(title => title.Length));
    }

    [Fact]
    public void Each_part_of_a_note_follows_its_decision_and_no_public_post_refers_to_it()
    {
        var text = string.Join("\n\n", Enumerable.Repeat(new string('x', 900), 60));
        var note = Post(2, "Ann", text) with { State = OldState.StaffOnly, ReplyTo = "1" };
        var topic = Topic("1", "1", "Tea", Post(1, "Ben", "Question"), note, Post(3, "Ben", "Reply") with { ReplyTo = "2" });
        _forum.Channels.Add(new("1", "Quay", Everybody));
        _forum.Topics.Add(topic with { Answer = "2" });
        var (objects, _, ids) = _forum.Convert();

        var posts = objects.FindAll(item => item.Type == "post");
        Assert.Equal([false, true, true, false], posts.Select(post => post.Guard is not null));
        Assert.All(posts[1..3], post => Assert.Same(post.Guard, objects[objects.IndexOf(post) - 1]));
        Assert.Equal([null, ids.Post("1"), null, null], posts.Select(post => (Guid?)post.Fields["inReplyTo"]));
        Assert.Single(objects, item => item.Type is "topic" or "accepted-answer");
    }

    [Fact]
    public void A_note_begins_no_topic()
    {
        OldPost[] posts =
        [
            Post(1, "Ben", "Question") with
            {
                State = OldState.Deleted,
            },
            Post(2, "Ann", "Note") with
            {
                State = OldState.StaffOnly,
            },
            Post(3, "Ben", "Reply"),
        ];
        _forum.Channels.Add(new("1", "Quay", Everybody));
        _forum.Topics.Add(Topic("1", "1", "Tea", posts));
        var (objects, _, _) = _forum.Convert(new());

        Assert.Equal(["moderators"], ValuesOf(objects, "topic-audience"));
        Assert.Empty(ValuesOf(objects, DecisionProperty.Review));
    }

    private static List<string> ValuesOf(List<MovedObject> objects, string property) =>
        [.. objects.Where(item => (string?)item.Fields["property"] == property).Select(item => (string)item.Fields["value"]!)];
}
