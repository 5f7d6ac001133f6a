using System.Globalization;

namespace Connect.BoardWeb.Pages.Forum;

/// <summary>The parameters in the address of a topic. Those that are missing or invalid are null.</summary>
/// <remarks>The framework's binding would take a twentieth of the time of the page.</remarks>
/// <param name="Number">The number of a post. The first one has the number 1.</param>
internal sealed record TopicQuery(int? Number, Guid? At, Guid? After, Guid? Before, string? End, Guid? Reply, Guid? Quote, DateOnly? Date)
{
    /// <summary>A member has read this far, and cannot post that: they have no scripts, or may not write. The answer is empty.</summary>
    public Guid? Read { get; private init; }

    /// <summary><see cref="At"/> names a place in this topic, also if its post was moved away.</summary>
    public bool IsOld { get; private init; }

    public static TopicQuery Of(IQueryCollection query)
    {
        return new(
            Value<int>("number"),
            Value<Guid>("at"),
            Value<Guid>("after"),
            Value<Guid>("before"),
            Text("end"),
            Value<Guid>("reply"),
            Value<Guid>("quote"),
            Value<DateOnly>("date")
        )
        {
            Read = Value<Guid>("read"),
            IsOld = Text("old") is not null,
        };

        string? Text(string name) =>
            query[name] is { Count: > 0 } all && all[0] is var text && !string.IsNullOrWhiteSpace(text) ? text : null;

        TValue? Value<TValue>(string name)
            where TValue : struct, IParsable<TValue> =>
            Text(name) is { } text && TValue.TryParse(text, CultureInfo.InvariantCulture, out var value) ? value : null;
    }
}
