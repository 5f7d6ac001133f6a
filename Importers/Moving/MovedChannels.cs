using Connect.Importers.Forums;
using Connect.Importers.Moving.Newer;
using Connect.Node.Decisions;
using Connect.Node.Moving;
using static Connect.Node.Tables.BoardLimits;

namespace Connect.Importers.Moving;

/// <summary>The channels of a forum, with their rights. The board has one level of subchannels, whose readers must also be readers of
/// the parent. So a channel goes below its highest ancestor that takes no reader away, or stands alone.</summary>
internal sealed class MovedChannels
{
    /// <summary>The ancestors of a channel that are looked at. No forum has more, but a damaged one can have a circle.</summary>
    private const int MaxDepth = 32;

    private readonly ForumIds _ids;
    private readonly MovedIdeas _ideas;
    private readonly Dictionary<string, OldChannel> _old;
    private readonly OrderedDictionary<string, Planned> _channels = [];
    private readonly Dictionary<string, string> _bySlug = [];

    /// <param name="topics">The number of imported topics by the key of their channel.</param>
    public MovedChannels(
        IReadOnlyList<OldChannel> channels,
        IReadOnlyDictionary<string, int> topics,
        ForumIds ids,
        MovedPeople people,
        MovedGroups groups,
        PresentBoard board,
        MoveOptions options,
        MoveTally tally,
        StoredRights? stored
    )
    {
        (_ids, _old) = (ids, channels.ToDictionary(c => c.Key));
        _ideas = new(ids, tally);
        var (parents, present) = (channels.Select(c => c.Parent).ToHashSet(), board.Channels.Select(c => c.Id).ToHashSet());
        // One that an earlier import has created stays, because people can have used it here.
        List<OldChannel> kept =
        [
            .. channels.Where(c => !parents.Contains(c.Key) || topics.GetValueOrDefault(c.Key) > 0 || present.Contains(ids.Channel(c.Key))),
        ];
        tally.LeaveOut(OldKind.Channel, "headings without topics of their own", channels.Count - kept.Count);
        tally.LeaveOut(OldKind.Template, "of headings", channels.Except(kept).Count(c => c.Template.Length > 0));
        var rights = new ChannelRights(kept, ids, people, groups, stored, options, tally);
        (Strays, Reopened) = (rights.Strays, rights.Reopened);
        foreach (var old in kept)
        {
            var title = OldText.Line(old.Title, MaxTitle, OldText.Line($"Channel {old.Key}", MaxTitle));
            var (read, start, reply) = rights.Of(old, title);
            _channels[old.Key] = new(old, ids.Channel(old.Key), read, start, reply) { Title = title };
            _bySlug.TryAdd(OldAddress.Fold(OldPlace.ChannelSlug, old.Slug ?? old.Key), old.Key);
            tally.Import(OldKind.Channel);
        }
        if (present.Union(_channels.Values.Select(c => c.Id)).Count() > MaxListedChannels)
            tally.Warnings.Add(
                $"The board will have more than {MaxListedChannels} channels. It lists only so many; the others open by their address."
            );
        Nest();
        if (!options.WithoutStaff)
            ChooseModerators(people, groups, tally);
        Name(board, tally);
        tally.Channels.AddRange(
            from c in _channels.Values
            select new ChannelLine(
                c.Old.Key,
                c.Title,
                c.Slug,
                c.Parent?.Slug,
                topics.GetValueOrDefault(c.Old.Key),
                c.Read.Audience,
                [.. c.Read.Groups.Where(_ => c.Read.Level == OldLevel.Named).Select(g => (g.Name, g.Members.Count))],
                [.. c.Read.People.Select(key => people.NameOf(key)!)]
            )
        );
    }

    /// <inheritdoc cref="ChannelRights.Strays"/>
    public IReadOnlyDictionary<string, StrayStanding> Strays { get; }

    /// <inheritdoc cref="ChannelRights.Reopened"/>
    public IReadOnlySet<(Guid Channel, string Property)> Reopened { get; }

    /// <summary>Not all members can read one of the channels.</summary>
    public bool HasPrivate => _channels.Values.Any(c => c.Read.Level == OldLevel.Named);

    /// <param name="slug">The key of an <see cref="OldPlace.ChannelSlug"/>.</param>
    public string? KeyOfSlug(string slug) => _bySlug.GetValueOrDefault(slug);

    /// <summary>True if the channel with this key is imported.</summary>
    public bool Has(string key) => _channels.ContainsKey(key);

    /// <summary>The path of a channel; null if it is not imported.</summary>
    /// <param name="ifPrivate">The result for a channel that not everybody can read, because its path tells its name.</param>
    public string? PathOf(string key, string ifPrivate) =>
        _channels.GetValueOrDefault(key) switch
        {
            null => null,
            { Read.Level: OldLevel.Everybody, Slug: var slug } => $"/c/{slug}",
            _ => ifPrivate,
        };

    /// <summary>The title of a channel that a person could not read; null if they could read all.</summary>
    public string? ClosedTo(string person) => _channels.Values.FirstOrDefault(c => !c.Read.Includes(person))?.Title;

    /// <summary>Who can read, write and moderate. They count as soon as the channel exists.</summary>
    public IEnumerable<MovedObject> Rights()
    {
        foreach (var channel in _channels.Values)
        {
            yield return Audience(channel);
            var decisions = channel.Read.Names(ChannelKinds.OfReaders, _ids);
            if (channel.Start is { } start)
                decisions = decisions.Append((ChannelKinds.Openers, start.Audience)).Concat(start.Names(ChannelKinds.OfOpeners, _ids));
            if (channel.Reply is { } reply)
                decisions = decisions.Append((ChannelKinds.Writers, reply.Audience)).Concat(reply.Names(ChannelKinds.OfWriters, _ids));
            if (channel.Moderators is { } moderators)
                decisions = decisions.Concat(moderators.Names(ChannelKinds.OfModerators, _ids));
            if (channel.Old.IsArchived)
                decisions = decisions.Append((ChannelKinds.Archived, "1"));
            foreach (var (property, value) in decisions)
                yield return MovedObject.Decision(channel.Id, property, value, _ids.Forum);
        }
    }

    public IEnumerable<MovedObject> Objects()
    {
        foreach (var (place, channel) in _channels.Values.Index())
        {
            yield return new(
                "channel",
                channel.Id,
                channel.Old.Key,
                new()
                {
                    ["author"] = _ids.Forum,
                    ["slug"] = channel.Slug,
                    ["title"] = channel.Title,
                }
            )
            {
                Old = channel.Old,
                Guard = Audience(channel),
            };
            yield return MovedObject.Decision(channel.Id, ChannelKinds.Place, $"{place + 1}", _ids.Forum);
            if (OldText.Line(channel.Old.Description, MaxValue) is { Length: > 0 } description)
                yield return MovedObject.Decision(channel.Id, ChannelKinds.Description, description, _ids.Forum);
            if (channel.Old.Purpose is not OldPurpose.Topics and var purpose)
                yield return MovedObject.Decision(channel.Id, ChannelKinds.Kind, purpose.ToString().ToLowerInvariant(), _ids.Forum);
            foreach (var item in _ideas.Of(channel.Old, channel.Id))
                yield return item;
        }
    }

    /// <summary>A closed channel keeps its named readers, so that one choice in its settings opens it to them.</summary>
    private MovedObject Audience(Planned channel)
    {
        var place = channel.Parent is { } parent ? $" in {parent.Id:N}" : "";
        var value = channel.Read.Audience + place;
        var audience = MovedObject.Decision(channel.Id, ChannelKinds.Audience, value == "everybody" ? "" : value, _ids.Forum);
        return audience with { WhileClosed = AudienceValues.Moderators + place };
    }

    /// <summary>The nearest first.</summary>
    private List<OldChannel> AncestorsOf(OldChannel channel)
    {
        var found = new List<OldChannel>();
        while (found.Count < MaxDepth && channel.Parent is { } key && _old.TryGetValue(key, out var parent))
            found.Add(channel = parent);
        return found.Count < MaxDepth ? found : [];
    }

    private void Nest()
    {
        foreach (var (channel, above) in _channels.Values.Select(c => (c, Above: AncestorsOf(c.Old))).OrderBy(c => c.Above.Count))
            channel.Parent = above
                .Select(ancestor => _channels.GetValueOrDefault(ancestor.Key))
                .LastOrDefault(ancestor => ancestor is { Parent: null } && ancestor.Read.Covers(channel.Read));
    }

    /// <summary>The moderators of a channel also moderate the subchannels that they can read. So they need to have done that.</summary>
    private void ChooseModerators(MovedPeople people, MovedGroups groups, MoveTally tally)
    {
        var below = _channels.Values.ToLookup(c => c.Parent);
        foreach (var channel in _channels.Values.OrderBy(c => c.Parent is null))
        {
            if (channel.Old.Moderators is not { Level: OldLevel.Named } old)
                continue;
            List<string> all = [.. old.Groups.SelectMany(groups.MembersOf).Union(old.People).Except(old.Except).Where(people.CanRead)];
            var lost = all.FindAll(person => below[channel].Any(c => c.Read.Includes(person) && c.Moderators?.Includes(person) != true));
            var (key, name) = ($"Moderators/{channel.Old.Key}", $"Moderators of {channel.Title}");
            channel.Moderators = MovedRight.Of(old with { Except = [.. old.Except, .. lost] }, people, groups, key, name);
            if (lost.Count < all.Count)
                tally.Note($"{name}: {NamesOf(all.Except(lost))}.");
            if (lost.Count > 0)
                tally.Note($"These do not moderate \"{channel.Title}\" here, because that includes its subchannels: {NamesOf(lost)}.");
        }

        string NamesOf(IEnumerable<string> keys) => string.Join(", ", keys.Select(people.NameOf));
    }

    private void Name(PresentBoard board, MoveTally tally)
    {
        // Channels that were told apart by their old parent get its title, unless that is secret to some of their readers.
        foreach (var channel in _channels.Values.GroupBy(c => (c.Parent, c.Title)).Where(same => same.Count() > 1).SelectMany(same => same))
            if (AncestorsOf(channel.Old) is [var above, ..] && above.Key != channel.Parent?.Old.Key && IsKnownTo(above, channel))
                channel.Title = OldText.Line($"{OldText.Line(above.Title, MaxTitle / 2)}: {channel.Title}", MaxTitle);
        // The ids of an import are old, so its channels would take the addresses of the board's own.
        var present = board.Channels.DistinctBy(c => c.Id).ToDictionary(c => c.Id, c => c.Slug);
        var taken = board.Channels.Select(c => c.Slug).Distinct().ToDictionary(slug => slug, _ => 1);
        foreach (var channel in _channels.Values.OrderByDescending(c => c.Read.Level))
        {
            var wanted = ChannelSlug.Of(channel.Old);
            channel.Slug = present.GetValueOrDefault(channel.Id) ?? OldText.Unique(wanted, '-', MaxSlug, taken);
            if (channel.Slug != wanted)
                tally.Renamed.Add((OldKind.Channel, $"/c/{wanted}", $"/c/{channel.Slug}", "the address is in use"));
            if (channel.Title != channel.Old.Title)
                tally.Renamed.Add((OldKind.Channel, channel.Old.Title, channel.Title, "not possible as a title here, or not unique"));
        }

        bool IsKnownTo(OldChannel above, Planned channel) =>
            _channels.GetValueOrDefault(above.Key)?.Read.Covers(channel.Read)
            ?? (
                above.Readers is { Level: OldLevel.Everybody } or { Level: OldLevel.Members, Except.Count: 0 }
                && above.Readers.Level >= channel.Read.Level
            );
    }

    /// <param name="start">Null for all readers, as <paramref name="reply"/>.</param>
    private sealed class Planned(OldChannel old, Guid id, MovedRight read, MovedRight? start, MovedRight? reply)
    {
        public OldChannel Old => old;

        public Guid Id => id;

        public MovedRight Read => read;

        public MovedRight? Start => start;

        public MovedRight? Reply => reply;

        public MovedRight? Moderators { get; set; }

        public required string Title { get; set; }

        public string Slug { get; set; } = "";

        public Planned? Parent { get; set; }
    }
}
