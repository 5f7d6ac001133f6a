using Connect.RingDaemon.Ring;
using Connect.Simulator.Network;

namespace Connect.Simulator.Ring;

/// <summary>Faults that only a restart ends, and faults that look like them. Only <see cref="StoryDraw.Hangs"/> draws them.</summary>
internal static class HangFaults
{
    public const string HangServer = "hang-server",
        HangDaemon = "hang-daemon",
        BreakAccounts = "break-accounts",
        PauseMachines = "pause-machines",
        RecoverSlowly = "recover-slowly",
        OverloadServer = "overload-server",
        StallDisk = "stall-disk";

    public static IReadOnlyList<FaultKind> All { get; } =
    [
        new(HangServer, (ring, f) => ring[f.Node].Server.Freeze()) { Weight = 0 },
        new(HangDaemon, (ring, f) => ring[f.Node].Pause()) { Weight = 0 },
        new(BreakAccounts, (ring, f) => ring[f.Node].Watcher.BrokenLife = ring[f.Node].Server.Life) { Weight = 0 },
        new(PauseMachines, Pause) { Weight = 0, End = Resume },
        Silence(RecoverSlowly, Excuse.Starting),
        Silence(OverloadServer, Excuse.Busy),
        Silence(StallDisk, Excuse.WaitsForDisk),
    ];

    private static FaultKind Silence(string name, Excuse excuse) =>
        new(name, (ring, f) =>
        {
            var node = ring[f.Node];
            if (excuse == Excuse.Starting && node.Server.Power == Power.On)
            {
                node.Server.Crash(Power.Down);
                node.Server.Start();
            }
            node.Watcher.ServerExcuse = excuse;
            node.Server.Freeze();
        })
        {
            Weight = 0,
            End = (ring, f) =>
            {
                ring[f.Node].Server.Thaw();
                ring[f.Node].Watcher.ServerExcuse = Excuse.None;
            },
        };

    private static void Pause(SimulatedRing ring, Fault fault)
    {
        foreach (var node in ring.Present)
        {
            node.Watcher.IsPaused = true;
            node.Server.Freeze();
            node.Pause();
        }
    }

    /// <summary>The watcher wakes first, and finds that its question has had no answer for long.</summary>
    private static void Resume(SimulatedRing ring, Fault fault)
    {
        foreach (var node in ring.Present.ToArray())
        {
            node.Watcher.IsPaused = false;
            node.Watcher.Look();
            node.Server.Thaw();
            node.Resume();
        }
    }
}
