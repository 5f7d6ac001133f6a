using System.Net;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Tests.Integrations.Archive;
using Connect.Cli.Output;
using Xunit;

namespace Connect.BoardWeb.Tests.Compatibility;

/// <summary>b7e6d78c had no backups, and no export of it is recorded. These objects are made up, with the types and the order of
/// its <c>ArchivedKind</c>. Unlike in later exports, none says where a file is used.</summary>
[Trait("Run", "all")]
public sealed class FirstReleaseTests
{
    /// <summary>An id without its last digit.</summary>
    private const string Id = "0194a771-e9b2-7000-9091-cc5e0a1cc07";

    private const string Text = "Green, black and white";

    private static readonly byte[] Bytes = Encoding.UTF8.GetBytes(Text);

    private static readonly string Export = $$"""
        [
          {"type":"export","version":1,"ring":"{{Id}}f","at":"2025-01-27T11:08:48.3584219+00:00"},
          {"type":"account","id":"{{Id}}0","name":"Annabel"},
          {"type":"decision","id":"{{Id}}b","subject":"{{Id}}5","property":"locked","value":"1","author":"{{Id}}0","reason":""},
          {"type":"decision","id":"{{Id}}e","subject":"{{Id}}c","property":"hidden","value":"1","author":"{{Id}}0","reason":""},
          {"type":"file-part","id":"{{Id}}2","content":"{{Id}}1","number":0,"bytes":"{{Convert.ToBase64String(Bytes)}}"},
          {"type":"file","id":"{{Id}}3","author":"{{Id}}0","name":"tea.txt","mediaType":"text/plain; charset=utf-8",
            "sourceHash":"{{Convert.ToBase64String(SHA256.HashData(Bytes))}}","content":"{{Id}}1","size":{{Bytes.Length}},
            "width":0,"height":0,"shownSize":0,"shownWidth":0,"shownHeight":0},
          {"type":"channel","id":"{{Id}}4","author":"{{Id}}0","slug":"kitchen","title":"Kitchen"},
          {"type":"topic","id":"{{Id}}5","channel":"{{Id}}4","author":"{{Id}}0","title":"Tea"},
          {"type":"topic","id":"{{Id}}c","channel":"{{Id}}4","author":"{{Id}}0","title":"Coffee"},
          {"type":"post","id":"{{Id}}6","topic":"{{Id}}5","author":"{{Id}}0","body":"[tea.txt](/f/{{Id}}3/tea.txt)"},
          {"type":"post","id":"{{Id}}7","topic":"{{Id}}5","author":"{{Id}}0","inReplyTo":"{{Id}}6","body":"With milk"},
          {"type":"post","id":"{{Id}}d","topic":"{{Id}}c","author":"{{Id}}0","body":"Only for moderators"},
          {"type":"revision","id":"{{Id}}8","post":"{{Id}}7","author":"{{Id}}0","kind":"edit","body":"With lemon","reason":""},
          {"type":"reaction","id":"{{Id}}9","post":"{{Id}}6","author":"{{Id}}0","kind":"like","given":true},
          {"type":"report","id":"{{Id}}a","post":"{{Id}}7","author":"{{Id}}0","reason":"Sour"},
          {"type":"end","objects":14}
        ]
        """;

    [Fact]
    public async Task An_export_in_its_format_is_imported_whole()
    {
        await using var board = await NewBoard.StartAsync();
        var (file, objects) = (Path.Combine(board.Server.Folder, "first.jsonl"), JsonNode.Parse(Export)!.AsArray());
        await File.WriteAllLinesAsync(file, objects.Select(item => item!.ToJsonString()));

        var (code, report, errors) = await board.RunAsync("import", file, "--json");

        Assert.True(code == ExitCodes.Done, report + errors);
        Assert.Equal((int)objects[^1]!["objects"]!, (int)JsonNode.Parse(report)!["written"]!);
        await board.Node.StepAsync();
        using var guest = board.Node.Client();
        using var admin = board.Node.Client(board.Token);
        var posts = await admin.GetStringAsync($"/api/v1/topics/{Id}5/posts");
        Assert.Contains("[tea.txt]", posts, StringComparison.Ordinal);
        Assert.Contains("With lemon", posts, StringComparison.Ordinal);
        Assert.Contains("Only for moderators", await admin.GetStringAsync($"/api/v1/topics/{Id}c/posts"), StringComparison.Ordinal);
        Assert.Equal(HttpStatusCode.NotFound, (await guest.GetAsync($"/t/{Id}c")).StatusCode);
        Assert.Equal(HttpStatusCode.NotFound, (await guest.GetAsync($"/p/{Id}d")).StatusCode);
        Assert.Equal(Text, await guest.GetStringAsync($"/f/{Id}3/tea.txt"));
    }
}
