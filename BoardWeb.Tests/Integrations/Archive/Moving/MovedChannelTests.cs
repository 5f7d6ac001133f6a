using Connect.BoardWeb.Forum.Access;
using Connect.Importers.Forums;
using Connect.Importers.Moving;
using Connect.Node.Moving;
using Xunit;
using static Connect.BoardWeb.Tests.Integrations.Archive.Moving.MemoryForum;

namespace Connect.BoardWeb.Tests.Integrations.Archive.Moving;

/// <summary>Who reads the channels of an imported forum, and what they are called.</summary>
public sealed class MovedChannelTests
{
    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Each_person_reads_exactly_the_channels_that_they_or_guests_read_before(int seed)
    {
        var (random, forum) = (new Random(seed), new MemoryForum());
        string[] people = [.. Enumerable.Range(0, 130).Select(i => $"p{i}")];
        forum.People.AddRange(people.Select(Person));
        forum.Groups.AddRange(Enumerable.Range(0, 3).Select(i => new OldGroup($"g{i}", $"Group {i}", Some(people, 0.4))));
        for (var i = 0; i < 60; i++)
        {
            var readers = new OldAudience((OldLevel)random.Next(3))
            {
                Groups = Some(["g0", "g1", "g2"], 0.5),
                People = Some(people, random.Next(3) * 0.45),
                Except = Some(people, random.Next(2) * 0.02),
            };
            // Also parents that do not exist, and circles.
            forum.Channels.Add(new($"c{i}", $"Channel {i}", readers) { Parent = $"c{random.Next(90)}" });
            forum.Topics.Add(Topic($"t{i}", $"c{i}", "Tea", Post(i, "p0", "Text")));
        }
        var (objects, _, ids) = forum.Convert();
        var members = objects.Where(o => o.Type == "groupMember").ToLookup(o => (Guid)o.Fields["account"]!, o => (Guid)o.Fields["group"]!);
        var rules = forum.Channels.ToDictionary(c => ids.Channel(c.Key), c => RulesOf(objects, ids.Channel(c.Key)));

        Assert.Contains(rules.Values, r => r.Parent is not null);
        Assert.All(rules.Values, r => Assert.True(r.Parent is null || rules[r.Parent.Value].Parent is null));
        Assert.All(rules.Values, r => Assert.InRange(r.Read.Named.Count(members.Contains), 0, NamedPeople.Max));
        foreach (var channel in forum.Channels)
        {
            var (old, own) = (channel.Readers, rules[ids.Channel(channel.Key)]);
            ChannelRight[] needed = own.Parent is { } parent ? [own.Read, rules[parent].Read] : [own.Read];
            Assert.Equal(old.Level == OldLevel.Everybody, needed.All(r => r.Audience == Audience.Everybody));
            Assert.Equal(people.Where(p => CouldRead(old, p)), people.Where(p => needed.All(r => Reads(r, ids.Account(p)!.Value))));
        }

        string[] Some(string[] all, double share) => [.. all.Where(_ => random.NextDouble() < share)];

        bool CouldRead(OldAudience old, string person) =>
            (old.Level == OldLevel.Everybody || !old.Except.Contains(person))
            && (
                old.Level != OldLevel.Named
                || old.People.Contains(person)
                || forum.Groups.Any(g => old.Groups.Contains(g.Key) && g.Members.Contains(person))
            );

        bool Reads(ChannelRight right, Guid account) =>
            right.Audience is Audience.Everybody or Audience.Members
            || (right.Audience == Audience.People && (right.Named.Contains(account) || members[account].Any(right.Named.Contains)));
    }

    [Fact]
    public void Headings_are_left_out_and_deep_channels_go_below_the_highest_one()
    {
        var forum = new MemoryForum
        {
            Channels =
            {
                new("1", "Boats", Everybody),
                new("2", "Help", Everybody) { Parent = "1" },
                new("3", "Größe & Café", Members) { Parent = "2" },
                new("4", "Лодки", Members) { Parent = "3" },
                new("5", "SECRET heading", Named()),
                new("6", "Help", Everybody) { Parent = "5" },
            },
            Topics = { Topic("1", "2", "A", Post(1, null, "a")), Topic("2", "3", "B", Post(2, null, "b")) },
        };
        var (_, tally, ids) = forum.Convert();
        Assert.Equal(
            ["Boats: Help,help,", "Größe & Café,groesse-cafe,help", "Лодки,channel-4,help", "Help,help-2,"],
            tally.Channels.Select(c => $"{c.Title},{c.Slug},{c.Parent}")
        );
        Assert.Equal((6, 4), (tally.Read(OldKind.Channel), tally.Imported(OldKind.Channel)));
        Assert.Equal(5, forum.Convert(board: new([(ids.Channel("1"), "boats")], [])).Tally.Imported(OldKind.Channel));
    }

    [Fact]
    public void Addresses_and_names_of_the_board_stay_and_a_repetition_chooses_the_same()
    {
        var forum = new MemoryForum { Channels = { new("1", "News", Everybody) }, Groups = { new("1", "The crew!", []) } };
        var board = new PresentBoard([(Guid.NewGuid(), "news")], [(Guid.NewGuid(), "the_crew")]);
        var (objects, tally, ids) = forum.Convert(board: board);
        Assert.Equal(["The crew 2", "/c/news-2"], tally.Renamed.Select(r => r.New));

        var later = new PresentBoard([.. board.Channels, (ids.Channel("1"), "news-2")], [.. board.Groups, (ids.Group("1"), "The crew 2")]);
        Assert.Equal(objects.Select(o => $"{o.Id}{o.Fields}"), forum.Convert(board: later).Objects.Select(o => $"{o.Id}{o.Fields}"));
    }

    [Fact]
    public void Staff_stay_staff_only_if_they_could_read_every_channel()
    {
        var forum = new MemoryForum
        {
            People =
            {
                Person("Ann") with
                {
                    Role = OldRole.Administrator,
                },
                Person("Ben") with
                {
                    Role = OldRole.Moderator,
                },
                Person("Cid") with
                {
                    Role = OldRole.Moderator,
                    Ban = new(null, "Spam"),
                },
            },
            Channels = { new("1", "Board", Named("Ann", "Cid")) },
        };
        var (objects, tally, ids) = forum.Convert();
        Assert.Equal(["Ann administrator", "Ben member", "Cid member"], tally.Staff.Select(s => $"{s.Name} {s.Role}").Order());
        Assert.Equal($"{ids.Account("Ann"):N}/role", Assert.Single(objects, IsRole).Key);
        Assert.DoesNotContain(forum.Convert(new() { WithoutStaff = true }).Objects, IsRole);

        static bool IsRole(MovedObject item) => item.Key.EndsWith("/role", StringComparison.Ordinal);
    }

    [Fact]
    public void Nobody_becomes_staff_of_a_board_with_other_private_places_unless_the_operator_says_so()
    {
        var forum = new MemoryForum { Channels = { new("1", "Board", Named("Ann", "Ben")) } };
        forum.People.AddRange("Ann Ben".Split(' ').Select(name => Person(name) with { Role = OldRole.Moderator }));
        var board = new PresentBoard([], []) { PrivatePlaces = 1, Accounts = [Staff(forum.Convert().Ids.Account("Ann")!.Value, "Ann")] };
        Assert.Equal("Ann moderator, Ben member", Roles(new()));
        Assert.Equal("Ann moderator, Ben moderator", Roles(new() { KeepsStaff = true }));
        Assert.Equal("Ann member, Ben member", Roles(new() { WithoutStaff = true }));
        Assert.Contains("add --keep-staff", Assert.Single(forum.Convert(board: board).Tally.Warnings));

        board = board with { PrivatePlaces = 0, Accounts = [Staff(Guid.NewGuid(), "root"), Staff(Guid.NewGuid(), "Mo")] };
        Assert.Equal("Ann moderator, Ben moderator", Roles(new()));
        Assert.Contains("this forum: root, Mo. If one of them", Assert.Single(forum.Convert(board: board).Tally.Warnings));
        board = board with { Accounts = [Staff(Guid.NewGuid(), "administrator"), Staff(Guid.NewGuid(), "Mo")] };
        Assert.EndsWith("this forum: administrator, Mo.", Assert.Single(forum.Convert(board: board).Tally.Warnings));

        string Roles(MoveOptions options) =>
            string.Join(", ", forum.Convert(options, board).Tally.Staff.Select(s => $"{s.Name} {s.Role}").Order());

        static PresentAccount Staff(Guid id, string name) => new(id, name, [name], IsHomonym: false, IsStaff: true);
    }

    [Fact]
    public void Imported_groups_and_people_get_no_name_that_the_other_kind_has()
    {
        var forum = new MemoryForum { People = { Person("Crew"), Person("Jury") }, Groups = { new("1", "Crew", []), new("2", "Mo", []) } };
        var board = new PresentBoard([], [(Guid.NewGuid(), "Jury")])
        {
            Accounts = [new(Guid.NewGuid(), "Mo", ["mo"], IsHomonym: false, IsStaff: false)],
        };

        var renamed = forum.Convert(board: board).Tally.Renamed;

        Assert.Equal("Crew 2, Mo 2", string.Join(", ", renamed.Where(r => r.Kind == OldKind.Group).Select(r => r.New)));
        Assert.StartsWith("Jury~", Assert.Single(renamed, r => r.Kind == OldKind.Person).New, StringComparison.Ordinal);
    }

    [Fact]
    public void Closed_channels_are_for_moderators_and_remember_their_readers()
    {
        var forum = new MemoryForum
        {
            People = { Person("Ann") },
            Channels = { new("1", "Open", Everybody), new("2", "Own", Named("Ann")) },
        };
        var (objects, _, ids) = forum.Convert(new() { Opening = Opening.AfterReview });
        Assert.All(forum.Channels, c => Assert.Equal(Audience.Moderators, RulesOf(objects, ids.Channel(c.Key)).Read.Audience));
        Assert.Equal(ids.Account("Ann"), Assert.Single(RulesOf(objects, ids.Channel("2")).Read.Named));
    }

    internal static ChannelRules RulesOf(List<MovedObject> objects, Guid channel) =>
        ChannelRules.Of(
            objects
                .Where(o => o.Type == "decision" && (Guid)o.Fields["subject"]! == channel)
                .Select(o => ((string)o.Fields["property"]!, (string)o.Fields["value"]!))
        );
}
