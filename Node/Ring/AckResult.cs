using System.Text.Json.Serialization;

namespace Connect.Node.Ring;

/// <summary>Whether enough other nodes have a write: the answer to an <see cref="AckCall"/>.</summary>
/// <param name="Satisfied">The required other nodes have it.</param>
/// <param name="Copies">The number of other nodes that have it.</param>
/// <param name="Wanted">The required number; 0 if there is no other member.</param>
/// <param name="Holders">The names of the nodes that have it, sorted.</param>
public sealed record AckResult(bool Satisfied, int Copies, int Wanted, IReadOnlyList<string> Holders)
{
    /// <summary>The write has a copy, and the wait has ended early, because no other zone can take one.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool NoOtherZone { get; init; }
}
