using System.Security.Claims;
using System.Security.Cryptography;
using System.Xml.Linq;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.KeyRing;
using Connect.BoardWeb.Integrations.Webhooks;
using Connect.Node.Security;
using Microsoft.AspNetCore.Authentication;
using Microsoft.AspNetCore.DataProtection;
using Microsoft.AspNetCore.DataProtection.KeyManagement;
using Microsoft.AspNetCore.DataProtection.Repositories;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Connect.BoardWeb.Tests.Data;

/// <summary>The keys for cookies and forms.</summary>
public sealed class KeyRingTests
{
    private static readonly DateTimeOffset Now = DateTimeOffset.UtcNow;

    [Fact]
    public void A_running_board_refuses_cookies_of_a_replaced_key_and_still_reads_the_secrets_of_webhooks()
    {
        var cluster = new ClusterKeys([ClusterKey.New(Now)]);
        var old = NewKey(cluster);
        using var board = Board(cluster);
        var repository = board.GetRequiredService<KeyRingRepository>();
        var protection = board.GetRequiredService<IDataProtectionProvider>();
        var (cookies, webhooks) = (protection.CreateProtector("cookies"), new WebhookSecrets(protection));
        Replace(old);
        var cookie = cookies.Protect("Ann");
        var secret = webhooks.Encrypt("whsec_1");

        // The revocation may arrive before the new key.
        var fresh = CookieKey.Successor(old, cluster.Keys[0], Now)!;
        var revocation = CookieKey.Revocation(Guid.Parse(old.Attribute("id")!.Value), Now, "test");
        Replace(old, revocation);
        Assert.Equal("Ann", cookies.Unprotect(cookie));

        Replace(old, revocation, fresh);
        // Data Protection reads changed keys in the background.
        Assert.True(SpinWait.SpinUntil(() => !Opens(cookies, cookie), TimeSpan.FromSeconds(60)));
        Assert.Equal("Bob", cookies.Unprotect(cookies.Protect("Bob")));
        Assert.Equal("whsec_1", webhooks.Decrypt(secret));

        void Replace(params XElement[] rows)
        {
            var (closed, unusable) = repository.Replace([.. rows.Select(xml => (Guid.NewGuid(), xml.ToString()))]);
            Assert.Equal(0, closed);
            Assert.Empty(unusable);
        }
    }

    [Fact]
    public void Decrypted_cookies_and_reused_tokens_end_with_their_key()
    {
        var cluster = new ClusterKeys([ClusterKey.New(Now)]);
        var old = NewKey(cluster);
        using var board = Board(cluster);
        var repository = board.GetRequiredService<KeyRingRepository>();
        repository.Replace([(Guid.NewGuid(), old.ToString())]);
        var protector = board.GetRequiredService<IDataProtectionProvider>().CreateProtector("cookies");
        var tickets = new DecryptedTickets(new TicketDataFormat(protector), repository);
        var tokens = new ReusedTokens<string>(repository, TimeProvider.System);
        var cookie = tickets.Protect(new(new ClaimsPrincipal(new ClaimsIdentity("ann")), "scheme"));
        for (var request = 0; request < 3; request++)
        {
            var ticket = tickets.Unprotect(cookie)!;
            Assert.Empty(ticket.Principal.Claims);
            ticket.Principal.Identities.Single().AddClaim(new("changed by", "a request"));
        }
        Assert.Null(tickets.Unprotect(cookie[..^4]));
        Assert.Equal(tokens.Keep("ann", protector.Protect("ann")), tokens.Take("ann"));
        Assert.Null(tokens.Take("ben"));

        var revocation = CookieKey.Revocation(Guid.Parse(old.Attribute("id")!.Value), Now, "test");
        XElement[] rows = [old, revocation, CookieKey.Successor(old, cluster.Keys[0], Now)!];
        repository.Replace([.. rows.Select(xml => (Guid.NewGuid(), xml.ToString()))]);
        Assert.Null(tokens.Take("ann"));
        Assert.True(SpinWait.SpinUntil(() => tickets.Unprotect(cookie) is null, TimeSpan.FromSeconds(60)));
    }

    [Fact]
    public void A_key_goes_on_working_after_its_ten_years()
    {
        var cluster = new ClusterKeys([ClusterKey.New(Now)]);
        var expired = CookieKey.Successor(NewKey(cluster), cluster.Keys[0], Now - CookieKey.Lifetime - TimeSpan.FromDays(400))!;
        using var board = Board(cluster);
        board.GetRequiredService<KeyRingRepository>().Replace([(Guid.NewGuid(), expired.ToString())]);
        var cookies = board.GetRequiredService<IDataProtectionProvider>().CreateProtector("cookies");
        Assert.True((DateTimeOffset)expired.Element("expirationDate")! < DateTimeOffset.UtcNow);
        Assert.Equal("Ann", cookies.Unprotect(cookies.Protect("Ann")));
    }

    private static bool Opens(IDataProtector protector, string text)
    {
        try
        {
            protector.Unprotect(text);
            return true;
        }
        catch (CryptographicException)
        {
            return false;
        }
    }

    private static ServiceProvider Board(ClusterKeys cluster)
    {
        var services = new ServiceCollection().AddLogging().AddSingleton<IClusterKeys>(cluster);
        services.AddKeyRing();
        return services.BuildServiceProvider();
    }

    /// <summary>A key as it is created with a ring.</summary>
    private static XElement NewKey(ClusterKeys cluster)
    {
        var created = new CreatedKey();
        var services = new ServiceCollection().AddLogging().AddSingleton<IClusterKeys>(cluster);
        services.AddDataProtection();
        services
            .AddOptions<KeyManagementOptions>()
            .Configure<IServiceProvider>((o, provider) => (o.XmlRepository, o.XmlEncryptor) = (created, new ClusterKeyEncryptor(provider)));
        using var provider = services.BuildServiceProvider();
        provider.GetRequiredService<IKeyManager>().CreateNewKey(Now.AddDays(-2), Now.AddDays(9));
        return created.Key!;
    }

    private sealed class CreatedKey : IXmlRepository
    {
        public XElement? Key { get; private set; }

        public IReadOnlyCollection<XElement> GetAllElements() => [];

        public void StoreElement(XElement element, string friendlyName) => Key = element;
    }
}
