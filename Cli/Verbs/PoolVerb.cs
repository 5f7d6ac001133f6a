using System.CommandLine;
using Connect.Cli.Output;
using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Pools;
using Connect.Node.Ring;

namespace Connect.Cli.Verbs;

/// <summary><c>pool</c>: shows and changes the pools of cache nodes and board nodes.</summary>
internal static class PoolVerb
{
    public static Command Create() =>
        new("pool", "Show and change the pools of cache nodes and board nodes.") { List(), Set(), Kill(), Clear() };

    private static Command List()
    {
        var command = new Command("list", "Show the pools of cache nodes and board nodes, with their policies and workers.");
        var options = RingTargetOptions.AddTo(command);
        Examples.Add(command, ("./connect pool list", "show the workers, and the last check of each policy"));
        command.SetAction(
            async (parse, cancel) =>
            {
                var answer = await (await options.Connect(parse).AnyDaemonAsync(cancel)).GetAsync("/v1/pools", cancel);
                if (options.Json(parse))
                    Terminal.WriteJson(parse.InvocationConfiguration.Output, answer);
                else
                    Write(parse.InvocationConfiguration.Output, answer.Read<PoolReport>());
                return ExitCodes.Done;
            }
        );
        return command;
    }

    private static Command Set()
    {
        var pool = new Argument<string>("cache|board").AcceptOnlyFromAmong("cache", "board");
        var size = Value<int?>("--size", "N", "Keep this many nodes");
        var automatic = new Option<bool>("--automatic") { Description = "Let the policy choose the size" };
        var off = new Option<bool>("--off") { Description = "Remove all nodes that the pool has added" };
        var minimum = Value<int?>("--min", "N", "Smallest automatic size");
        var maximum = Value<int?>("--max", "N", "Largest automatic size");
        var metric = Value<string?>(
            "--metric",
            "METRIC",
            "What the policy watches: misses (%), or each node's reads (per second), bytes (KB/s) or processor (% of a core)"
        );
        metric.AcceptOnlyFromAmong([.. Enum.GetValues<PoolMetric>().Select(m => m.Word())]);
        var high = Value<double?>("--high", "VALUE", "Add nodes when the metric is above this value");
        var low = Value<double?>("--low", "VALUE", "Remove nodes when the metric is below this value");
        var every = Value<int?>("--every", "SECONDS", "Time between two checks");
        var growAfter = Value<int?>("--grow-after", "SECONDS", "How long the metric must be above --high");
        var shrinkAfter = Value<int?>("--shrink-after", "SECONDS", "How long the metric must be below --low");
        var growRatio = Value<double?>("--grow-ratio", "RATIO", "Multiply the size by this to grow, like 2");
        var shrinkRatio = Value<double?>("--shrink-ratio", "RATIO", "Multiply the size by this to shrink, like 0.5");
        var capacity = Value<int?>("--capacity", "MB", "Capacity of each cache node");
        var eviction = Value<string?>("--eviction", "KIND", "What a full cache node removes: lru (least recently used) or random");
        eviction.AcceptOnlyFromAmong([.. Enum.GetValues<Eviction>().Select(e => e.Word())]);
        var command = new Command("set", "Change the size or the policy of a pool. Values that are left out stay as they are.") { pool };
        Option[] values =
        [
            size,
            automatic,
            off,
            minimum,
            maximum,
            metric,
            high,
            low,
            every,
            growAfter,
            shrinkAfter,
            growRatio,
            shrinkRatio,
            capacity,
            eviction,
        ];
        foreach (var option in values)
            command.Add(option);
        Examples.Add(
            command,
            ("./connect pool set cache --size 2 --capacity 256", "run two cache nodes with 256 MB each"),
            ("./connect pool set cache --automatic --high 20", "add cache nodes while more than 20 % are misses"),
            ("./connect pool set board --automatic --max 5", "add up to two nodes to a ring of three under load")
        );
        return Ordering(command, parse =>
        {
            (bool IsChosen, PoolMode Mode)[] modes =
            [
                (parse.GetValue(size) is not null, PoolMode.Manual),
                (parse.GetValue(automatic), PoolMode.Automatic),
                (parse.GetValue(off), PoolMode.Off),
            ];
            if (modes.Count(m => m.IsChosen) > 1)
                throw new UsageException("Use only one of --size, --automatic and --off.");
            var change = new PoolChange
            {
                Pool = Words.Find<PoolKind>(parse.GetValue(pool))!.Value,
                Mode = modes.Where(m => m.IsChosen).Select(m => (PoolMode?)m.Mode).FirstOrDefault(),
                Size = parse.GetValue(size),
                Minimum = parse.GetValue(minimum),
                Maximum = parse.GetValue(maximum),
                Metric = Words.Find<PoolMetric>(parse.GetValue(metric)),
                High = parse.GetValue(high),
                Low = parse.GetValue(low),
                EverySeconds = parse.GetValue(every),
                GrowAfterSeconds = parse.GetValue(growAfter),
                ShrinkAfterSeconds = parse.GetValue(shrinkAfter),
                GrowRatio = parse.GetValue(growRatio),
                ShrinkRatio = parse.GetValue(shrinkRatio),
                CapacityMegabytes = parse.GetValue(capacity),
                Eviction = Words.Find<Eviction>(parse.GetValue(eviction)),
            };
            return change switch
            {
                _ when change == new PoolChange { Pool = change.Pool } => throw new UsageException(
                    "Name what to change, for example --size 2, --automatic or --off."
                ),
                { IsFinite: false } => throw new UsageException("Thresholds and ratios must be numbers."),
                { Pool: PoolKind.Board } and ({ CapacityMegabytes: not null } or { Eviction: not null }) => throw new UsageException(
                    "--capacity and --eviction are for the cache."
                ),
                _ => new() { Change = change },
            };
        });
    }

    private static Command Kill()
    {
        var worker = new Argument<string>("WORKER") { Description = "A name that pool list shows" };
        var command = new Command("kill", "Kill a worker on purpose. The pool replaces it.") { worker };
        Examples.Add(command, ("./connect pool kill cache-1", "simulate the crash of a cache node"));
        return Ordering(command, parse => new() { Kill = parse.GetValue(worker) });
    }

    private static Command Clear()
    {
        var command = new Command("clear", "Remove all items from the cache. The database keeps all files.");
        Examples.Add(command, ("./connect pool clear", "start with an empty cache"));
        return Ordering(command, _ => new() { Clear = true });
    }

    private static Option<T> Value<T>(string name, string helpName, string description) =>
        new(name) { HelpName = helpName, Description = description };

    private static Command Ordering(Command command, Func<ParseResult, PoolOrder> read)
    {
        var dryRun = RingTargetOptions.DryRunOption();
        command.Add(dryRun);
        var options = RingTargetOptions.AddTo(command);
        command.SetAction(
            async (parse, cancel) =>
            {
                var order = DaemonJson.Write(read(parse) with { DryRun = parse.GetValue(dryRun) });
                var daemon = await options.Connect(parse).AnyDaemonAsync(cancel);
                var (answer, fault) = (await daemon.PostAsync("/v1/pools", order, cancel)).Read<ConsoleAnswer>();
                if (answer is not null)
                    return OperatorAction.Write(parse, options, DaemonJson.Write(answer));
                await parse.InvocationConfiguration.Error.WriteLineAsync($"connect: {fault}", CancellationToken.None);
                return ExitCodes.Failed;
            }
        );
        return command;
    }

    private static void Write(TextWriter output, PoolReport report)
    {
        output.WriteLine(
            report.Controller is { } controller
                ? $"{controller} controls the pools."
                : "No node controls the pools at the moment. That needs a majority of the ring."
        );
        foreach (var pool in new[] { PoolKind.Cache, PoolKind.Board })
        {
            var state = report.Of(pool);
            output.WriteLine();
            var size = state switch
            {
                { Ready: null } when report.Controller is null => "unknown",
                _ when state.Ready < state.Size => $"{state.Ready} of {state.Size} ready",
                { IsSettled: false, Problem: null } => $"{state.Size}, changing",
                _ => $"{state.Size}",
            };
            WrappedText.Write(output, $"{pool} nodes: {size}");
            WrappedText.Write(output, $"  Policy: {report.Settings.Describe(pool)}");
            if (state.Judgement is { } judgement)
                WrappedText.Write(output, $"  Last check: {judgement}");
            foreach (var problem in new[] { state.Fault, state.Problem }.OfType<string>())
                WrappedText.Write(output, $"  Problem: {problem}");
            foreach (var node in state.Nodes.Where(node => node.State != WorkerState.Ready))
                WrappedText.Write(output, $"  {node.Name}: {node.State.Word()}{(node.Problem is { Length: > 0 } why ? $": {why}" : "")}");
        }
        var table = new TextTable("WORKER", "STATE", "ADDRESS", "ITEMS", "MB", "RUNS AS");
        List<Worker> workers = [.. report.Cache.Workers, .. report.Board.Workers];
        foreach (var w in workers)
            table.Add(w.Name, w.State.Word(), w.Address, $"{w.Items}", $"{w.Bytes / (double)(1 << 20):0.0}", w.Host);
        if (workers.Count == 0 || report.Controller is null)
            return;
        output.WriteLine();
        table.Write(output, Terminal.Of(output));
    }
}
