using Connect.LoadTests.Harness;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Performance.Pages;

/// <summary>Uses <c>wrk</c> to request a page of a board and a constant page of the same bytes, in turns.</summary>
public static class HotPageRun
{
    private const int Rounds = 3,
        TurnSeconds = 2,
        Connections = 32;

    /// <param name="encoding">The requested encoding: <c>br</c>, <c>gzip</c> or <c>identity</c>.</param>
    public static async Task<HotPage> RunAsync(RingMember node, string address, string encoding, int port, CancellationToken cancel)
    {
        var page = node.Settings.Web.Url + address;
        var bytes = await PlainHttp.CopyAsync(page, encoding, cancel);
        using var constant = await ConstantPages.StartAsync(port, [bytes], cancel);
        var board = node.Process("web") ?? throw new MeasurementException($"The board of {node.Name} is not running.");
        (int Pid, string Url)[] sides = [(board.Pid, page), (constant.Pid, constant.UrlOf(0))];
        var turns = await sides.RunTrialsAsync(Rounds, TurnAsync, warmUp: TurnAsync);
        var rates = Array.ConvertAll(turns, side => side.ConvertAll(t => t.Rate));
        return new(encoding, bytes.Length, rates[0], rates[1], turns[0].Median(t => t.Microseconds), turns[1].Median(t => t.Microseconds));

        async Task<(double Rate, double Microseconds)> TurnAsync((int Pid, string Url) side)
        {
            var before = ProcessUsage.TryRead(side.Pid)!.CpuTicks;
            var result = await Wrk.RunAsync(side.Url, Wrk.Reading(encoding), Connections, TurnSeconds, cancel);
            var ticks = ProcessUsage.TryRead(side.Pid)!.CpuTicks - before;
            return (result.Rate, ticks * 1e6 / ProcessUsage.TicksPerSecond / result.Requests);
        }
    }
}
