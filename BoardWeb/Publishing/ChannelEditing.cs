using System.Globalization;
using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;
using Connect.BoardWeb.Publishing.Files;
using Connect.Node.Decisions;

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
)
{
    /// <summary>The former slugs stay with the channel.</summary>
    public string? Slug { get; init; }

    /// <summary>As it was typed; empty for none.</summary>
    public string? Emoji { get; init; }

    /// <summary>The address of a picture that the user has just stored; empty for none.</summary>
    public string? Picture { get; init; }
}

/// <summary>Changes, deletes and restores channels, for administrators.</summary>
public sealed class ChannelEditing(
    ChannelReader channels,
    ChannelAccess access,
    MoreReaders readers,
    IWriteState gate,
    DecisionWriter decisions,
    ModeratorNotices notices,
    ChangeFeed feed,
    FreeSlugs slugs
)
{
    /// <exception cref="Node.Database.DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<Outcome> ChangeAsync(
        ClaimsPrincipal user,
        ChannelView channel,
        ChannelChanges wanted,
        string? reason,
        bool allowMoreReaders,
        CancellationToken cancel
    )
    {
        if (!user.May(Right.ChangeChannel))
            return Refusal.Forbidden(T["OnlyAdministratorsDoThis"]);
        var (rules, faults) = await access.RulesAsync(user, channel, wanted.Access, cancel);
        // This machine can lack the data of a zone that was chosen through another node.
        var oldZone = channel.TimeZone ?? "";
        var (zone, zoneFault) = (wanted.TimeZone ?? oldZone) == oldZone ? (oldZone, null) : TimeZones.Read(wanted.TimeZone);
        var slug = wanted.Slug == channel.Slug ? null : wanted.Slug;
        var emoji = wanted.Emoji is null ? null : ChannelEmoji.Read(wanted.Emoji);
        var refusal = Refusal.OfFields([
            ("slug", slug is null ? null : PostRules.Slug(slug)),
            ("emoji", wanted.Emoji is not null && emoji is null ? T["ChannelIcon.NoEmoji"] : null),
            ("title", wanted.Title is null ? null : PostRules.Title(wanted.Title)),
            ("description", PostRules.Description(wanted.Description)),
            ("timeZone", zoneFault),
            ("reason", PostRules.Reason(reason)),
            .. faults,
        ]);
        if (refusal is not null)
            return refusal;
        rules = rules with { IsDeleted = wanted.Deleted ?? rules.IsDeleted };
        var values = wanted with { TimeZone = zone, Slug = slug, Emoji = emoji };
        return await (slug is null || channel.HasSlug(slug) ? WriteAsync() : slugs.TakeAsync(slug, WriteAsync));

        Task<Outcome> WriteAsync() => SaveAsync(user, channel, rules, values, reason, allowMoreReaders, cancel);
    }

    /// <summary>The caller has checked the user and the values.</summary>
    internal async Task<Outcome> SaveAsync(
        ClaimsPrincipal user,
        ChannelView channel,
        ChannelRules rules,
        ChannelChanges wanted,
        string? reason,
        bool allowMoreReaders,
        CancellationToken cancel
    )
    {
        // Parent and audience are one value, so this change and one of the audience on the other side would undo each other.
        if (rules.Parent != channel.Rules.Parent && !gate.ReachesAll)
            return new Refusal(StatusCodes.Status503ServiceUnavailable, T["Subchannels.NeedsAllNodes"]);
        var (question, after) = await readers.OfChannelAsync(channel, rules, cancel);
        if (!allowMoreReaders && access.AboutOpenGroup(channel, after) is { } open)
            return open;
        if (question is not null && !allowMoreReaders)
            return question;
        var closes = after.Audience > Audience.Members && channel.Readers.Exceeds(after);
        var place = wanted.Place?.ToString(CultureInfo.InvariantCulture);
        List<Change> changes =
        [
            .. DecisionWriter.Text(channel.Id, DecisionProperty.Title, channel.Title, wanted.Title),
            .. DecisionWriter.Text(channel.Id, DecisionProperty.Description, channel.Description, wanted.Description),
            .. DecisionWriter.Text(channel.Id, DecisionProperty.Place, channel.State.Text(DecisionProperty.Place) ?? "", place),
            .. DecisionWriter.Text(channel.Id, DecisionProperty.TimeZone, channel.TimeZone ?? "", wanted.TimeZone),
            .. DecisionWriter.Text(channel.Id, ChannelKinds.Slug, channel.Slug, wanted.Slug),
            .. DecisionWriter.Text(channel.Id, ChannelKinds.Emoji, channel.Emoji ?? "", wanted.Emoji),
            .. DecisionWriter.Text(channel.Id, ChannelKinds.Picture, channel.Picture ?? "", wanted.Picture),
            .. DecisionWriter.Flag(channel.Id, channel.State, DecisionProperty.Archived, wanted.Archived),
            .. rules
                .ChangesFrom(channel.Rules)
                .Select(c => new Change(channel.Id, c.Property, c.Value)
                {
                    Closes = closes && c.Property == DecisionProperty.ChannelAudience,
                }),
        ];
        var told = notices.AppointedBy(user, channel.Rules, rules, after);
        var outcome = await Outcome.OfAsync(allowMoreReaders, () => decisions.SaveAsync(user, reason, changes, OtherRows));
        // The requests of new moderators do not wait for the feed. The change is saved also if this step fails.
        if (question is not null && outcome.Refusal is null)
            await feed.LatestAsync(cancel).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return outcome;

        IEnumerable<NewRow> OtherRows(Func<Guid> next) =>
            [
                .. told.Select(to => ModeratorNotices.Row(next(), channel.Id, to)),
                .. NewFileUse.In(wanted.Picture ?? "", channel.Id, Identity.AccountOf(user)!.Value, next),
            ];
    }

    /// <summary>Puts a channel just before another one among which it is sorted, and numbers all of these. If either is gone from there
    /// or the order is so already, nothing changes.</summary>
    public async Task<Outcome> PutBeforeAsync(ClaimsPrincipal user, Guid moved, Guid before, CancellationToken cancel)
    {
        if (!user.May(Right.ChangeChannel))
            return Refusal.Forbidden(T["OnlyAdministratorsDoThis"]);
        var all = await channels.AllAsync(user, cancel);
        var order = all.Find(c => c.Id == moved) is { } channel ? all.FindAll(channel.IsSortedWith) : [];
        var (from, to) = (order.FindIndex(c => c.Id == moved), order.FindIndex(c => c.Id == before));
        if (to < 0 || from <= to)
            return await decisions.SaveAsync(user, null, []);
        order.Insert(to, order[from]);
        order.RemoveAt(from + 1);
        var changes = order.SelectMany((c, i) => DecisionWriter.Text(c.Id, DecisionProperty.Place, $"{c.Place}", $"{i + 1}"));
        return await decisions.SaveAsync(user, null, [.. changes]);
    }
}
