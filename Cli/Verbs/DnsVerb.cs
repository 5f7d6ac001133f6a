using System.CommandLine;
using Connect.Cli.Local;
using Connect.Cli.Machines;
using Connect.Cli.Output;
using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;

namespace Connect.Cli.Verbs;

/// <summary><c>dns</c>: lets the nodes answer for the board's name.</summary>
internal static class DnsVerb
{
    private const int StartSeconds = 60;

    /// <summary>Two trials of gdnsd, and the exchanges before and after.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(3);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(500);

    public static Command Create()
    {
        var command = new Command("dns", "Let the nodes answer DNS queries for the board with the addresses of working nodes.")
        {
            On(),
            Check(),
            Off(),
            Withdraw(),
        };
        var options = RingTargetOptions.AddTo(command);
        Examples.Add(command, ("./connect dns", "show the DNS records that the present nodes need"));
        command.SetAction(
            async (parse, cancel) =>
            {
                Write(parse, options, await AskAsync(await DaemonAsync(parse, options, cancel), "", null, cancel));
                return ExitCodes.Done;
            }
        );
        return command;
    }

    private static Command On()
    {
        var name = Option<string?>("--name", "NAME", "The DNS name for which the nodes answer (default: the host of the public URL)");
        var address = Option<string[]>(
            "--address",
            "NODE=ADDRESSES",
            "A node's public addresses, or none (default: its address in the ring)"
        );
        var near = Option<string[]>(
            "--near",
            "ZONE=VISITORS",
            "Send visitors from these networks, continents (EU) or countries (NA/US) to this zone; none removes the rule"
        );
        var geoIp = Option<string?>("--geoip", "FILE", "A GeoIP2 file that every machine has at this path, or none");
        var port = Option<int?>("--port", "PORT", "The port of gdnsd, if port 53 is forwarded to another one");
        var checkPort = Option<int?>(
            "--check-port",
            "PORT",
            "The public HTTP port at which gdnsd checks each node (default: the URL's, or 80 with HTTPS)"
        );
        var resolver = Option<string?>("--resolver", "ADDRESS", "The resolver for checks of the delegation, or none for the system's");
        var dryRun = RingTargetOptions.DryRunOption();
        var wait = RingTargetOptions.WaitOption(StartSeconds);
        wait.Description = "Seconds to wait until gdnsd runs on all nodes";
        var command = new Command(
            "on",
            "Start the name server gdnsd on all nodes, and print the DNS records to create. Earlier options are kept."
        )
        {
            name,
            address,
            near,
            geoIp,
            port,
            checkPort,
            resolver,
            dryRun,
            wait,
        };
        var options = RingTargetOptions.AddTo(command);
        Examples.Add(
            command,
            ("./connect dns on", "answer with the nodes' addresses in the ring"),
            ("./connect dns on --address n1=203.0.113.1,2001:db8::1", "visitors reach n1 at these addresses")
        );
        command.SetAction(
            async (parse, cancel) =>
            {
                var change = new DnsChange
                {
                    Name = parse.GetValue(name),
                    Addresses = parse.GetValue(address),
                    Near = parse.GetValue(near),
                    GeoIp = parse.GetValue(geoIp) is { } file and not "none" ? Path.GetFullPath(file) : parse.GetValue(geoIp),
                    Port = parse.GetValue(port),
                    CheckPort = parse.GetValue(checkPort),
                    Resolver = parse.GetValue(resolver),
                    DryRun = parse.GetValue(dryRun),
                };
                var daemon = await DaemonAsync(parse, options, cancel);
                var report = await AskAsync(daemon, "/on", change, cancel);
                async Task<bool> RunsAsync(CancellationToken stop)
                {
                    report = await AskAsync(daemon, "", null, stop);
                    return report.Findings.Count == 0;
                }
                if (!change.DryRun && parse.GetValue(wait) > 0)
                    await Eventually.TrueAsync(RunsAsync, TimeSpan.FromSeconds(parse.GetValue(wait)), Pause, cancel);
                var next =
                    report.Findings.Count == 0
                        ? "Open UDP and TCP port 53 to everybody, create the records, and run: connect dns check"
                        : "DNS is on, but not all nodes answer. Do not create the records yet.";
                Write(parse, options, report, change.DryRun ? "Nothing was changed." : next);
                return report.Findings.Count == 0 ? ExitCodes.Done : ExitCodes.Failed;
            }
        );
        return command;
    }

    private static Command Check()
    {
        var command = new Command("check", "Check the records in the parent zone, and each node's name server and public ports.");
        var options = RingTargetOptions.AddTo(command);
        Examples.Add(command, ("./connect dns check", "exit code 3 if something is wrong"));
        command.SetAction(
            async (parse, cancel) =>
            {
                var report = await AskAsync(await DaemonAsync(parse, options, cancel), "/check", null, cancel);
                if (report is { On: true, Findings.Count: 0 } && !options.Json(parse))
                    parse.InvocationConfiguration.Output.WriteLine(
                        string.Join('\n', report.Notes.Prepend($"{report.Name} is delegated to the members. No check has failed."))
                    );
                else
                    Write(parse, options, report);
                if (!report.On)
                    return ExitCodes.Failed;
                return report.Findings.Count == 0 ? ExitCodes.Done : ExitCodes.Unhealthy;
            }
        );
        return command;
    }

    private static Command Off()
    {
        var dryRun = RingTargetOptions.DryRunOption();
        var yes = new Option<bool>("--yes", "-y") { Description = "Do not ask for confirmation" };
        var command = new Command("off", "Stop gdnsd on all nodes, and forget its options. Replace the delegation first.") { dryRun, yes };
        var options = RingTargetOptions.AddTo(command);
        Examples.Add(command, ("./connect dns off --dry-run", "show the records that replace the delegation"));
        command.SetAction(
            async (parse, cancel) =>
            {
                const string Question = "While the name is still delegated to the nodes, nobody will find the board. Continue?";
                var dry = parse.GetValue(dryRun);
                if (!dry && !OperatorAction.Confirmed(parse, parse.GetValue(yes), Question))
                    return ExitCodes.Failed;
                var report = await AskAsync(await DaemonAsync(parse, options, cancel), "/off", new() { DryRun = dry }, cancel);
                Write(parse, options, report, dry || report.Name is null ? "Nothing was changed." : "DNS is off.");
                return ExitCodes.Done;
            }
        );
        return command;
    }

    private static Command Withdraw()
    {
        var command = new Command("withdraw", "Take this machine out of the DNS answers until its HAProxy restarts. systemd runs it.");
        Examples.Add(command, ("./connect dns withdraw", "what connect-balancer.service does before it stops"));
        command.SetAction((parse, cancel) => ProgressDisplay.RunAsync(parse.InvocationConfiguration.Error, async progress =>
                {
                    Preconditions.RequireSystem();
                    await MachineDns.WithdrawAsync(AddressWithdrawal.ResolversForget, progress, cancel);
                    return ExitCodes.Done;
                }));
        return command;
    }

    private static Option<T> Option<T>(string name, string value, string description) =>
        new(name) { Description = description, HelpName = value };

    private static Task<DaemonClient> DaemonAsync(ParseResult parse, RingTargetOptions options, CancellationToken cancel) =>
        options.Connect(parse).AnyDaemonAsync(cancel);

    private static async Task<DnsReport> AskAsync(DaemonClient daemon, string path, DnsChange? change, CancellationToken cancel)
    {
        try
        {
            var answer = change is null
                ? await daemon.GetAsync($"/v1/dns{path}", cancel, Deadline)
                : await daemon.PostAsync($"/v1/dns{path}", DaemonJson.Write(change), cancel, Deadline);
            return answer.Read<DnsReport>();
        }
        catch (DaemonRefusedException e) when (e.Status == 409)
        {
            throw new SettingsException(e.Detail, e);
        }
    }

    private static void Write(ParseResult parse, RingTargetOptions options, DnsReport report, string? result = null)
    {
        var output = parse.InvocationConfiguration.Output;
        if (options.Json(parse))
        {
            Terminal.WriteJson(output, DaemonJson.Write(report));
            return;
        }
        if (report.Name is null)
            output.WriteLine("DNS is off. To let the nodes answer for the board's name, run: connect dns on");
        else if (report.RecordsAreRight)
            output.WriteLine($"The records of {report.Name} are right, but not all nodes pass the check.");
        else
            output.WriteLine(
                $"At your registrar or DNS provider, {report.Name} needs these records in place of any others:\n\n"
                    + string.Concat(report.Records.Select(record => $"  {record}\n"))
            );
        foreach (var line in report.Notes.Concat(report.Findings.Select(finding => $"Problem: {finding}")).Append(result).OfType<string>())
            output.WriteLine(line);
    }
}
