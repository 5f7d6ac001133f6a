using Connect.RingDaemon.Audit;

namespace Connect.RingDaemon.Tests.Daemon;

/// <summary>Remembers what came of the last decision.</summary>
internal sealed class FakeAudit : IAudit
{
    public string Evidence { get; private set; } = "";

    public string Outcome { get; private set; } = "";

    public void Add(string action, string evidence, string outcome) => (Evidence, Outcome) = (evidence, outcome);
}
