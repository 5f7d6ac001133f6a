using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Data.Writes;

/// <summary>Rows that say what the time in an id does not (docs/internals/ids.md). They are read marks of an account that does not exist.
/// </summary>
public static class IdNotes
{
    public static readonly Guid Account = new("00000000-0000-7000-8000-636c6f636b73");

    /// <summary>The tables whose ids are also read as times. Their rows get a <see cref="Date"/> if they are ahead of the clock.</summary>
    public static readonly IReadOnlyList<Table> Dated =
    [
        CoreTables.Account,
        CoreTables.LoginKey,
        CoreTables.BegunSession,
        CoreTables.ApiTokenGrant,
        CoreTables.Topic,
        CoreTables.Post,
        CoreTables.PostRevision,
        CoreTables.Mention,
        CoreTables.Decision,
        CoreTables.Participant,
        CoreTables.GroupMember,
        CoreTables.Attention,
        CoreTables.Hook,
        CoreTables.MailAddress,
        CoreTables.MailChoice,
        CoreTables.MailSubscription,
        CoreTables.PushDevice,
    ];

    /// <summary>An SQL condition: the read mark is <see cref="Upgraded"/>.</summary>
    public static readonly string IsUpgraded = $"account_id = 0x{Account:N} AND subject_id = {ValidId.FirstSql}";

    /// <summary>From now on, no member ignores a row for its time.</summary>
    public static NewRow Upgraded(Guid id) => new(id, CoreTables.ReadMark, [Account, ValidId.First, ValidId.First]);

    /// <summary>A row existed at the time of the id <paramref name="date"/>.</summary>
    public static NewRow Date(Guid id, Guid row, Guid date) => new(id, CoreTables.ReadMark, [Account, row, date]);

    /// <summary>The ids of this origin have gone back, and continue after <paramref name="at"/>.</summary>
    public static NewRow Restart(Guid id, Guid at) => new(id, CoreTables.ReadMark, [Account, Account, at]);
}
