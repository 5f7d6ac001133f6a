using Connect.Cli.Targets;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.RingDaemon.Tests.Local;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;

namespace Connect.RingDaemon.Tests.Cli;

[Trait("Run", "slow")]
public sealed class SlowDaemonTests : IAsyncLifetime
{
    private readonly TemporaryFolder _folder = new();
    private readonly TaskCompletionSource _mayAnswer = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private WebApplication _daemon = null!;

    public async ValueTask InitializeAsync()
    {
        ClusterKeys.Create(_folder.At("key"));
        var builder = WebApplication.CreateSlimBuilder();
        builder.Logging.ClearProviders();
        _daemon = builder.Build();
        _daemon.Urls.Add("http://127.0.0.1:0");
        _daemon.MapGet("/v1/status", async () =>
        {
            await _mayAnswer.Task;
            return DaemonJson.Write(Reports.Outside("n1", "slow")).ToJsonString();
        });
        await _daemon.StartAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _mayAnswer.TrySetResult();
        await _daemon.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task A_command_reports_that_it_waits_and_uses_the_late_answer()
    {
        using var messages = new Lines(line => _mayAnswer.TrySetResult());
        var ring = Connection(messages) with { ProgressInterval = TimeSpan.FromMilliseconds(10) };
        Assert.Equal("slow", Assert.Single((await ring.StatusAsync(default)).Value.Nodes).Why);
    }

    [Fact]
    public async Task The_wait_has_an_end()
    {
        var ring = Connection(TextWriter.Null) with { Patience = TimeSpan.FromMilliseconds(100) };
        var error = await Assert.ThrowsAsync<DaemonUnreachableException>(() => ring.StatusAsync(default));
        Assert.Contains("did not answer /v1/status within", error.Message, StringComparison.Ordinal);
    }

    private RingConnection Connection(TextWriter messages) =>
        new(null, null, [_daemon.Urls.Single()], _folder.At("key"), null, RingCommands.InFolder(_folder.Path), messages);

    private sealed class Lines(Action<string?> written) : StringWriter
    {
        public override void WriteLine(string? value) => written(value);
    }
}
