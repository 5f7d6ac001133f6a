using System.Text.Json;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Integrations.Archive;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Database;
using Connect.Node.Decisions;
using Connect.Node.Tables;
using Dapper;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Connect.BoardWeb.Tests.Data.Tables;

/// <summary>What the writer ensures for all tables.</summary>
[Trait("Run", "slow")]
public sealed class DeclaredWritingTests(MariaDbStage stage)
{
    [Fact]
    public async Task Rows_and_decisions_are_refused_until_all_members_have_their_schema_step()
    {
        await using var node = await BoardNode.StartAsync(stage.Server, "n3", schemaStep: BoardSchema.Floor);
        await node.ReadyAsync();
        var id = Guid.CreateVersion7();
        var sample = new SampleRows(Guid.CreateVersion7, id, "early");
        NewRow[] rows =
        [
            .. node.Service<IEnumerable<Table>>().Where(t => t.Step > BoardSchema.Floor).Select(sample.Of),
            new NewDecision(id, id, CredentialKinds.SecretsRevoked, "", id, ""),
        ];
        foreach (var row in rows)
        {
            var refused = await Assert.ThrowsAsync<NodeBusyException>(() => node.Service<WriteBatcher>().WriteAsync(new(_ => [row])));
            Assert.Contains("Upgrade", refused.Message, StringComparison.Ordinal);
        }

        var line = JsonSerializer.SerializeToUtf8Bytes(
            new
            {
                type = "decision",
                id,
                subject = id,
                property = CredentialKinds.SecretsRevoked,
                value = "",
                author = id,
                reason = "",
            }
        );
        var early = await Assert.ThrowsAsync<FormatException>(() =>
            node.Service<BoardImport>().ImportAsync(line, id, CancellationToken.None)
        );
        Assert.Contains("Upgrade", early.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task The_first_id_after_a_restart_is_above_an_earlier_one_that_is_ahead_of_the_clock()
    {
        // The table is not followed, so the other boards of this server keep their clocks.
        const long Origin = 4801;
        var earlier = Guid.CreateVersion7(DateTimeOffset.UtcNow + Uuid7.MaxDrift * 0.9);
        await stage.SqlAsync(c => c.Execute($"INSERT INTO used_code VALUES (0x{earlier:N}, {Origin}, '')"));
        using var writer = ActivatorUtilities.CreateInstance<WriteBatcher>(stage.A.App.Services, new Uuid7(TimeProvider.System));
        writer.Origin = Origin;
        await writer.StartAsync(CancellationToken.None);

        var written = await writer.WriteAsync(new(next => [new NewRow(next(), CoreTables.UsedCode, [""])]));
        await writer.StopAsync(CancellationToken.None);
        await stage.SqlAsync(c => c.Execute($"DELETE FROM used_code WHERE node = {Origin}"));

        Assert.True(written.Ids[0] > earlier, $"{written.Ids[0]} is not above {earlier}.");
    }
}
