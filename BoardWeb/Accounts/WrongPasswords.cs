using System.Data.Common;
using System.Security.Cryptography;
using System.Text;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Web;
using Connect.Node.Database;
using Dapper;

namespace Connect.BoardWeb.Accounts;

/// <summary>
/// Slows down guessing a password from many addresses. After <see cref="MaxFree"/> wrong ones within a day, each further attempt must wait
/// twice as long, up to <see cref="MaxDelay"/>. All nodes count together. <see cref="KnownBrowsers"/> decides what counts together.
/// Each node also slows down an address that tries passwords for many accounts.
/// </summary>
/// <param name="clientOf">Null if no limit for its address applies to a request.</param>
public sealed class WrongPasswords(
    BoardDatabase database,
    IWriteState gate,
    Func<HttpContext, LimitedClient?> clientOf,
    Uuid7 ids,
    TimeProvider time,
    ILogger<WrongPasswords> log
)
{
    /// <summary>The number of wrong passwords without a delay.</summary>
    public const int MaxFree = 5;

    /// <summary>The first delay is one second, this is the longest. 5 minutes: about 300 attempts per day.</summary>
    public static readonly TimeSpan MaxDelay = TimeSpan.FromMinutes(5);

    /// <summary>Wrong passwords from one address, for all accounts together: this many at once, and then per minute.</summary>
    public const int OfAddressPerMinute = 10;

    private static readonly TimeSpan CountedFor = TimeSpan.FromDays(1);

    private readonly LeakyBuckets<string> _addresses = new(OfAddressPerMinute, TimeSpan.FromMinutes(1), time);

    /// <summary>How long the next attempt must wait after the last one.</summary>
    /// <param name="wrong">The number of wrong passwords until now.</param>
    public static TimeSpan DelayAfter(int wrong) =>
        wrong < MaxFree ? TimeSpan.Zero : TimeSpan.FromSeconds(Math.Min(MaxDelay.TotalSeconds, Math.Pow(2, wrong - MaxFree)));

    /// <summary>What is guessed with an email address, whether an account has it or not.</summary>
    /// <param name="place">Which of the accounts with this address, from 0.</param>
    public static Guid SubjectOf(string email, int place) =>
        new(SHA256.HashData(Encoding.UTF8.GetBytes($"{place} {email.ToLowerInvariant()}")).AsSpan(0, 16));

    /// <summary>How long the next attempt must wait; null if it need not.</summary>
    public async Task<TimeSpan?> WaitOfAsync(Guid subject, CancellationToken cancel)
    {
        var now = time.GetUtcNow();
        var (wrong, last) = await database.ReadAsync(
            c =>
                c.QuerySingle<(int, byte[]?)>(
                    "SELECT COUNT(*), MAX(id) FROM wrong_password WHERE subject = @subject AND id BETWEEN @first AND @last",
                    new
                    {
                        subject = Ids.Bytes(subject),
                        first = Ids.Bytes(Uuid7.LowestAt(now - CountedFor)),
                        last = Ids.Bytes(Uuid7.Horizon(now)),
                    }
                ),
            cancel
        );
        if (last is null || wrong < MaxFree)
            return null;
        return Uuid7.TimeOf(Ids.Of(last)) + DelayAfter(wrong) - now is { Ticks: > 0 } wait ? wait : null;
    }

    /// <summary>How long the next attempt from the request's address must wait; null if it need not.</summary>
    public TimeSpan? WaitOfAddress(HttpContext context) => clientOf(context) is { } client ? _addresses.WaitFor(client.Address, 1) : null;

    /// <summary>Counts a wrong password for the request's address.</summary>
    public void AddOfAddress(HttpContext context)
    {
        if (clientOf(context) is { } client)
            _addresses.Add(client.Address, 1);
    }

    /// <summary>Counts a wrong password. If this fails, the user sees nothing of it.</summary>
    public async Task AddAsync(Guid subject)
    {
        if (gate.Closed is not null)
            return;
        try
        {
            await database.TemporaryRows.RunAsync(c => Add(c, subject), BoardDatabase.PageDeadline);
        }
        catch (Exception e) when (e is DatabaseUnavailableException or DbException)
        {
            log.LogWarning("A wrong password was not counted: {Reason}", e.Message);
        }
    }

    private int Add(DbConnection connection, Guid subject)
    {
        var now = time.GetUtcNow();
        // Rows of servers that no longer exist are deleted by any node.
        return connection.Execute(
            """
            INSERT INTO wrong_password (id, node, subject) VALUES (@id, @node, @subject);
            DELETE FROM wrong_password WHERE id < @expired AND (node = @node OR id < @abandoned)
            """,
            new
            {
                id = Ids.Bytes(ids.Next()),
                node = connection.ExecuteScalar<uint>("SELECT @@server_id"),
                subject = Ids.Bytes(subject),
                expired = Ids.Bytes(Uuid7.LowestAt(now - CountedFor)),
                abandoned = Ids.Bytes(Uuid7.LowestAt(now - CountedFor - CountedFor)),
            }
        );
    }
}
