using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Features.OldAddresses.Dumps;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Pages.Administration;
using Connect.Node.Decisions;
using Connect.Node.Moving;

namespace Connect.BoardWeb.Features.OldAddresses;

/// <summary>A channel that only moderators read until its forum is opened.</summary>
/// <param name="Plan">The decision with its later audience. Its author stands for the forum.</param>
public sealed record ClosedChannel(ChannelView Channel, Decision Plan)
{
    public Audience Audience => ChannelRules.Parse(Plan.Value).Audience;
}

/// <summary>Finds and opens the forums that were imported closed.</summary>
internal sealed class ClosedImports(ChannelReader channels, BoardDatabase database, DecisionReader decisions, ChangeImport import)
    : IOpenWork
{
    public async Task<List<ClosedChannel>> ChannelsAsync(CancellationToken cancel) =>
        [
            .. from channel in await channels.AllAsync(Viewer.Staff, cancel)
            from planned in PlannedAudiences.In(channel.State)
            select new ClosedChannel(channel, planned.Plan),
        ];

    public async Task<OpenItem?> FindAsync(CancellationToken cancel) =>
        await ChannelsAsync(cancel) is [_, ..] closed ? new(T["ClosedImport.Waits", closed.Count], null, ForumChange.OpeningPage) : null;

    /// <summary>Opens the channels and groups of a forum. After a failure, a repetition opens the rest.</summary>
    /// <returns>The last write; null if nothing was closed.</returns>
    public async Task<WriteResult?> OpenAsync(Guid forum, Guid by, CancellationToken cancel)
    {
        var plans = await database.ReadAsync(c => decisions.All(c, [.. PlannedKinds.ByProperty.Values]), cancel);
        var subjects = plans.Where(plan => plan.ById == forum).Select(plan => plan.Subject).Distinct();
        WriteResult? last = null;
        foreach (var changes in subjects.Select(id => new ForumChange(ForumChange.Open) { Row = id }).Chunk(ForumChange.MaxInRequest))
            last = (await import.ImportAsync(new(forum, by, MayWiden: true, OnlyChecks: false, changes), cancel)).Rows.Result ?? last;
        return last;
    }
}
