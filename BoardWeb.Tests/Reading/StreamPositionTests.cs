using System.Diagnostics;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Reading.Live;
using Microsoft.AspNetCore.DataProtection;
using Xunit;

namespace Connect.BoardWeb.Tests.Reading;

public sealed class StreamPositionTests
{
    [Theory]
    [InlineData(19, 19, false)]
    [InlineData(19, 1, false)] // the node has only read since its start
    [InlineData(1, 1, false)] // its daemon has never answered
    [InlineData(1, 19, false)]
    [InlineData(18, 18, true)]
    [InlineData(18, 1, true)]
    [InlineData(1, 18, true)]
    public void A_position_names_rows_only_while_a_member_is_known_to_need_that(int step, int lastStep, bool isPlain)
    {
        var positions = new StreamPositions(new EphemeralDataProtectionProvider(), new Gate(step, lastStep));
        var row = Guid.CreateVersion7();
        var text = positions.TextOf(Watermarks.None.With(1, row));
        Assert.Equal(isPlain, text.Contains($"{row:N}", StringComparison.Ordinal));
        Assert.Equal(row, positions.Parse(text)![1]);
    }

    [Fact]
    public void A_page_gets_no_position_that_was_taken_after_it_began_or_for_other_posts()
    {
        var positions = new StreamPositions(new EphemeralDataProtectionProvider(), new Gate(19, 19));
        var (post, edit, began) = (Guid.NewGuid(), Guid.NewGuid(), Stopwatch.GetTimestamp());
        positions.TextOfPage(Watermarks.None.With(1, edit), post, began);
        Assert.Equal(post, positions.Parse(positions.TextOfPage(Watermarks.None.With(1, post), post, began))![1]);
        Assert.Equal(post, positions.Parse(positions.TextOfPage(Watermarks.None.With(1, post), Guid.NewGuid(), long.MaxValue))![1]);
    }

    private sealed record Gate(int SchemaStep, int LastSchemaStep) : IWriteState
    {
        public string? Closed => null;
    }
}
