using System.Collections.Frozen;

namespace Connect.Node.Decisions;

/// <summary>All kinds of decisions. Those of features are here too, because daemons and the command line need them.</summary>
public static class DecisionKinds
{
    public static readonly IReadOnlyList<DecisionKind> All =
    [
        .. AccountKinds.All,
        .. CredentialKinds.All,
        .. ProviderKinds.All,
        .. ProfileKinds.All,
        .. StaffKinds.All,
        .. ChannelKinds.All,
        .. TimerKinds.All,
        .. TopicKinds.All,
        .. PostKinds.All,
        .. IdeaKinds.All,
        .. SharedPostKinds.All,
        .. GroupKinds.All,
        .. PlannedKinds.All,
        .. EntryKinds.All,
        .. SpamKinds.All,
        .. AppearanceKinds.All,
        .. ThemeKinds.All,
        .. NewcomerKinds.All,
        .. SettingKinds.All,
        .. ErasureKinds.All,
    ];

    private static readonly FrozenDictionary<string, DecisionKind> ByName = All.ToDictionary(kind => kind.Name).ToFrozenDictionary();

    /// <summary>Null if this release does not know the property.</summary>
    public static DecisionKind? Of(string property) =>
        ByName.GetValueOrDefault(property) ?? ByName.GetValueOrDefault(property[..(property.LastIndexOf('-') + 1)]);

    /// <summary>Each decision of an unknown kind counts as a grant.</summary>
    public static Values ValuesOf(string property) => Of(property)?.Values ?? Values.Opening;

    /// <inheritdoc cref="Values.EffectOf"/>
    public static Effect EffectOf(string property, string? before, string value, DateTimeOffset now = default) =>
        ValuesOf(property).EffectOf(before, value, now);

    /// <summary>An SQL expression: the value of the decision <c>x</c> after an erasure that covers it.</summary>
    /// <param name="subject">As in <see cref="ErasedValue.With"/>.</param>
    public static string ValueAfterErasing(string subject) =>
        All.Where(kind => kind.Erasure?.With == subject)
            .Aggregate("x.value", (other, kind) => $"IF(x.property = '{kind.Name}', {kind.Erasure!.Leaves}, {other})");
}
