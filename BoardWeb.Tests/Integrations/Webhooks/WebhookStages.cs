using System.Net.Http.Json;
using System.Text.Json;
using Connect.BoardWeb.Tests.Integrations.Callbacks;
using Connect.BoardWeb.Tests.Stage;
using Connect.Node.Settings;

namespace Connect.BoardWeb.Tests.Integrations.Webhooks;

/// <summary>The boards that the tests of webhooks share. Those of an engine start when a test needs them.</summary>
public sealed class WebhookStages : IAsyncDisposable
{
    private readonly Dictionary<string, SendingStage> _started = [];

    /// <summary>Boards without webhooks. The first one sends, also to this machine.</summary>
    public async Task<SendingStage> BeginAsync(string engine = "MariaDB")
    {
        if (!_started.TryGetValue(engine, out var stage))
            _started[engine] = stage = await SendingStage.StartAsync(engine);
        foreach (var node in new[] { stage.A, stage.B })
        {
            node.Daemon.Writable = true;
            await CallbackStage.SeeAsync(node, "n1", "n2");
        }
        using var admin = stage.Admin();
        foreach (var hook in (await admin.GetFromJsonAsync<JsonElement>("/api/v1/hooks")).GetProperty("items").EnumerateArray())
            (await admin.DeleteAsync($"/api/v1/hooks/{hook.GetProperty("id")}")).EnsureSuccessStatusCode();
        foreach (var node in new[] { stage.A, stage.B })
        {
            await node.RunJobAsync("webhooks"); // ends the deliveries of the previous test
            var hooks = node.Settings.Hooks;
            hooks.AllowLoopback = true;
            hooks.RetrySeconds = 0.1;
            hooks.TimeoutSeconds = 60;
            hooks.MaxFailures = new HookSettings().MaxFailures;
        }
        return stage;
    }

    public async ValueTask DisposeAsync()
    {
        foreach (var stage in _started.Values)
            await stage.DisposeAsync();
    }
}
