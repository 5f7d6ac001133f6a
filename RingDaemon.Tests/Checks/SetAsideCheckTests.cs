using Connect.Node.Settings;
using Connect.RingDaemon.Checks;
using Connect.RingDaemon.Tests.Local;
using Microsoft.Extensions.Time.Testing;

namespace Connect.RingDaemon.Tests.Checks;

public sealed class SetAsideCheckTests
{
    [Fact]
    public async Task Copies_that_were_set_aside_are_named_after_a_week_and_are_not_deleted()
    {
        using var folder = new TemporaryFolder();
        var time = new FakeTimeProvider(DateTimeOffset.UtcNow);
        var settings = new NodeSettings
        {
            Name = "n1",
            StateFolder = folder.At("state"),
            Database = { DataFolder = folder.At("db/data") },
        };
        var check = new SetAsideCheck(settings, time);
        Assert.Empty((await check.RunAsync(default)).Warnings);

        string[] copies = ["db/data.damaged", "db/data.damaged-20260101-120000", "state.old-20260101-120000", "state/replaced"];
        foreach (var name in copies.Concat(["db/data", "db/data.rebuilding"]))
            Directory.CreateDirectory(folder.At(name));
        foreach (var name in (string[])["1-post.jsonl", "2-post.jsonl"])
            await File.WriteAllTextAsync(folder.At($"state/replaced/{name}"), "{}", TestContext.Current.CancellationToken);
        time.Advance(TimeSpan.FromDays(6));
        Assert.Empty((await check.RunAsync(default)).Warnings);

        time.Advance(TimeSpan.FromDays(2));
        var result = await check.RunAsync(default);
        Assert.Empty(result.Problems);
        Assert.EndsWith(
            $": {string.Join(", ", copies.Select(folder.At))}",
            Assert.Single(result.Warnings).Reason,
            StringComparison.Ordinal
        );
        Assert.All(copies, name => Assert.True(Directory.Exists(folder.At(name))));
    }
}
