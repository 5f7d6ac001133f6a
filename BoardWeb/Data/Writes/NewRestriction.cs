using Connect.Node.Tables;

namespace Connect.BoardWeb.Data.Writes;

/// <summary>Records that the board restricts something which releases without the schema step of its kind allow. Then <c>connect
/// upgrade</c> refuses to go back to them. A write with this row is refused while a member lacks that step.</summary>
/// <param name="Kind">One of <see cref="RestrictionKind"/>.</param>
public sealed record NewRestriction(Guid Id, string Kind) : NewRow(Id, CoreTables.Restriction, [Kind])
{
    public const string Bans = RestrictionKind.Bans,
        ReadOnly = RestrictionKind.ReadOnly,
        Versions = RestrictionKind.Versions,
        OwnEdits = RestrictionKind.OwnEdits,
        Erasures = RestrictionKind.Erasures,
        Names = RestrictionKind.Names,
        Writers = RestrictionKind.Writers,
        Tokens = RestrictionKind.Tokens,
        StaffNotes = RestrictionKind.StaffNotes,
        Copies = RestrictionKind.Copies,
        Clocks = RestrictionKind.Clocks,
        ProgramAccess = RestrictionKind.ProgramAccess;

    /// <summary>The row for a transaction that restricts, and that is also allowed during an upgrade. None while a member lacks the
    /// step.</summary>
    /// <param name="kind">Null if nothing is restricted.</param>
    public static IEnumerable<NewRow> Of(WriteBatcher writes, Func<Guid> next, string? kind) =>
        kind is not null && writes.AllHave(RestrictionKind.StepOf(kind)) ? [new NewRestriction(next(), kind)] : [];
}
