using System.Text.Json.Serialization;

namespace Connect.RingDaemon.Ring;

/// <summary>A program that a node restarts if it hangs.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<NodeProgram>))]
public enum NodeProgram
{
    Daemon,
    Database,
    Balancer,
    Board,
}

/// <summary>A fault of a running program that a restart mends.</summary>
[JsonConverter(typeof(JsonStringEnumConverter<Symptom>))]
public enum Symptom
{
    /// <summary>It neither answers nor refuses. A node needs all its programs, so it serves nobody then.</summary>
    Silent,

    /// <summary>The database server refuses accounts that the daemon cannot repair. The node can still serve.</summary>
    BrokenAccounts,
}

/// <summary>Why a silent program does not hang.</summary>
public enum Excuse
{
    None,

    /// <summary>It uses a processor, or waits for one.</summary>
    Busy,

    WaitsForDisk,

    /// <summary>It waits for a lock that a session may hold.</summary>
    WaitsForLock,

    /// <summary>The database server has not answered since its start. It may recover from a crash, or run a schema step.</summary>
    Starting,

    /// <summary>A debugger has stopped it.</summary>
    Debugged,
}

/// <summary>A program that had a symptom when it was probed.</summary>
/// <param name="Process">Tells its process from all others since the machine has started.</param>
public sealed record ProgramSample(NodeProgram Program, string Process, Symptom Symptom, Excuse Excuse = Excuse.None);
