using System.Net.Security;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Health;

/// <summary>What still answers on a member whose daemon does not.</summary>
/// <param name="Mysql">Its database server.</param>
/// <param name="Web">Its web server.</param>
public sealed record SilentMember(bool Mysql, bool Web)
{
    /// <summary>Shorter than the time that <c>status</c> waits for the other members.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromMilliseconds(700);

    /// <summary>Connects once to both servers.</summary>
    /// <param name="facts">What the member last reported about itself.</param>
    /// <param name="trust">Verifies certificates of https addresses.</param>
    /// <param name="time">The clock.</param>
    public static async Task<SilentMember> LookAsync(MemberFacts facts, SslClientAuthenticationOptions trust, TimeProvider time)
    {
        var mysql = FirstAnswer.FindAsync(facts.MysqlHost, facts.MysqlPort, new MysqlGreeting(), null, time, Task.Delay(Deadline, time));
        var web = LiveAsync(facts.WebUrl, trust, time);
        return new(await mysql == Finding.Up, await web == Finding.Up);
    }

    /// <summary>Only opens a connection. The machine accepts it, however slow the program behind the port is.</summary>
    public static async Task<Finding> PortAsync(string url, TimeProvider time)
    {
        var uri = new Uri(url);
        using var connection = await WatchedConnection.OpenAsync(uri.IdnHost, uri.Port, trust: null, Task.Delay(Deadline, time));
        return connection switch
        {
            { Closed: false } => Finding.Up,
            { NobodyThere: true } => Finding.Refused,
            _ => Finding.Silent,
        };
    }

    /// <summary>Asks a daemon or a web server for a short answer.</summary>
    public static Task<Finding> LiveAsync(string url, SslClientAuthenticationOptions trust, TimeProvider time)
    {
        var uri = new Uri(url);
        var tls = uri.Scheme == Uri.UriSchemeHttps ? trust : null;
        return FirstAnswer.FindAsync(
            uri.IdnHost,
            uri.Port,
            new HttpGreeting(uri.Authority, "/health/live"),
            tls,
            time,
            Task.Delay(Deadline, time)
        );
    }
}
