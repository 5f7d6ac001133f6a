using Connect.Node.Ring;
using Connect.Node.Settings;
using Connect.RingDaemon.Checks.Tables;
using Xunit;

namespace Connect.RingDaemon.Tests.Checks;

/// <summary>The node is n1. Its server has executed transaction 5 of its own, an ALTER TABLE.</summary>
public sealed class TableChangeTests
{
    private readonly TableChange _change = new("n1", Engine.MariaDB);

    [Fact]
    public void A_difference_is_final_when_a_node_has_executed_everything_and_still_has_other_tables()
    {
        Assert.False(Look("a 1-1-5,2-2-7", "- 1-1-4,2-2-7", "- 1-1-4,2-2-7")); // n1 may have had another position before
        Assert.False(Look("a 1-1-5,2-2-7", "- 1-1-4,2-2-7", "- 1-1-4,2-2-7"));
        Assert.False(Look("a 1-1-5,2-2-7", "- 1-1-4,2-2-9", "- 1-1-4,2-2-9")); // it takes long on n2
        Assert.True(Look("a 1-1-5,2-2-9", "- 1-1-4,2-2-9", "- 1-1-5,2-2-9")); // it was not in the binary log, or n3 would have it
    }

    [Fact]
    public void A_node_waits_for_a_statement_that_the_others_have_executed()
    {
        for (var i = 0; i < 9; i++)
            Assert.False(Look("a 1-1-5,2-2-7", "- 1-1-5,2-2-8", "- 1-1-5,2-2-8"));
        Assert.True(Look("a 1-1-5,2-2-8", "- 1-1-5,2-2-8", "- 1-1-5,2-2-8"));
    }

    [Fact]
    public void A_node_waits_for_the_statement_of_a_node_that_has_missed_an_answer()
    {
        Look("a 1-1-5", "a 1-1-5", "- 1-1-5,3-3-1");
        Look("a 1-1-5", "a 1-1-5");
        for (var i = 0; i < 9; i++)
            Assert.False(Look("a 1-1-5", "a 1-1-5", "- 1-1-5,3-3-1"));
        Assert.True(Look("a 1-1-5,3-3-1", "a 1-1-5,3-3-1", "- 1-1-5,3-3-1"));
    }

    [Fact]
    public void A_node_that_answers_only_every_second_time_does_not_keep_others_waiting()
    {
        Look("a 1-1-5", "- 1-1-4", "- 1-1-4");
        Assert.False(Look("a 1-1-6", "- 1-1-5"));
        Assert.True(Look("a 1-1-7", "- 1-1-6", "- 1-1-6"));
    }

    [Fact]
    public void When_a_node_changes_its_tables_the_others_get_new_time()
    {
        Look("a 1-1-5", "- 1-1-4", "- 1-1-4");
        Look("a 1-1-5", "- 1-1-4", "- 1-1-4");
        Assert.False(Look("a 1-1-5,2-2-1", "a 1-1-5,2-2-1", "- 1-1-5"));
        Assert.False(Look("a 1-1-5,2-2-1", "a 1-1-5,2-2-1", "- 1-1-5"));
    }

    [Fact]
    public void A_node_without_a_position_or_without_an_answer_does_not_keep_others_waiting()
    {
        Assert.False(Look("a 1-1-5", "-"));
        Assert.True(Look("a 1-1-5", "-"));
    }

    /// <summary>Its source has rows that do not fit into its tables, so it never executes the rest.</summary>
    [Fact]
    public void A_node_that_cannot_apply_transactions_does_not_keep_others_waiting()
    {
        var others = new Dictionary<string, TableDifferences>
        {
            ["n2"] = TableDifferences.None with { Position = "1-1-4", ReceivesNothing = true },
        };
        var mine = new TableDifferences("a", "a") { Position = "1-1-9" };
        Assert.False(_change.IsFinal(mine, others));
        Assert.True(_change.IsFinal(mine, others));
    }

    [Fact]
    public void A_node_without_a_source_waits_until_another_one_has_executed_its_statement()
    {
        var mine = new TableDifferences("a", "a") { Position = "1-1-9", ReceivesNothing = true };
        var others = new Dictionary<string, TableDifferences> { ["n2"] = TableDifferences.None with { Position = "1-1-4" } };
        for (var look = 0; look < 5; look++)
            Assert.False(_change.IsFinal(mine, others));
    }

    /// <param name="nodes">What is different on n1, n2 and so on, and the position; <c>-</c> if nothing is different.</param>
    private bool Look(params string[] nodes)
    {
        var tables = nodes
            .Select(n => n.Split(' '))
            .Select(n => new TableDifferences(n[0].Trim('-'), n[0].Trim('-')) { Position = n.ElementAtOrDefault(1) })
            .ToArray();
        return _change.IsFinal(tables[0], tables.Skip(1).Select((t, i) => (t, i)).ToDictionary(o => $"n{o.i + 2}", o => o.t));
    }
}
