using System.Net;
using System.Text.Json;
using AngleSharp.Html.Dom;
using Connect.BoardWeb.Accounts;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Pages.Administration;
using Connect.Node.Decisions;
using Connect.Node.Settings;
using Xunit;
using static Connect.BoardWeb.Tests.Accounts.OrganizationStage;

namespace Connect.BoardWeb.Tests.Accounts;

// A double sends the claims that Entra, Google, Keycloak and Authentik document.
public sealed partial class OurPeopleTests
{
    private const string Tenant = "0a1b2c3d-0000-4000-8000-000000000001",
        EntraMember = $"'tid':'{Tenant}','ver':'2.0','acct':0,'roles':['Member'],'groups':['g1','g2']",
        EntraGuest = $"'tid':'{Tenant}','ver':'2.0','acct':1,'idp':'live.com'",
        EntraOverage =
            $"'tid':'{Tenant}','_claim_names':{{'groups':'src1'}},'_claim_sources':{{'src1':{{'endpoint':'https://graph.example'}}}}",
        VerifiedAddress = "'email':'ann@acme.example','email_verified':true",
        GoogleWorkspace = $"{VerifiedAddress},'hd':'acme.example'";

    [Theory]
    [InlineData("acct", "0", EntraMember, EntraGuest)]
    [InlineData("roles", "Member", EntraMember, EntraGuest)]
    [InlineData("hd", "acme.example", GoogleWorkspace, VerifiedAddress)]
    public async Task The_proposed_rules_keep_guests_and_private_accounts_out(string claim, string accepted, string ours, string other)
    {
        Assert.Contains(claim, (await Admin.GoAsync(Page)).QuerySelector("#try-cloud")!.TextContent);
        CloudSays(stage.Operator, ours);
        await stage.RequireAsync(claim, accepted, "cloud");
        Assert.Null((await Admin.GoAsync(Page)).QuerySelector(".claim-warning"));
        Assert.NotNull((await EnterCloudAsync(stage.Person(), ours)).QuerySelector(".me"));
        Has(await EnterCloudAsync(stage.Person(), other), NotOurs);
    }

    [Fact]
    public async Task A_new_rule_for_a_domain_uses_hd_at_Google()
    {
        var google = new SignInSettings { Name = "google", Authority = "https://accounts.google.com" };
        Assert.Equal("hd = acme.example", new ClaimForm("google", "", "@Acme.example").Read([google]).Rule!.Condition);

        CloudSays(stage.Operator, GoogleWorkspace);
        await stage.RequireAsync("", "acme.example", "cloud");
        Has(await Admin.GoAsync(Page), "hd = acme.example");
        Assert.NotNull((await EnterCloudAsync(stage.Person(), GoogleWorkspace)).QuerySelector(".me"));
        Has(await EnterCloudAsync(stage.Person(), VerifiedAddress), NotOurs);
    }

    [Fact]
    public async Task A_stored_rule_for_a_tenant_keeps_working_and_can_only_be_replaced()
    {
        var rule = new ClaimRule("cloud", stage.Cloud.Url, "tid", [Tenant]);
        var by = (await Ring.A.Service<AccountReader>().NamedAsync("administrator", default))[0].Id;
        await Ring
            .A.Service<WriteBatcher>()
            .WriteAsync(new(next => [new NewDecision(next(), BoardSettings.Subject, rule.Property, rule.Value, by, "")]));
        await Ring.A.StepAsync();
        Assert.NotNull((await EnterCloudAsync(stage.Person(), EntraGuest)).QuerySelector(".me"));
        Has(await Admin.GoAsync("/admin"), "Change the sign-in rule");
        var page = await Admin.GoAsync(Page);
        Assert.Contains("guests", page.QuerySelector(".claim-warning")!.TextContent);
        Assert.Equal("acct", page.QuerySelector("#claim-try-cloud")!.GetAttribute("value"));
        var refused = await Admin.SendAsync("#try-cloud", ("Claim", "tid"), ("Accepted", Tenant));
        Assert.Contains("Use the claim acct", refused.QuerySelector("#refusal")!.TextContent);
    }

    [Theory]
    [InlineData("https://accounts.google.com", "hd", "", true)]
    [InlineData($"https://login.microsoftonline.com/{Tenant}/v2.0", "acct", "tid", true)]
    [InlineData("https://login.microsoftonline.com/organizations/v2.0", null, "tid", false)]
    [InlineData("https://login.example/realms/acme", null, "", false)]
    public void A_known_provider_gets_a_proposal_in_place_of_its_wide_rule(string site, string? proposed, string claim, bool needsChange)
    {
        Assert.Equal(proposed, ClaimAdvice.ProposalFor(site).Claim);
        Assert.Equal(needsChange, ClaimAdvice.InPlaceOf(new("site", site, claim, ["value"])) is not null);
    }

    [Theory]
    [InlineData("realm_access.roles", "'typ':'ID','email_verified':false", "Add to ID token")]
    [InlineData("", "'typ':'ID','email':'ann@acme.example','email_verified':false", "“Email verified”")]
    [InlineData("", "'groups':[],'email':'ann@acme.example','email_verified':false", "scope mapping")]
    [InlineData("groups", "'typ':'ID'", "Group Membership")]
    [InlineData("acct", $"'tid':'{Tenant}'", "Token configuration")]
    [InlineData("hd", VerifiedAddress, "Google Workspace")]
    [InlineData("groups", EntraOverage, "200 groups")]
    [InlineData("groups", "'hasgroups':true", "200 groups")]
    [InlineData("groups", EntraMember, null)]
    public async Task A_failed_test_names_the_switch_at_the_provider(string claim, string sent, string? advice)
    {
        CloudSays(stage.Operator, sent);
        var shown = (await TryAsync(stage.Operator, claim, "acme.example", "cloud")).QuerySelector("#advice")?.TextContent;
        Assert.Equal(HttpStatusCode.Forbidden, Admin.Status);
        Assert.True(advice is null ? shown is null : shown?.Contains(advice) == true, shown);
    }

    [Fact]
    public async Task Withheld_groups_neither_suspend_nor_confirm_and_the_administrators_are_told_once()
    {
        var (ann, owner) = (stage.Person(), await OwnerAsync());
        CloudSays(owner, EntraMember);
        await TryAsync(owner, "groups", "g1", "cloud");
        await owner.Browser.SendAsync("#require");
        var told = await stage.Calls.ReachAsync(await stage.AccountAsync(owner));
        var group = (await stage.Calls.CallAsync("POST groups", new { name = "physicists" })).GetProperty("id").GetGuid();
        await Admin.GoAsync(Page);
        await Admin.SendAsync("#map", ("Group", $"{group}"), ("Provider", "cloud"), ("Accepted", "g2"), ("AllowMoreReaders", "true"));
        await EnterCloudAsync(ann, EntraMember);
        await stage.AfterAsync(24);

        Assert.NotNull((await EnterCloudAsync(stage.Person(ann.Name), EntraOverage)).QuerySelector(".me"));
        Has(await Admin.GoAsync($"/g/{group}"), ann.Name);
        Has(await EnterCloudAsync(stage.Person(), EntraOverage), "has not said whether");
        await stage.Calls.ReceivedAsync(told, "200 groups");
        Assert.Equal(2, (await owner.Browser.GoAsync("/notifications")).QuerySelector("main")!.TextContent.Split("200 groups").Length);

        await stage.AfterAsync(32);
        Assert.False(await ann.IsInAsync());
        Has(await EnterCloudAsync(ann, EntraOverage), "has not said whether");

        var form = (IHtmlFormElement)(await Admin.GoAsync(Page)).QuerySelector($"#map-{group}")!;
        form.SetAttribute("action", form.QuerySelector("[formaction]")!.GetAttribute("formaction"));
        await Admin.SendFormAsync(form);
    }

    private Task<IHtmlDocument> EnterCloudAsync(Employee person, string claims)
    {
        CloudSays(person, claims);
        return person.EnterAsync("cloud");
    }

    /// <summary>Like Google, the double sends the claims about the address only with the scope <c>email</c>.</summary>
    private void CloudSays(Employee person, string claims)
    {
        stage.Cloud.Person = (person.Name, person.Name);
        stage.Cloud.ChangeClaims = token =>
        {
            token.Remove("email");
            foreach (var claim in JsonElement.Parse($"{{{claims.Replace('\'', '"')}}}").EnumerateObject())
                if (claim.Name is not ("email" or "email_verified" or "hd") || stage.Cloud.Scopes.Contains("email"))
                    token[claim.Name] = claim.Value;
        };
    }
}
