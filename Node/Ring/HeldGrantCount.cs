namespace Connect.Node.Ring;

/// <summary>The grants that were made with a revoked right and wait for an administrator. A board counts only the first page.</summary>
/// <param name="OfStaff">Those that a moderator or an administrator made.</param>
public sealed record HeldGrantCount(int All, int OfStaff);
