using System.Diagnostics;
using Connect.BoardWeb.Api.Health;
using Connect.BoardWeb.Data.Changes;
using Connect.BoardWeb.Data.Jobs;
using Connect.BoardWeb.Forum.Posts;
using Connect.BoardWeb.Forum.Topics;
using Connect.BoardWeb.Reading.Notifications;
using Connect.BoardWeb.Reading.Search;
using Connect.Node;
using Connect.Node.Settings;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Xunit;

namespace Connect.BoardWeb.Tests.Stage;

/// <param name="Statements">One entry for each round trip.</param>
internal sealed record Cost(IReadOnlyList<string> Statements, long Bytes);

/// <summary>
/// A board on a server of its own, whose statements and allocations are counted. Its periodic work is stopped, and runs only when a test
/// asks for it. So what a request costs does not depend on the speed of the machine.
/// </summary>
internal sealed class MeteredBoard : IAsyncDisposable
{
    /// <summary>Jobs with a longer period are no part of an idle second.</summary>
    private static readonly TimeSpan LongestPeriod = TimeSpan.FromSeconds(10);

    private readonly Server _server;
    private readonly SqlTrace _sql = new();
    private readonly AllocationTrace _allocations;

    private MeteredBoard(Server server) => (_server, _allocations) = (server, new(_sql.Activity.TraceId));

    public BoardNode Node { get; private set; } = null!;

    private bool HasReadTopics => Node.Service<TopicRenewal>().IsDone && Node.Service<PostsWithParts>().IsComplete;

    /// <param name="fill">Inserts rows before the board starts. The search then stays on, and indexes new posts by itself.</param>
    public static async Task<MeteredBoard> StartAsync(Func<Server, Task>? fill = null)
    {
        var server = await Server.StartAsync(Engine.MariaDB);
        await BoardNode.CreateRingAsync(server);
        if (fill is not null)
            await fill(server);
        var board = new MeteredBoard(server);
        Activity.Current = null;
        // The writer and the queue of read marks inherit the trace. Pages get one connection, because each prepares its own statements.
        await board.TracedAsync(async () =>
            board.Node = await BoardNode.StartAsync(server, "n1", s => s.Database.MaxConnections = 5, services: WithoutLoops)
        );
        await board.Node.ReadyAsync();
        // If the daemon's first answer comes after the feed has started, the board is ready while it still has to read its topics again.
        await Wait.UntilAsync(() => Task.FromResult(board.HasReadTopics), "the topics are read");
        if (fill is not null)
            await board.Node.Service<SearchIndexer>().CatchUpAsync(CancellationToken.None).WaitAsync(Wait.Deadline);
        // First, or it could restart a service that fails while it is stopped.
        await board.Node.Service<ServiceRestarter>().StopAsync(CancellationToken.None);
        foreach (var service in board.Node.App.Services.GetServices<IHostedService>().OfType<BackgroundService>())
        {
            if (service is not ReadMarks && (fill is null || service is not SearchIndexer))
                await service.StopAsync(CancellationToken.None);
            // Readiness needs these, and they send no statements. They go on outside the trace.
            if (service is DaemonProbe or DatabaseProbe or PauseWatch)
                await service.StartAsync(CancellationToken.None);
        }
        return board;
    }

    /// <summary>A client whose requests are counted. Its own work is not.</summary>
    public HttpClient Client()
    {
        var http = Node.Client(decompresses: false);
        http.DefaultRequestHeaders.Add("traceparent", _sql.Activity.Id);
        return http;
    }

    /// <summary>What the board does during this work. Its memory is current at the start, as on a running board.</summary>
    public async Task<Cost> MeasureAsync(Func<Task> work)
    {
        await TickAsync();
        await Node.Service<ChangeFeed>().LatestAsync(CancellationToken.None);
        var (bytes, statements) = (_allocations.Bytes, _sql.Statements.Count);
        await work();
        bytes = _allocations.Bytes - bytes;
        Assert.True(HasReadTopics, "The board waits for the stopped TopicRenewal, so its requests send other statements than usual.");
        return new([.. _sql.Statements.Skip(statements)], bytes);
    }

    /// <summary>A second without requests, in which all frequent jobs are due that do not wait for work.</summary>
    public async Task<Cost> MeasureIdleSecondAsync()
    {
        // The feed reads the latest rows again until they are settled.
        var feed = Node.Service<ChangeFeed>();
        await Wait.UntilAsync(
            async () =>
            {
                await TickAsync();
                return feed.Seen.Origins.SequenceEqual(feed.Settled.Origins);
            },
            "all rows are settled"
        );
        using var end = new CancellationTokenSource();
        List<string> runs =
        [
            .. Node
                .App.Services.GetServices<IJobSource>()
                .SelectMany(source => source.Jobs)
                .Where(job => job.Period <= LongestPeriod && job.WaitForWork(end.Token).IsCompleted)
                .SelectMany(job => Enumerable.Repeat(job.Name, (int)Math.Ceiling(1 / job.Period.TotalSeconds))),
        ];
        await end.CancelAsync();
        return await MeasureAsync(() =>
            TracedAsync(async () =>
            {
                await TickAsync();
                foreach (var job in runs)
                    await Node.Service<JobRunner>().RunAsync(job, CancellationToken.None);
            })
        );
    }

    /// <summary>What the loops of the board do once a second.</summary>
    public async Task TickAsync()
    {
        await Node.Service<Heartbeats>().BeatAsync(CancellationToken.None);
        await Node.StepAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Node.DisposeAsync();
        await _server.DisposeAsync();
        _allocations.Dispose();
        _sql.Dispose();
    }

    /// <summary>The host takes a service that ends for a failure. Pages find the feed current, as with a running pace.</summary>
    private static void WithoutLoops(IServiceCollection services) =>
        services
            .AddSingleton(new PageLag(TimeSpan.MaxValue))
            .Configure<HostOptions>(host => host.BackgroundServiceExceptionBehavior = BackgroundServiceExceptionBehavior.Ignore)
            .AddLogging(log => log.AddFilter("Microsoft.Extensions.Hosting", LogLevel.None));

    private Task TracedAsync(Func<Task> work) =>
        Task.Run(() =>
        {
            Activity.Current = _sql.Activity;
            return work();
        });
}
