using System.Diagnostics;
using System.Threading.Channels;
using Connect.RingDaemon.Health;
using Xunit;

namespace Connect.RingDaemon.Tests.Health;

/// <summary>Uses real sockets on the loopback interface, because the kernel's reaction to a dead process is part of the test.</summary>
[Trait("Run", "slow")]
public sealed class ServiceWatchTests : IAsyncDisposable
{
    /// <summary>No periodic check and no time-out happens while a test runs.</summary>
    private static readonly WatchOptions Rare = new() { Interval = TimeSpan.FromHours(1), SilentAfter = TimeSpan.FromHours(2) };

    /// <summary>A pause of a busy machine must not look like a silent service.</summary>
    private static readonly WatchOptions Patient = new() { SilentAfter = TimeSpan.FromSeconds(10) };

    private readonly Channel<Finding> _found = Channel.CreateUnbounded<Finding>();
    private ServiceWatch? _watch;

    [Fact]
    public async Task A_dead_service_is_found_before_the_next_check_is_due()
    {
        using var server = new FakeServer(greets: true);
        Watch(server.Port, options: Rare);
        Assert.Equal(Finding.Up, await NextAsync());
        server.Dispose();
        Assert.Equal(Finding.Refused, await NextAsync()); // the closed connection reported it
    }

    [Fact]
    public async Task A_service_that_stops_answering_is_silent()
    {
        using var server = new FakeServer(greets: true);
        Watch(server.Port);
        Assert.Equal(Finding.Up, await NextAsync());
        server.Greets = false;
        Assert.Equal(Finding.Silent, await NextAsync());
    }

    [Fact]
    public async Task A_pause_shorter_than_the_time_out_is_not_reported()
    {
        using var server = new FakeServer(greets: true);
        Watch(server.Port, options: new() { SilentAfter = TimeSpan.FromHours(1) });
        Assert.Equal(Finding.Up, await NextAsync());
        var before = server.Accepted;
        server.Greets = false;
        await Eventually.IsTrueAsync(() => Task.FromResult(server.Accepted > before)); // a check is waiting for an answer
        server.Greets = true;
        server.Dispose();
        Assert.Equal(Finding.Refused, await NextAsync()); // there was no finding in between
    }

    [Fact]
    public async Task A_connection_whose_greeting_is_lost_does_not_make_the_server_silent()
    {
        using var server = new FakeServer(greets: false);
        Watch(server.Port, options: Rare);
        await Eventually.IsTrueAsync(() => Task.FromResult(server.Accepted > 1));
        server.Greets = true;
        Assert.Equal(Finding.Up, await NextAsync());
    }

    [Fact]
    public async Task A_service_that_returns_is_reported_as_up()
    {
        var port = FreePorts.Next();
        Watch(port);
        Assert.Equal(Finding.Refused, await NextAsync());
        using var server = new FakeServer(greets: true, port);
        Assert.Equal(Finding.Up, await NextAsync());
    }

    [Fact]
    public async Task A_service_that_sends_an_invalid_greeting_is_not_up()
    {
        using var server = new FakeServer(greets: true) { Greeting = [1, 0, 0, 0, 42] };
        Watch(server.Port);
        Assert.Equal(Finding.Refused, await NextAsync());
    }

    [Fact]
    public async Task A_server_with_too_many_connections_is_up()
    {
        using var server = new FakeServer(greets: true) { Greeting = [0x17, 0, 0, 0, 0xFF] };
        Watch(server.Port);
        Assert.Equal(Finding.Up, await NextAsync());
    }

    [Fact]
    public async Task A_service_that_closes_every_connection_is_checked_with_pauses()
    {
        using var server = new FakeServer(greets: true) { Greeting = [0x17, 0, 0, 0, 0xFF], HangsUp = true };
        Watch(server.Port);
        Assert.Equal(Finding.Up, await NextAsync());
        var (began, already) = (Stopwatch.GetTimestamp(), server.Accepted);
        await Eventually.IsTrueAsync(() => Task.FromResult(server.Accepted >= already + 6));
        Assert.True(Stopwatch.GetElapsedTime(began) > 3 * new WatchOptions().DownInterval, "six looks followed each other without a pause");
    }

    [Fact]
    public async Task All_HTTP_checks_use_one_connection()
    {
        using var server = new FakeServer(greets: false) { Answer = "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nlive"u8.ToArray() };
        Watch(server.Port, new HttpGreeting("127.0.0.1", "/health/live"));
        Assert.Equal(Finding.Up, await NextAsync());
        await Eventually.IsTrueAsync(() => Task.FromResult(server.Answered >= 3), () => $"asked {server.Answered} times");
        Assert.Equal(1, server.Accepted);
        server.Answer = "HTTP/1.1 503 Service Unavailable\r\n\r\n"u8.ToArray();
        Assert.Equal(Finding.Refused, await NextAsync());
        server.Answer = "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nlive"u8.ToArray();
        Assert.Equal(Finding.Up, await NextAsync());
        server.Answer = [];
        Assert.Equal(Finding.Silent, await NextAsync());
        server.Answer = "HTTP/1.1 200 OK\r\nContent-Length: 4\r\n\r\nlive"u8.ToArray();
        Assert.Equal(Finding.Up, await NextAsync());
        server.Dispose();
        Assert.Equal(Finding.Refused, await NextAsync());
    }

    public async ValueTask DisposeAsync()
    {
        if (_watch is not null)
            await _watch.DisposeAsync();
    }

    private void Watch(int port, IGreeting? greeting = null, WatchOptions? options = null)
    {
        _watch = new("127.0.0.1", port, greeting ?? new MysqlGreeting(), options ?? Patient, TimeProvider.System, f =>
            _found.Writer.TryWrite(f)
        );
        _watch.Start();
    }

    private async Task<Finding> NextAsync() =>
        await _found
            .Reader.ReadAsync(TestContext.Current.CancellationToken)
            .AsTask()
            .WaitAsync(TimeSpan.FromMinutes(2), TestContext.Current.CancellationToken);
}
