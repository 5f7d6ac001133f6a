using System.Security.Claims;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Moderation;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Publishing.Undoing;

/// <summary>Records that an owner deletes what a moderator has deleted already, so that undoing the moderator does not publish it. It is
/// no second deletion, because owners can restore what they have deleted.</summary>
public sealed class Withdrawals(DecisionReader decisions, DecisionWriter writer)
{
    /// <param name="subject">The post or file.</param>
    /// <param name="deletion">The id of the moderator's row.</param>
    public async Task<WriteResult> RecordAsync(ClaimsPrincipal owner, Guid subject, Guid deletion) =>
        await writer.DecideAsync(owner, null, await PlanAsync(subject, deletion));

    /// <inheritdoc cref="RecordAsync"/>
    public async Task<List<Change>> PlanAsync(Guid subject, Guid deletion) =>
        await ExistsAsync(subject, deletion, CancellationToken.None)
            ? []
            : [new Change(subject, PostKinds.Withdrawn, Values.Yes) { After = deletion }];

    /// <inheritdoc cref="RecordAsync"/>
    public async Task<bool> ExistsAsync(Guid subject, Guid deletion, CancellationToken cancel) =>
        (await decisions.HistoryAsync(subject, PostKinds.Withdrawn, cancel)).Exists(d => RowOrder.IsAfter(d.Id, deletion));
}
