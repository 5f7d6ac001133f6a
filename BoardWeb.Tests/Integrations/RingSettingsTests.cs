using System.Net;
using Connect.BoardWeb.Ring;
using Connect.BoardWeb.Tests.Stage;
using Connect.BoardWeb.Web;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.RingDaemon.Daemon;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Connect.BoardWeb.Tests.Integrations;

/// <summary>A running board follows the file that its daemon writes.</summary>
[Trait("Run", "slow")]
public sealed class RingSettingsTests(MariaDbStage stage)
{
    [Fact]
    public async Task Providers_and_proxies_come_change_and_go_without_a_restart()
    {
        var folder = Path.Combine(stage.Server.Folder, $"state-{Guid.NewGuid():N}");
        await using var node = await BoardNode.StartAsync(stage.Server, "n3", s => s.StateFolder = folder);
        await node.ReadyAsync();
        using var http = node.Client();
        var ring = RingSettings.Empty;
        var values = new Dictionary<string, string>
        {
            ["signIn:work:authority"] = stage.Issuer.Url,
            ["signIn:work:clientId"] = "first",
            ["signIn:work:clientSecret"] = FakeIssuer.Secret,
        };
        Change(new(values), isReadAtOnce: false);
        await LeadsToAsync("client_id=first");
        Change(new(new Dictionary<string, string> { ["signIn:work:clientId"] = "second" }));
        await LeadsToAsync("client_id=second");

        Change(new(null, ["signIn:work"]));
        await Wait.UntilAsync(async () => (await http.GetAsync("/signin/with/work")).StatusCode == HttpStatusCode.NotFound, "it is gone");

        // This machine is always trusted, so the step is called as if from another one.
        var proxies = ActivatorUtilities.CreateInstance<TrustedProxies>(node.App.Services, (RequestDelegate)(_ => Task.CompletedTask));
        Assert.Equal("10.0.0.5", await ClientAsync());
        Change(new(new Dictionary<string, string> { ["trustedProxies"] = "10.0.0.0/24" }));
        await Wait.UntilAsync(async () => await ClientAsync() == "198.51.100.7", "the proxy is trusted");

        async Task<string> ClientAsync()
        {
            var context = new DefaultHttpContext { Connection = { RemoteIpAddress = IPAddress.Parse("10.0.0.5") } };
            context.Request.Headers["X-Forwarded-For"] = "198.51.100.7";
            await proxies.InvokeAsync(context);
            return $"{context.Connection.RemoteIpAddress}";
        }

        void Change(Node.Ring.SettingsChange change, bool isReadAtOnce = true)
        {
            ring = ring.Merge(RingSettingsEdit.Apply(ring, change, "n1", DateTimeOffset.UtcNow));
            new RingSettingsFile(node.Settings).Write(ring, ClusterKeys.Load(node.Settings.KeyFile));
            if (isReadAtOnce)
                node.Service<RingSettingsWatch>().ReadNow();
        }

        Task LeadsToAsync(string part) =>
            Wait.UntilAsync(async () => $"{(await http.GetAsync("/signin/with/work")).Headers.Location}".Contains(part), part);
    }
}
