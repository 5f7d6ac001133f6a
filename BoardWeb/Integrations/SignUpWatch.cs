using Connect.BoardWeb.Accounts.Screening;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Database;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations;

/// <summary>Tells the staff of a burst of sign-ups. Only one node does this (<see cref="SenderSelection"/>).</summary>
public sealed class SignUpWatch(
    BoardDatabase database,
    Versions versions,
    BoardSettingsReader settings,
    SignUps signUps,
    DecisionReader decisions,
    SenderSelection sender,
    WriteBatcher writes,
    TimeProvider time
) : IJobSource
{
    public static readonly NoticeKind Notice = new("sign-ups", () => T["Moderation"], () => T["Spam.Burst"], (_, _) => "/moderation")
    {
        CallsBack = true,
    };

    /// <summary>The version of the accounts at the last look.</summary>
    private long? _seen;

    public IEnumerable<Job> Jobs => [Job.Every("bursts of sign-ups", TimeSpan.FromSeconds(10), LookAsync)];

    private async Task LookAsync(CancellationToken cancel)
    {
        var version = versions.Of(CoreTables.Account);
        if (!settings.Current.Spam.HasRules || !sender.IsThisNode || version == _seen)
            return;
        if (await signUps.InBurstAsync(cancel) > 0 && await UntoldAsync(cancel) is [_, ..] staff)
            await writes.WriteAsync(new(next => [.. from account in staff let id = next() select Notice.For(id, account, id)]));
        _seen = version;
    }

    private Task<List<Guid>> UntoldAsync(CancellationToken cancel)
    {
        var since = Uuid7.LowestAt(time.GetUtcNow() - SignUps.BurstLasts);
        var told = $"SELECT 1 FROM mention WHERE account_id = @me AND id > 0x{since:N} AND kind = '{Notice.Name}' LIMIT 1";
        return database.ReadAsync(
            c => decisions.WithRole(c, Roles.Moderator, Roles.Administrator).FindAll(id => c.QueryOnce<long>(told, (Guid?)id).Count == 0),
            cancel
        );
    }
}
