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
    public async Task<WriteResult> RecordAsync(ClaimsPrincipal owner, Guid subject, Guid deletion)
    {
        var earlier = await decisions.HistoryAsync(subject, PostKinds.Withdrawn, CancellationToken.None);
        var change = new Change(subject, PostKinds.Withdrawn, Values.Yes) { After = deletion };
        return await writer.DecideAsync(owner, null, earlier.Exists(d => RowOrder.IsAfter(d.Id, deletion)) ? [] : [change]);
    }
}
