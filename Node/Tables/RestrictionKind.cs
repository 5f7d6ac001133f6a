namespace Connect.Node.Tables;

/// <summary>The kinds of rows in <see cref="CoreTables.Restriction"/> with which daemons of 0.1.3173 begin rules of erasure
/// (<see cref="Erasure.Needs"/>). Rows store the words, so they must not change.</summary>
public static class RestrictionKind
{
    public const string Copies = "erased copies of texts",
        Traces = "erased sign-ins and invitation labels",
        InvitedAddresses = "erased addresses of unused invitations",
        Series = "events that repeat",
        Variants = "dates with their own time or place";
}
