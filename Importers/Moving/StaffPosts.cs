using Connect.Importers.Forums;
using Connect.Importers.Moving.Newer;

namespace Connect.Importers.Moving;

/// <summary>What a post becomes.</summary>
internal enum PostForm
{
    Plain,

    /// <summary>A note for staff in its own topic.</summary>
    Note,

    /// <summary>A post in a second topic, which is for moderators.</summary>
    Apart,
}

/// <summary>Decides what the staff-only posts of one topic become. They are notes, unless one would begin the topic, or the
/// second topic that an earlier import made for them is still needed.</summary>
/// <param name="stored">Null for a first import.</param>
internal sealed class StaffPosts(OldTopic topic, StoredRights? stored)
{
    private bool? _areNotes;

    /// <summary>Call it for the posts of the topic in their order.</summary>
    public PostForm FormOf(OldPost post)
    {
        if (post.State is OldState.Visible or OldState.StaffOnly)
            _areNotes ??= post.State == OldState.Visible && stored?.KeepsStaffTopic(topic.Key) != true;
        if (post.State != OldState.StaffOnly)
            return PostForm.Plain;
        if (_areNotes == true)
            return PostForm.Note;
        return topic.State == OldState.StaffOnly ? PostForm.Plain : PostForm.Apart;
    }
}
