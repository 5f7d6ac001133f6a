using System.Net;
using System.Net.Http.Json;
using Connect.LoadTests.Load;
using Connect.LoadTests.Posting;
using Connect.LoadTests.Ring;

namespace Connect.LoadTests.Attacks.Abuse;

/// <summary>A statement about the board, and whether it is true.</summary>
public sealed record SecurityCheck(string Claim, bool Holds);

/// <summary>The attacks that need no load: on sessions, passwords and private content.</summary>
internal sealed class SecurityChecks(AbuseTarget target, CancellationToken cancel)
{
    /// <summary>The time that all nodes get to notice a change. 15 s.</summary>
    private static readonly TimeSpan Deadline = TimeSpan.FromSeconds(15);

    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100),
        TokenLifetime = TimeSpan.FromSeconds(6);

    /// <summary>After this many equal answers in a row, the load balancer has probably asked every node.</summary>
    private const int Repeats = 12;

    /// <summary>Together, these addresses try more passwords than an account allows, but each one fewer than an address may.</summary>
    private const int GuessingAddresses = 6,
        GuessesOfEach = 2;

    public Task<SecurityCheck[]> RunAsync() =>
        Task.WhenAll(
            CheckAsync("After signing out, a copy of the cookie is invalid", CopiedCookieEndsAsync()),
            CheckAsync("Signing out everywhere revokes the tokens of a person", TokensAreRevokedAsync()),
            CheckAsync("A token is invalid after its end date", TokenEndsAsync()),
            CheckAsync($"Wrong passwords for one account from {GuessingAddresses} addresses get 429", GuessingIsSlowedAsync()),
            CheckAsync("A live stream ends when its topic is hidden", StreamEndsAsync()),
            CheckAsync("A common password is refused", CommonPasswordIsRefusedAsync()),
            CheckAsync("Metrics are not public, and HTTPS answers have Strict-Transport-Security", DefaultsAreSafeAsync())
        );

    private static async Task<SecurityCheck> CheckAsync(string claim, Task<bool> holds) => new(claim, await holds);

    private async Task<bool> CopiedCookieEndsAsync()
    {
        using var owner = await target.SignInAsync(await target.NewMemberAsync(cancel), null, cancel);
        // Without the load balancer's cookie, so that the copy reaches every node.
        using var thief = PostingClient.Connect(target.Url, "", target.NewAddress());
        thief.DefaultRequestHeaders.Add("Cookie", $"connect={owner.Cookies.GetCookies(new(target.Url))["connect"]!.Value}");
        if (!await BecomesAsync(thief, "/account", HttpStatusCode.OK))
            return false;
        await owner.SubmitAsync("/signout", "/signout", [], cancel);
        return await BecomesAsync(thief, "/account", HttpStatusCode.Found);
    }

    private async Task<bool> TokensAreRevokedAsync()
    {
        var (member, address) = (await target.NewMemberAsync(cancel), target.NewAddress());
        // The first token is that of a program, and stays. After a sign-in, the account is a person's.
        using var owner = await target.SignInAsync(member, address, cancel);
        var made = await target.CallAsync(HttpMethod.Post, "/api/v1/tokens", JsonContent.Create(new { account = member.Name }), cancel);
        using var program = PostingClient.Connect(target.Url, (string)made["token"]!, address);
        if (!await BecomesAsync(program, "/api/v1/channels", HttpStatusCode.OK))
            return false;
        await owner.SubmitAsync("/account", "/account?handler=everywhere", [], cancel);
        return await BecomesAsync(program, "/api/v1/channels", HttpStatusCode.Unauthorized);
    }

    private async Task<bool> TokenEndsAsync()
    {
        var body = JsonContent.Create(new { scopes = (string[])["read"], expiresAt = DateTimeOffset.UtcNow + TokenLifetime });
        var token = (string)(await target.CallAsync(HttpMethod.Post, "/api/v1/tokens", body, cancel))["token"]!;
        using var program = PostingClient.Connect(target.Url, token, target.NewAddress());
        return await BecomesAsync(program, "/api/v1/channels", HttpStatusCode.OK, repeats: 1)
            && await BecomesAsync(program, "/api/v1/channels", HttpStatusCode.Unauthorized);
    }

    private async Task<bool> GuessingIsSlowedAsync()
    {
        var victim = await target.SignUpAsync(cancel);
        for (var i = 0; i < GuessingAddresses; i++)
        {
            using var guesser = target.NewBrowser();
            for (var guess = 0; guess < GuessesOfEach; guess++)
                if (await SendPasswordAsync(guesser, "/signin", victim, $"{Guid.NewGuid()}") == HttpStatusCode.TooManyRequests)
                    return true;
        }
        return false;
    }

    private async Task<bool> StreamEndsAsync()
    {
        const string Secret = "only-for-moderators";
        var topic = (await target.NewTopicAsync("Abuse: hidden later", cancel)).Id;
        using var guest = PostingClient.Connect(target.Url, "", target.NewAddress());
        if (!await BecomesAsync(guest, $"/t/{topic}/feed", HttpStatusCode.OK))
            return false;
        using var stream = await guest.GetAsync($"/t/{topic}/live", HttpCompletionOption.ResponseHeadersRead, cancel);
        await target.CallAsync(HttpMethod.Patch, $"/api/v1/topics/{topic}", JsonContent.Create(new { hidden = true }), cancel);
        await target.PostAsync(topic, Secret, cancel);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancel);
        limit.CancelAfter(Deadline);
        try
        {
            var events = await stream.Content.ReadAsStringAsync(limit.Token);
            return stream.IsSuccessStatusCode && !events.Contains(Secret, StringComparison.Ordinal);
        }
        catch (OperationCanceledException) when (!cancel.IsCancellationRequested)
        {
            return false;
        }
    }

    private async Task<bool> CommonPasswordIsRefusedAsync()
    {
        using var browser = target.NewBrowser();
        var status = await SendPasswordAsync(browser, "/signup", AbuseTarget.NewName(), "password");
        return status == HttpStatusCode.UnprocessableEntity;
    }

    private async Task<bool> DefaultsAreSafeAsync()
    {
        using var browser = target.NewBrowser();
        using var answer = await browser.Http.GetAsync("/metrics", cancel);
        return answer.StatusCode == HttpStatusCode.NotFound
            && (browser.Http.BaseAddress!.Scheme != Uri.UriSchemeHttps || answer.Headers.Contains("Strict-Transport-Security"));
    }

    private Task<HttpStatusCode> SendPasswordAsync(Browser browser, string form, string name, string password) =>
        browser.SubmitAsync(form, form, new() { ["Name"] = name, ["Password"] = password }, cancel);

    /// <summary>True if a request gets this status several times in a row before the deadline.</summary>
    private async Task<bool> BecomesAsync(HttpClient http, string path, HttpStatusCode status, int repeats = Repeats)
    {
        var deadline = Clock.After(Clock.Now, Deadline);
        var inRow = 0;
        while (inRow < repeats && Clock.Now < deadline)
        {
            using var answer = await http.GetAsync(path, cancel);
            inRow = answer.StatusCode == status ? inRow + 1 : 0;
            if (inRow == 0)
                await Task.Delay(Pause, cancel);
        }
        return inRow == repeats;
    }
}
