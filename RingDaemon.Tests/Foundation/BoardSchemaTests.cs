using Connect.Node.Database;

namespace Connect.RingDaemon.Tests.Foundation;

public sealed class BoardSchemaTests
{
    [Theory]
    [InlineData("", new string[0])]
    [InlineData("A;B", new[] { "A", "B" })]
    [InlineData("A -- why; not\n  B;\n;\n", new[] { "A B" })]
    [InlineData("A /* ; \n */ B", new[] { "A B" })]
    [InlineData("A ';' \"--\" `/*`; B", new[] { "A ';' \"--\" `/*`", "B" })]
    [InlineData("A 'it''s; \\'so\\''; B", new[] { "A 'it''s; \\'so\\''", "B" })]
    [InlineData("A 5--3; B", new[] { "A 5--3", "B" })]
    [InlineData("A --", new[] { "A" })]
    public void Statements_are_split_outside_quotes_and_comments(string sql, string[] statements) =>
        Assert.Equal(statements, BoardSchema.Split(sql));

    [Theory]
    [InlineData("A 'never ends")]
    [InlineData("A 'two\nlines'")]
    public void A_quoted_text_must_end_on_its_line(string sql) => Assert.Throws<FormatException>(() => BoardSchema.Split(sql));

    [Fact]
    public void Every_statement_adds_something_only_if_it_is_missing()
    {
        Assert.All(BoardSchema.Statements, s =>
            Assert.Matches(@"^(CREATE TABLE IF NOT EXISTS |SET @sql = IF\(.* ADD .*'DO 0'\)$|PREPARE step |EXECUTE step$)", s)
        );
        Assert.All(BoardSchema.Statements, s => Assert.DoesNotContain('\n', s));
        Assert.Contains("post", BoardSchema.Tables);
    }

    [Theory]
    [InlineData(BoardSchema.Heartbeat, BoardSchema.HeartbeatStep)]
    [InlineData(BoardSchema.Draft, 4)]
    [InlineData(BoardSchema.WrongPassword, 6)]
    public void Tables_whose_rows_change_have_a_step_of_their_own_and_are_no_content_of_the_board(string table, int step)
    {
        Assert.StartsWith($"CREATE TABLE IF NOT EXISTS {table} ", BoardSchema.Steps[step - 1].Single(), StringComparison.Ordinal);
        Assert.Contains(table, BoardSchema.Changing);
        Assert.DoesNotContain(table, BoardSchema.Tables);
        Assert.Contains(table, BoardSchema.Objects);
    }
}
