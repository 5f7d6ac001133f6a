namespace Connect.RingDaemon.Ring;

/// <summary>A program was restarted, or that was given up.</summary>
/// <param name="At">By the machine's clock.</param>
/// <param name="Look">The last sample. The watcher stores it under this name.</param>
/// <param name="Seconds">How long the symptom had lasted at least.</param>
/// <param name="GaveUp">It was not restarted, because earlier restarts did not help.</param>
public sealed record ProgramRestart(DateTimeOffset At, ProgramSample Look, int Seconds, bool GaveUp)
{
    /// <summary>Whether it is younger than <see cref="RestartRule.Memory"/>.</summary>
    public bool Counts(DateTimeOffset now) => (now - At).Duration() < RestartRule.Memory;

    /// <summary>Like <c>database server</c>.</summary>
    public string Name() =>
        Look.Program switch
        {
            NodeProgram.Daemon => "daemon",
            NodeProgram.Database => "database server",
            NodeProgram.Balancer => "load balancer",
            _ => "board",
        };

    /// <summary>Like <c>it did not answer for 120 s</c>.</summary>
    public string Reason() =>
        (Look.Symptom == Symptom.Silent ? "it did not answer" : "it refused accounts that the daemon cannot repair")
        + $" for {Seconds} s"
        + (GaveUp ? $", after {RestartRule.MaxRestarts} restarts within a day" : "");
}
