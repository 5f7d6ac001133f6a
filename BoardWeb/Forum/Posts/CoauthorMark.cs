using Connect.BoardWeb.Data;

namespace Connect.BoardWeb.Forum.Posts;

/// <summary>Says in its id that an edit of another person's post is no moderation. Earlier releases take it for a moderator's edit, and so
/// show fewer versions.</summary>
public static class CoauthorMark
{
    /// <summary>Stored ids have this number.</summary>
    private const byte Mark = 0x40;

    public static Guid On(Guid edit) => IdMarks.With(edit, Mark);

    public static bool IsOn(Guid edit) => IdMarks.Of(edit) == Mark;
}
