using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Moderation;
using Connect.Node.Database;
using Connect.Node.Decisions;

namespace Connect.BoardWeb.Publishing;

/// <summary>Creates channels. The settings of the board say who can do this.</summary>
public sealed class ChannelCreation(
    WriteBatcher writes,
    BoardSettingsReader settings,
    ChannelAccess access,
    ChannelReader channels,
    IEnumerable<ChannelKind> kinds,
    ReviewPolicy review,
    FreeSlugs slugs
)
{
    public bool MayCreate(ClaimsPrincipal user) =>
        user.May(Right.CreateChannel)
        || (settings.Current.MembersCreateChannels && Identity.AccountOf(user) is not null && user.WhyBarred(Right.CreateChannel) is null);

    /// <param name="kind">The name of a <see cref="ChannelKind"/>; null or empty for only topics.</param>
    /// <param name="timeZone">Null or empty for none.</param>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<Outcome> CreateAsync(
        ClaimsPrincipal user,
        string? slug,
        string? title,
        AccessChoice wanted,
        string? kind,
        CancellationToken cancel,
        string? timeZone = null,
        string? description = null
    )
    {
        if (!MayCreate(user))
            return Refusal.Forbidden(T["ChannelsByModerators"]);
        var extra = kinds.FirstOrDefault(k => k.Name == kind);
        // Only administrators name moderators, in the settings of the channel.
        var (rules, faults) = await access.RulesAsync(user, null, wanted with { Moderators = null }, cancel);
        var unknown = (extra?.Name ?? "") == (kind ?? "") ? null : T["ChannelKindUnknown", string.Join(", ", kinds.Select(k => k.Name))];
        var (zone, zoneFault) = TimeZones.Read(timeZone);
        // A subchannel has no more readers than its parent, and private words must not reach an outside service.
        var place = ReviewPolicy.OnBoard(rules.Read.Audience) with { Channel = rules.Parent ?? Guid.Empty };
        (string, string?)[] fields =
        [
            ("slug", PostRules.Slug(slug) ?? await review.NameFaultAsync(user, slug, default, cancel)),
            ("title", PostRules.Title(title) ?? await review.NameFaultAsync(user, title, place, cancel)),
            ("description", PostRules.Description(description) ?? await review.FaultAsync(user, description, place, cancel)),
            .. faults,
            ("kind", unknown),
            ("timeZone", zoneFault),
        ];
        if (Refusal.OfFields(fields) is { } refusal)
            return refusal;
        var (author, decisions) = (Identity.AccountOf(user)!.Value, rules.ChangesFrom(ChannelRules.Open).ToList());
        if (extra is not null)
            decisions.Add((DecisionProperty.Kind, extra.Name));
        if (zone.Length > 0)
            decisions.Add((DecisionProperty.TimeZone, zone));
        if (description is { Length: > 0 })
            decisions.Add((DecisionProperty.Description, description));
        return await slugs.TakeAsync(slug!, WriteAsync);

        async Task<Outcome> WriteAsync()
        {
            // A write that has timed out can still be in the writer's queue.
            var unique = await channels.IsGivenUpAsync(slug!, CancellationToken.None) ? null : new UniqueValue("channel", "slug", slug!);
            var result = await writes.WriteAsync(new(Rows, unique) { Everywhere = extra is not null });
            return result.Existing is null ? result : FreeSlugs.Taken;
        }

        List<NewRow> Rows(Func<Guid> next)
        {
            var channel = new NewChannel(next(), author, slug!, title!);
            return [channel, .. decisions.Select(d => new NewDecision(next(), channel.Id, d.Property, d.Value, author, ""))];
        }
    }
}
