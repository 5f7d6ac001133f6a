using System.Net.Http.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Integrations.Archive;
using Connect.BoardWeb.Tests.Applications;
using Connect.BoardWeb.Tests.Features;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Decisions;
using Connect.Node.Tables;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations.Archive;

[Trait("Run", "slow")]
public sealed class PersonalDataTests(MariaDbStage stage)
{
    [Fact]
    public async Task An_own_export_has_names_addresses_and_warnings_but_no_secret_and_an_administrators_token_gets_none()
    {
        using var ann = await SignedUp.OnAsync(stage.A);
        using var admin = stage.Admin(stage.A);
        var (second, third, word) = ($"Anna{PageTests.Unique()}", $"Anne{PageTests.Unique()}", PageTests.Unique());
        await ann.ChangeAsync(new { name = second });
        await TestChannel.JsonAsync(admin.PatchAsJsonAsync($"/api/v1/accounts/{ann.Id}", new { name = third }), 200);
        var (moderator, mistake) = (Guid.CreateVersion7(), Guid.Empty);
        await stage
            .A.Service<WriteBatcher>()
            .WriteAsync(
                new(next =>
                    [
                        new NewRow(next(), CoreTables.MailAddress, [ann.Id, $"old{word}@example.org", false]),
                        new NewRow(next(), CoreTables.MailAddress, [ann.Id, $"new{word}@example.org", false]),
                        new NewRow(next(), CoreTables.PersonNote, [ann.Id, next(), moderator, "quarrelsome"]),
                        new NewDecision(next(), ann.Id, StaffKinds.Warned, "", moderator, $"calm{word}"),
                        new NewDecision(mistake = next(), ann.Id, StaffKinds.Warned, "", moderator, "quarrelsome Ben"),
                        new NewDecision(
                            next(),
                            ann.Id,
                            StaffKinds.Warned,
                            DecisionProperty.IdText(mistake),
                            moderator,
                            "Ben is quarrelsome"
                        ),
                        new NewDecision(next(), ann.Id, AccountKinds.Banned, "", moderator, "less quarrelsome now"),
                        new NewParticipant(next(), next(), ann.Id, false, moderator),
                    ]
                )
            );

        var export = await ann.Api.GetStringAsync("/api/v1/account/export");
        var lines = export.Trim().Split('\n').Select(line => JsonNode.Parse(line)!).ToList();
        Assert.Equal(third, $"{lines.Single(line => $"{line["type"]}" == "account")["name"]}");
        foreach (var known in new[] { ann.Name, second, $"old{word}@example.org", $"new{word}@example.org", $"calm{word}" })
            Assert.Contains(known, export, StringComparison.Ordinal);
        foreach (var hidden in new[] { "quarrelsome", $"{moderator}", "Hash" })
            Assert.DoesNotContain(hidden, export, StringComparison.Ordinal);
        Assert.Equal(lines.Count - 2, (int)lines[^1]["objects"]!);

        var token = await TestChannel.JsonAsync(admin.PostAsJsonAsync("/api/v1/tokens", new { account = third }), 201);
        using var given = stage.A.Client($"{token["token"]}");
        Assert.DoesNotContain(word, await given.GetStringAsync("/api/v1/account/export"), StringComparison.Ordinal);
    }

    /// <summary>A table with an <see cref="Table.Owner"/> needs no entry here, because it is exported.</summary>
    [Fact]
    public void Only_known_tables_that_name_a_person_are_missing_in_own_exports() =>
        Assert.Equal(
            (
                "act announcement blocked_identity callback callback_post hook invitation mail_log move_announcement "
                + "person_note secret_vote sign_up upload"
            ).Split(' '),
            stage
                .A.Service<IEnumerable<Table>>()
                .Where(table => table.Columns.Any(column => column.Name is "account_id" or "author_id" or "person_id"))
                .Where(table => table is not { Export: not null, Owner: not null } && !PersonalData.Includes(table))
                .Select(table => table.Name)
                .Order(StringComparer.Ordinal)
        );
}
