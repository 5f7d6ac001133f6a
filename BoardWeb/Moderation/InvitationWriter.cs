using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Moderation;

/// <summary>What a new invitation allows.</summary>
/// <param name="Days">How long it works; 0 for no end.</param>
/// <param name="MaxUses">Null for any number of people.</param>
public sealed record InvitationRequest(string Label, int Days, int? MaxUses = null, Guid? Group = null, bool AllowMoreReaders = false);

/// <summary>Creates and revokes invitations, for moderators.</summary>
public sealed class InvitationWriter(
    Invitations invitations,
    InvitationTable table,
    InvitationGroups groups,
    MoreReaders readers,
    BoardSettingsReader settings,
    DecisionWriter decisions,
    WriteBatcher writes,
    TimeProvider time
)
{
    /// <summary>The highest limit of uses, and the longest time in days. A link can also have none.</summary>
    public const int MaxUses = 10_000,
        MaxDays = 3650;

    /// <summary>Asks first if the link adds people to a group.</summary>
    /// <returns>The first id of the result is the invitation. The code is null after a refusal.</returns>
    /// <exception cref="NodeBusyException">The node accepts no writes.</exception>
    public async Task<(Outcome Outcome, string? Code)> CreateAsync(ClaimsPrincipal user, InvitationRequest wanted, CancellationToken cancel)
    {
        if (await WhyNotAsync(user, wanted, cancel) is { } refusal)
            return (refusal, null);
        await settings.ReadAsync(cancel); // another node may have revoked all invitations just now
        var (code, rows) = Prepare(user, wanted);
        return (await writes.WriteAsync(new(rows) { Everywhere = true }), code);
    }

    /// <summary>A new code and the rows of its invitation, whose id is that of the first. The caller has checked the request, and has
    /// read the settings.</summary>
    public (string Code, Func<Func<Guid>, NewRow[]> Rows) Prepare(ClaimsPrincipal user, InvitationRequest wanted)
    {
        var (code, hash, sealedCode) = invitations.NewCode();
        var (by, revocation) = (Identity.AccountOf(user)!.Value, settings.Current.Revocation);
        var end = wanted.Days == 0 ? 0 : time.GetUtcNow().AddDays(wanted.Days).ToUnixTimeMilliseconds();
        return (code, Rows);

        NewRow[] Rows(Func<Guid> next)
        {
            var id = next();
            return
            [
                new(id, CoreTables.Invitation, [by, hash, sealedCode, wanted.Label, end, wanted.MaxUses ?? 0, wanted.Group, revocation]),
                new NewDecision(next(), id, InvitationTable.Valid, DecisionProperty.Yes, by, ""),
            ];
        }
    }

    /// <summary>Repeating it changes nothing.</summary>
    public async Task<Outcome> RevokeAsync(ClaimsPrincipal user, Guid id, CancellationToken cancel)
    {
        if (!user.May(Right.Invite))
            return Refusal.Forbidden(T["Selection.OnlyModerators"]);
        if (await table.FindAsync(id, cancel) is not { } found)
            return Refusal.Conflict(T["Invitations.NotFound"]);
        return await decisions.SaveAsync(user, null, found.IsRevoked ? [] : [new(id, InvitationTable.Valid, "")]);
    }

    /// <summary>Also ends the links of earlier releases, which are not stored.</summary>
    public async Task<Outcome> RevokeAllAsync(ClaimsPrincipal user, CancellationToken cancel)
    {
        if (!user.May(Right.Invite))
            return Refusal.Forbidden(T["Selection.OnlyModerators"]);
        var outcome = await decisions.SaveAsync(user, null, [new(BoardSettings.Subject, DecisionProperty.InvitationsRevoked, "")]);
        await settings.ReadAsync(cancel);
        return outcome;
    }

    /// <summary>The errors of a request, or the question about its group; null if it can be carried out.</summary>
    public async Task<Refusal?> WhyNotAsync(ClaimsPrincipal user, InvitationRequest wanted, CancellationToken cancel)
    {
        if (!user.May(Right.Invite))
            return Refusal.Forbidden(T["Selection.OnlyModerators"]);
        var group = (await groups.OfAsync(user, cancel)).Find(each => each.Id == wanted.Group);
        var isLine = wanted.Label.Length <= CoreTables.MaxInvitationLabel && !wanted.Label.Any(char.IsControl);
        var refusal = Refusal.OfFields(
            ("label", isLine ? null : T["EntryTextFault", CoreTables.MaxInvitationLabel]),
            ("days", wanted.Days is >= 0 and <= MaxDays ? null : T["Invitations.DaysFault", MaxDays]),
            ("maxUses", wanted.MaxUses is null or (>= 1 and <= MaxUses) ? null : T["Invitations.UsesFault", MaxUses]),
            ("group", wanted.Group is null || group is not null ? null : T["Invitations.GroupFault"])
        );
        if (refusal is not null || group is null)
            return refusal;
        var moderated = await readers.ModeratedByAsync(group.Id, cancel);
        if (moderated is not null && !user.May(Right.AppointModerators))
            return Refusal.Invalid("group", T["ChannelModerators.AddedByAdministrators"]);
        var more = moderated is null ? "" : $" {T["ChannelModerators.Invited", moderated]}";
        return wanted.AllowMoreReaders ? null : Refusal.Invalid(MoreReaders.Field, $"{T["Invitations.MoreReaders", group.Name]}{more}");
    }
}
