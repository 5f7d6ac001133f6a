using Connect.BoardWeb.Data;
using Connect.Node.Database;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Says in its id that an edit was made to another person's shared post. Stored ids have these numbers.</summary>
public static class CoauthorMark
{
    /// <summary>It is no moderation.</summary>
    public const byte Contributes = IdTag.Contributes;

    /// <summary>A moderator has taken something out, also of their own shared post. It hides the earlier versions as in any post.</summary>
    public const byte TakesOut = IdTag.TakesOut;

    public static bool IsOn(Guid edit) => IdMarks.Of(edit) is Contributes or TakesOut;

    /// <summary><see cref="IsOn(Guid)"/> in SQL.</summary>
    /// <param name="column">A constant, never input.</param>
    public static string IsOn(string column) => $"({IdMarks.Has(column, Contributes)} OR {IdMarks.Has(column, TakesOut)})";

    public static bool IsContribution(Guid edit) => IdMarks.Of(edit) is Contributes;

    /// <summary>True if something was only inserted at one place, or ticked. The earlier text then reveals nothing.</summary>
    public static bool OnlyAdds(string? before, string? after)
    {
        var (old, text) = (TaskLines.Unticked(before ?? "").ReplaceLineEndings(), TaskLines.Unticked(after ?? "").ReplaceLineEndings());
        return text.Length >= old.Length && text.AsSpan().EndsWith(old.AsSpan(old.AsSpan().CommonPrefixLength(text)));
    }
}
