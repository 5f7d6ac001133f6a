using Connect.Node.Pools;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;
using Connect.RingDaemon.Pools;
using Connect.RingDaemon.Pools.Boards;
using Connect.RingDaemon.Pools.Cache;
using Connect.RingDaemon.Pools.Ec2;

namespace Connect.RingDaemon.Api;

/// <summary>The calls for pools (docs/operate/pools.md). Any daemon accepts them, and passes orders on to the controller.</summary>
public static class PoolEndpoints
{
    private const string NoController = "No node controls the pools, because this node does not see a majority of the ring.";

    /// <summary>The controller answers from memory.</summary>
    private static readonly TimeSpan ReportTimeout = TimeSpan.FromSeconds(1.5);

    public static void AddPools(this IServiceCollection services, NodeSettings settings)
    {
        var (workers, ec2) = (settings.Workers, settings.Workers.Ec2);
        foreach (var pool in new[] { PoolKind.Cache, PoolKind.Board })
            services.AddKeyedSingleton(pool, (_, _) => new Ec2Instances(ec2, pool, settings.Clock));
        services.AddSingleton<ICacheHost>(p =>
            ec2.CacheTemplate.Length > 0
                ? ActivatorUtilities.CreateInstance<Ec2Redis>(p, p.GetRequiredKeyedService<Ec2Instances>(PoolKind.Cache), workers)
                : ActivatorUtilities.CreateInstance<LocalRedis>(p)
        );
        if (ec2.BoardTemplate.Length > 0)
            services.AddSingleton<IBoardHost>(p =>
                ActivatorUtilities.CreateInstance<Ec2Boards>(p, p.GetRequiredKeyedService<Ec2Instances>(PoolKind.Board))
            );
        else if (workers.RingCommand.Length > 0)
            services.AddSingleton<IBoardHost>(new LocalRingNodes(workers));
        services.AddSingleton<PoolCopy>().AddSingleton<CachePool>().AddSingleton<BoardPool>();
        services.AddSingleton<PoolController>().AddHostedService(p => p.GetRequiredService<PoolController>());
    }

    public static void MapPools(this IEndpointRouteBuilder v1)
    {
        v1.MapGet("/pools", ReportAsync);
        v1.MapPost("/pools", OrderAsync);
        v1.MapPost("/pools/usage", (PoolCopy copy, Usage usage) => copy.Receive(usage));
        v1.MapPost("/pools/sync", (PoolCopy copy, PoolSync sync) =>
            sync is { Report: { Cache: not null, Board: not null, History: not null }, Layout.Nodes: not null }
                ? Results.Ok(copy.Receive(sync))
                : Results.Problem("report and layout are needed", statusCode: 400)
        );
    }

    /// <param name="passedOn">The caller is another daemon, so the request is not passed on again, and the caller judges the
    /// nodes.</param>
    private static async Task<PoolReport> ReportAsync(
        bool? passedOn,
        PoolCopy copy,
        NodeSettings settings,
        IMembership membership,
        MemberClient members,
        RingObserver ring,
        CancellationToken cancel
    )
    {
        var controller = PoolController.ControllerOf(membership.Current);
        if (passedOn == true)
            return controller is null ? copy.Report with { Controller = null } : copy.Report;
        var status = ring.QuickStatusAsync(cancel);
        var current =
            controller is not null && controller.Name != settings.Name
                ? await members.GetAsync<PoolReport>(controller.Facts.DaemonUrl, "/v1/pools?passedOn=true", ReportTimeout, cancel)
                : copy.Report;
        var doubt = controller switch
        {
            null => NoController,
            _ when current is null => $"{controller.Name} controls the pools, but does not answer.",
            _ when current.Controller != controller.Name => $"{controller.Name} is taking control of the pools, and has not reported yet.",
            _ => null,
        };
        return ((current ?? copy.Report) with { Controller = controller?.Name }).Judged(await status, doubt);
    }

    private static async Task<ConsoleAnswer> OrderAsync(
        PoolOrder order,
        bool? passedOn,
        PoolController own,
        NodeSettings settings,
        IMembership membership,
        MemberClient members,
        CancellationToken cancel
    )
    {
        if (PoolController.ControllerOf(membership.Current) is not { } controller)
            return new(null, NoController);
        if (controller.Name == settings.Name)
            return await own.RunAsync(order, cancel);
        if (passedOn == true)
            return new(null, "Another node is taking control of the pools. Nothing was changed. Try again in a few seconds.");
        var path = "/v1/pools?passedOn=true";
        return await members.PostAsync<ConsoleAnswer>(controller.Facts.DaemonUrl, path, order, ConsoleOrder.Deadline, cancel)
            ?? new(null, $"{controller.Name} controls the pools, but does not answer. Check the pools, and try again in a few seconds.");
    }
}
