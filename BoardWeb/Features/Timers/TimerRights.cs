using System.Security.Claims;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Acts;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Publishing;

namespace Connect.BoardWeb.Features.Timers;

/// <summary>Decides whether the author of a timer could do the same now.</summary>
internal sealed class TimerRights(
    AccountReader accounts,
    IChannelModerators moderators,
    TopicReader topics,
    ActReader acts,
    TimeProvider time
)
{
    /// <summary>The administrator who made the token with which a timer was set; null if there is none.</summary>
    public async Task<Guid?> MakerAsync(Decision set, CancellationToken cancel)
    {
        var history = await acts.HistoryAsync(new NewDecision(set.Id, set.Subject, set.Property, set.Value, set.ById, ""), cancel);
        return history.Find(past => past.Row.Id == set.Id)?.Act?.Maker;
    }

    /// <param name="maker">They must not outlast their role with a token for somebody else.</param>
    public async Task<bool> AllowAsync(TopicTimer timer, Guid? maker, CancellationToken cancel) =>
        await UserAsync(timer.Setting.ById, cancel) is { } user
        && await topics.FindAsync(timer.Topic, user, cancel) is { } topic
        && TopicEditing.MayChange(topic, user)
        && (maker is null || (await UserAsync(maker.Value, cancel))?.May(Right.GiveAccess) == true);

    /// <summary>Null if the account cannot write.</summary>
    private async Task<ClaimsPrincipal?> UserAsync(Guid id, CancellationToken cancel)
    {
        if (await accounts.FindAsync(id, cancel) is not { IsClosed: false } account)
            return null;
        var user = Identity.Of(account, "timer", time.GetUtcNow());
        return user.WhyBarred(Right.ArrangeTopic) is null ? await moderators.AddToAsync(user, cancel) : null;
    }
}
