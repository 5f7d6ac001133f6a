using System.CommandLine;
using Connect.Cli.Output;
using Connect.Cli.Targets;
using Connect.Cli.Upgrades;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.RingDaemon.Membership.Wire;

namespace Connect.Cli.Verbs;

/// <summary><c>tls init</c>, <c>tls issue</c> and <c>tls renew</c>: create the certificates of a cluster.</summary>
internal static class TlsVerb
{
    public static Command Create() =>
        new("tls", "Create the cluster's own TLS certificates, for rings on several machines.") { Init(), Issue(), Renew() };

    private static Command Init()
    {
        var folder = Folder();
        var cluster = new Option<string>("--cluster")
        {
            Description = "The ring's name, shown in the certificate",
            DefaultValueFactory = _ => "connect",
            HelpName = "NAME",
        };
        var command = new Command(
            "init",
            "Create the cluster's certificate authority: ca.crt (copy it to every node) and ca.key (keep it secret)."
        )
        {
            folder,
            cluster,
        };
        Examples.Add(command, ("./connect tls init --folder ~/connect-ca", "run once per cluster, on a machine that is not a node"));
        command.SetAction(parse =>
        {
            var authority = new CertificateAuthority(Path.GetFullPath(parse.GetValue(folder)!), TimeProvider.System);
            authority.Create(parse.GetValue(cluster)!);
            parse.InvocationConfiguration.Output.WriteLine(
                $"Copy {authority.CertificateFile} to every node. "
                    + $"Keep {authority.KeyFile} secret: anyone who has it can impersonate any node."
            );
            return ExitCodes.Done;
        });
        return command;
    }

    private static Command Issue()
    {
        var node = new Argument<string>("NODE") { Description = "The node's name" };
        node.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<string>() is not { } name || !WireLimits.IsName(name) || name == "ca")
                result.AddError("NODE must be 1 to 32 characters (a-z, 0-9 and '-') and not 'ca'.");
        });
        var folder = Folder();
        var host = new Option<string[]>("--host")
        {
            Description = "Address or host name of the node's daemon or database server (can be repeated)",
            Required = true,
            HelpName = "HOST",
        };
        var days = new Option<int>("--days")
        {
            Description = "Days until the certificate expires",
            DefaultValueFactory = _ => (int)CertificateAuthority.NodeLives.TotalDays,
            HelpName = "N",
        };
        days.Validators.Add(result =>
        {
            if (result.GetValueOrDefault<int>() is < 1 or > 3650)
                result.AddError("--days must be 1 to 3650.");
        });
        var command = new Command("issue", "Create or replace a node's certificate and key.") { node, folder, host, days };
        Examples.Add(
            command,
            ("./connect tls issue n1 --host 10.0.0.11 --folder ~/connect-ca", "create n1.crt and n1.key for the machine with this address")
        );
        command.SetAction(parse =>
        {
            var authority = new CertificateAuthority(Path.GetFullPath(parse.GetValue(folder)!), TimeProvider.System);
            var (certificate, key) = authority.Issue(parse.GetValue(node)!, parse.GetValue(host)!, TimeSpan.FromDays(parse.GetValue(days)));
            parse.InvocationConfiguration.Output.WriteLine(
                $"Copy {certificate}, {key} and {authority.CertificateFile} to {parse.GetValue(node)} (docs/start/several-machines.md)."
            );
            return ExitCodes.Done;
        });
        return command;
    }

    private static Command Renew()
    {
        var folder = new Option<string?>("--folder")
        {
            Description = "Only renew ca.crt in this folder, for nodes that were set up by hand",
            HelpName = "DIR",
        };
        var (data, dryRun, json) = (ForegroundOption.Create(), RingTargetOptions.DryRunOption(), RingTargetOptions.JsonOption());
        var command = new Command("renew", "Renew the certificate authority on all nodes for ten years. Its key stays. Nothing restarts.")
        {
            folder,
            data,
            dryRun,
            json,
        };
        Examples.Add(command, ("./connect tls renew", "on any machine of the ring, when status says that the authority expires"));
        command.SetAction(
            async (parse, cancel) =>
            {
                if (parse.GetValue(folder) is not null && parse.GetValue(data) is not null)
                    throw new UsageException("--folder and --data cannot be used together.");
                var (isDry, streams) = (parse.GetValue(dryRun), parse.InvocationConfiguration);
                var answer = parse.GetValue(folder) is { } named
                    ? RenewInFolder(Path.GetFullPath(named), isDry)
                    : await RenewInRingAsync(streams.Error, isDry, cancel);
                if (parse.GetValue(json))
                    Terminal.WriteJson(streams.Output, DaemonJson.Write(answer));
                else
                    OperatorAction.Write(streams.Output, answer, isDry);
                return answer.Done || isDry ? ExitCodes.Done : ExitCodes.Failed;
            }
        );
        return command;
    }

    private static OperatorAnswer RenewInFolder(string folder, bool dryRun)
    {
        var authority = new CertificateAuthority(folder, TimeProvider.System);
        if (!File.Exists(authority.CertificateFile) || !File.Exists(authority.KeyFile))
            throw new UsageException($"There is no certificate authority in {folder}.");
        string[] steps = [$"replace {authority.CertificateFile}"];
        if (dryRun)
            return new(false, "Nothing was changed.", steps);
        var end = authority.Renew();
        return new(true, $"{authority.CertificateFile} is valid until {end.UtcDateTime:yyyy-MM-dd}.", steps)
        {
            Remaining = ["Install it on every node, with a new certificate for the node (docs/runbook/certificates.md)."],
        };
    }

    private static Task<OperatorAnswer> RenewInRingAsync(TextWriter messages, bool dryRun, CancellationToken cancel)
    {
        var ring = InstalledNode.Connect(messages);
        return ProgressDisplay.RunAsync(messages, progress => new AuthorityRenewal(ring, progress).RunAsync(dryRun, cancel));
    }

    private static Option<string> Folder() =>
        new("--folder")
        {
            Description = "Folder of the certificate authority",
            Required = true,
            HelpName = "DIR",
        };
}
