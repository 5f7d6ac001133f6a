using Connect.Node.Database;
using Connect.Node.Settings;
using Connect.Node.Tables;
using Connect.RingDaemon.Api;
using Connect.RingDaemon.Checks;

namespace Connect.RingDaemon.Tests.Foundation;

public sealed class AnnouncedAddressTests : IDisposable
{
    private readonly string _file = Path.Combine(Directory.CreateTempSubdirectory("connect-listen-").FullName, "node.json");

    public void Dispose() => Directory.Delete(Path.GetDirectoryName(_file)!, recursive: true);

    [Theory]
    [InlineData(" N1.Example.ORG. ", "n1.example.org")]
    [InlineData("board_n1_1", "board_n1_1")]
    [InlineData("bücher.example", "xn--bcher-kva.example")]
    [InlineData("10.0.0.5", "10.0.0.5")]
    [InlineData("[FD00:0::5]", "fd00::5")]
    [InlineData("::ffff:10.0.0.5", "10.0.0.5")]
    [InlineData("", null)]
    [InlineData("10.1", null)]
    [InlineData("010.0.0.5", null)]
    [InlineData("10.0.0.256", null)]
    [InlineData("n1:7081", null)]
    [InlineData("10.0.0.5:7081", null)]
    [InlineData("[fd00::5]:7081", null)]
    [InlineData("fe80::1%eth0", null)]
    [InlineData("https://n1", null)]
    [InlineData("n1..example", null)]
    [InlineData("-n1", null)]
    [InlineData("n1 n2", null)]
    public void A_typed_host_has_one_form(string typed, string? host) => Assert.Equal(host, HostName.Parse(typed));

    [Theory]
    [InlineData("::", "127.0.0.1")]
    [InlineData("0.0.0.0", "127.0.0.1")]
    [InlineData("10.0.0.5", "10.0.0.5")]
    [InlineData("fd00::5", "[fd00::5]")]
    [InlineData("", "n1.example")]
    public void A_node_reaches_its_own_programs_where_they_listen(string listen, string local)
    {
        var settings = Announcing("n1.example", listen);
        Assert.Equal($"{local}:3306", new ServerAddress(settings.Database.LocalHost, settings.Database.Port).ToString());
        Assert.Equal($"http://{local}:7081", settings.Reach("http://n1.example:7081"));
        Assert.Equal($"http://{local}:8081", settings.Reach("http://n1.example:8081"));
        Assert.Equal("http://n2.example:7081", settings.Reach("http://n2.example:7081"));
    }

    [Fact]
    public void A_node_behind_NAT_needs_only_the_address_on_which_it_listens()
    {
        var settings = Announcing("203.0.113.5", "0.0.0.0");
        Assert.Equal(("0.0.0.0:7081", "http://0.0.0.0:8081"), (settings.DaemonListensAt().ToString(), settings.BoardListensAt()));
        Assert.Null(OwnAddress.LostBy(settings));
        Assert.Contains("192.0.2.9", OwnAddress.LostBy(Announcing("203.0.113.5", "192.0.2.9"))?.Reason, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("n1.example", "listen must be an IP address")]
    [InlineData("0.0.0.0:7081", "listen must be an IP address")]
    [InlineData("::", "daemon:url uses http")]
    [InlineData("10.0.0.5", "database:tls is not true")]
    public void Listen_is_an_address_and_opens_nothing_without_encryption(string listen, string fault)
    {
        File.WriteAllText(_file, $$"""{ "name": "n1", "listen": "{{listen}}" }""");
        Assert.Contains(fault, Assert.Throws<SettingsException>(() => NodeSettings.Load(_file)).Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("", "smtp.example", "", true)]
    [InlineData("", "", "", false)]
    [InlineData("", "smtp.example", "https://board.example", false)]
    [InlineData("https://board.example", "smtp.example", "", false)]
    public async Task Status_warns_if_emails_would_link_to_the_local_address(string publicUrl, string host, string boardUrl, bool warns)
    {
        var settings = new NodeSettings
        {
            Web = { PublicUrl = publicUrl, BalancerUrl = "http://127.0.0.1:8080" },
            Mail = { Host = host, BoardUrl = boardUrl },
        };
        var warnings = (await new MailLinksCheck(settings).RunAsync(CancellationToken.None)).Warnings;
        Assert.Equal(warns, warnings.Any(warning => warning.Reason.EndsWith("http://127.0.0.1:8080", StringComparison.Ordinal)));
        Assert.Equal(warns, warnings.Count > 0);
    }

    private NodeSettings Announcing(string host, string listen)
    {
        File.WriteAllText(
            _file,
            $$"""
            {
              "name": "n1",
              "listen": "{{listen}}",
              "database": { "host": "{{host}}" },
              "daemon": { "url": "http://{{host}}:7081", "allowPlainHttp": true },
              "web": { "url": "http://{{host}}:8081" }
            }
            """
        );
        return NodeSettings.Load(_file);
    }
}
