using System.Text.Json;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Integrations;
using Connect.BoardWeb.Tests.Integrations.Callbacks;
using Connect.BoardWeb.Tests.Pages;
using Connect.BoardWeb.Tests.Stage;
using Microsoft.Extensions.DependencyInjection;
using Xunit;

namespace Connect.BoardWeb.Tests.Accounts;

/// <summary>A person at the provider, with their browser.</summary>
public sealed record Employee(string Name, PlainBrowser Browser)
{
    public static string CookieOf(object claims) => Uri.EscapeDataString(JsonSerializer.Serialize(claims));

    /// <summary>Changes what the provider says about them.</summary>
    public Employee Has(string groups = "staff", string domain = "acme.example", bool isVerified = true, bool fails = false)
    {
        var claims = new
        {
            sub = Name,
            groups = groups.Split(' '),
            email = $"{Name}@{domain}",
            email_verified = isVerified,
            fails,
        };
        Browser.SetCookie("person", CookieOf(claims));
        return this;
    }

    /// <summary>Signs in through a provider, and creates an account if the board offers that.</summary>
    public async Task<IHtmlDocument> EnterAsync(string provider = "acme")
    {
        var page = await Browser.GoAsync($"/signin/with/{provider}");
        return page.QuerySelector("form[action='/signin/external']") is null ? page : await Browser.SendAsync("main form", ("Name", Name));
    }

    public async Task<bool> IsInAsync() => (await Browser.GoAsync("/")).QuerySelector(".me") is not null;
}

/// <summary>Two boards for members only, with mail, push and a real provider, which they know as "acme" and as "other". They know
/// a double as "cloud".</summary>
public sealed class OrganizationStage : IAsyncLifetime
{
    public const string Page = "/admin/sign-in/people";

    private readonly List<PlainBrowser> _browsers = [];
    private readonly ClockedBoard _clock = new();
    private ProviderWatch _watch = null!;

    public CallbackStage Calls { get; } = new();

    public OidcProvider Provider { get; } = new();

    public FakeIssuer Cloud { get; private set; } = null!;

    public SendingStage Ring => Calls.Ring;

    /// <summary>The provider also knows this address of a further board.</summary>
    public string SpareUrl { get; } = $"http://127.0.0.1:{Server.FreePort()}";

    /// <summary>It is signed in as <c>administrator</c>.</summary>
    public Employee Operator { get; private set; } = null!;

    public ValueTask InitializeAsync() => new(StartAsync("MariaDB"));

    public async Task StartAsync(string engine)
    {
        Cloud = await FakeIssuer.StartAsync();
        await Calls.StartAsync(engine, settings =>
        {
            settings.Web.SignIn = [Provider.Named("acme"), Provider.Named("other"), Provider.Named("cloud")];
            var cloud = settings.Web.SignIn[^1];
            (cloud.Authority, cloud.ClientId, cloud.ClientSecret) = (Cloud.Url, FakeIssuer.Client, FakeIssuer.Secret);
            settings.Web.PublicUrl = settings.Web.Url;
        });
        await CallbackStage.SeeAsync(Ring.A, "n1", "n2");
        await Calls.CallAsync("PATCH settings/entry", new { membersOnly = true, signUp = "everybody" });
        await ResetAsync();
    }

    /// <summary>Afterwards the provider runs, and is not required.</summary>
    public async Task ResetAsync()
    {
        await StartProviderAsync();
        var selection = new SenderSelection(Ring.A.Settings, new StoppedClock());
        selection.Update(await Ring.A.Service<BoardWeb.Ring.IRingDaemonClient>().NodeAsync(default));
        _watch = ActivatorUtilities.CreateInstance<ProviderWatch>(Ring.A.App.Services, _clock, selection);
        Operator = Person();
        await Operator.Browser.SignInAsync("administrator", Ring.Token);
        if ((await Operator.Browser.GoAsync(Page)).QuerySelector("#off") is not null)
            await Operator.Browser.SendAsync("#off", ("AllowMoreReaders", "true"));
    }

    public Task StartProviderAsync() =>
        Provider.StartAsync(
            from url in new[] { Ring.A.Url, Ring.B.Url, SpareUrl }
            from entry in Ring.A.Settings.Web.SignIn
            select $"{url}/signin/callback/{entry.Name}"
        );

    public Employee Person(string? name = null, BoardNode? node = null)
    {
        _browsers.Add(new((node ?? Ring.A).Url) { MapRedirect = to => to });
        return new Employee(name ?? $"p{PageTests.Unique()}", _browsers[^1]).Has();
    }

    public async Task<AccountView> AccountAsync(Employee person) =>
        (await Ring.A.Service<AccountReader>().NamedAsync(person.Name, default))[0];

    /// <summary>Returns the page after the sign-in at the provider.</summary>
    public static async Task<IHtmlDocument> TryAsync(Employee owner, string claim, string accepted, string provider = "acme")
    {
        await owner.Browser.GoAsync(Page);
        await owner.Browser.SendAsync($"#try-{provider}", ("Claim", claim), ("Accepted", accepted));
        return await owner.Browser.FollowAsync("#try");
    }

    public async Task RequireAsync(string claim = "groups", string accepted = "staff", string provider = "acme")
    {
        var page = await TryAsync(Operator, claim, accepted, provider);
        Assert.True(page.QuerySelector("#require") is not null, page.Body!.TextContent);
        Assert.NotNull((await Operator.Browser.SendAsync("#require")).QuerySelector("#off"));
        await Ring.B.StepAsync();
    }

    /// <summary>Runs the job that warns and suspends, with a clock that is so many days ahead.</summary>
    public async Task AfterAsync(double days)
    {
        _clock.Error = TimeSpan.FromDays(days);
        await _watch.Jobs.Single().Run(default);
        await Ring.B.StepAsync();
    }

    public async ValueTask DisposeAsync()
    {
        _browsers.ForEach(browser => browser.Dispose());
        await Provider.DisposeAsync();
        await Cloud.DisposeAsync();
        await Calls.DisposeAsync();
    }

    /// <summary>So that the board stays the sender while the machine stalls.</summary>
    private sealed class StoppedClock : TimeProvider
    {
        public override long GetTimestamp() => 0;
    }
}
