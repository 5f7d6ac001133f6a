namespace Connect.RingDaemon.Daemon.Core;

/// <summary>Decides when the own database server accepts writes of the board. The server itself then rejects writes at other times.
/// Pure.</summary>
internal sealed class WriteGate
{
    private bool? _open;
    private bool? _changingTo;
    private bool _changeIsOld;
    private TimeSpan _tryAgainAt;

    /// <summary>The server accepts writes. False if that is unknown.</summary>
    public bool IsOpen => _open == true;

    /// <summary>It is being opened.</summary>
    public bool IsOpening => _changingTo == true;

    /// <summary>The server has failed. When it returns, it may be open or closed.</summary>
    public void ServerFailed() => (_open, _changeIsOld) = (null, true);

    /// <summary>A change has ended.</summary>
    /// <param name="done">False if the server could not be changed. It is tried again.</param>
    public void Changed(TimeSpan now, bool open, bool done)
    {
        (_changingTo, _open) = (null, done && !_changeIsOld ? open : null);
        if (!done)
            _tryAgainAt = now + AgentCore.TickInterval;
    }

    /// <returns>True if the server must be told now. One change is made at a time.</returns>
    public bool MustChange(TimeSpan now, bool wanted)
    {
        if (_changingTo is not null || now < _tryAgainAt || _open == wanted)
            return false;
        (_changingTo, _changeIsOld) = (wanted, false);
        return true;
    }
}
