using System.Text;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Integrations.Archive;
using Connect.BoardWeb.Tests.Moderation.Spam;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Decisions;
using Xunit;

namespace Connect.BoardWeb.Tests.Forum;

/// <summary>These tests need a board that this release has founded.</summary>
[Collection<OnSpamBoard>, Trait("Run", "slow")]
public sealed class FormulaSwitchTests(SpamBoard board)
{
    private const string Body = @"Optimum $x^*$ and $y^*$ in $\{1, 2*3*4\}$";

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task A_board_without_posts_takes_the_switch_of_an_export_once(bool hadFormulas)
    {
        const string Field = "\"formulas\":true";
        var cancel = TestContext.Current.CancellationToken;
        await using var server = await Server.StartAsync(board.Engine);
        await BoardNode.CreateRingAsync(server, isNew: !hadFormulas);
        await using var node = await BoardNode.StartAsync(server, "n1");
        await node.ReadyAsync();
        var settings = node.Service<BoardSettingsReader>();
        foreach (var (name, isOn) in new[] { ("ada", hadFormulas), ("bob", !hadFormulas) })
        {
            var id = Guid.CreateVersion7(DateTimeOffset.UnixEpoch.AddYears(50));
            var lines = $$"""
                {"type":"export","version":1,"ring":"{{id}}"{{(isOn ? "," + Field : "")}}}
                {"type":"account","id":"{{id}}","name":"{{name}}"}
                """;
            Assert.Equal(1, (await node.Service<BoardImport>().ImportAsync(Encoding.UTF8.GetBytes(lines), id, cancel)).Written);
            await settings.ReadAsync(cancel);
            Assert.Equal(hadFormulas, settings.Current.HasFormulas);
        }
        using var export = new MemoryStream();
        await node.Service<BoardExport>().WriteAsync(export, null, () => { }, cancel);
        Assert.Equal(hadFormulas, Encoding.UTF8.GetString(export.ToArray()).Contains(Field, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_new_board_has_formulas_and_an_older_one_shows_them_on_all_pages_once_they_are_turned_on()
    {
        var api = board.Api;
        using var admin = api.Browser();
        using var guest = api.Browser();
        using var client = api.Node.Client(api.Token);
        await admin.SignInAsync("administrator", api.Token);
        var slug = await api.ChannelAsync("everybody");
        await admin.GoAsync($"/c/{slug}/new");
        var preview = await admin.SendAsync("main form:has([name=Body])", ("Title", "Optimum"), ("Body", Body), ("preview", "1"));
        Assert.Equal(3, preview.QuerySelectorAll(".preview math").Length);
        await admin.SendAsync("main form:has([name=Body])", ("Title", "Optimum"), ("Body", Body));
        var topic = admin.Path.Split('/', '?', '#')[2];
        await AssertShownAsync(isOn: true);
        Assert.Contains(@"$\{1, 2*3*4\}$", await client.GetStringAsync($"/t/{topic}/feed"), StringComparison.Ordinal);
        try
        {
            await api.SetAsync(EntryKinds.Founded, $"{SettingKinds.FormulasStep - 1}");
            await AssertShownAsync(isOn: false);
            foreach (var isOn in (bool[])[true, false])
            {
                await admin.GoAsync("/settings");
                await admin.SendAsync("form:has([name=Formulas])", ("Formulas", $"{isOn}"));
                await AssertShownAsync(isOn);
            }
            Assert.Contains("turned on formulas", (await admin.GoAsync("/moderation/log")).Body!.TextContent, StringComparison.Ordinal);
        }
        finally
        {
            await api.SetAsync(EntryKinds.Founded, $"{SettingKinds.FormulasStep}");
            await api.SetAsync(SettingKinds.Formulas, "");
        }

        async Task AssertShownAsync(bool isOn)
        {
            Assert.Equal(isOn, api.Node.Service<BoardSettingsReader>().Current.HasFormulas);
            var page = await admin.GoAsync($"/t/{topic}");
            Assert.Equal(isOn ? 3 : 0, page.QuerySelectorAll(".post math").Length);
            Assert.Equal(isOn ? "yes" : "", page.QuerySelector(".compose")!.GetAttribute("data-formulas") ?? "");
            Assert.Equal(isOn, (await admin.GoAsync($"/c/{slug}")).Body!.TextContent.Contains(Body, StringComparison.Ordinal));
            await Wait.UntilAsync(
                async () => (await guest.GoAsync($"/t/{topic}")).QuerySelector("math") is not null == isOn,
                "guests see it"
            );
            await Wait.UntilAsync(
                async () =>
                    (await admin.GoAsync("/search?q=optimum"))
                        .QuerySelectorAll("main p:has(mark)")
                        .Any(hit => hit.TextContent.Contains(Body, StringComparison.Ordinal) == isOn),
                "the search shows it"
            );
        }
    }
}
