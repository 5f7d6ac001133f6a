using Connect.Node.Settings;

namespace Connect.Node.Ring;

/// <summary>What a sender sees in its target of the other boards of a takeover.</summary>
/// <param name="Latest">The latest decision that the target or the ring has.</param>
/// <param name="Writing">The other rings that have written backups in the last minutes.</param>
/// <param name="Unaware">Those of them that have not noted that they are replaced, and so may still send.</param>
public sealed record TakeoverReport(Succession Latest, IReadOnlyList<string> Writing, IReadOnlyList<string> Unaware);
