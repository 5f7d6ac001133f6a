using System.Diagnostics;
using System.Globalization;

namespace Connect.RingDaemon.Tests.Cluster;

/// <summary>What people notice when the machine that they use goes silent. The output has the figures of
/// docs/operate/load-balancing.md.</summary>
[Trait("Run", "all"), Trait("Needs", "idle machine")]
public sealed class SilentMachineStories(ITestOutputHelper output) : IAsyncDisposable
{
    private const int CurlVisits = 10;

    private const string IsLive = "document.querySelector('#posts[data-connected=yes]')";

    /// <summary>The promised times, from the begin of the silence.</summary>
    private static readonly TimeSpan VisitorsAfter = TimeSpan.FromSeconds(30),
        ReplyWithin = TimeSpan.FromMinutes(2);

    private readonly HostedBoard _board = new();
    private readonly List<string> _replies = [];

    /// <summary>What the silence takes first.</summary>
    private enum Loss
    {
        Request,
        Answer,

        /// <summary>Only the silent machine has saved the reply. Its row arrives after that of the second attempt.</summary>
        AnswerAndCopy,
    }

    private TestInternet Internet => _board.Internet;

    private static CancellationToken Cancel => TestContext.Current.CancellationToken;

    [Fact]
    public Task Visitors_an_open_page_and_the_certificate_authority_get_past_a_silent_machine() => SilenceThreeTimesAsync(delegates: true);

    /// <summary>The silent address is the first one, as for a third of the visitors.</summary>
    [Fact]
    public Task With_fixed_addresses_an_open_page_in_Chromium_posts_its_reply_once() => SilenceThreeTimesAsync(delegates: false);

    [Fact]
    public async Task An_open_page_in_Firefox_posts_its_reply_once()
    {
        await _board.StartAsync(delegates: true);
        await using var writer = await HostBrowser.FirefoxAsync(await Internet.AddHostAsync());
        await SignInAsync(writer);
        var (_, since) = await ReplyIntoSilenceAsync(writer, Loss.Request);
        await PostedAsync(writer, since, ReplyWithin * 2);
        await HealAsync();
    }

    public ValueTask DisposeAsync() => _board.DisposeAsync();

    private async Task SilenceThreeTimesAsync(bool delegates)
    {
        await _board.StartAsync(delegates);
        foreach (var loss in Enum.GetValues<Loss>())
        {
            await using var writer = await HostBrowser.ChromiumAsync(await Internet.AddHostAsync());
            await using var chromium = await HostBrowser.ChromiumAsync(await Internet.AddHostAsync());
            await using var firefox = await HostBrowser.FirefoxAsync(await Internet.AddHostAsync());
            await SignInAsync(writer);
            var (silent, since) = await ReplyIntoSilenceAsync(writer, loss);
            await Task.WhenAll(PostedAsync(writer, since, ReplyWithin), NewVisitorsAsync());
            if (delegates && loss == Loss.AnswerAndCopy)
                await RenewWithoutAsync(silent);
            await HealAsync();

            async Task NewVisitorsAsync()
            {
                // Other visitors keep the resolver's cache filled.
                var named = TimeSpan.Zero;
                for (; since.Elapsed < VisitorsAfter; await Task.Delay(TestInternet.Pause, Cancel))
                    if ((await _board.ResolveAsync()).Contains(silent))
                        named = since.Elapsed;
                output.WriteLine($"  the resolver named it last after {named.TotalSeconds:0.0} s");
                var visits = Task.WhenAll(VisitAsync("Chromium", chromium), VisitAsync("Firefox", firefox), CurlAsync());
                List<string[]> answers = [];
                for (; !visits.IsCompleted; await Task.Delay(TestInternet.Pause, Cancel))
                    answers.Add(await _board.ResolveAsync());
                // Nobody waits for an address that no answer names, however slow this machine is.
                Assert.All(answers, answer => Assert.Equal(delegates ? -1 : 0, Array.IndexOf(answer, silent)));
                Assert.True(await visits is [true, true, true] || !delegates, "A new visitor got no page.");
            }
        }
    }

    private async Task SignInAsync(HostBrowser browser)
    {
        Assert.True(await browser.OpenAsync($"{HostedBoard.Url}/signin?returnUrl=/t/{_board.Topic}"));
        await browser.RunAsync(
            $"""
            const password = document.querySelector('[type=password]');
            password.value = '{_board.Token}';
            password.form.elements.Name.value = 'administrator';
            password.form.requestSubmit();
            """
        );
        await browser.UntilAsync(IsLive);
    }

    private async Task<(string Silent, Stopwatch Since)> ReplyIntoSilenceAsync(HostBrowser writer, Loss loss)
    {
        var silent = await writer.ServerAsync();
        _replies.Add($"Reply {_replies.Count + 1}");
        output.WriteLine($"{silent} goes silent; lost: {loss}");
        if (loss == Loss.AnswerAndCopy)
            await CutOffAsync(silent, writer);
        await (loss == Loss.Request ? Internet.SilenceAsync(silent) : Internet.DropAsync(silent, writer.Host.Address));
        var since = Stopwatch.StartNew();
        await writer.RunAsync(
            $$"""
            const [form, notice] = ['reply', 'reconnecting'].map(id => document.getElementById(id));
            const sent = Date.now();
            const note = () => { sessionStorage.notice ??= (Date.now() - sent) / 1000; };
            new MutationObserver(note).observe(notice, { childList: true });
            form.elements.Body.value = '{{_replies[^1]}}';
            setTimeout(() => form.requestSubmit());
            """
        );
        if (loss != Loss.Request)
        {
            await _board.HasRepliesAsync(_replies, silent);
            await Internet.SilenceAsync(silent);
            since.Restart();
        }
        return (silent, since);
    }

    /// <summary>Parts a machine from the others, and waits until its own board serves the page.</summary>
    private async Task CutOffAsync(string machine, HostBrowser writer)
    {
        foreach (var other in _board.Machines.Keys.Where(address => address != machine))
            await Task.WhenAll(Internet.DropAsync(machine, other), Internet.DropAsync(other, machine));
        await writer.UntilAsync($"(await fetch('/t/{_board.Topic}')).ok");
    }

    private async Task PostedAsync(HostBrowser writer, Stopwatch since, TimeSpan deadline)
    {
        var isShown = $"{IsLive}?.textContent.includes('{_replies[^1]}')";
        await writer.UntilAsync($"{isShown} && !document.getElementById('reply').elements.Body.value", deadline);
        var (took, notice) = (since.Elapsed, await writer.RunAsync("return sessionStorage.notice"));
        output.WriteLine($"  the open page said that it reconnects after {notice} s, and had posted after {took.TotalSeconds:0.0} s");
        Assert.Matches(@"^\d", notice);
        Assert.InRange(took, TimeSpan.Zero, deadline);
    }

    private async Task<bool> VisitAsync(string name, HostBrowser browser)
    {
        const string Time = "return document.getElementById('topics') && performance.getEntriesByType('navigation')[0].responseEnd / 1000";
        var seconds = await browser.OpenAsync(HostedBoard.Url) ? await browser.RunAsync(Time) : null;
        return Report(name, [seconds]);
    }

    private async Task<bool> CurlAsync() =>
        Report(
            "curl",
            await Task.WhenAll(
                Enumerable
                    .Range(0, CurlVisits)
                    .Select(async second =>
                    {
                        await Task.Delay(TimeSpan.FromSeconds(second), Cancel);
                        return await _board.CurlAsync("/", "-o", "/dev/null", "-w", "%{time_total}") is (0, var seconds, _)
                            ? seconds
                            : null;
                    })
            )
        );

    /// <returns>Whether all have got the page.</returns>
    private bool Report(string visitor, string?[] seconds)
    {
        var times = Array.ConvertAll(seconds, text =>
            double.TryParse(text, CultureInfo.InvariantCulture, out var s) ? $"{s:0.00} s" : null
        );
        output.WriteLine($"  a new {visitor}: {string.Join(", ", times.Select(time => time ?? "no page"))}");
        return !times.Contains(null);
    }

    private async Task RenewWithoutAsync(string silent)
    {
        string[] living = [.. _board.Machines.Keys.Where(address => address != silent)];
        var old = await _board.CertificateAsync(living[0]);
        Assert.NotNull(old);
        // This makes the renewal due. Without new settings, the ring would rest for 15 minutes after its last order.
        await HostedBoard.CommandAsync(_board.Machines[living[0]], "settings", "unset", "certificate");
        await HostedBoard.CommandAsync(_board.Machines[living[0]], "settings", "set", "acme:email=bob@example.org");
        foreach (var address in living)
            await _board.Machines[address].UntilAsync(async () => (await _board.CertificateAsync(address) ?? old) != old, "a renewal");
        output.WriteLine("  the other machines show a new certificate");
    }

    private async Task HealAsync()
    {
        await Internet.HealAsync();
        await _board.WholeAsync();
        await Eventually.IsTrueAsync(async () => (await _board.ResolveAsync()).Length == _board.Machines.Count, pause: TestInternet.Pause);
        await _board.HasRepliesAsync(_replies);
    }
}
