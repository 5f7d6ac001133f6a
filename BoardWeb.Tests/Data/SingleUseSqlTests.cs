using System.Data;
using System.Runtime;
using Connect.BoardWeb.Data;
using Xunit;

namespace Connect.BoardWeb.Tests.Data;

public sealed class SingleUseSqlTests
{
    [Fact]
    public void Columns_with_new_names_cause_no_new_code()
    {
        const int Names = 50;
        Assert.Equal([(7L, "x")], Read("first", 7L));
        var before = JitInfo.GetCompiledMethodCount(currentThread: true);
        var rows = new List<(long, string)>();
        for (var i = 0; i < Names; i++)
            rows.AddRange(Read($"id = {i}", 7L));
        Assert.InRange(JitInfo.GetCompiledMethodCount(currentThread: true) - before, 0, Names - 1);
        Assert.Equal(Enumerable.Repeat((7L, "x"), Names), rows);
    }

    [Fact]
    public void Columns_of_other_types_are_converted()
    {
        Assert.Equal([(7L, "x")], Read("number", 7L));
        Assert.Equal([(8L, "x")], Read("number", 8));
    }

    private static List<(long, string)> Read(string name, object number)
    {
        using var table = new DataTable();
        table.Columns.Add(name, number.GetType());
        table.Columns.Add("text", typeof(string));
        table.Rows.Add(number, "x");
        using var reader = table.CreateDataReader();
        return reader.NextRows<(long, string)>();
    }
}
