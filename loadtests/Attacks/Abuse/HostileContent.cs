using System.Net.Http.Json;
using System.Security.Cryptography;
using System.Text;

namespace Connect.LoadTests.Attacks.Abuse;

/// <summary>The cookies of a signed-in browser, and the antiforgery token of its forms.</summary>
internal sealed record Session(string Cookies, string FormToken);

/// <summary>What the attacker has prepared on the board. An administrator creates it, because that is faster.</summary>
/// <param name="LongPosts">The posts of <paramref name="LongTopic"/>.</param>
/// <param name="EditedPosts">Long posts with edits that are hard to compare.</param>
/// <param name="Scratch">A topic for the attacker's posts and streams.</param>
/// <param name="File">The address of a file of the largest size.</param>
/// <param name="Sessions">Of some of the <paramref name="Accounts"/>.</param>
/// <param name="Victim">The name of the account whose password the attacker guesses.</param>
internal sealed record HostileContent(
    Guid LongTopic,
    IReadOnlyList<Guid> LongPosts,
    IReadOnlyList<Guid> EditedPosts,
    Guid Scratch,
    string File,
    IReadOnlyList<Member> Accounts,
    IReadOnlyList<Session> Sessions,
    string Victim
)
{
    /// <summary>A word in every long post.</summary>
    public const string Word = "ballast";

    /// <summary>A little less than the longest post, in characters.</summary>
    private const int PostLength = 32_000;

    private const int LongPostCount = 40,
        Edits = 6,
        AccountCount = 20,
        SessionCount = 4,
        FileBytes = 4 << 20;

    /// <summary>Texts that need much time or make much HTML.</summary>
    public static IReadOnlyList<string> HeavyTexts { get; } =
    [
        Filled(Repeat("**a** [b](http://example.org) ", 600)),
        Filled(Repeat("- a\n", 7000)),
        // One long address that many links repeat.
        Filled($"{Repeat("[a] ", 3000)}\n\n[a]: http://example.org/{new string('a', 15_000)}"),
        // A table whose short rows are filled to the length of the first.
        Filled($"{Repeat("|a", 900)}|\n{Repeat("|-", 900)}|\n{Repeat("a|\n", 2000)}"),
    ];

    public static async Task<HostileContent> CreateAsync(AbuseTarget target, CancellationToken cancel)
    {
        var accounts = new List<Member>();
        for (var i = 0; i < AccountCount; i++)
            accounts.Add(await target.NewMemberAsync(cancel));
        var victim = await target.SignUpAsync(cancel);
        var topic = (await target.NewTopicAsync("Abuse: long posts", cancel)).Id;
        var posts = new List<Guid>();
        for (var i = 0; i < LongPostCount; i++)
            posts.Add(await target.PostAsync(topic, HeavyTexts[i % HeavyTexts.Count], cancel));
        var scratch = (await target.NewTopicAsync("Abuse: scratch", cancel)).Id;
        Guid[] edited =
        [
            await EditedAsync(target, scratch, () => Letters(PostLength), cancel),
            await EditedAsync(target, scratch, () => string.Join(' ', Enumerable.Range(0, 490).Select(_ => Letters(64))), cancel),
        ];
        var sessions = new List<Session>();
        var address = target.NewAddress();
        foreach (var member in accounts.Take(SessionCount))
        {
            using var browser = await target.SignInAsync(member, address, cancel);
            var token = await browser.FormTokenAsync("/signout", cancel);
            sessions.Add(new(browser.Cookies.GetCookieHeader(new(target.Url)), token));
        }
        return new(topic, posts, edited, scratch, await UploadAsync(target, FileBytes, cancel), accounts, sessions, victim);
    }

    /// <returns>The address of a new public file with this number of bytes.</returns>
    public static async Task<string> UploadAsync(AbuseTarget target, int bytes, CancellationToken cancel)
    {
        var content = new ByteArrayContent(Encoding.ASCII.GetBytes(Letters(bytes)));
        var file = await target.CallAsync(HttpMethod.Post, "/api/v1/files?name=abuse.txt", content, cancel);
        await target.PostAsync((await target.NewTopicAsync("Abuse: a file", cancel)).Id, (string)file["markdown"]!, cancel);
        return (string)file["address"]!;
    }

    private static async Task<Guid> EditedAsync(AbuseTarget target, Guid topic, Func<string> text, CancellationToken cancel)
    {
        var post = await target.PostAsync(topic, text(), cancel);
        for (var i = 0; i < Edits; i++)
            await target.CallAsync(HttpMethod.Put, $"/api/v1/posts/{post}", JsonContent.Create(new { body = text() }), cancel);
        return post;
    }

    private static string Letters(int count) => RandomNumberGenerator.GetString("abcdefghijklmnop", count);

    private static string Repeat(string text, int count) => string.Concat(Enumerable.Repeat(text, count));

    private static string Filled(string text) => $"{text}\n\n{Repeat(Word + " ", PostLength / Word.Length)}"[..PostLength];
}
