using Connect.Cli;
using Connect.Cli.Output;
using Connect.Node.Settings;
using Connect.RingDaemon.Api;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Tests.Local;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.Extensions.DependencyInjection;

namespace Connect.RingDaemon.Tests.Api;

/// <summary>A node's binary logs can have the only copy of rows that all nodes have lost.</summary>
public sealed class LostRowsLeaveTests
{
    private const string Advice = "recover --accept";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_node_does_not_leave_until_the_loss_is_accepted(bool dryRun)
    {
        await using var daemon = new DaemonAlone();
        await daemon.InitializeAsync();
        var lost = daemon.Services.GetRequiredService<LostRows>();
        lost.Add(["post"], []);
        Assert.Contains(Advice, await RefusalAsync(), StringComparison.Ordinal);
        lost.Settle(accepted: false, foundNone: false);
        Assert.Contains(Advice, await RefusalAsync(), StringComparison.Ordinal);
        lost.Settle(accepted: true, foundNone: false);
        Assert.Contains("is the only member", await RefusalAsync(), StringComparison.Ordinal);

        async Task<string?> RefusalAsync()
        {
            var answer = await daemon
                .Services.GetRequiredService<OperatorCommands>()
                .LeaveAsync(dryRun, TestContext.Current.CancellationToken);
            return Assert.IsType<ProblemHttpResult>(answer).ProblemDetails.Detail;
        }
    }

    [Fact]
    public async Task A_node_that_has_noticed_a_loss_is_wiped_only_by_force()
    {
        using var home = new TemporaryFolder();
        await File.WriteAllTextAsync(home.At(Installation.LockName), "", TestContext.Current.CancellationToken);
        Installation.Use(home.Path);
        Directory.CreateDirectory(Installation.StateFolder);
        Assert.Equal(ExitCodes.Done, (await WipeAsync()).Code);

        new StateFile<RowLoss>(Installation.StateFolder, RowLoss.File).Write(new(DateTimeOffset.UtcNow, ["post"]));
        var (code, text) = await WipeAsync();
        Assert.NotEqual(ExitCodes.Done, code);
        Assert.Contains("Rows were lost", text, StringComparison.Ordinal);
        Assert.Equal(ExitCodes.Done, (await WipeAsync("--force")).Code);

        async Task<(int Code, string Text)> WipeAsync(params string[] options)
        {
            using var output = new StringWriter();
            return (await CommandLine.RunAsync(["wipe", "--dry-run", "--data", home.Path, .. options], output, output), output.ToString());
        }
    }
}
