namespace Connect.BoardWeb.Integrations.Callbacks;

/// <summary>Why a person gets a turn of <see cref="CallbackSender"/>.</summary>
public enum TurnKind
{
    /// <summary>Something was addressed to them.</summary>
    Personal,

    /// <summary>Something was addressed to many, like a group. It sends the same as a personal turn, but gives way to those.</summary>
    Crowd,

    /// <summary>It serves the targets with <see cref="CallbackTarget.IsList"/> instead of the others.</summary>
    List,
}

/// <summary>The accounts that wait for a turn, in the order of their times. No call walks through all of them. Not thread-safe.</summary>
internal sealed class TurnQueue
{
    private readonly Dictionary<Guid, DateTimeOffset> _times = [];
    private readonly SortedSet<(DateTimeOffset At, Guid Account)> _order = [];

    /// <summary>An account waits once, for the earliest of its times.</summary>
    public void Add(Guid account, DateTimeOffset at)
    {
        if (_times.TryGetValue(account, out var known) && known <= at)
            return;
        _order.Remove((known, account));
        _order.Add((at, account));
        _times[account] = at;
    }

    /// <summary>Removes the first accounts that are due and not busy.</summary>
    public List<Guid> Take(int count, DateTimeOffset now, Func<Guid, bool> isBusy)
    {
        var due = _order.TakeWhile(turn => turn.At <= now).Where(turn => !isBusy(turn.Account)).Take(count).ToList();
        foreach (var turn in due)
        {
            _order.Remove(turn);
            _times.Remove(turn.Account);
        }
        return due.ConvertAll(turn => turn.Account);
    }
}
