using System.Collections.Frozen;
using Connect.BoardWeb.Data.Decisions;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Forum.Access;

/// <summary>Who can do one thing in a channel.</summary>
/// <param name="Named">Accounts and groups. They are kept, but do not count, unless the audience is <see cref="Audience.People"/>.</param>
public sealed record ChannelRight(Audience Audience, IReadOnlySet<Guid> Named)
{
    public static readonly ChannelRight Everybody = new(Audience.Everybody, FrozenSet<Guid>.Empty);

    public ChannelAudience With(GroupTable? groups) => Audience == Audience.People ? new(Audience, [Named], groups) : new(Audience);
}

/// <summary>What the decisions on one channel say about its readers and writers (docs/use/groups.md).</summary>
/// <param name="Read">Without regard to its parent. For a deleted channel, what applies after its restoration.</param>
/// <param name="Start">Who of its readers can start topics.</param>
/// <param name="Reply">Who of its readers can reply.</param>
/// <param name="Parent">After a partition it can have a parent itself, even this channel.</param>
public sealed record ChannelRules(ChannelRight Read, ChannelRight Start, ChannelRight Reply, Guid? Parent, bool IsDeleted)
{
    /// <summary>The properties with the audiences of <see cref="Start"/> and <see cref="Reply"/>.</summary>
    public const string Openers = ChannelKinds.Openers,
        Writers = ChannelKinds.Writers;

    /// <summary>Stands between the audience of a subchannel and the id of its parent. Both are one value, so none arrives without the
    /// other.</summary>
    public const string In = AudienceValues.In;

    public static readonly ChannelRules Open = new(ChannelRight.Everybody, ChannelRight.Everybody, ChannelRight.Everybody, null, false);

    /// <summary>The accounts and groups that moderate the channel and its subchannels, where they can read.</summary>
    public IReadOnlySet<Guid> Moderators { get; init; } = FrozenSet<Guid>.Empty;

    /// <param name="latest">The latest value of each property. Others than those of this type are ignored.</param>
    public static ChannelRules Of(IEnumerable<(string Property, string Value)> latest)
    {
        var values = latest.ToDictionary(d => d.Property, d => d.Value);
        var (audience, parent) = Parse(values.GetValueOrDefault(DecisionProperty.ChannelAudience));
        // The other side of a partition can have opened a deleted channel.
        var kept = values.GetValueOrDefault(DecisionProperty.Deleted, "");
        return new(
            Right(kept.Length > 0 ? Parse(kept).Audience : audience, NamedPeople.Prefix),
            Right(Audiences.Of(values.GetValueOrDefault(Openers)), NamedPeople.OfOpeners),
            Right(Audiences.Of(values.GetValueOrDefault(Writers)), NamedPeople.OfWriters),
            parent,
            kept.Length > 0
        )
        {
            Moderators = Right(Audience.People, NamedPeople.OfModerators).Named,
        };

        ChannelRight Right(Audience who, string prefix) =>
            new(who, NamedPeople.Of(values.Where(d => NamedPeople.IsProperty(d.Key, prefix)).Select(d => d.Value)));
    }

    /// <summary>The parts of a decision on the audience of a channel.</summary>
    public static (Audience Audience, Guid? Parent) Parse(string? value) =>
        value?.Split(In) is [{ Length: > 0 } audience, var id] && Guid.TryParseExact(id, "N", out var parent)
            ? (Audiences.Of(audience), parent)
            : (Audiences.Of(value), null);

    /// <summary>True for the properties that say who can write.</summary>
    public static bool IsAboutWriting(string property) =>
        property is Openers or Writers
        || NamedPeople.IsProperty(property, NamedPeople.OfOpeners)
        || NamedPeople.IsProperty(property, NamedPeople.OfWriters);

    /// <summary>True if this account or group has a right by its name.</summary>
    public bool Names(Guid id) => new[] { Read, Start, Reply }.Any(right => right.Audience == Audience.People && right.Named.Contains(id));

    /// <summary>Who can see the channel: those who are in its own audience and in that of each channel above it.</summary>
    /// <param name="rulesOf">Null for a channel that has not arrived. It can be private, so only moderators see what is below it.</param>
    public ChannelAudience ReadersWith(Func<Guid, ChannelRules?> rulesOf, GroupTable? groups)
    {
        var (readers, above) = (default(ChannelAudience), new HashSet<Guid>());
        for (var rules = this; rules is { IsDeleted: false }; rules = rulesOf(rules.Parent.Value))
        {
            readers = readers.Within(rules.Read.With(groups));
            if (rules.Parent is null || !above.Add(rules.Parent.Value))
                return readers;
        }
        return new(Audience.Moderators);
    }

    /// <summary>The decisions that turn other rules into these.</summary>
    public IEnumerable<(string Property, string Value)> ChangesFrom(ChannelRules before)
    {
        // The stored audience of a deleted channel is not known here, so a restoration always writes one.
        var same = before.Values.Where(v => !(before.IsDeleted && !IsDeleted && v.Property == DecisionProperty.ChannelAudience));
        return
        [
            .. Values.Except(same),
            .. NamedPeople.Changes(before.Read.Named, Read.Named),
            .. NamedPeople.Changes(before.Start.Named, Start.Named, NamedPeople.OfOpeners),
            .. NamedPeople.Changes(before.Reply.Named, Reply.Named, NamedPeople.OfWriters),
            .. NamedPeople.Changes(before.Moderators, Moderators, NamedPeople.OfModerators),
        ];
    }

    /// <summary>A deleted channel is stored as one for moderators. So everything that respects audiences hides it.</summary>
    private (string Property, string Value)[] Values =>
        [
            (DecisionProperty.ChannelAudience, ValueOf(IsDeleted ? Audience.Moderators : Read.Audience)),
            (DecisionProperty.Deleted, IsDeleted ? NameOf(Read.Audience) : ""),
            (Openers, Audiences.ValueOf(Start.Audience)),
            (Writers, Audiences.ValueOf(Reply.Audience)),
        ];

    private string ValueOf(Audience audience) => Parent is null ? Audiences.ValueOf(audience) : NameOf(audience);

    private string NameOf(Audience audience) => Audiences.NameOf(audience) + (Parent is { } id ? In + DecisionProperty.IdText(id) : "");
}
