using System.Diagnostics;
using System.Text.Json;
using System.Text.Json.Nodes;
using Xunit;

namespace Connect.BoardWeb.Tests.Pages;

/// <summary>A browser of the distribution, with a mouse and a keyboard. Playwright drives only its own builds of Firefox and WebKit, so
/// this sends the commands of WebDriver.</summary>
internal abstract class DrivenBrowser(BrowserNetwork network) : IDisposable
{
    public const string Enter = "\uE006";

    public static readonly TimeSpan Deadline = TimeSpan.FromMinutes(2),
        Pause = TimeSpan.FromMilliseconds(200);

    public BrowserNetwork Network => network;

    public abstract Task BeginAsync();

    public Task OpenAsync(string url) => CallAsync("Navigate", "url", new { url });

    public Task BackAsync() => CallAsync("Back", "back", new { });

    public Task ReloadAsync() => CallAsync("Refresh", "refresh", new { });

    /// <summary>The value of an expression, in which <c>$</c> finds an element.</summary>
    public Task<JsonNode?> ValueAsync(string expression)
    {
        var script = $"const $ = selector => document.querySelector(selector); return {expression}";
        return CallAsync("ExecuteScript", "execute/sync", new { script, args = Array.Empty<int>() });
    }

    public async Task<bool> IsAsync(string condition) => (bool?)await ValueAsync($"Boolean({condition})") == true;

    /// <param name="step">What the user does until then.</param>
    public async Task UntilAsync(string condition, Func<Task>? step = null)
    {
        var began = Stopwatch.StartNew();
        while (!await HoldsAsync())
        {
            if (began.Elapsed > Deadline)
                Assert.Fail($"{condition} at {await ValueAsync("`${location}, ${scrollY} px: ${$('main').innerText.slice(-600)}`")}");
            await (step?.Invoke() ?? Task.CompletedTask);
            await Task.Delay(Pause);
        }

        async Task<bool> HoldsAsync()
        {
            try
            {
                return await IsAsync($"document.readyState === 'complete' && ({condition})");
            }
            catch (InvalidOperationException e) when (e.Message.Contains("unload", StringComparison.Ordinal))
            {
                return false; // the next page is loading
            }
        }
    }

    /// <summary>Waits until the page has not scrolled for ten frames. Keys scroll with an animation.</summary>
    public Task RestAsync() =>
        ValueAsync(
            """
            (async () => {
              for (let still = 0, last; still < 10; last = scrollY, await new Promise(requestAnimationFrame))
                still = scrollY === last ? still + 1 : 0;
            })()
            """
        );

    /// <summary>Scrolls to the element only if something else is at its place.</summary>
    public async Task ClickAsync(string selector)
    {
        var element = $"$({JsonSerializer.Serialize(selector)})";
        var middle = $"(box => [box.x + box.width / 2, box.y + box.height / 2].map(Math.round))({element}.getBoundingClientRect())";
        await UntilAsync($"{element}?.contains(document.elementFromPoint(...{middle}))", () =>
            ValueAsync($"{element}?.scrollIntoView({{ block: 'center' }})")
        );
        var at = (await ValueAsync(middle))!;
        await ActAsync("pointer", [MoveTo(at[0], at[1]), new { type = "pointerDown", button = 0 }, new { type = "pointerUp", button = 0 }]);
    }

    /// <summary>Drags the mouse over a paragraph of one line.</summary>
    public async Task SelectAsync(string selector)
    {
        var element = $"$({JsonSerializer.Serialize(selector)})";
        await ValueAsync($"{element}.scrollIntoView({{ block: 'center' }})");
        var at = (await ValueAsync($"(box => [box.x + 1, box.right - 5, box.y + 10].map(Math.round))({element}.getBoundingClientRect())"))!;
        await ActAsync(
            "pointer",
            [MoveTo(at[0], at[2]), new { type = "pointerDown", button = 0 }, MoveTo(at[1], at[2]), new { type = "pointerUp", button = 0 }]
        );
    }

    /// <summary>Presses keys wherever the focus is.</summary>
    public Task TypeAsync(string text) =>
        ActAsync("key", [.. text.SelectMany(value => new[] { new { type = "keyDown", value }, new { type = "keyUp", value } })]);

    public async Task ChooseFileAsync(string selector, string name, byte[] content)
    {
        var text = Path.Combine(network.Folder, name);
        await File.WriteAllBytesAsync(text, content);
        var id = (string)(await ValueAsync($"$({JsonSerializer.Serialize(selector)})"))!.AsObject().Single().Value!;
        await CallAsync("ElementSendKeys", $"element/{id}/value", new { id, text });
    }

    public virtual void Dispose() => network.Dispose();

    /// <param name="name">The command in Firefox's protocol.</param>
    /// <param name="path">The same in WebDriver's protocol.</param>
    /// <exception cref="InvalidOperationException">The browser has answered with an error.</exception>
    protected abstract Task<JsonNode?> CallAsync(string name, string path, object parameters);

    private static JsonObject MoveTo(JsonNode? x, JsonNode? y) =>
        new()
        {
            ["type"] = "pointerMove",
            ["x"] = (int)x!,
            ["y"] = (int)y!,
        };

    private async Task ActAsync(string type, object[] actions) =>
        await CallAsync(
            "PerformActions",
            "actions",
            new
            {
                actions = new[]
                {
                    new
                    {
                        id = type,
                        type,
                        actions,
                    },
                },
            }
        );
}
