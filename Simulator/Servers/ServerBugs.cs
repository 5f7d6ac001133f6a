namespace Connect.Simulator.Servers;

/// <summary>Bugs that can be planted in simulated servers.</summary>
internal sealed record ServerBugs
{
    /// <summary>A server accepts writes from its start, before its daemon has checked it.</summary>
    public bool BeginsOpen { get; init; }

    /// <summary>Received transactions count as copies, before they are applied.</summary>
    public bool CountsReceived { get; init; }

    /// <summary>A replica continues with the next transaction of its new source and skips missing ones.</summary>
    public bool BeginsAtTheEnd { get; init; }

    /// <summary>A replica executes transactions again that it already has.</summary>
    public bool ExecutesDuplicates { get; init; }

    /// <summary>A channel does not wait for a transaction that the other one is applying.</summary>
    public bool ChannelsDoNotWait { get; init; }

    /// <summary>The second channel does not receive large transactions, and goes on with the next ones.</summary>
    public bool SecondOvertakes { get; init; }

    /// <summary>The second channel commits the GTIDs of large transactions without their rows, as a filter would.</summary>
    public bool SecondFilters { get; init; }
}
