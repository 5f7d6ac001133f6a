using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.Importers.Transfer;
using Connect.Node.Decisions;
using Connect.Node.Moving;

namespace Connect.Importers.Moving;

/// <summary>What a board has before an import.</summary>
/// <param name="Channels">Without the unused first channel of a new board, which gives way.</param>
internal sealed record PresentBoard(IReadOnlyList<(Guid Id, string Slug)> Channels, IReadOnlyList<(Guid Id, string Name)> Groups)
{
    private const string FirstSlug = "general",
        FirstTitle = "General";

    /// <inheritdoc cref="PresentPage.PrivatePlaces"/>
    public int PrivatePlaces { get; init; }

    public IReadOnlyList<PresentAccount> Accounts { get; init; } = [];

    /// <summary>The channels whose own audience has more people than the moderators.</summary>
    public HashSet<Guid> Opened { get; init; } = [];

    /// <summary>A page of a list for the import of a forum.</summary>
    public static async Task<T> PageAsync<T>(BoardClient board, string list, Guid forum, string? after, CancellationToken cancel)
    {
        var path = $"/api/v1/import/{list}?forum={forum}{(after is null ? "" : $"&after={Uri.EscapeDataString(after)}")}";
        return (await board.ReadAsync(path, cancel)).Deserialize<T>(ForumChange.Json)!;
    }

    public static async Task<PresentBoard> ReadAsync(BoardClient board, Guid forum, CancellationToken cancel)
    {
        List<PresentPage> pages = [];
        while (pages is not [.., { Next: null }])
            pages.Add(await PageAsync<PresentPage>(board, "present", forum, pages.LastOrDefault()?.Next, cancel));
        var channels = await ItemsAsync("channels");
        if (
            channels.Find(c => IsAsNew(c) && !channels.Exists(other => (Guid?)other["parent"] == (Guid)c["id"]!)) is { } first
            && (await ItemsAsync($"channels/{FirstSlug}/topics?limit=1")).Count == 0
        )
            channels.Remove(first);
        return new(
            [.. channels.SelectMany(SlugsOf, (c, slug) => ((Guid)c["id"]!, slug))],
            (await ItemsAsync("groups")).ConvertAll(g => ((Guid)g["id"]!, (string)g["name"]!))
        )
        {
            PrivatePlaces = pages[0].PrivatePlaces,
            Opened =
            [
                .. from c in channels where (string?)c["ownAudience"] is not (null or AudienceValues.Moderators) select (Guid)c["id"]!,
            ],
            Accounts = [.. pages.SelectMany(page => page.Accounts)],
        };

        async Task<List<JsonNode>> ItemsAsync(string path) =>
            [.. (await board.FindAsync($"/api/v1/{path}", cancel))?["items"]?.AsArray().OfType<JsonNode>() ?? []];
    }

    /// <summary>The slug of a channel from the API, and then its former ones.</summary>
    public static IEnumerable<string> SlugsOf(JsonNode channel) =>
        [(string)channel["slug"]!, .. channel["formerSlugs"]!.AsArray().Select(slug => (string)slug!)];

    private static bool IsAsNew(JsonNode channel) =>
        ((string?)channel["slug"], (string?)channel["title"], (string?)channel["description"]) is (FirstSlug, FirstTitle, "")
        && (string?)channel["node"] != "import"
        && (channel["emoji"], channel["picture"], SlugsOf(channel).Count()) is (null, null, 1)
        && (channel["place"], channel["parent"], (bool?)channel["archived"]) is (null, null, false)
        && new[] { channel, channel["start"], channel["reply"] }.All(right => (string?)right?["audience"] == "everybody");
}
