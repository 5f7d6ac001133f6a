using System.Data.Common;
using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>What a person's own export tells them besides the objects that an import takes (docs/use/archive.md). It has all rows that a
/// table declares as theirs, unless the table is listed here. Of these rows it has no column that can hold a secret.</summary>
public sealed class PersonalData(DecisionReader decisions)
{
    /// <summary>The <c>type</c> of these objects.</summary>
    public const string Type = "personal";

    /// <summary>Notes of the staff, the check for spammers, what staff set up for the board, and records of deliveries, which count or name
    /// the posts of others. A file with a secret vote could serve as its proof.</summary>
    private static readonly Table[] Withheld =
    [
        CoreTables.PersonNote,
        CoreTables.SignUp,
        CoreTables.Hook,
        CoreTables.Invitation,
        CoreTables.Callback,
        CoreTables.CallbackPost,
        CoreTables.MailLog,
        CoreTables.SecretVote,
    ];

    /// <summary>Programs also write hashes and keys. So of their texts, only keywords and these columns are shown.</summary>
    private static readonly string[] ReadableCodes = ["frequency", "language", "outcome", "place", "provider", "user_agent"];

    /// <summary>The decisions on an account whose reasons its owner is told.</summary>
    private static readonly string[] Explained = [AccountKinds.Banned, AccountKinds.ReadOnly, AccountKinds.Refused, StaffKinds.Warned];

    private static readonly string[] OnAccount =
    [
        ProfileKinds.Name,
        ProfileKinds.About,
        ProfileKinds.Avatar,
        AccountKinds.Role,
        ProviderKinds.Suspended,
        .. Explained,
    ];

    /// <summary>The table has no objects of its own, and the owners of its rows get them.</summary>
    public static bool Includes(Table table) => table is { Export: null, Owner: not null } && !Withheld.Contains(table);

    /// <summary>These rows of accounts with their current names.</summary>
    public List<NewRow> Renamed(DbConnection connection, List<NewRow> accounts)
    {
        var names = decisions.History(connection, accounts.ConvertAll(account => account.Id), ProfileKinds.Name);
        return accounts.ConvertAll(account =>
            names.FindLast(name => name.Subject == account.Id) is { Value.Length: > 0 } latest
                ? new NewRow(account.Id, account.Table, [NameQueries.NameIn(latest.Value), account["name_key"]])
                : account
        );
    }

    /// <summary>What others have decided on these accounts, without who it was. Their own decisions are ordinary objects.</summary>
    public List<NewRow> Decided(DbConnection connection, List<Guid> accounts)
    {
        var all = decisions.History(connection, accounts, OnAccount);
        return
        [
            .. from decision in all
            where decision.ById != decision.Subject
            let reason = IsTold(decision) ? decision.Reason : null
            select new NewRow(decision.Id, CoreTables.Decision, [decision.Subject, decision.Property, decision.Value, null, reason]),
        ];

        // Only the log says why a ban was lifted, and a withdrawn warning can have been meant for somebody else.
        bool IsTold(Decision decision) =>
            decision.Property == StaffKinds.Warned
                ? decision.Value.Length == 0 && !all.Exists(later => later.Value == DecisionProperty.IdText(decision.Id))
                : decision.Value.Length > 0 && Explained.Contains(decision.Property);
    }

    public static void Write(Utf8JsonWriter json, NewRow row)
    {
        json.WriteStartObject();
        json.WriteString("type", Type);
        json.WriteString("table", row.Table.Name);
        json.WriteString("id", row.Id);
        // Rows that change have their time in a column.
        if (row.Table.ChangedAt is null)
            json.WriteString("at", Uuid7.TimeOf(row.Id));
        ArchivedObject.WriteFields(json, row, IsShown);
        json.WriteEndObject();
    }

    /// <summary>The author of such a row is somebody else, like the person who removed its owner from a conversation.</summary>
    private static bool IsShown(Column column) =>
        column is { Type: not ColumnType.Bytes, Name: not "author_id" }
        && (column.Holds != ColumnContent.Code || column.Form == TextForm.Word || ReadableCodes.Contains(column.Name));
}
