using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Keys;
using Connect.RingDaemon.Membership;
using Microsoft.AspNetCore.Http.HttpResults;

namespace Connect.RingDaemon.Api;

/// <summary>Locks out a node that somebody else may control. It replaces everything that the node knows and others accept: the cluster's
/// key, the keys for cookies, the passwords of the database accounts, and the ring's own <see cref="ExposedSettings"/>. It also ends the
/// secret of peers. Each run does all of it, so it can be repeated after an interruption, on any member.</summary>
public sealed class LockOut(
    NodeSettings settings,
    KeyRotation keys,
    PasswordRotation passwords,
    StandingInvitation standing,
    ExposedSettings exposed,
    OperatorCommands operatorCommands,
    IMembership membership,
    RingCommands commands,
    AuditLog audit,
    TimeProvider time
)
{
    private const string NewSecret = "The secret of the peers has ended. To let nodes join, put a new one into the file on all nodes.";

    /// <summary>A node that was just stopped counts as unreachable after a few seconds, later on a busy machine.</summary>
    private static readonly TimeSpan FailureIsKnown = TimeSpan.FromSeconds(20);

    private static readonly TimeSpan PollInterval = TimeSpan.FromMilliseconds(100);

    /// <summary>What must be done by hand afterwards.</summary>
    private string[] Remaining =>
        [
            .. exposed.Advice,
            "It had a copy of all data, also email addresses and hashes of passwords. Tell your users to change their passwords.",
            "Replace the secrets in its own files, like node.json and backup.env, and the key of a certificate that you gave it.",
            "Create new secrets for webhooks, and revoke API tokens that were used through it.",
            "Database accounts and events that it created were replicated, and still work. On each node, drop those that you do not know: "
                + "SELECT User, Host FROM mysql.user; SELECT EVENT_SCHEMA, EVENT_NAME FROM information_schema.EVENTS",
            "Install the machine again before it joins, and give it another address: its certificate stays valid for the old one.",
            "If it was set up by init or join, its root could read the key of the certificate authority. Replace the authority "
                + "(docs/start/several-machines.md, TLS).",
        ];

    /// <summary>The step that is running; null if there is none.</summary>
    public string? Doing { get; private set; }

    /// <param name="name">The node that is locked out.</param>
    /// <param name="without">Other unreachable members. They get the new key by hand.</param>
    /// <param name="dryRun">Only reports what would be done.</param>
    /// <param name="cancel">Stops between two steps.</param>
    public async Task<IResult> RunAsync(string name, IReadOnlyList<string> without, bool dryRun, CancellationToken cancel)
    {
        if (name == settings.Name)
            return Refuse($"{name} cannot lock out itself. Send this command to another member.");
        if (membership.Current.Find(name) is not { } member)
            return Refuse($"This ring has no member '{name}', and none of this name has left it lately.");
        string[] steps =
        [
            $"make sure that {name} does not answer any more",
            $"replace the cluster's key on all members except {name}",
            "replace the keys for cookies: all users must sign in again",
            $"remove {name} from the ring",
            "replace the passwords of the database accounts, and end sessions that were opened with the old ones",
            "replace the key for reply addresses and the board's automatic certificate, if the ring has them",
        ];
        if (dryRun)
            return Results.Ok(
                new OperatorAnswer(false, $"Nothing was changed. {name} is {States.Of(member).Word()}.", steps) { Remaining = Remaining }
            );
        try
        {
            return await ReplaceAllAsync(name, without, steps, cancel);
        }
        finally
        {
            Doing = null;
        }
    }

    private async Task<IResult> ReplaceAllAsync(string name, IReadOnlyList<string> without, string[] steps, CancellationToken cancel)
    {
        Doing = $"Waiting until {name} does not answer";
        if (!await IsSilentAsync(name, cancel))
            return Refuse(
                $"{name} still answers. Somebody who controls it could learn the new key while it is distributed, so nothing was changed. "
                    + $"Stop {name} or disconnect it from the network, then run this command again."
            );
        audit.Add($"lock out {name}", $"{Requester.Reason}; it does not answer", "started");
        var hadSecret = standing.End();
        Doing = "Replacing the cluster's key and the keys for cookies";
        var isMember = membership.Current.Find(name) is { Liveness: not Liveness.Left };
        IReadOnlyList<string> leftOut = isMember ? [name, .. without] : without;
        if (Failure(await keys.RotateAsync(dryRun: false, leftOut, cancel, lockOut: true)) is { } keyFault)
            return Stopped(name, without, keyFault);
        if (isMember)
        {
            Doing = $"Removing {name} from the ring";
            if (Failure(await operatorCommands.ForgetAsync(name, dryRun: false, cancel)) is { } memberFault)
                return Stopped(name, without, memberFault);
        }
        Doing = "Replacing the passwords of the database accounts";
        if (Failure(await passwords.RotateAsync(dryRun: false, cancel, alwaysNew: true)) is { } passwordFault)
            return Stopped(name, without, passwordFault);
        // Last, so that repeated attempts do not use up the certificates that an authority issues in a week.
        Doing = "Replacing the keys in the settings of the ring";
        await exposed.ReplaceAsync(cancel);
        audit.Add($"lock out {name}", "all members have a new cluster key and new passwords", "done");
        return Results.Ok(
            new OperatorAnswer(
                true,
                $"{name} is locked out: the ring has new keys and passwords. All users must sign in again. "
                    + "Their sessions end in about 10 s. "
                    + "Copy the key file of a member to all other places that need it (other machines with the CLI, backups).",
                steps
            )
            {
                Remaining = hadSecret ? [NewSecret, .. Remaining] : Remaining,
            }
        );
    }

    private async Task<bool> IsSilentAsync(string name, CancellationToken cancel)
    {
        var started = time.GetTimestamp();
        while (membership.Current.Find(name) is { Liveness: Liveness.Alive or Liveness.Suspect })
        {
            if (time.GetElapsedTime(started) > FailureIsKnown)
                return false;
            await Task.Delay(PollInterval, time, cancel);
        }
        return true;
    }

    /// <summary>Why a step failed; null if it is done.</summary>
    private static string? Failure(IResult result) =>
        result switch
        {
            ProblemHttpResult problem => problem.ProblemDetails.Detail ?? "unknown reason",
            Ok<OperatorAnswer> { Value: { Done: false } answer } => answer.Message,
            _ => null,
        };

    private IResult Stopped(string name, IReadOnlyList<string> without, string why)
    {
        var again = commands.Verb($"lock-out {name}{string.Concat(without.Select(n => $" --without {n}"))}");
        audit.Add($"lock out {name}", Doing ?? "", $"stopped: {why}");
        return Refuse($"{name} is not locked out yet. {Doing}: {why} To continue: {again}");
    }

    private static IResult Refuse(string why) => Results.Problem(why, statusCode: 409);
}
