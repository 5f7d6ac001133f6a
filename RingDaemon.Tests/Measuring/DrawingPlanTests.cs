using Connect.LoadTests.Performance.Drawings;
using Xunit;

namespace Connect.RingDaemon.Tests.Measuring;

public class DrawingPlanTests
{
    private readonly DrawingPlan _plan = new(Rate: 1600, Watchers: 5000, CanvasSeconds: 60, WhiteboardSeconds: 300);

    [Fact]
    public void Half_of_the_load_keeps_all_people_and_watchers_and_must_arrive_within_a_second()
    {
        var (half, full) = (_plan.Loads()["half"], _plan.Loads()["watched"]);
        Assert.Equal((1600.0, 5000, true), (full.Rate, full.Watchers, full.MaxLag == 1000));
        Assert.Equal(full with { Name = half.Name, Rate = 800, MaxLag = 1000 }, half);
    }

    [Fact]
    public void Chosen_loads_run_once_and_the_kill_comes_last() =>
        Assert.Equal([_plan.Loads()["half"], _plan.Loads()["kill"]], _plan.Chosen(["kill", "half", "half"]).ToList());
}
