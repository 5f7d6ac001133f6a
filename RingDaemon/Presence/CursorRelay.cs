using System.Collections.Concurrent;
using Connect.Node.Presence;
using Connect.Node.Settings;
using Connect.RingDaemon.Gossip;
using Connect.RingDaemon.Membership;

namespace Connect.RingDaemon.Presence;

/// <summary>Passes the cursors on whiteboards between this node's board and the other daemons. A call that fails is not repeated, because
/// the board reports them again soon.</summary>
public sealed class CursorRelay(IMembership membership, MemberClient client, NodeSettings settings, TimeProvider time)
{
    /// <summary>The deadline of a call, and the time after which the cursors of a member are forgotten. 1 s.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<string, (IReadOnlyList<Cursor> Cursors, long At)> _others = new();

    /// <summary>The members that are being called. They get no further call meanwhile.</summary>
    private readonly ConcurrentDictionary<string, bool> _called = new();

    /// <summary>Sends the cursors of this node's board to the other members, and returns theirs.</summary>
    public CursorList Exchange(CursorList own)
    {
        if (Cursor.Sanitize(own.Cursors) is { Count: > 0 } cursors)
            foreach (var member in membership.Current.Members.Where(m => m.Name != settings.Name && m.Liveness == Liveness.Alive))
                _ = SendAsync(member, new(cursors, settings.Name));
        foreach (var old in _others.Where(other => time.GetElapsedTime(other.Value.At) > Deadline))
            _others.TryRemove(old);
        return new([.. _others.Values.SelectMany(other => other.Cursors)]);
    }

    /// <summary>Stores the cursors of another member. Returns false if there is no such member.</summary>
    public bool Receive(CursorList report)
    {
        if (report.From is not { } from || from == settings.Name || membership.Current.Find(from) is null)
            return false;
        _others[from] = (Cursor.Sanitize(report.Cursors), time.GetTimestamp());
        return true;
    }

    private async Task SendAsync(Member member, CursorList cursors)
    {
        if (!_called.TryAdd(member.Name, true))
            return;
        try
        {
            await client.PostAsync<MemberPresenceReceived>(member.Facts.DaemonUrl, "/v1/cursors/member", cursors, Deadline, default);
        }
        finally
        {
            _called.TryRemove(member.Name, out _);
        }
    }
}
