using System.Text.Json.Serialization;

namespace Connect.Node.Ring;

/// <summary>The answer to an operator's action, like <c>POST /v1/maintenance</c>.</summary>
/// <param name="Done">It is complete. False for a dry run, and if the node continues on its own.</param>
/// <param name="Message">The result in words.</param>
/// <param name="Steps">What was done; for a dry run, what would be done.</param>
public sealed record OperatorAnswer(bool Done, string Message, IReadOnlyList<string> Steps)
{
    /// <summary>What the operator must do by hand afterwards; null if there is nothing.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? Remaining { get; init; }

    /// <summary>The action takes the machine's address out of DNS, so a caller should wait for caches.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool LeavesDns { get; init; }

    /// <summary>No other node serves, so the action takes the board offline. <see cref="Message"/> says so too.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool GoesOffline { get; init; }
}
