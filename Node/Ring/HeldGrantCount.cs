namespace Connect.Node.Ring;

/// <summary>The grants that were made with a revoked right and wait for an administrator.</summary>
/// <param name="OfStaff">Those that a moderator or an administrator made.</param>
public sealed record HeldGrantCount(int All, int OfStaff);
