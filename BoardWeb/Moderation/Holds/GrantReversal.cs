using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Acts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Topics;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Moderation.Holds;

/// <summary>Makes the rows that take a grant back, and those that give it again. They are ordinary rows, so all readers follow
/// them. The caller gives them their ids.</summary>
public sealed class GrantReversal(
    ActReader acts,
    TopicReader topics,
    ChannelReader channels,
    BoardSettingsReader settings,
    TimeProvider time
)
{
    /// <summary>People simply repeat these. And administrators must not learn who is in a conversation.</summary>
    public static bool IsFinal(Act grant) =>
        grant.Kind is "begun_session" or "calendar_address" or "address_request" or "participant" or CredentialKinds.Reset;

    /// <summary>Null if the row allows no more than before. Empty if another one has replaced it.</summary>
    /// <param name="held">The rows that are held together with it.</param>
    public async Task<List<NewRow>?> TakeBackAsync(Act grant, IReadOnlySet<Guid> held, CancellationToken cancel)
    {
        var row = StateOf(grant);
        // A reset code has no state, so PasswordResets asks for it. The rows of a closed account are their own owners.
        if (grant.Kind == CredentialKinds.Reset || (grant.Row.Table.Owner is { } owner && grant.Row.IdIn(owner) == row.Id))
            return [];
        if (row.Table == CoreTables.BegunSession)
            return [new(default, CoreTables.EndedSession, [row["account_id"], row["began_at"]])];
        if (row.Table.Key.Count == 0)
            return null;
        var history = await acts.HistoryAsync(row, cancel);
        if (row.Table == CoreTables.ApiTokenGrant)
            return history.LastOrDefault()?.Row["scopes"] is "" ? [] : [row.With("scopes", "")];
        if (grant.Kind == EntryKinds.InvitationUsed)
            return settings.Current.SignUp == SignUpPolicy.Everybody ? null : await UninviteAsync(row, history, cancel);
        var before = history
            .LastOrDefault(past => RowOrder.IsAfter(row.Id, past.Row.Id) && past.IsChosen && !held.Contains(past.Row.Id))
            ?.Row;
        var earlier = row.Table == CoreTables.Decision ? await EarlierDecisionAsync(grant, before, cancel) : Earlier(row, before);
        if (earlier is null)
            return null;
        if (IsReplaced(row, history))
            return [];
        // Either a thief has changed the password, or its owner because of a thief. Both times the thief knows the old one.
        if (row.Table == CoreTables.LoginKey && WasChangedInSession(earlier, history))
            return [row.With("password_hash", "")];
        // Each new role ends a refusal.
        var refusal = grant.Kind == AccountKinds.Role ? await LatestAsync(row, AccountKinds.Refused, cancel) : null;
        return refusal is not null && RowOrder.IsAfter(refusal.Id, before?.Id ?? Guid.Empty) ? [earlier, refusal] : WithLogEntry(earlier);
    }

    /// <summary>Null if somebody has decided on the same thing since it was taken back.</summary>
    /// <param name="by">The administrator, who becomes the author.</param>
    public async Task<List<NewRow>?> GiveAgainAsync(Act grant, Guid by, CancellationToken cancel)
    {
        var row = StateOf(grant);
        if (
            row.Table.Key.Count == 0
            || await acts.HistoryAsync(row, cancel) is not [var first, ..] history
            || history[^1].Act?.Role != Act.Holding
        )
            return null;
        if (IsReplaced(row, history.FindAll(past => past.Act is { Role: not "" } || row.Table == CoreTables.LoginKey)))
            return null;
        if (grant.Row.Table == CoreTables.ApiToken && first.Row["scopes"] is not "")
            return [first.Row];
        return WithLogEntry(row.Table.Columns.Any(column => column.Name == "author_id") ? row.With("author_id", by) : row);
    }

    /// <summary>The last choice for the key of a row, if the board took a grant back before it had arrived; else nothing.</summary>
    public async Task<List<NewRow>> OverruledAsync(NewRow row, CancellationToken cancel) =>
        await acts.HistoryAsync(row, cancel) is [.., { Act: { Role: Act.Holding } last }] history
        && history.FindLast(past => past.IsChosen)?.Act is { } chosen
        && !last.Saw(chosen)
            ? WithLogEntry(chosen.Row)
            : [];

    private static bool IsReplaced(NewRow row, List<PastRow> history) =>
        history.Exists(past => past.IsChosen && RowOrder.IsAfter(past.Row.Id, row.Id));

    /// <summary>Unlike a reset, such a change needs the password that it replaces.</summary>
    private static bool WasChangedInSession(NewRow password, List<PastRow> history) =>
        history.Exists(past =>
            past.Act is { Credential: not null } change
            && change.Account == change.Subject
            && history.FindLast(old => RowOrder.IsAfter(past.Row.Id, old.Row.Id) && (old.Act is null || change.Saw(old.Act)))
                is { } replaced
            && Equals(replaced.Row["password_hash"], password["password_hash"])
        );

    /// <summary>The grant as a row that a later one can replace.</summary>
    private static NewRow StateOf(Act grant) =>
        grant.Kind switch
        {
            "api_token" => new NewApiTokenGrant(grant.Row.Id, grant.Row.Id, TokenScopes.Unrestricted),
            EntryKinds.InvitationUsed when grant.Row.IdIn("author_id") is var account => new NewDecision(
                grant.Row.Id,
                account,
                AccountKinds.Role,
                Roles.Member,
                account,
                ""
            ),
            _ => grant.Row,
        };

    private static NewRow? Earlier(NewRow row, NewRow? before)
    {
        return row.Table.Name switch
        {
            "participant" or "group_member" => Off("present"),
            "passkey" or "calendar_address" => Off("usable"),
            "external_login" => Off("linked"),
            "login_key" when row["password_hash"] is not "" => before ?? row.With("password_hash", ""),
            "second_factor" => before ?? row.With("secret", "").With("recovery_hashes", ""),
            "mail_address" when row["address"] is not "" => before ?? row.With("address", "").With("confirmed", false),
            "address_request" => row.With("address", ""),
            "hook" when row["state"] is "on" => before ?? row.With("state", "off"),
            "document" when row["body"] is not null => row.With("body", null),
            _ => null,
        };

        NewRow? Off(string flag) => row.Is(flag) && before?.Is(flag) != true ? row.With(flag, false) : null;
    }

    /// <summary>What depends on the members of a group is outdated by a decision.</summary>
    private static List<NewRow> WithLogEntry(NewRow row)
    {
        if (row.Table != CoreTables.GroupMember)
            return [row];
        var value = $"{(row.Is("present") ? "1 0" : "0 1")} {row.IdIn("account_id")}";
        return [row, new NewDecision(default, row.IdIn("group_id"), GroupKinds.Members, value, row.IdIn("author_id"), "")];
    }

    /// <summary>The account becomes an applicant, unless staff have given it a role.</summary>
    private async Task<List<NewRow>> UninviteAsync(NewRow role, List<PastRow> history, CancellationToken cancel)
    {
        if (history.Exists(past => past.Row.IdIn("author_id") != role.IdIn("subject_id")))
            return [];
        List<NewRow> rows = [role.With("value", Roles.Reader)];
        if (await LatestAsync(role, AccountKinds.Unconfirmed, cancel) is { } wait && wait["value"] is not "")
            rows.Add(wait.With("value", Values.Yes));
        return rows;
    }

    private async Task<NewRow?> LatestAsync(NewRow decision, string property, CancellationToken cancel) =>
        (await acts.HistoryAsync(decision.With("property", property), cancel)).LastOrDefault()?.Row;

    /// <summary>It keeps the earlier author, on whom its meaning can depend.</summary>
    private async Task<NewRow?> EarlierDecisionAsync(Act grant, NewRow? before, CancellationToken cancel)
    {
        var (values, subject) = (DecisionKinds.ValuesOf(grant.Kind), grant.Row.IdIn("subject_id"));
        var earlier = before ?? grant.Row.With("value", values.Initial(grant.Value));
        if (grant.Kind == AccountKinds.Merged)
            return grant.Value.Length > 0 ? earlier : null;
        if (grant.Kind != TopicKinds.Channel)
            return values.EffectOf(Meaning(earlier), Meaning(grant.Row), time.GetUtcNow()).HasFlag(Effect.Grants) ? earlier : null;
        if (!(await topics.OriginalsAsync([subject], cancel)).TryGetValue(subject, out var topic))
            return null;
        var source = DecisionProperty.ChannelOf((string?)before?["value"], topic.Channel);
        var target = DecisionProperty.ChannelOf(grant.Value, topic.Channel);
        var (from, to) = (await AudienceAsync(source), await AudienceAsync(target));
        var newModerators = (await ChannelModerators.NamedAsync(channels, target, cancel)).Except(
            await ChannelModerators.NamedAsync(channels, source, cancel)
        );
        return from > to || (from == to && (to == Audience.People || newModerators.Any()))
            ? earlier.With("value", DecisionProperty.IdText(source))
            : null;

        string Meaning(NewRow row) => row.IdIn("author_id") == subject ? values.IfOwn((string)row["value"]!) : (string)row["value"]!;

        async Task<Audience> AudienceAsync(Guid id) =>
            (await channels.FindAsync(id, Viewer.Staff, cancel))?.Audience ?? Audience.Moderators;
    }
}
