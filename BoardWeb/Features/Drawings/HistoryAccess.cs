using Connect.BoardWeb.Forum.Access;

namespace Connect.BoardWeb.Features.Drawings;

/// <summary>What decides how much of a drawing's history somebody gets who is no moderator.</summary>
/// <param name="Draws">They can change the whiteboard now. False for a canvas, whose history does not depend on that.</param>
public readonly record struct HistoryAccess(PastAccess Past, bool Draws);
