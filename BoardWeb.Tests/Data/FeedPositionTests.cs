using Connect.BoardWeb.Data.Changes;
using Connect.Node.Database;
using Connect.Node.Settings;
using Xunit;

namespace Connect.BoardWeb.Tests.Data;

/// <summary>The own server has the domain 1.</summary>
public sealed class FeedPositionTests
{
    private FeedPosition _position = FeedPosition.Unknown;

    [Fact]
    public void A_log_that_ends_with_an_own_commit_needs_no_tables_until_it_changes()
    {
        Assert.Equal((true, false), Ask("1-1-5", applied: "2-2-9", logged: "1-1-5,2-2-9"));
        Assert.Equal((false, false), Ask("1-1-5", applied: "2-2-9", logged: "1-1-5,2-2-9"));
        Assert.Equal((false, false), Ask("1-1-5", applied: "2-2-9", logged: "1-1-5,2-2-9"));
        Assert.Equal((true, false), Ask("1-1-5", applied: "2-2-10", logged: "1-1-5,2-2-10"));
    }

    [Fact]
    public void The_rows_of_an_own_commit_are_read_only_once()
    {
        Ask("1-1-5", applied: "", logged: "1-1-5");
        _position = _position.After(GtidSet.Parse(Engine.MariaDB, "1-1-6"));
        Assert.Equal((false, false), Ask("1-1-6", applied: "", logged: "1-1-6"));
    }

    [Theory]
    [InlineData("1-1-6,2-2-9")] // another process on this server
    [InlineData("1-1-5,2-2-10")] // replication
    public void Rows_that_become_visible_after_their_transaction_was_logged_are_found(string logged)
    {
        Ask("1-1-5", applied: "2-2-9", logged: "1-1-5,2-2-9");
        Assert.Equal((true, true), Ask("1-1-5", "2-2-9", logged));
        Assert.Equal((true, true), Ask("1-1-5", "2-2-9", logged));
        Assert.Equal((false, true), Ask("1-1-5", "2-2-9", logged));
        _position = _position.After(GtidSet.Parse(Engine.MariaDB, "1-1-5"));
        Assert.Equal((true, true), Ask("1-1-5", "2-2-9", logged, ends: "later"));
    }

    [Fact]
    public void A_transaction_before_an_own_commit_is_not_skipped()
    {
        Ask("1-1-5", applied: "2-2-9", logged: "1-1-5,2-2-9");
        _position = _position.After(GtidSet.Parse(Engine.MariaDB, "1-1-6"));
        Assert.Equal((true, true), Ask("1-1-6", applied: "2-2-9", logged: "1-1-6,2-2-10"));
    }

    [Fact]
    public void MySQL_always_compares_the_ends_of_its_tables()
    {
        Assert.Equal((true, true), Ask("", applied: "", logged: null));
        _position = _position.After(GtidSet.Empty(Engine.MariaDB));
        Assert.Equal((false, true), Ask("", applied: "", logged: null));
        Assert.Equal((true, true), Ask("", applied: "", logged: null, ends: "later"));
    }

    private (bool HasNews, bool NeedsEnds) Ask(string committed, string applied, string? logged, string ends = "first")
    {
        var asked = new ServerPosition(applied, logged, _position.NeedsEnds ? ends : "");
        var (position, hasNews) = _position.After(GtidSet.Parse(Engine.MariaDB, committed), asked);
        _position = position;
        return (hasNews, position.NeedsEnds);
    }
}
