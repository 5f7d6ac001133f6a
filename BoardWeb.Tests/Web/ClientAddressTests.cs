using System.Net;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Web;
using Connect.Node.Settings;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.HttpOverrides;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Options;
using Xunit;

namespace Connect.BoardWeb.Tests.Web;

/// <summary>From whom the board learns the address of a user, and which addresses share the limit for attempts to sign in.</summary>
public sealed class ClientAddressTests
{
    [Theory]
    [InlineData("10.0.0.5", true)]
    [InlineData("10.0.1.77", true)]
    [InlineData("::ffff:10.0.0.5", true)]
    [InlineData("127.0.0.1", true)]
    [InlineData("10.0.0.6", false)]
    public async Task Only_trusted_proxies_name_the_address_of_a_user(string from, bool isTrusted)
    {
        var context = await ForwardedAsync(from, "198.51.100.7");
        Assert.Equal(isTrusted ? "198.51.100.7" : from, context.Connection.RemoteIpAddress?.ToString());
        Assert.Equal(isTrusted, context.Request.IsHttps);
    }

    [Theory]
    [InlineData("198.51.100.7, 10.0.1.9", "198.51.100.7")]
    [InlineData("198.51.100.7, 10.0.1.8, 10.0.1.9", "198.51.100.7")]
    [InlineData("203.0.113.1, 10.0.1.8, 198.51.100.7, 10.0.1.9", "198.51.100.7")]
    [InlineData("203.0.113.1, \", 198.51.100.7, 10.0.1.9", "198.51.100.7")]
    [InlineData("203.0.113.1, unknown, 10.0.1.9", "10.0.1.9")]
    public async Task Behind_several_proxies_the_user_is_the_last_address_that_is_no_proxy(string header, string user)
    {
        var context = await ForwardedAsync("10.0.0.5", header);
        Assert.Equal((user, true), (context.Connection.RemoteIpAddress?.ToString(), context.Request.IsHttps));
    }

    [Theory]
    [InlineData("https://board.example", "Board.Example:443", true)]
    [InlineData("https://bücher.example:8443", "xn--bcher-kva.example:8443", true)]
    [InlineData("https://[2001:db8::1]", "[2001:db8::1]", true)]
    [InlineData("https://board.example", "board.example:8081", false)]
    [InlineData("https://board.example", "127.0.0.1", false)]
    [InlineData("https://board.example", "", false)]
    [InlineData("http://board.example", "board.example", false)]
    public async Task Requests_for_an_https_address_count_as_secure_from_any_proxy(string board, string host, bool isSecure)
    {
        var context = new DefaultHttpContext { Request = { Scheme = "http", Headers = { Host = host } } };
        var (settings, options) = (new NodeSettings { Web = { PublicUrl = board } }, new OptionsFactory<ForwardedHeadersOptions>([], []));
        await new TrustedProxies(_ => Task.CompletedTask, settings, options, NullLoggerFactory.Instance).InvokeAsync(context);
        Assert.Equal(isSecure, context.Request.IsHttps);
    }

    private static async Task<DefaultHttpContext> ForwardedAsync(string from, string header)
    {
        var settings = new NodeSettings { Web = { PublicUrl = "https://board.example", TrustedProxies = ["10.0.0.5", "10.0.1.0/24"] } };
        var services = new ServiceCollection();
        services.AddRateLimits(settings);
        using var provider = services.BuildServiceProvider();
        var options = provider.GetRequiredService<IOptions<ForwardedHeadersOptions>>();
        var context = new DefaultHttpContext { Connection = { RemoteIpAddress = IPAddress.Parse(from) } };
        context.Request.Headers["X-Forwarded-For"] = header;
        context.Request.Headers["X-Forwarded-Proto"] = "https";
        var forwarders = new ForwardedHeadersMiddleware(_ => Task.CompletedTask, NullLoggerFactory.Instance, options);
        var app = new ApplicationBuilder(provider);
        provider.GetRequiredService<IStartupFilter>().Configure(rest => rest.Run(forwarders.Invoke))(app);
        await app.Build()(context);
        return context;
    }

    [Theory]
    [InlineData("http://10.0.0.11:8081", "https://board.example", true)]
    [InlineData("http://10.0.0.11:8081", "http://10.0.0.5", false)]
    [InlineData("http://127.0.0.1:8081", "https://board.example", false)]
    public void The_board_does_not_start_if_it_needs_the_load_balancers_address(string own, string shown, bool isRefused)
    {
        var settings = new NodeSettings { Web = { Url = own, PublicUrl = shown } };
        var fault = Record.Exception(() => new ServiceCollection().AddRateLimits(settings));
        Assert.Equal(isRefused, fault is SettingsException);
    }

    [Theory]
    [InlineData("2001:db8:1:2::1", "2001:db8:1:2:ffff::9", true)]
    [InlineData("2001:db8:1:2::1", "2001:db8:1:3::1", false)]
    [InlineData("198.51.100.7", "::ffff:198.51.100.7", true)]
    [InlineData("198.51.100.7", "198.51.100.8", false)]
    public void The_addresses_of_one_IPv6_connection_share_a_limit(string one, string other, bool areOne) =>
        Assert.Equal(areOne, RateLimits.ClientOf(IPAddress.Parse(one)) == RateLimits.ClientOf(IPAddress.Parse(other)));
}
