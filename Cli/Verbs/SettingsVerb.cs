using System.CommandLine;
using System.Text.Json.Nodes;
using Connect.Cli.Machines;
using Connect.Cli.Output;
using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;

namespace Connect.Cli.Verbs;

/// <summary><c>settings</c>: shows and changes the settings that all nodes share.</summary>
internal static class SettingsVerb
{
    /// <summary>Two trials of a mail server of up to 35 s each, the trip of test emails, and the exchanges before and after.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromMinutes(3);

    public static Command Create()
    {
        var command = new Command("settings", "Show or change mail, sign-in providers, bucket, backups, proxies and alerts for all nodes.")
        {
            Set(),
            Unset(),
            Code(),
            Apply(),
        };
        var options = RingTargetOptions.AddTo(command);
        Examples.Add(command, ("./connect settings", "show them, and which nodes have values of their own"));
        command.SetAction((parse, cancel) => SendAsync(parse, options, _ => null, cancel));
        return command;
    }

    private static Command Set()
    {
        var values = new Argument<string[]>("NAME=VALUE")
        {
            Description = "A setting, named as in node.json. NAMEFile=FILE reads a secret from a file, and NAMEFile=- from standard input.",
        };
        var testTo = new Option<string?>("--test-to")
        {
            Description = "Send the test email to this address (default: mail:from)",
            HelpName = "ADDRESS",
        };
        var preset = new Option<string?>("--preset")
        {
            Description = $"Add a provider's values. For mail: {TypedPreset.OfMail}. For files: aws, r2, b2, garage",
            HelpName = "NAME",
        };
        var noCheck = new Option<bool>("--no-check") { Description = "Do not try the mail server, sign-in provider or bucket" };
        var dryRun = RingTargetOptions.DryRunOption();
        var command = new Command("set", "Check new values, then give them to all nodes. No restart is needed.")
        {
            values,
            preset,
            testTo,
            noCheck,
            dryRun,
        };
        var options = RingTargetOptions.AddTo(command);
        Examples.Add(
            command,
            ("./connect settings set mail:host=smtp.example mail:from=board@example.org mail:account=board", "asks for the password"),
            ("./connect settings set --test-to ann@example.org", "only send a test email"),
            ("./connect settings set secondSource=on", "let data flow around a frozen node; off saves half the replication traffic"),
            ("./connect settings set trustedProxies=10.0.0.5,10.0.1.0/24", "believe what these proxies say about visitors")
        );
        command.SetAction(
            (parse, cancel) =>
            {
                var (typed, to) = (TypedSettings.Read(parse.GetValue(values) ?? []), parse.GetValue(testTo));
                if (parse.GetValue(preset) is { } provider)
                    TypedPreset.AddTo(typed, provider);
                if (typed.Count == 0 && to is null)
                    throw new UsageException("Name a value, like mail:host=smtp.example");
                if (to is not null && parse.GetValue(noCheck))
                    throw new UsageException("--test-to and --no-check cannot be used together.");
                var change = new SettingsChange(typed, null, to, parse.GetValue(noCheck), parse.GetValue(dryRun));
                return SendAsync(parse, options, Complete, cancel);

                SettingsChange Complete(IReadOnlyDictionary<string, string?> current)
                {
                    var outdated = parse.GetValue(preset) is null ? [] : TypedPreset.Outdated(typed, current);
                    var kept = current.ExceptBy(outdated, value => value.Key).ToDictionary();
                    return change with { Set = TypedSettings.WithSecrets(typed, kept), Unset = outdated };
                }
            }
        );
        return command;
    }

    private static Command Unset()
    {
        var names = new Argument<string[]>("NAME")
        {
            Arity = ArgumentArity.OneOrMore,
            Description = "The name of a setting, or of a group of settings like mail",
        };
        var noCheck = new Option<bool>("--no-check") { Description = "Do not test the settings that remain" };
        var dryRun = RingTargetOptions.DryRunOption();
        var command = new Command("unset", "Remove settings from all nodes. Values in node.json stay.") { names, noCheck, dryRun };
        var options = RingTargetOptions.AddTo(command);
        Examples.Add(command, ("./connect settings unset signIn:example", "remove this sign-in provider"));
        command.SetAction(
            (parse, cancel) =>
                SendAsync(
                    parse,
                    options,
                    _ => new(null, parse.GetValue(names), null, parse.GetValue(noCheck), parse.GetValue(dryRun)),
                    cancel
                )
        );
        return command;
    }

    private static Command Code()
    {
        var command = new Command("code", "Print a code that lets an administrator set mail, sign-in, bucket or backups in the browser.");
        var options = RingTargetOptions.AddTo(command);
        Examples.Add(command, ("./connect settings code", "print a code for one change; the previous code stops working"));
        command.SetAction(
            async (parse, cancel) =>
            {
                var daemon = await options.Connect(parse).AnyDaemonAsync(cancel);
                var answer = await daemon.PostAsync("/v1/settings/code", new JsonObject(), cancel);
                var output = parse.InvocationConfiguration.Output;
                if (options.Json(parse))
                {
                    Terminal.WriteJson(output, answer);
                    return ExitCodes.Done;
                }
                output.WriteLine($"{answer.Read<OperatorCode>().Code}\n");
                output.WriteLine($"The code is valid for {OperatorCode.Lifetime.TotalMinutes:0} minutes, for tests and for one change.");
                output.WriteLine("With a mail server or a sign-in provider of their own, an administrator can get into others' accounts.");
                output.WriteLine("With a target or a passphrase for backups, they can read all private messages.");
                return ExitCodes.Done;
            }
        );
        return command;
    }

    private static Command Apply()
    {
        var command = new Command("apply", "Give this machine's HAProxy and gdnsd the settings of the ring. systemd runs it.");
        Examples.Add(command, ("./connect settings apply", "what connect-settings.service does after a change"));
        command.SetAction(
            async (parse, cancel) =>
            {
                var changes = await ProgressDisplay.RunAsync(parse.InvocationConfiguration.Error, progress =>
                    BalancerUpdate.RunAsync(progress, cancel)
                );
                parse.InvocationConfiguration.Output.WriteLine(
                    changes.Count == 0 ? "Nothing had to be changed." : "HAProxy is up to date."
                );
                return ExitCodes.Done;
            }
        );
        return command;
    }

    /// <param name="changeOf">Gets the current values, and returns the change; null to only show them.</param>
    private static async Task<int> SendAsync(
        ParseResult parse,
        RingTargetOptions options,
        Func<IReadOnlyDictionary<string, string?>, SettingsChange?> changeOf,
        CancellationToken cancel
    )
    {
        var daemon = await options.Connect(parse).AnyDaemonAsync(cancel);
        var answer = await daemon.GetAsync("/v1/settings", cancel, Deadline);
        var change = changeOf(answer.Read<SettingsReport>().Values);
        if (change is not null)
            answer = await ChangeAsync(daemon, change, cancel);
        var output = parse.InvocationConfiguration.Output;
        if (options.Json(parse))
            Terminal.WriteJson(output, answer);
        else
            Write(output, answer.Read<SettingsReport>(), change?.DryRun ?? false);
        var isOnlyTest = change is { Set.Count: 0 };
        return isOnlyTest && HasFailed(answer.Read<SettingsReport>().Trip) ? ExitCodes.Failed : ExitCodes.Done;
    }

    /// <summary>Boards whose sender's address has no mailbox do without bounces.</summary>
    internal static bool HasFailed(IEnumerable<TripFinding> trip) =>
        trip.Any(each => each is { Subject: TripFinding.Delivery or TripFinding.Replies, Works: false });

    private static async Task<JsonNode> ChangeAsync(DaemonClient daemon, SettingsChange change, CancellationToken cancel)
    {
        try
        {
            return await daemon.PostAsync("/v1/settings", DaemonJson.Write(change), cancel, Deadline);
        }
        catch (DaemonRefusedException e) when (e.Status == 409)
        {
            throw new SettingsException(e.Detail, e);
        }
    }

    /// <summary>A value as operators type it.</summary>
    internal static string Shown(string name, string? value) =>
        (name, value) switch
        {
            (_, null) => "(secret)",
            (RingSettings.SecondSource, "true") => "on",
            (RingSettings.SecondSource, "false") => "off",
            _ => value,
        };

    private static void Write(TextWriter output, SettingsReport report, bool dryRun)
    {
        foreach (var (name, value) in report.Values)
            output.WriteLine($"{name.PadRight(report.Values.Keys.Max(key => key.Length))}  {Shown(name, value)}");
        output.WriteLine(report.Values.Count == 0 ? "The ring has no settings of its own.\n" : "");
        foreach (var line in report.Checked)
            output.WriteLine(line);
        foreach (var finding in report.Trip)
            output.WriteLine(finding.Works == true ? finding.Text : $"Warning: {finding.Text}");
        var having = string.Join(", ", report.Nodes.Where(node => node.HasThem).Select(node => node.Node));
        output.WriteLine(dryRun ? "Nothing was changed." : $"Up to date: {having}.");
        foreach (var node in report.Nodes)
        {
            if (!node.HasThem && !dryRun)
                output.WriteLine($"{node.Node} does not answer. It gets the settings as soon as it can.");
            if (node.Overrides.Count > 0)
                output.WriteLine($"{node.Node} uses its own {string.Join(", ", node.Overrides)}, from its node.json or its environment.");
            foreach (var fault in node.Faults)
                output.WriteLine($"{node.Node}: {fault}.");
        }
    }
}
