using Connect.BoardWeb.Reading.Live;
using Xunit;

namespace Connect.BoardWeb.Tests.Reading;

public sealed class UnreadPaceTests
{
    [Fact]
    public void The_pause_grows_and_shrinks_with_the_number_of_open_lists()
    {
        var pace = new UnreadPace();
        var lists = Enumerable.Range(0, 1000).Select(_ => pace.Open()).ToList();
        Assert.Equal(20_000, pace.Pause);
        lists.ForEach(list => list.Dispose());
        Assert.Equal(4000, pace.Pause);
    }
}
