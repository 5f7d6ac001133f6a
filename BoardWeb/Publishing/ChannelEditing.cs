using System.Globalization;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;

namespace Connect.BoardWeb.Publishing;

/// <summary>New values for the properties of a channel. Null keeps a value.</summary>
public sealed record ChannelChanges(
    AccessChoice Access,
    string? Title = null,
    string? Description = null,
    int? Place = null,
    bool? Archived = null,
    bool? Deleted = null,
    string? TimeZone = null
);

/// <param name="Changes">What to save; empty if the channel is like this already.</param>
/// <param name="AddsReaders">A larger audience or another parent opens it to more people. Further names do not count.</param>
/// <param name="Refusal">Why nothing can be saved; null if it is allowed.</param>
public sealed record ChannelPlan(IReadOnlyList<Change> Changes, bool AddsReaders, Refusal? Refusal = null);

/// <summary>Checks what an administrator wants to change in a channel. <see cref="DecisionWriter"/> saves the result.</summary>
public sealed class ChannelEditing(ChannelReader channels, ChannelAccess access, IWriteGate gate)
{
    /// <exception cref="Node.Database.DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<ChannelPlan> PlanAsync(
        ClaimsPrincipal user,
        ChannelView channel,
        ChannelChanges wanted,
        string? reason,
        CancellationToken cancel
    )
    {
        if (!Identity.MayAdminister(user))
            return new([], false, new(StatusCodes.Status403Forbidden, T["OnlyAdministratorsDoThis"]));
        var (rules, faults) = await access.RulesAsync(user, channel, wanted.Access, cancel);
        // This machine can lack the data of a zone that was chosen through another node.
        var oldZone = channel.TimeZone ?? "";
        var (zone, zoneFault) = (wanted.TimeZone ?? oldZone) == oldZone ? (oldZone, null) : TimeZones.Read(wanted.TimeZone);
        var refusal = Refusal.OfFields(
            StatusCodes.Status422UnprocessableEntity,
            [
                ("title", wanted.Title is null ? null : PostRules.Title(wanted.Title)),
                ("description", PostRules.Description(wanted.Description)),
                ("timeZone", zoneFault),
                ("reason", PostRules.Reason(reason)),
                .. faults,
            ]
        );
        if (refusal is not null)
            return new([], false, refusal);
        rules = rules with { IsDeleted = wanted.Deleted ?? rules.IsDeleted };
        if (access.WhyNotYet(rules) is { } why && access.WhyNotYet(channel.Rules) is null)
            return new([], false, new(StatusCodes.Status503ServiceUnavailable, why));
        // Parent and audience are one value, so this change and one of the audience on the other side would undo each other.
        if (rules.Parent != channel.Rules.Parent && !gate.ReachesAll)
            return new([], false, new(StatusCodes.Status503ServiceUnavailable, T["Subchannels.NeedsAllNodes"]));
        var parent = rules.Parent is { } id ? await channels.FindAsync(id, user, cancel) : null;
        var above = rules.Parent is null ? default : parent?.Readers ?? new ChannelAudience(Audience.Moderators);
        var (before, after) = (
            channel.Readers,
            rules.IsDeleted ? new ChannelAudience(Audience.Moderators) : rules.Read.With(null).Within(above)
        );
        var (widens, closes) = (after.Exceeds(before), after.Audience > Audience.Members && before.Exceeds(after));
        var place = wanted.Place?.ToString(CultureInfo.InvariantCulture);
        return new(
            [
                .. DecisionWriter.Text(channel.Id, DecisionProperty.Title, channel.Title, wanted.Title),
                .. DecisionWriter.Text(channel.Id, DecisionProperty.Description, channel.Description, wanted.Description),
                .. DecisionWriter.Text(channel.Id, DecisionProperty.Place, channel.State.Text(DecisionProperty.Place) ?? "", place),
                .. DecisionWriter.Text(channel.Id, DecisionProperty.TimeZone, oldZone, zone),
                .. DecisionWriter.Flag(channel.Id, channel.State, DecisionProperty.Archived, wanted.Archived),
                .. rules
                    .ChangesFrom(channel.Rules)
                    .Select(c => new Change(channel.Id, c.Property, c.Value)
                    {
                        Restricts = ChannelAccess.RestrictionOf(c.Property, c.Value) ?? (widens ? NewRestriction.Versions : null),
                        Closes = closes && c.Property == DecisionProperty.ChannelAudience,
                    }),
            ],
            after.Audience < before.Audience || (widens && rules.Parent != channel.Rules.Parent)
        );
    }
}
