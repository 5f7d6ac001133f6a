using Connect.Importers.Forums;
using Connect.Importers.Moving.Newer;
using Connect.Node.Decisions;

namespace Connect.Importers.Moving;

/// <summary>Keeps strangers out of the board if they could not get into the forum. The board takes these decisions only where they
/// allow less, and each only once, so its administrators can open it again.</summary>
internal static class MovedEntry
{
    /// <param name="channels">Those of the forum.</param>
    /// <param name="stored">Null for a first import.</param>
    public static List<MovedObject> Of(
        IOldForum forum,
        List<OldChannel> channels,
        PresentBoard board,
        StoredRights? stored,
        MoveTally tally
    )
    {
        var isPrivate = channels.Count > 0 && !channels.Exists(channel => channel.Readers.Level == OldLevel.Everybody);
        var signUp = isPrivate && forum.SignUp == OldSignUp.Everybody ? OldSignUp.Approval : forum.SignUp;
        List<MovedObject> decisions = [];
        if (signUp != OldSignUp.Everybody)
            Add(
                Decision(EntryKinds.SignUp, signUp.ToString()),
                "The forum was not open to everybody, so the import closes the sign-up of this board: new people need "
                    + (signUp == OldSignUp.Approval ? "a moderator's approval or an invitation" : "an invitation")
                    + ". You can change that at /admin/sign-up."
            );
        // Names and avatars have no audience of their own. A board that has other channels keeps its guests.
        var membersOnly = Decision(EntryKinds.MembersOnly, Values.Yes);
        if (isPrivate && (board.Channels.Count == 0 || stored?.Has(membersOnly) == true))
            Add(
                membersOnly,
                "Guests could read no channel of the forum, so the import makes this a board for members only. "
                    + "You can change that at /settings."
            );
        return decisions;

        MovedObject Decision(string property, string value) =>
            MovedObject.Decision(EntryKinds.Board, property, value, ForumIds.Of(forum), later: (int)TimeSpan.MillisecondsPerDay);

        void Add(MovedObject decision, string message)
        {
            decisions.Add(decision);
            if (stored?.Has(decision) != true)
                tally.Entry.Add(message);
        }
    }
}
