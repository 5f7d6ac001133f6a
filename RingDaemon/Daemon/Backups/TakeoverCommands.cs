using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Audit;

namespace Connect.RingDaemon.Daemon;

/// <summary>Makes the ring obey a <see cref="Succession"/>. A replaced board also gets the setting <c>silent</c>.
/// Thread-safe.</summary>
public sealed class TakeoverCommands(RingSettingsKeeper keeper, IAudit audit, TimeProvider time)
{
    private readonly Lock _gate = new();

    /// <summary>Takes a decision that the sender has found in the target, unless the ring has that one or a later one.</summary>
    public void Learn(Succession found) => Use(found, "as a note of a takeover in the backup target says");

    /// <summary>Decides which board goes on, as <c>keep-board</c>. The sender tells the other boards.</summary>
    /// <param name="ring">As <c>status</c> names it.</param>
    /// <exception cref="SettingsException">That ring took part in no takeover that this one knows.</exception>
    public OperatorAnswer Keep(string ring, bool dryRun)
    {
        var ofCopy = keeper.Current.SaysSilent() ? $" To let a restored board send, use: connect settings unset {RingSettings.Silent}" : "";
        var last = Succession.In(keeper.Current)
            ?? throw new SettingsException($"Nothing was changed: this board knows of no takeover, so there is nothing to decide.{ofCopy}");
        if (!last.Rings.Contains(ring))
            throw new SettingsException(
                $"Nothing was changed: '{ring}' is not a ring of the takeover. "
                    + $"This board is {last.Own}, and the others are: {string.Join(", ", last.Rings.Except([last.Own]))}."
            );
        var next = last with { Number = Succession.NumberAfter(last, time.GetUtcNow()), GoesOn = ring, IsConfirmed = true };
        string[] steps =
        [
            next.IsReplaced ? $"make this board ({next.Own}) send only alerts" : "let this board send, and read the mailbox",
            "tell the other boards through the backup target",
        ];
        var who = next.IsReplaced ? $"The ring {ring}" : $"This board ({ring})";
        if (dryRun)
            return new(false, $"Nothing was changed. {who} would go on.", steps);
        Use(next, Requester.Reason);
        return new(true, $"{who} goes on. All others send only alerts, and keep their posts.", steps)
        {
            Remaining =
            [
                "Check status on the other board after a minute. If it has another target or passphrase, run this command there too.",
                $"Point the board's name in DNS at the ring {ring}, and turn the other board off.",
            ],
        };
    }

    private void Use(Succession next, string why)
    {
        lock (_gate)
        {
            var last = Succession.In(keeper.Current);
            if (last?.Own == next.Own && !next.Follows(last))
                return;
            if (next.IsReplaced)
                keeper.Set(RingSettings.Silent, [new(RingSettings.OnlyValue, "true")], why);
            keeper.Set(Succession.Group, next.Values());
            if (!next.IsReplaced && last is { IsReplaced: true })
                keeper.Set(RingSettings.Silent, [], why);
            audit.Add($"let the ring {next.GoesOn} go on", why, next.IsReplaced ? "this board sends only alerts" : "that is this board");
        }
    }
}
