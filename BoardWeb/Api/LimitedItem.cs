using System.Text.Json.Serialization;

namespace Connect.BoardWeb.Api;

/// <summary>An answer about what a person reads and has chosen.</summary>
public abstract record LimitedItem
{
    /// <summary>True if an administrator created the token, and the person has not confirmed it. The answer then has default choices,
    /// nothing unread or new, and of the notifications only mentions and replies in channels. Missing otherwise.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public bool? Limited { get; init; }
}
