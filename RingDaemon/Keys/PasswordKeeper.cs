using System.Text.Json;
using Connect.Node;
using Connect.Node.Database;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;

namespace Connect.RingDaemon.Keys;

/// <summary>New passwords for the accounts that all nodes share. They are always sent sealed.</summary>
/// <param name="Version">When they were created, in Unix milliseconds.</param>
public sealed record SharedPasswords(long Version, string Replication, string Peer, string Seed)
{
    /// <summary>Never prints a password.</summary>
    public override string ToString() => $"passwords of {Version}";
}

/// <summary>Keeps the passwords of this node's database accounts at the newest version in the ring. It takes the steps of <see
/// cref="PasswordPlan"/>. It does not matter which node started the change, or whether this node was away.</summary>
public sealed partial class PasswordKeeper(
    NodeSettings settings,
    AccountsFile file,
    AccountPasswords server,
    ReplicationLogin replication,
    IClusterKeys keys,
    IMembership membership,
    MemberClient client,
    IAudit audit,
    TimeProvider time,
    ILogger<PasswordKeeper> log
) : BackgroundService
{
    private const int LargestBody = 4 << 10;

    private static readonly TimeSpan AnswerTakes = TimeSpan.FromSeconds(1);

    /// <summary>While nothing changes, one other node is asked each time. So a node that was away gets the newest passwords soon.</summary>
    private static readonly TimeSpan AskOneEvery = TimeSpan.FromSeconds(5);

    /// <summary>While passwords change, all others are asked each time.</summary>
    private static readonly TimeSpan AskAllEvery = TimeSpan.FromMilliseconds(200);

    private static readonly TimeSpan AfterFailure = TimeSpan.FromSeconds(1);

    /// <summary>Longer than a server waits for a client that logs in (<c>connect_timeout</c>).</summary>
    private static readonly TimeSpan LoginTakes = TimeSpan.FromSeconds(15);

    private static readonly JsonSerializerOptions Json = new(JsonSerializerDefaults.Web);

    private readonly SealedPackets _seal = new(keys, settings.Cluster, "passwords", LargestBody, time);
    private readonly SemaphoreSlim _wake = new(0, 1);
    private readonly SemaphoreSlim _one = new(1, 1);
    private volatile bool _askAll = true;
    private int _turn;
    private string? _failure;

    /// <summary>The first session after the last change of the passwords. If the daemon was restarted since, all sessions count as
    /// old.</summary>
    private long _firstNewSession = long.MaxValue;

    /// <summary>The timestamp of the last change, while logins with the old passwords can still be in progress.</summary>
    private long? _changedAt;

    public PasswordState State
    {
        get
        {
            var saved = file.Saved;
            return new(settings.Name, saved.Version, saved.Next, saved.All.Any(a => a.Others is not null), _failure);
        }
    }

    /// <summary>Looks for newer passwords at once.</summary>
    public void Look()
    {
        _askAll = true;
        _wake.Wake();
    }

    /// <summary>Why this node cannot change its passwords; null if it can.</summary>
    public async Task<string?> ObstacleAsync(CancellationToken cancel)
    {
        try
        {
            var init = await server.InitFileAsync(cancel);
            await _one.WaitAsync(cancel);
            try
            {
                file.Write(file.Saved);
                SecretFile.Write(init, SecretFile.Read(init));
            }
            finally
            {
                _one.Release();
            }
            return null;
        }
        catch (Exception e) when (IsExpected(e))
        {
            return e.Message;
        }
    }

    /// <summary>The newest passwords of the shared accounts, sealed for another member.</summary>
    public byte[] Share()
    {
        var saved = file.Saved;
        return _seal.Seal(
            JsonSerializer.SerializeToUtf8Bytes(
                new SharedPasswords(
                    saved.Next ?? saved.Version,
                    saved.NewestOf(saved.Replication),
                    saved.NewestOf(saved.Peer),
                    saved.NewestOf(saved.Seed)
                ),
                Json
            )
        );
    }

    /// <summary>Accepts new passwords, besides the current ones. The next steps follow by themselves.</summary>
    public async Task AcceptAsync(SharedPasswords passwords, CancellationToken cancel)
    {
        await _one.WaitAsync(cancel);
        try
        {
            if (passwords.Version > State.Newest)
                file.Write(file.Saved.WithNext(passwords.Version, passwords.Replication, passwords.Peer, passwords.Seed));
        }
        finally
        {
            _one.Release();
        }
        Look();
    }

    /// <summary>Repairs an account on this node's database server, with the password that this node knows.</summary>
    /// <param name="user">The name of the account.</param>
    /// <param name="why">The server's error.</param>
    /// <param name="cancel">Ends the call.</param>
    /// <exception cref="DatabaseUnavailableException">The server does not answer, or refuses.</exception>
    public async Task RestoreAsync(string user, string why, CancellationToken cancel)
    {
        await _one.WaitAsync(cancel);
        try
        {
            await server.RestoreAsync(file.Saved.All.First(a => a.User == user), cancel);
        }
        finally
        {
            _one.Release();
        }
        audit.Add($"repair the database account {user}", why, "done; to change passwords, use password rotate");
    }

    /// <summary>Ends the sessions of other nodes that were opened with older passwords. Members open new ones. If the server
    /// refuses, they stay open.</summary>
    /// <returns>Whether the sessions have ended.</returns>
    public async Task<bool> EndOldSessionsAsync(CancellationToken cancel)
    {
        try
        {
            await server.EndSessionsAsync(Interlocked.Read(ref _firstNewSession), file.Saved.Shared, cancel);
            return true;
        }
        catch (Exception e) when (IsExpected(e))
        {
            Log.SessionsStay(log, e.Message);
            return false;
        }
    }

    /// <summary>The states of the other members that are alive, with the addresses of their daemons. Null for a member that does not
    /// answer.</summary>
    public async Task<IReadOnlyList<(string DaemonUrl, PasswordState? State)>> OthersAsync(bool all, bool check, CancellationToken cancel)
    {
        var members = membership.Current.Members.Where(m => m.Liveness is Liveness.Alive or Liveness.Suspect && m.Name != settings.Name);
        string[] urls = [.. members.Select(m => m.Facts.DaemonUrl)];
        var outside = urls.Length == 0;
        if (outside)
            urls = [.. settings.Daemon.Join.Where(url => url != settings.Daemon.Url)];
        if (!all && urls.Length > 1)
            urls = [urls[_turn++ % urls.Length]];
        var path = $"/v1/passwords?check={(check ? "true" : "false")}";
        var deadline = check ? 5 * AnswerTakes : AnswerTakes;
        var answers = await Task.WhenAll(
            urls.Select(async url => (url, await client.GetAsync<PasswordState>(url, path, deadline, cancel)))
        );
        // Outside the ring, it is not known which nodes should answer.
        return outside ? [.. answers.Where(a => a.Item2 is not null)] : answers;
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        while (!stoppingToken.IsCancellationRequested)
        {
            var pause = AfterFailure;
            try
            {
                pause = await StepAsync(stoppingToken);
                _failure = null;
            }
            catch (Exception e) when (IsExpected(e))
            {
                if (_failure != e.Message)
                    Log.Failed(log, _failure = e.Message);
            }
            catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
            {
                return;
            }
            await ((Task)_wake.WaitAsync(pause, stoppingToken)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    /// <returns>The time until the next step.</returns>
    private async Task<TimeSpan> StepAsync(CancellationToken cancel)
    {
        var all = _askAll || !State.IsSettled;
        _askAll = false;
        var others = await OthersAsync(all, check: false, cancel);
        var newest = others.DefaultIfEmpty().MaxBy(o => o.State?.Newest ?? 0);
        if (newest.State is { } theirs && theirs.Newest > State.Newest)
        {
            await FetchAsync(newest.DaemonUrl, cancel);
            return TimeSpan.Zero;
        }
        if (State.IsSettled)
        {
            await ForgetOldLoginsAsync(cancel);
            return AskOneEvery;
        }
        if (others.Any(o => o.State is null))
            return AskAllEvery; // gossip will notice if it is down
        await _one.WaitAsync(cancel);
        try
        {
            switch (PasswordPlan.Next(State, [.. others.Select(o => o.State!)]))
            {
                case PasswordStep.Change:
                    await ChangeAsync(cancel);
                    return TimeSpan.Zero;
                case PasswordStep.Forget:
                    await replication.RenewAsync(cancel);
                    file.Write(file.Saved.WithoutOld());
                    return TimeSpan.Zero;
                default:
                    return AskAllEvery;
            }
        }
        finally
        {
            _one.Release();
        }
    }

    private async Task ForgetOldLoginsAsync(CancellationToken cancel)
    {
        if (_changedAt is not { } changedAt)
            return;
        var isLast = time.GetElapsedTime(changedAt) > LoginTakes;
        await server.ForgetLoginsAsync(cancel);
        if (isLast)
            _changedAt = null;
    }

    private async Task FetchAsync(string daemonUrl, CancellationToken cancel)
    {
        var answer = await client.PostAsync<SealedBody>(daemonUrl, "/v1/passwords/share", new { }, AnswerTakes, cancel);
        if (
            answer is not null
            && _seal.TryOpen(answer.Sealed, out var opened)
            && JsonSerializer.Deserialize<SharedPasswords>(opened, Json) is { } passwords
        )
            await AcceptAsync(passwords, cancel);
        else
            throw new DatabaseUnavailableException($"{daemonUrl} did not send its new passwords, or they could not be decrypted");
    }

    /// <summary>Each step can be repeated. After a crash between two steps, both passwords are known.</summary>
    private async Task ChangeAsync(CancellationToken cancel)
    {
        var saved = file.Saved;
        var init = await server.InitFileAsync(cancel);
        var text = SecretFile.Read(init);
        // An earlier change may have stopped after it wrote its passwords to the file.
        foreach (var account in saved.All)
        foreach (var known in new[] { account.Password }.Concat(account.Others ?? []))
            text = text.Replace(known, saved.NewestOf(account), StringComparison.Ordinal);
        SecretFile.Write(init, text);
        // The daemon's own account is the last one, because the others need it.
        await server.SetAsync([.. saved.All.OrderBy(a => a == saved.Daemon).Select(a => (a.User, saved.NewestOf(a)))], cancel);
        _changedAt = time.GetTimestamp();
        file.Write(saved.Changed());
        Interlocked.Exchange(ref _firstNewSession, await server.SessionAsync(cancel));
        audit.Add(
            "change the passwords of the database accounts",
            $"all members that are alive can log in with the new ones ({saved.Next})",
            "changed on this node's database server and in its files"
        );
    }

    private static bool IsExpected(Exception e) =>
        e
            is DatabaseUnavailableException
                or System.Data.Common.DbException
                or IOException
                or UnauthorizedAccessException
                or SettingsException;

    public override void Dispose()
    {
        _seal.Dispose();
        _wake.Dispose();
        _one.Dispose();
        base.Dispose();
    }

    private static partial class Log
    {
        [LoggerMessage(600, LogLevel.Warning, "The passwords of the database accounts cannot be changed yet: {Reason}")]
        public static partial void Failed(ILogger logger, string reason);

        [LoggerMessage(601, LogLevel.Warning, "Sessions that were opened with old passwords cannot be ended: {Reason}")]
        public static partial void SessionsStay(ILogger logger, string reason);
    }
}
