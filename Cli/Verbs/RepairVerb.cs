using System.CommandLine;
using System.Text.Json.Nodes;
using Connect.Cli.Output;
using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Ring;

namespace Connect.Cli.Verbs;

/// <summary><c>repair</c>: makes rows that differ equal, then compares all nodes.</summary>
internal static class RepairVerb
{
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(10);

    public static Command Create()
    {
        var dryRun = RingTargetOptions.DryRunOption();
        var trust = new Option<string?>("--trust")
        {
            Description = "Resolve conflicting rows: use this node's version; the other versions are replaced and saved to a file",
            HelpName = "NODE",
        };
        var held = new Option<string?>("--held")
        {
            Description = "Decide about rows that a node holds back because they may have been deleted: copy them, or discard them",
        }.AcceptOnlyFromAmong(HeldRowsAnswer.Copy, HeldRowsAnswer.Discard);
        var table = new Option<string?>("--table") { Description = "With --trust or --held: only this table", HelpName = "TABLE" };
        var keys = new Option<string[]>("--key")
        {
            Description = "With --table: only the row with this key, as listed by checksum or status (can be repeated)",
            HelpName = "KEY",
        };
        var yes = new Option<bool>("--yes", "-y") { Description = "Do not ask for confirmation" };
        var command = new Command(
            "repair",
            "Copy missing rows to the nodes that lack them. With --trust, resolve conflicting rows. Exit code 1 if rows still differ."
        )
        {
            dryRun,
            trust,
            held,
            table,
            keys,
            yes,
        };
        var options = RingTargetOptions.AddTo(command);
        Examples.Add(
            command,
            ("./connect repair --dry-run", "show which rows are missing on which node"),
            ("./connect repair", "copy missing rows to the nodes that lack them"),
            ("./connect repair --trust n2 --dry-run", "show which conflicting rows would be replaced with n2's version"),
            ("./connect repair --trust n2 --table post --key 0197...", "replace one conflicting row with n2's version"),
            ("./connect repair --held copy --dry-run", "show the rows that are held back")
        );
        command.SetAction(
            async (parse, cancel) =>
            {
                var (dry, trusted, chosen) = (parse.GetValue(dryRun), parse.GetValue(trust), parse.GetValue(keys) ?? []);
                var choice = parse.GetValue(held);
                if (trusted is not null && choice is not null)
                    throw new UsageException("Use either --trust or --held.");
                if (trusted is null && choice is null && (parse.GetValue(table) is not null || chosen.Length > 0))
                    throw new UsageException("--table and --key can be used only with --trust NODE or --held.");
                if (chosen.Length > 0 && parse.GetValue(table) is null)
                    throw new UsageException("--key needs --table.");
                if (choice is not null)
                    return await HeldRowsAnswer.SendAsync(
                        parse,
                        options,
                        new(choice == HeldRowsAnswer.Copy, parse.GetValue(table), chosen, dry),
                        cancel
                    );
                if (
                    trusted is not null
                    && !dry
                    && !OperatorAction.Confirmed(
                        parse,
                        parse.GetValue(yes),
                        $"Replace conflicting rows on all other nodes with the version of {trusted}? (--dry-run lists them)"
                    )
                )
                    return ExitCodes.Failed;
                var ring = options.Connect(parse);
                var daemon = await ring.AnyDaemonAsync(cancel);
                var answer = trusted is null
                    ? await daemon.PostAsync("/v1/repair", new JsonObject { ["dryRun"] = dry }, cancel, Deadline)
                    : await daemon.PostAsync(
                        "/v1/repair/trust",
                        new JsonObject
                        {
                            ["node"] = trusted,
                            ["table"] = parse.GetValue(table),
                            ["keys"] = new JsonArray([.. chosen.Select(k => (JsonNode)k)]),
                            ["dryRun"] = dry,
                        },
                        cancel,
                        Deadline
                    );
                var now = dry ? null : await CompareAsync(daemon, answer, cancel);
                var output = parse.InvocationConfiguration.Output;
                if (options.Json(parse))
                    Terminal.WriteJson(output, answer);
                else
                {
                    if (trusted is null)
                        RepairText.Write(output, answer.Read<RepairReport>());
                    else
                        RepairText.Write(output, answer.Read<TrustReport>());
                    if (now is not null)
                        RepairText.Left(output, Terminal.Of(output), now, ring.Commands);
                }
                return now is null or { Equal: true } ? ExitCodes.Done : ExitCodes.Failed;
            }
        );
        return command;
    }

    /// <summary>Compares all nodes and adds the result to the answer. The daemon also learns from it that the ring is healthy
    /// again.</summary>
    private static async Task<ChecksumReport> CompareAsync(DaemonClient daemon, JsonNode answer, CancellationToken cancel)
    {
        var now = (await daemon.GetAsync("/v1/checksum", cancel, Deadline)).Read<ChecksumReport>();
        answer["equal"] = now.Equal;
        answer["notCompared"] = DaemonJson.Write(now.NotCompared);
        answer["differences"] = DaemonJson.Write(now.Differences);
        return now;
    }
}
