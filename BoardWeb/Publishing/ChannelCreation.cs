using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.BoardWeb.Forum.Channels;
using Connect.BoardWeb.Forum.Posts;
using Connect.Node.Database;

namespace Connect.BoardWeb.Publishing;

/// <summary>Creates channels. The settings of the board say who can do this.</summary>
public sealed class ChannelCreation(
    WriteBatcher writes,
    BoardSettingsReader settings,
    ChannelPeople channelPeople,
    IEnumerable<ChannelKind> kinds
)
{
    public bool MayCreate(ClaimsPrincipal user) =>
        Identity.MayModerate(user)
        || (settings.Current.MembersCreateChannels && Identity.AccountOf(user) is not null && Identity.ReadOnlyReason(user) is null);

    /// <param name="audience">One of <see cref="Audiences.NameOf"/>; null for everybody.</param>
    /// <param name="names">The people for <see cref="Audience.People"/>.</param>
    /// <param name="kind">The name of a <see cref="ChannelKind"/>; null or empty for only topics.</param>
    /// <returns>The result of the write, or why the channel was not created.</returns>
    /// <exception cref="DatabaseUnavailableException">The server did not answer in time.</exception>
    public async Task<(WriteResult? Result, Refusal? Refusal)> CreateAsync(
        ClaimsPrincipal user,
        string? slug,
        string? title,
        string? audience,
        IReadOnlyList<string?>? names,
        string? kind,
        CancellationToken cancel
    )
    {
        if (!MayCreate(user))
            return (null, new(StatusCodes.Status403Forbidden, T["ChannelsByModerators"]));
        var extra = kinds.FirstOrDefault(k => k.Name == kind);
        var readers = Audiences.Named(audience) ?? Audience.Everybody;
        var (people, fault) = await channelPeople.FindAsync(names, readers, cancel);
        if (
            Refusal.OfFields(
                StatusCodes.Status422UnprocessableEntity,
                ("slug", PostRules.Slug(slug)),
                ("title", PostRules.Title(title)),
                ("audience", Audiences.Fault(audience, user, ofChannel: true)),
                ("people", fault),
                ("kind", (extra?.Name ?? "") == (kind ?? "") ? null : T["ChannelKindUnknown", string.Join(", ", kinds.Select(k => k.Name))])
            ) is
            { } refusal
        )
            return (null, refusal);
        var (author, value) = (Identity.AccountOf(user)!.Value, Audiences.ValueOf(readers));
        if (value.Length > 0 && !writes.HidesPrivatePlaces)
            return (null, new(StatusCodes.Status503ServiceUnavailable, T["PrivateNotYet"]));
        List<(string Property, string Value)> decisions =
            value.Length == 0 ? [] : [(DecisionProperty.ChannelAudience, value), .. NamedPeople.Changes([], people ?? [])];
        if (extra is not null)
        {
            if (writes.WhyNotWritable(extra.Step) is { } why)
                return (null, new(StatusCodes.Status503ServiceUnavailable, why));
            decisions.Add((DecisionProperty.Kind, extra.Name));
        }
        var result = await writes.WriteAsync(
            new(
                next =>
                {
                    var channel = new NewChannel(next(), author, slug!, title!);
                    return [channel, .. decisions.Select(d => new NewDecision(next(), channel.Id, d.Property, d.Value, author, ""))];
                },
                new UniqueValue("channel", "slug", slug!)
            )
            {
                Everywhere = extra is not null,
            }
        );
        return result.Existing is null ? (result, null) : (null, new(StatusCodes.Status409Conflict, [("slug", T["SlugTaken"])]));
    }
}
