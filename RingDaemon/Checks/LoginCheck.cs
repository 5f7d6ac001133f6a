using System.Data.Common;
using Connect.Node.Database;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Replication;
using Dapper;

namespace Connect.RingDaemon.Checks;

/// <summary>Repairs an account on the own database server (<see cref="Keys.PasswordKeeper.RestoreAsync"/>).</summary>
/// <param name="user">The name of the account.</param>
/// <param name="why">The server's error.</param>
/// <param name="cancel">Ends the call.</param>
/// <exception cref="DatabaseUnavailableException">The server does not answer, or refuses.</exception>
public delegate Task RestoreAccount(string user, string why, CancellationToken cancel);

/// <summary>
/// Logs in with each database account that this node uses. Open connections survive a changed password, so without this check a wrong
/// password is noticed only when the next failover needs a new connection. Accounts on the own server are repaired.
/// <para>As long as no account of the own server changes and none is refused, they take turns.</para>
/// </summary>
/// <param name="restore">Repairs an account on the own server.</param>
public sealed class LoginCheck(
    NodeSettings settings,
    DatabaseAccounts accounts,
    IMembership membership,
    RingCommands commands,
    RestoreAccount restore
) : INodeCheck
{
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(3);

    /// <summary>The server refuses all accounts, so this is one problem and not several.</summary>
    private static readonly Refusal Full = new(Obstacle.Connections, "all connections that max_connections allows are in use");

    private static readonly Refusal NoRights = new(Obstacle.Rights, "its rights were removed"),
        Limited = new(Obstacle.Limits, "somebody limited its statements or connections"),
        NoMember = new(Obstacle.Address, "its connections do not come from the address in its settings. " + AllowedAddresses.Explanation);

    /// <summary>The pause after a repair that did not help. One minute.</summary>
    private static readonly TimeSpan RestoreAgain = TimeSpan.FromMinutes(1);

    /// <summary>The refusals of each server at its last check, by the name of its node.</summary>
    private readonly SortedDictionary<string, (Account Account, Refusal Error)[]> _refused = new(StringComparer.Ordinal);
    private string _last = "";
    private long? _didNotHelp;
    private string? _checksum;
    private int _runs;

    /// <summary>The daemon's connection to the own server, which shows changes of accounts. Without it, each run tries all.</summary>
    public Database? Server { get; init; }

    private ServerAddress Own => new(settings.LocalHost, settings.Database.Port);

    /// <summary>Ten seconds. Two while an account is refused, so that the problem disappears soon after its cause.</summary>
    public TimeSpan Every => TimeSpan.FromSeconds(_refused.Values.Any(r => r.Length > 0) ? 2 : 10);

    /// <summary>Checks the own server, one other member's in turn, and those that refused an account.</summary>
    public async Task<CheckResult> RunAsync(CancellationToken cancel)
    {
        Account[] shared = [accounts.Replication, accounts.Peer, accounts.Seed];
        _runs++;
        if (await AccountsChangedAsync(cancel))
            foreach (var (name, _) in _refused.Where(server => server.Value.Length == 0).ToArray())
                _refused.Remove(name);
        // The daemon's account can get a connection from a full server, so it would not find that.
        Account[] inTurn = [.. accounts.All.Where(account => account != accounts.Daemon)];
        var refused = await CheckAsync(settings.Name, Own, accounts.All, inTurn[_runs % inTurn.Length], cancel);
        if (await RestoreAsync(refused, cancel))
        {
            refused = await TryAsync(Own, accounts.All, cancel);
            _didNotHelp = refused.Length > 0 ? settings.Clock.GetTimestamp() : null;
        }
        // This account is needed only to repair the daemon's.
        var onlyRepair = refused is [var (only, _)] && only == accounts.Repair;
        _refused[settings.Name] = onlyRepair ? [] : refused;
        Member[] others = [.. membership.Current.Members.Where(m => m.Name != settings.Name && m.HasServer)];
        foreach (var gone in _refused.Keys.Except([settings.Name, .. others.Select(m => m.Name)]).ToArray())
            _refused.Remove(gone);
        _last = (others.FirstOrDefault(m => string.CompareOrdinal(m.Name, _last) > 0) ?? others.FirstOrDefault())?.Name ?? "";
        foreach (var member in others.Where(m => m.Name == _last || _refused.GetValueOrDefault(m.Name) is { Length: > 0 }))
            _refused[member.Name] = await CheckAsync(
                member.Name,
                new(member.Facts.MysqlHost, member.Facts.MysqlPort),
                shared,
                shared[_runs / others.Length % shared.Length],
                cancel
            );
        return new([.. _refused.SelectMany(server => server.Value.Select(r => Problem(server.Key, r.Account, r.Error))).Distinct()], []);
    }

    /// <summary>True in doubt.</summary>
    private async Task<bool> AccountsChangedAsync(CancellationToken cancel)
    {
        var before = _checksum;
        try
        {
            _checksum = Server is null ? null : await Server.RunAsync(AccountChecksum.Read, Deadline, cancel);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            _checksum = null;
        }
        return _checksum is null || _checksum != before;
    }

    /// <summary>Tries all accounts, unless the node accepted them before and now accepts the one whose turn it is.</summary>
    private async Task<(Account, Refusal)[]> CheckAsync(
        string node,
        ServerAddress server,
        IReadOnlyList<Account> all,
        Account next,
        CancellationToken cancel
    ) => _refused.GetValueOrDefault(node) is [] && await TryAsync(server, next, cancel) is null ? [] : await TryAsync(server, all, cancel);

    /// <returns>Whether an account was repaired.</returns>
    private async Task<bool> RestoreAsync((Account Account, Refusal Error)[] refused, CancellationToken cancel)
    {
        if (refused.Any(r => r.Error.Obstacle == Obstacle.Connections))
            return false;
        if (_didNotHelp is { } at && settings.Clock.GetElapsedTime(at) < RestoreAgain)
            return false;
        var repaired = false;
        // The daemon's own account is needed for the others. The one that repairs it comes last.
        var order = refused.OrderByDescending(r => r.Account == accounts.Daemon).ThenBy(r => r.Account == accounts.Repair);
        foreach (var (account, error) in order)
        {
            try
            {
                await restore(account.User, error.Reason, cancel);
                repaired = true;
            }
            catch (Exception e) when (e is DatabaseUnavailableException or DbException)
            {
                break; // both accounts of the daemon were deleted
            }
        }
        return repaired;
    }

    private RingProblem Problem(string server, Account account, Refusal refusal)
    {
        var reason = server == settings.Name ? refusal.Reason : $"{settings.Name} tried it: {refusal.Reason}";
        if (refusal.Obstacle == Obstacle.Connections)
            return new(server, ProblemKind.NoConnections, reason, commands.RestartDatabase(server));
        var kind = refusal.Obstacle switch
        {
            Obstacle.Rights => ProblemKind.NoRights.With(account.User),
            Obstacle.Limits => ProblemKind.LimitedAccount.With(account.User),
            _ => ProblemKind.CannotLogIn.With(account.User),
        };
        if (refusal.Obstacle == Obstacle.Address)
            return new(
                server,
                kind,
                reason,
                RingCommands.On(server, "set database:membersOnly to false in node.json, and restart the daemon")
            );
        // The daemon could not repair the accounts of its own server. A restart of the server restores all of them.
        return server == settings.Name
            ? new(server, kind, reason, commands.RestartDatabase(server)) { Cause = ProblemCause.ChangedAccount }
            : new(server, kind, reason, commands.Verb("password rotate"));
    }

    private async Task<(Account, Refusal)[]> TryAsync(ServerAddress server, IReadOnlyList<Account> tried, CancellationToken cancel)
    {
        var errors = await Task.WhenAll(tried.Select(account => TryAsync(server, account, cancel)));
        return [.. tried.Zip(errors).Where(t => t.Second is not null).Select(t => (t.First, t.Second!))];
    }

    private static Refusal? FindRestriction(DbConnection connection)
    {
        if (connection.Query<string>("SHOW GRANTS").All(g => g.StartsWith("GRANT USAGE ", StringComparison.Ordinal)))
            return NoRights;
        var account = connection.ExecuteScalar<string>("SHOW CREATE USER CURRENT_USER()")!;
        return account.Contains(" WITH MAX_", StringComparison.Ordinal) ? Limited : null;
    }

    /// <returns>The server's error if it refuses the account. A server that does not answer is reported elsewhere.</returns>
    private async Task<Refusal?> TryAsync(ServerAddress server, Account account, CancellationToken cancel)
    {
        var schema = account == accounts.Board ? settings.Database.Schema : null;
        var tls = accounts.Shared.Contains(account) ? settings.Database.MemberTls() : settings.Database.ServerTls();
        using var login = new Database(server, account, schema, tls, maxThreads: 1, driverSeconds: 2);
        try
        {
            // On other servers, only the login matters: their own daemons check the rights.
            return await login.RunAsync(c => server.Equals(Own) ? FindRestriction(c) : null, Deadline, cancel);
        }
        catch (Exception e) when (e is DbException or DatabaseUnavailableException && AllowedAddresses.IsRefusal(e))
        {
            return NoMember;
        }
        catch (Exception e) when (ProblemCauses.RefusesAccount(e))
        {
            return new(Obstacle.Login, (e as DatabaseUnavailableException)?.Refusal ?? e.Message);
        }
        catch (DatabaseUnavailableException e) when (ProblemCauses.Of(e) == ProblemCause.NoConnections)
        {
            return Full;
        }
        catch (DatabaseUnavailableException)
        {
            return null;
        }
    }

    private sealed record Refusal(Obstacle Obstacle, string Reason);

    private enum Obstacle
    {
        Login,
        Rights,
        Limits,
        Address,
        Connections,
    }
}
