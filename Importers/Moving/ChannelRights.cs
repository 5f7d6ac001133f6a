using Connect.Importers.Forums;
using Connect.Importers.Moving.Newer;
using Connect.Importers.Transfer;
using Connect.Node.Decisions;

namespace Connect.Importers.Moving;

/// <summary>Decides who reads and writes in the channels of a forum. What guests could read stays public, because each account could
/// sign out. Earlier releases gave a right only to a hidden group if one account lacked it. That stays until the operator asks.</summary>
internal sealed class ChannelRights
{
    private static readonly Kind Reading = new("Readers", ChannelKinds.Audience, ChannelKinds.OfReaders),
        Starting = new("Starters", ChannelKinds.Openers, ChannelKinds.OfOpeners),
        Replying = new("Writers", ChannelKinds.Writers, ChannelKinds.OfWriters);

    private readonly IReadOnlyList<OldChannel> _channels;
    private readonly ForumIds _ids;
    private readonly MovedPeople _people;
    private readonly MovedGroups _groups;
    private readonly StoredRights? _stored;
    private readonly MoveTally _tally;

    /// <summary>The rights that stay as an earlier import has closed them.</summary>
    private readonly HashSet<(string Channel, Kind Kind)> _closed = [];

    /// <param name="stored">Null for a first import.</param>
    public ChannelRights(
        IReadOnlyList<OldChannel> channels,
        ForumIds ids,
        MovedPeople people,
        MovedGroups groups,
        StoredRights? stored,
        MoveOptions options,
        MoveTally tally
    )
    {
        (_channels, _ids, _people, _groups, _stored, _tally) = (channels, ids, people, groups, stored, tally);
        Strays = StrayAccounts.Of(channels, people, groups);
        var closed = (
            from old in channels
            from right in RightsOf(old)
            where right.Who is not null && HasGroup(old, right.Kind, right.Who) && IsForAll(old, right.Kind, right.Who)
            select (Channel: old, right.Kind)
        ).ToList();
        Reopened = closed.Where(_ => options.Reopens).Select(right => (ids.Channel(right.Channel.Key), right.Kind.Property)).ToHashSet();
        // The operator asks once for the whole forum, also if the board then opens only some channels.
        if (closed.Count == 0 || options.Reopens || closed.Exists(right => WasReopened(right.Channel, right.Kind)))
            return;
        _closed.UnionWith(closed.Select(right => (right.Channel.Key, right.Kind)));
        Strays = Strays.Where(stray => IsLowered(stray.Key, stray.Value)).ToDictionary();
        tally.Warnings.Add(
            "An earlier import closed channels to guests or later members, for reading or writing, because single accounts lacked the "
                + $"right ({_closed.DistinctBy(right => right.Channel).Count():N0}). They stay as they are. To open them as in the old "
                + "forum, add --reopen, first with --dry-run. Rights that were changed on this board stay."
        );
    }

    /// <summary>The accounts whose standing is lowered, by their keys.</summary>
    public IReadOnlyDictionary<string, StrayStanding> Strays { get; }

    /// <summary>The audiences that <see cref="MoveOptions.Reopens"/> opens. Only they need no newer dump.</summary>
    public IReadOnlySet<(Guid Channel, string Property)> Reopened { get; }

    /// <returns>The rights to write are null for all readers.</returns>
    public (MovedRight Read, MovedRight? Start, MovedRight? Reply) Of(OldChannel old, string title)
    {
        var read = Right(Reading, old.Readers, ReadersOf(old));
        List<string> added = read.Level == OldLevel.Everybody ? [.. old.Readers.Except.Where(_people.CanRead)] : [];
        if (added.Count > 0)
            _tally.Note($"Guests could read \"{title}\", so it stays public, also for the accounts that could not ({added.Count:N0}).");
        return (read, Writing(Starting, old.Openers), Writing(Replying, old.Writers));

        MovedRight? Writing(Kind kind, OldAudience? who)
        {
            var wanted = WritersOf(old, who, read.Level == OldLevel.Everybody);
            var needsNone = wanted is { Level: not OldLevel.Named, Except.Count: 0 };
            return needsNone && (who is null || !HasGroup(old, kind, who)) ? null : Right(kind, who, wanted);
        }

        MovedRight Right(Kind kind, OldAudience? who, OldAudience wanted)
        {
            var right = _closed.Contains((old.Key, kind)) ? Moved(kind, who!) : Moved(kind, wanted);
            if (right.IsNarrower)
                _tally.Note(
                    $"{kind.Name} of \"{title}\" were all except some people. "
                        + $"Now they are the group \"{right.Groups[0].Name}\", without guests and later members."
                );
            // The board can refuse to open the channel. Then it still needs the group.
            return right.Level != OldLevel.Named && who is not null && HasGroup(old, kind, who)
                ? right with
                {
                    Groups = Moved(kind, who).Groups,
                }
                : right;
        }

        MovedRight Moved(Kind kind, OldAudience who) => MovedRight.Of(who, _people, _groups, kind.KeyIn(old), $"{kind.Name} of {title}");
    }

    private static (Kind Kind, OldAudience? Who)[] RightsOf(OldChannel old) =>
        [(Reading, old.Readers), (Starting, old.Openers), (Replying, old.Writers)];

    private OldAudience ReadersOf(OldChannel old) =>
        old.Readers.Level switch
        {
            OldLevel.Everybody => new(OldLevel.Everybody),
            OldLevel.Members when !old.Readers.Except.Any(StaysMember) => new(OldLevel.Members),
            _ => old.Readers,
        };

    /// <summary>Somebody who cannot read a channel needs no exception from writing.</summary>
    /// <param name="isPublic">Then also those read it who could not, and they must not write.</param>
    private OldAudience WritersOf(OldChannel old, OldAudience? who, bool isPublic)
    {
        who ??= new(OldLevel.Members);
        List<string> added = isPublic ? [.. old.Readers.Except.Where(MayWrite)] : [];
        var needsExceptions = who.Level == OldLevel.Named || added.Count > 0 || who.Except.Except(old.Readers.Except).Any(MayWrite);
        return who with { Except = needsExceptions ? [.. who.Except.Union(added)] : [] };
    }

    private bool StaysMember(string person) =>
        _people.CanRead(person) && !(Strays.TryGetValue(person, out var standing) && standing == StrayStanding.Refused);

    private bool MayWrite(string person) => _people.CanRead(person) && !Strays.ContainsKey(person);

    private bool IsForAll(OldChannel old, Kind kind, OldAudience who) =>
        (kind == Reading ? ReadersOf(old) : WritersOf(old, who, old.Readers.Level == OldLevel.Everybody)).Except.Count == 0;

    /// <summary>True if an earlier import has given the right to a hidden group of all but the exceptions.</summary>
    private bool HasGroup(OldChannel old, Kind kind, OldAudience who) =>
        who.Level != OldLevel.Named && NamesGroup(old, kind) && who.Except.Any(_people.CanRead);

    private bool NamesGroup(OldChannel old, Kind kind)
    {
        var (property, value) = BoardValues.Naming(kind.Prefix, _groups.IdOfHidden(kind.KeyIn(old)));
        return IsStored(_ids.Channel(old.Key), property, value);
    }

    /// <summary>True if an import has opened the right, or has kept those from writing who would become readers by that.</summary>
    private bool WasReopened(OldChannel old, Kind kind)
    {
        var parents = _channels.Where(_ => kind == Reading).Select(parent => _ids.Channel(parent.Key));
        var values = parents.SelectMany(id => new[] { $"everybody in {id:N}", $"members in {id:N}" }).Append("members").Append("");
        return values.Any(value => IsStored(_ids.Channel(old.Key), kind.Property, value))
            || (kind == Reading && RightsOf(old).Skip(1).Any(right => WasForAllReaders(right.Who) && NamesGroup(old, right.Kind)));

        bool WasForAllReaders(OldAudience? who) =>
            who is null || (who.Level != OldLevel.Named && !who.Except.Except(old.Readers.Except).Any(_people.CanRead));
    }

    private bool IsLowered(string person, StrayStanding standing) =>
        _stored is { } stored && _people.Lowering(person, standing).All(stored.Has);

    private bool IsStored(Guid subject, string property, string value) =>
        _stored?.Has(MovedObject.Decision(subject, property, value, _ids.Forum)) == true;

    /// <param name="Name">Of those who have the right.</param>
    /// <param name="Property">Of the decision with their audience.</param>
    /// <param name="Prefix">As in <see cref="BoardValues.Naming"/>.</param>
    private sealed record Kind(string Name, string Property, string Prefix)
    {
        /// <summary>The key of the hidden group.</summary>
        public string KeyIn(OldChannel channel) => $"{Name}/{channel.Key}";
    }
}
