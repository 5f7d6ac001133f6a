using System.Data.Common;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Data.Acts;

/// <summary>Chooses the rows of a write that get an <see cref="Act"/>. A post in one's own name gets none.</summary>
internal static class ActRecording
{
    /// <summary>The tables that a rewind reads. Other rows of programs are many, and change nothing of other people.</summary>
    private static readonly Table[] Rewound =
    [
        CoreTables.Decision,
        CoreTables.PostRevision,
        CoreTables.GroupMember,
        CoreTables.TopicTag,
        .. CoreTables.All.Where(table => table.IsPartOfPost),
        CoreTables.PersonNote,
        CoreTables.BoardText,
    ];

    /// <summary>The acts of a write, without their turn.</summary>
    public static List<Act> Of(Actor actor, IReadOnlyList<NewRow> rows)
    {
        var acts = new List<Act>();
        if (!actor.IsDelegated && WriteOrder.IsPost(rows) && !rows.Any(row => Rewound.Contains(row.Table)))
            return acts;
        var created = rows.Where(row => !row.IsImported).Select(row => row.Id).ToHashSet();
        var use = rows.OfType<NewDecision>().FirstOrDefault(row => row.Property == EntryKinds.InvitationUsed);
        foreach (var row in rows)
        {
            var act = WithEffect(Plain(actor, row, use), created);
            act = act with { Gives = act.Gives && act.Account is not null, Takes = act.Takes && !row.IsImported };
            if (act.ChangesRights || row is NewHold || NamesMaker(actor, row))
                acts.Add(act);
        }
        return acts;
    }

    /// <summary>People often set up new access, and then end the old one through another node. That node must have seen it.</summary>
    public static bool MustSpread(Act act) =>
        act
            is { Gives: true, Credential: not null, Row.IsImported: false }
                and ({ Kind: "api_token" or "login_key" } or { Kind: AccountKinds.Role, Value: Roles.Administrator });

    /// <summary>The highest turn of each origin on this server. Those that cannot be counted on are from no board.</summary>
    public static Dictionary<long, long> Turns(DbConnection connection) =>
        connection.Query<(long, long)>($"SELECT node, MAX(turn) FROM act WHERE turn < {long.MaxValue / 2} GROUP BY node").ToDictionary();

    private static bool NamesMaker(Actor actor, NewRow row) =>
        actor.Maker is not null
        && !row.IsImported
        && (Rewound.Contains(row.Table) || (actor.IsDelegated && row.Table.Owner == "author_id"));

    /// <param name="use">The use of an invitation, which is then the credential.</param>
    private static Act Plain(Actor actor, NewRow row, NewDecision? use)
    {
        if (use is not null)
            return new(row)
            {
                Account = use.Author,
                Credential = use.Subject,
                Source = Act.Anybody,
            };
        return new(row)
        {
            Account = actor.Account,
            Credential = actor.Credential.Id == Guid.Empty ? null : actor.Credential.Id,
            Maker = row.IsImported ? null : actor.Maker,
            Source = actor switch
            {
                _ when row.IsImported => actor.Maker,
                { Role: Roles.Member } when row.Table == CoreTables.Decision => Act.Anybody,
                _ => actor.Source,
            },
            Role = actor.Job == Act.Holding ? Act.Holding : actor.Role,
        };
    }

    /// <param name="created">What begins with this write has no earlier state, so its first rows give nothing.</param>
    private static Act WithEffect(Act act, HashSet<Guid> created)
    {
        var row = act.Row;
        return row.Table.Name switch
        {
            "decision" => OfDecision(act, created),
            "api_token" => OfAccount(gives: true),
            "calendar_address" => OfAccount(gives: row.Is("usable")),
            "address_request" => OfAccount(gives: row["address"] is not ""),
            "api_token_grant" when !IsNew("token_id") => act with
            {
                Subject = row.IdIn("token_id"),
                Gives = row["scopes"] is not "",
                Takes = row["scopes"] is "",
            },
            "login_key" or "second_factor" or "mail_address" or "passkey" or "external_login" => OfAccount(gives: !IsNew("account_id")),
            "begun_session" => OfAccount(gives: true) with { Account = row.IdIn("account_id"), Credential = Act.SessionOf(row) },
            "ended_session" => act with { Subject = Act.SessionOf(row), Takes = true },
            "participant" when row.IsImported || IsNew("topic_id") => act,
            "participant" or "group_member" => OfAccount(gives: row.Is("present")) with { Takes = !row.Is("present") },
            "hook" => act with { Gives = true },
            "document" => act with { Gives = ((string)row["collection"]!).StartsWith("tokens:", StringComparison.Ordinal) },
            _ => row is NewHold { Holder: { } holder } ? act with { Subject = holder, Takes = true } : act,
        };

        bool IsNew(string column) => created.Contains(row.IdIn(column));

        Act OfAccount(bool gives) => act with { Subject = row.IdIn("account_id"), Gives = gives };
    }

    private static Act OfDecision(Act act, HashSet<Guid> created)
    {
        var (subject, kind, value) = (act.Row.IdIn("subject_id"), DecisionKinds.Of(act.Kind), act.Value);
        if (
            kind is null
            || (
                created.Contains(subject) && (kind.Name, value) is not ((AccountKinds.Role, not Roles.Reader) or (EntryKinds.Invitation, _))
            )
        )
            return act;
        return act with
        {
            Subject = kind.Name switch
            {
                ChannelKinds.OfModerators or GroupKinds.Deleted or EntryKinds.InvitationsRevoked => Act.Anybody,
                GroupKinds.OfOwners => Values.IdIn(value),
                EntryKinds.InvitationUsed => act.Account,
                _ => subject,
            },
            Gives = kind.Name switch
            {
                PostKinds.Review => false, // posts stay
                CredentialKinds.Reset or AccountKinds.Merged => true,
                EntryKinds.InvitationUsed => created.Contains(act.Row.IdIn("author_id")),
                _ => kind.Values.IsState && !IdMarks.IsDerived(act.Row.Id),
            },
            Takes = kind.Name switch
            {
                CredentialKinds.SignedOut or CredentialKinds.AccessEnded or EntryKinds.InvitationsRevoked => true,
                AccountKinds.Role => value != Roles.Administrator,
                AccountKinds.Banned or AccountKinds.ReadOnly or AccountKinds.Merged or GroupKinds.Deleted => value.Length > 0,
                ProviderKinds.Suspended => value.Length > 0,
                ChannelKinds.OfModerators or GroupKinds.OfOwners => value.StartsWith(Values.Removed),
                EntryKinds.Invitation => value.Length == 0,
                ErasureKinds.Erased => value == ErasureKinds.Account,
                _ => false,
            },
        };
    }
}
