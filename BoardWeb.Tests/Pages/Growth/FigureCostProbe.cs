using System.Diagnostics;
using System.Reflection;
using Connect.LoadTests.Performance.Pages;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages.Growth;

/// <summary>A measurement that runs only on request.</summary>
public sealed class FigureCostProbe
{
    [Fact(Explicit = true)]
    public async Task The_figures_of_a_lopsided_board()
    {
        var posts = int.Parse(await File.ReadAllTextAsync("/tmp/t2/shots/figures-posts"), null);
        await using var board = new LopsidedBoard(BoardSize.Lopsided(posts));
        await board.StartAsync();
        string[] routes = ["/api/v1/figures", "/api/v1/figures", "/admin/figures", "/admin/figures", "/admin/figures?handler=channels"];
        await board.MeasureAsync("/api/v1/channels", Visitor.Administrator);
        foreach (var route in routes)
        {
            var (began, cpu, bytes) = (Stopwatch.GetTimestamp(), Environment.CpuUsage.TotalTime, GC.GetTotalAllocatedBytes());
            var (status, rows) = await board.MeasureAsync(route, Visitor.Administrator);
            var used = $"{Stopwatch.GetElapsedTime(began)} cpu {Environment.CpuUsage.TotalTime - cpu}";
            used += $" {GC.GetTotalAllocatedBytes() - bytes} B";
            await File.AppendAllTextAsync("/tmp/t2/shots/figures-cost.txt", $"{posts} {route} {status} {rows} rows {used}\n");
        }
        var field = typeof(LopsidedBoard).GetField("_clients", BindingFlags.NonPublic | BindingFlags.Instance)!;
        var http = ((Dictionary<(Visitor, bool), HttpClient>)field.GetValue(board)!)[(Visitor.Administrator, false)];
        await File.WriteAllTextAsync("/tmp/t2/shots/figures.html", await http.GetStringAsync("/admin/figures"));
    }
}
