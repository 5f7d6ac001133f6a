using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Features.Drafts;
using Connect.BoardWeb.Pages.Forum;
using Connect.BoardWeb.Tests.Accounts;
using Connect.BoardWeb.Tests.Applications;
using Connect.BoardWeb.Tests.Applications.Drawings;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Connect.Cli.Backup;
using Connect.Node.Database;
using Connect.Node.Security;
using Connect.Node.Settings;
using Dapper;
using OtpNet;
using Xunit;

namespace Connect.BoardWeb.Tests.Compatibility;

/// <summary>Writes the files of a <see cref="StoredRelease"/> into the folder <c>new</c>. Run it at the commit of a release, with
/// <c>-explicit only -class '*.ReleaseRecording'</c>. Then name the folder after the commit, and add it to
/// <see cref="CompatibilityTests"/>.</summary>
public sealed class ReleaseRecording(MariaDbStage stage, MySqlStage mysql)
{
    private const string Member = "Zoë";

    private static readonly JsonSerializerOptions Indented = new() { WriteIndented = true };

    [Fact(Explicit = true)]
    public async Task The_recorded_board_has_rows_in_every_table()
    {
        var release = new StoredRelease("new");
        Directory.CreateDirectory(release.Folder);
        await File.WriteAllLinesAsync(release.InterfacesFile, await Interfaces.ListAsync(stage));
        await UseMailAndWebhooksAsync();
        await UseOtherSignInsAsync();
        await File.WriteAllTextAsync(release.BoardFile, JsonSerializer.Serialize(await FillAsync(), Indented) + "\n");
        using var admin = stage.Admin(stage.A);
        await File.WriteAllBytesAsync(release.ExportFile, await admin.GetByteArrayAsync("/api/v1/export"));
        File.Delete(release.BackupFile);
        var header = await stage.SqlAsync(connection =>
        {
            // The servers of a ring have this view. Without it, the backup would have only the tables of the first step.
            connection.Execute($"CREATE VIEW {BoardSchema.StepView} AS SELECT {BoardSchema.Steps.Count} AS step");
            var snapshot = new BoardSnapshot(connection, "n1", Engine.MariaDB, ClusterKeys.Load(stage.A.Settings.KeyFile), default);
            BackupWriter.Write(release.BackupFile, StoredRelease.Passphrase, snapshot.Header, snapshot.Rows);
            return snapshot.Header;
        });
        Assert.Equal([], header.Tables.Where(table => table.Rows == 0).Select(table => table.Name));
    }

    private async Task UseMailAndWebhooksAsync()
    {
        await using var receiver = await WebhookReceiver.StartAsync();
        await using var sink = SmtpSink.Start(authentication: false);
        await using var sender = await BoardNode.StartAsync(stage.Server, "n1", settings =>
        {
            settings.SenderSettleSeconds = 0;
            settings.Hooks.AllowLoopback = true;
            settings.Mail = new()
            {
                Host = "127.0.0.1",
                Port = sink.Port,
                Tls = MailTls.None,
                From = "board@connect.example",
                DigestHour = DateTime.UtcNow.AddMinutes(-1).Hour,
            };
        });
        await sender.ReadyAsync();
        var tour = new BoardTour(sender, stage.Token, receiver, sink);
        await tour.FillAsync();
        Assert.Empty(await tour.FaultsAsync()); // it also gets a digest
        await receiver.WaitAsync(1);
        await Wait.UntilAsync(() => stage.SqlAsync(c => c.ExecuteScalar<int>("SELECT COUNT(*) FROM digest_sent") > 0), "a digest is sent");
    }

    private async Task UseOtherSignInsAsync()
    {
        await using var chromium = new BrowserTests.Chromium();
        await chromium.InitializeAsync();
        await new PasskeyTests(stage, mysql, chromium).A_passkey_signs_in_on_every_node_until_it_is_removed("MariaDB");
        await new SignInTests(stage, mysql).A_person_from_another_site_chooses_a_name_once_and_can_sign_in_on_every_node(
            "MariaDB",
            "example"
        );
    }

    private async Task<RecordedBoard> FillAsync()
    {
        var secret = await SignUpAsync();
        using var admin = stage.Admin(stage.A);
        using var program = stage.A.Client(await stage.MemberAsync("A program", unlimited: true));
        var file = await JsonAsync(admin.PostAsync("/api/v1/files?name=photo.jpg", new ByteArrayContent(TestChannel.Photo())));
        var topic = await stage.TopicAsync("Grüße, \"quotes\" and 💥", $"A tab\t, a \\ and <b> for @{Member}\n\n{file["markdown"]}");
        var edited = await CreateAsync(program, $"topics/{topic}/posts", new { body = "A mistake" });
        await JsonAsync(program.PutAsJsonAsync($"/api/v1/posts/{edited}", new { body = "Corrected" }));
        await JsonAsync(admin.PutAsync($"/api/v1/posts/{edited}/reactions/like", null));
        await JsonAsync(program.DeleteAsync($"/api/v1/posts/{await CreateAsync(program, $"topics/{topic}/posts", new { body = "Gone" })}"));
        Guid[] posts = [await CreateAsync(program, $"topics/{topic}/posts", new { body = "Another subject" })];
        var split = await JsonAsync(
            admin.PostAsJsonAsync(
                $"/api/v1/topics/{topic}/move",
                new
                {
                    posts,
                    title = "Split",
                    channel = "general",
                }
            )
        );
        await JsonAsync(program.PutAsJsonAsync($"/api/v1/topics/{topic}/attention", new { level = "follow" }));

        string[] to = [Member];
        var conversation = await CreateAsync(
            program,
            "conversations",
            new
            {
                to,
                title = "Hello",
                body = RecordedBoard.PrivateText,
            }
        );
        await CreateAsync(
            admin,
            "channels",
            new
            {
                slug = "staff",
                title = "Staff",
                audience = "moderators",
            }
        );
        var privateTopic = await CreateAsync(admin, "channels/staff/topics", new { title = "Plans", body = RecordedBoard.PrivateText });

        using var drawing = await TestDrawing.WhiteboardAsync(stage);
        await JsonAsync(drawing.EditAsync(drawing.Admin, TestDrawing.Line()));
        await JsonAsync(admin.PutAsJsonAsync("/api/v1/collections/people", new { readers = "members" }));
        await JsonAsync(admin.PutAsJsonAsync("/api/v1/collections/people/documents/ann", new { city = "Bonn" }));

        string[] addresses =
        [
            $"/api/v1/topics/{topic}/posts",
            $"/api/v1/topics/{split["topic"]}/posts",
            $"/api/v1/topics/{privateTopic}/posts",
            $"/api/v1/posts/{edited}/revisions",
            $"{drawing.Api}/state",
            "/api/v1/collections/people/documents/ann",
        ];
        var board = new RecordedBoard(stage.Token, Member, secret, conversation, privateTopic, [], []);
        foreach (var address in addresses)
            board.Answers[address] = await admin.GetFromJsonAsync<JsonElement>(address);
        board.Files[$"{file["address"]}"] = Convert.ToHexString(SHA256.HashData(await admin.GetByteArrayAsync($"{file["address"]}")));
        return board;
    }

    /// <returns>The secret of the member's second factor.</returns>
    private async Task<string> SignUpAsync()
    {
        using var browser = new PlainBrowser(stage.A.Url);
        await browser.SignUpAsync(Member);
        var secret = (await browser.GoAsync("/account/two-factor")).QuerySelector("#on .secret")!.TextContent;
        await browser.SendAsync(
            "#on",
            ("Code", new Totp(Base32Encoding.ToBytes(secret)).ComputeTotp()),
            ("Password", PlainBrowser.Password)
        );
        var account = (await stage.A.Service<AccountReader>().NamedAsync(Member, default))[0].Id;
        await stage
            .A.Service<DraftStore>()
            .SaveAsync(account, new(FormPlace.OfNewTopic("general"), "Tea", "", "Which one?"), null, default);
        return secret;
    }

    private static async Task<Guid> CreateAsync(HttpClient by, string path, object content) =>
        (Guid)(await JsonAsync(by.PostAsJsonAsync($"/api/v1/{path}", content)))["id"]!;

    private static async Task<JsonNode> JsonAsync(Task<HttpResponseMessage> request)
    {
        using var answer = await request;
        var text = await answer.Content.ReadAsStringAsync();
        Assert.True(answer.IsSuccessStatusCode, text);
        return JsonNode.Parse(text)!;
    }
}
