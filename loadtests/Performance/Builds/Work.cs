namespace Connect.LoadTests.Performance.Builds;

/// <summary>A value for each program of a node.</summary>
public sealed record ByProgram(double Board, double Database, double Daemon, double Balancer)
{
    public static ByProgram None { get; } = new(0, 0, 0, 0);

    public double Node => Board + Database + Daemon + Balancer;

    public ByProgram Since(ByProgram before) =>
        new(Board - before.Board, Database - before.Database, Daemon - before.Daemon, Balancer - before.Balancer);

    public override string ToString() => $"board {Board:0}, database {Database:0}, daemon {Daemon:0}, balancer {Balancer:0}";
}

/// <summary>What a node has done in a turn, or since its start. It includes the work in the background.</summary>
/// <param name="Visits">Iterations of the scenario.</param>
/// <param name="Time">Processor time in ms.</param>
public sealed record Work(long Visits, long Requests, ByProgram Time, long Statements)
{
    public Work Since(Work before) =>
        new(Visits - before.Visits, Requests - before.Requests, Time.Since(before.Time), Statements - before.Statements);
}
