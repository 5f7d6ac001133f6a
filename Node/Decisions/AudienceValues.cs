namespace Connect.Node.Decisions;

/// <summary>The stored audiences of channels and topics. The empty value means everybody, and an unknown one moderators.</summary>
public static class AudienceValues
{
    public const string Moderators = "moderators",
        People = "people",
        Members = "members",
        Everybody = "everybody";

    /// <summary>Stands between the audience of a subchannel and the id of its parent.</summary>
    public const string In = " in ";

    public static readonly Values Plain = Values.OneOf(Everybody, Moderators, People, Members, Everybody) with { Initial = _ => "" };

    /// <summary>With a parent, which can keep further readers out.</summary>
    public static readonly Values OfChannel = Plain with { Compare = (before, value, _) => Compare(before, value) };

    /// <summary>The parent is null for a channel at the top.</summary>
    public static (string Audience, Guid? Parent) Parse(string value) =>
        value.Split(In) is [{ Length: > 0 } audience, var id] && Guid.TryParseExact(id, "N", out var parent)
            ? (audience, parent)
            : (value, null);

    /// <summary>What it does to move a topic between different channels with these audiences.</summary>
    internal static Effect OfMove(string from, string to) =>
        Parse(from).Audience == People && Parse(to).Audience == People ? Effect.Both : Compare(from, to);

    internal static Term TermOf(string audience) =>
        audience switch
        {
            "" or Everybody => Line.Word("Audience.Everybody"),
            Members => Line.Word("Audience.Members"),
            People => Line.Word("Audience.People"),
            _ => Line.Word("Audience.Moderators"),
        };

    private static Effect Compare(string before, string value)
    {
        var (old, next) = (Parse(before), Parse(value));
        var effect = Plain.EffectOf(old.Audience, next.Audience);
        // No parent keeps moderators out.
        if (old.Parent == next.Parent || old.Audience == Moderators || next.Audience == Moderators)
            return effect;
        if (old.Parent is not null)
            effect |= Effect.Grants;
        return next.Parent is null ? effect : effect | Effect.Restricts;
    }
}
