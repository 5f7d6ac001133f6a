using System.Net;
using System.Net.Http.Json;
using System.Text.RegularExpressions;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;
using Connect.Node;
using Connect.Node.Database;
using Dapper;

namespace Connect.LoadTests.OtherSystems.Comparison;

/// <summary>A moderator, an invited member and a newcomer reply in turns with the form of a topic.</summary>
public static partial class FormReplies
{
    public const string Moderator = "moderator",
        Member = "member",
        Newcomer = "newcomer";

    /// <summary>Of each person. An account may write ten times at once, and the moderator also invites.</summary>
    public const int Replies = 8;

    private static readonly TimeSpan Timeout = TimeSpan.FromSeconds(30);

    /// <summary>Creates new people on the first node.</summary>
    /// <returns>The waits until the board's answer in ms, without the page to which it leads. A first reply of each is left out.</returns>
    /// <exception cref="MeasurementException">The board refused something.</exception>
    public static async Task<List<(string Person, double Wait)>> RunAsync(RingUnderTest ring, CancellationToken cancel)
    {
        var url = ring.Nodes[0].Settings.Web.Url;
        using var api = PostingClient.Connect(url, ring.BoardToken);
        using Browser moderator = new(url, Timeout),
            member = new(url, Timeout),
            newcomer = new(url, Timeout);
        var page = $"/t/{(await BoardTopic.CreateAsync(api, $"Replies {Guid.NewGuid():N}", cancel)).Id}";
        await AppointAsync(ring.Nodes[0], api, await SignUpAsync(moderator, cancel), cancel);
        await member.PageAsync(await InviteAsync(moderator, cancel), cancel);
        await SignUpAsync(member, cancel);
        await SignUpAsync(newcomer, cancel);
        var people = new List<(string Kind, Browser Browser, string Token)>();
        foreach (var (kind, browser) in new[] { (Moderator, moderator), (Member, member), (Newcomer, newcomer) })
            people.Add((kind, browser, await browser.FormTokenAsync(page, cancel)));

        var handler = new SocketsHttpHandler
        {
            UseProxy = false,
            UseCookies = false,
            AllowAutoRedirect = false,
        };
        using var http = new HttpClient(handler.WrapSocketErrors()) { BaseAddress = new(url), Timeout = Timeout };
        var waits = new List<(string, double)>();
        for (var round = 0; round <= Replies; round++)
            foreach (var (kind, browser, token) in people)
            {
                await Task.Delay(Cluster.QuietPause, cancel);
                using var request = new HttpRequestMessage(HttpMethod.Post, page) { Content = Form(token, NewText()) };
                request.Headers.Add("Cookie", browser.CookieHeader);
                var began = Clock.Now;
                using var answer = await http.SendAsync(request, cancel);
                waits.Add((kind, Clock.Milliseconds(began, Clock.Now)));
                if (answer.Headers.Location?.OriginalString.Contains("signin", StringComparison.Ordinal) != false)
                    throw new MeasurementException($"The reply of a {kind} was answered with {(int)answer.StatusCode}.");
            }
        return waits[people.Count..];
    }

    /// <summary>Twenty random words, so that no reply is held as a repetition.</summary>
    private static string NewText() =>
        string.Join(' ', Enumerable.Range(0, 20).Select(_ => Random.Shared.GetString("abdefghiklmnoprstu", 6)));

    private static FormUrlEncodedContent Form(string token, string body) =>
        new([new("Body", body), new("FormKey", $"{Guid.NewGuid()}"), new(Browser.FormTokenField, token)]);

    private static async Task<string> SignUpAsync(Browser browser, CancellationToken cancel)
    {
        var name = $"person{Random.Shared.NextInt64(1_000_000_000_000)}";
        await browser.SignUpAsync(name, cancel);
        return name;
    }

    private static async Task AppointAsync(RingMember node, HttpClient api, string name, CancellationToken cancel)
    {
        using var database = node.OpenDatabase();
        var id = await database.RunAsync(
            c => c.QuerySingle<byte[]>("SELECT id FROM account WHERE name = @name", new { name }),
            Timeout,
            cancel
        );
        using var answer = await api.PutAsJsonAsync($"/api/v1/accounts/{Uuid7.FromBytes(id)}/role", new { role = Moderator }, cancel);
        if (!answer.IsSuccessStatusCode)
            throw new MeasurementException($"{name} did not become a moderator: {await answer.Content.ReadAsStringAsync(cancel)}");
    }

    /// <returns>The path of a new invitation.</returns>
    private static async Task<string> InviteAsync(Browser moderator, CancellationToken cancel)
    {
        const string Page = "/admin/invitations";
        await Poll.UntilAsync(
            "the moderator may invite",
            async () => (await moderator.PageAsync(Page, cancel)).Status == HttpStatusCode.OK,
            cancel
        );
        var status = await moderator.SubmitAsync(Page, $"{Page}?handler=invite", new() { ["Days"] = "14" }, cancel);
        return InvitationLink().Match(await moderator.TextAsync(Page, cancel)) is { Success: true } link
            ? link.Value
            : throw new MeasurementException($"The form for an invitation was answered with {(int)status}, and there is no link.");
    }

    [GeneratedRegex(@"/invite/[\w-]+")]
    private static partial Regex InvitationLink();
}
