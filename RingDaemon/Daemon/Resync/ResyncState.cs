using System.Text.Json.Serialization;
using Connect.RingDaemon.Replication;
using Connect.RingDaemon.Ring;

namespace Connect.RingDaemon.Daemon;

/// <summary>The state of an unfinished resync. If the daemon is killed, the next one continues from it.</summary>
/// <param name="Damage">The reason for the resync.</param>
/// <param name="Found">The identity of the server at the start.</param>
/// <param name="At">The current step. A resync always starts again from the first step. But a server that only had to catch up keeps
/// its new identity, if the daemon has recorded that.</param>
/// <param name="NewServerId">The new server id; null if no new identity is needed so far. No other server can have this id, so a server
/// that has it is renewed.</param>
public sealed record ResyncState(Damage Damage, ServerIdentity Found, ResyncStep At = ResyncStep.Save, uint? NewServerId = null)
{
    /// <summary>Whether the server has its complete new identity. An interrupted renewal may have changed only a part of it, and any other
    /// identity may belong to another server.</summary>
    public bool IsRenewed(ServerIdentity now) => now.ServerId == NewServerId && now.Origin != Found.Origin;
}

/// <summary>The steps of a resync (<see cref="Resync"/>) that take time.</summary>
public enum ResyncStep
{
    /// <summary>The donor copies the rows that only this node has.</summary>
    Save,

    /// <summary>The rows of the donor are copied.</summary>
    [JsonStringEnumMemberName("BringOver")]
    Copy,

    /// <summary>The server gets a new identity.</summary>
    [JsonStringEnumMemberName("Renew")]
    NewIdentity,

    /// <summary>The binary log is reset and the position of the donor is set.</summary>
    [JsonStringEnumMemberName("Stand")]
    SetPosition,

    /// <summary>The server replicates until it has reached the final position of the donor.</summary>
    CatchUp,
}
