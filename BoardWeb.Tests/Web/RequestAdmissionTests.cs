using System.Net;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Web;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Time.Testing;
using Xunit;

namespace Connect.BoardWeb.Tests.Web;

/// <summary>The thread pool of these tests has a backlog until they end it.</summary>
public sealed class RequestAdmissionTests : IDisposable
{
    private static readonly int Turns = Environment.ProcessorCount;

    private readonly FakeTimeProvider _time = new();
    private readonly TaskCompletionSource _backlog = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private readonly RequestAdmission _queue;

    public RequestAdmissionTests() => _queue = new(() => !_backlog.Task.IsCompleted, () => _backlog.Task, _time);

    public void Dispose() => _queue.Dispose();

    [Fact]
    public async Task During_an_overload_requests_wait_and_health_checks_do_not()
    {
        var requests = Send(1000);
        Assert.True(SendAsync("/health/ready").IsCompletedSuccessfully);
        Assert.DoesNotContain(requests, request => request.IsCompleted);
        _backlog.SetResult();
        await Task.WhenAll(requests);
        Assert.True(SendAsync("/").IsCompletedSuccessfully);
    }

    [Fact]
    public async Task Requests_that_never_end_do_not_delay_the_others()
    {
        for (var i = 0; i < 2 * Turns; i++)
            _ = _queue.RunAsync(new DefaultHttpContext(), _ => new TaskCompletionSource().Task);
        var later = SendAsync("/");
        _backlog.SetResult();
        await later.WaitAsync(TimeSpan.FromMinutes(1));
    }

    [Fact]
    public async Task The_next_free_turn_goes_to_another_address_before_the_rest_of_a_flood()
    {
        var turns = 0;
        using var queue = new RequestAdmission(() => true, BacklogOfNextTurn, _time);
        var flood = Enumerable.Range(0, Turns + 100).Select(_ => SendFromAsync("192.0.2.1")).ToList();
        var other = SendFromAsync("192.0.2.2");
        Assert.False(other.IsCompleted);
        _backlog.SetResult();
        await Task.WhenAll(flood[0], other).WaitAsync(TimeSpan.FromMinutes(1));
        _ = Assert.Single(flood, request => request.IsCompleted);

        // Only the first turn ends, and the one that takes its place.
        Task BacklogOfNextTurn() =>
            Interlocked.Increment(ref turns) is var turn && (turn == 1 || turn == Turns + 1)
                ? _backlog.Task
                : new TaskCompletionSource().Task;

        Task SendFromAsync(string address) =>
            queue.RunAsync(new DefaultHttpContext { Connection = { RemoteIpAddress = IPAddress.Parse(address) } }, _ => Task.CompletedTask);
    }

    [Fact]
    public async Task A_request_is_refused_if_the_queue_is_full()
    {
        var requests = Send(RequestAdmission.MaxWaiting);
        await Assert.ThrowsAsync<NodeBusyException>(() => SendAsync("/"));
        _backlog.SetResult();
        await Task.WhenAll(requests);
    }

    [Fact]
    public async Task A_request_leaves_the_queue_with_its_client_or_after_the_longest_wait()
    {
        _ = Send(Turns);
        using var client = new CancellationTokenSource();
        var left = _queue.RunAsync(new DefaultHttpContext { RequestAborted = client.Token }, _ => Task.CompletedTask);
        var patient = SendAsync("/");
        await client.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => left);
        _time.Advance(RequestAdmission.MaxWait);
        await Assert.ThrowsAsync<NodeBusyException>(() => patient);
        Assert.Equal(Turns, _queue.Waiting);
    }

    private Task[] Send(int requests) => [.. Enumerable.Range(0, requests).Select(_ => SendAsync("/"))];

    private Task SendAsync(string path) => _queue.RunAsync(new DefaultHttpContext { Request = { Path = path } }, _ => Task.CompletedTask);
}
