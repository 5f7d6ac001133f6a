using Connect.Cli.Output;
using Connect.Cli.Verbs;
using Connect.Node;
using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;
using Connect.Node.Tables;
using Connect.RingDaemon.Api;
using Connect.RingDaemon.Daemon;
using Connect.RingDaemon.Tests.Daemon;
using Connect.RingDaemon.Tests.Local;

namespace Connect.RingDaemon.Tests.Settings;

public sealed class RingSettingsTests : IDisposable
{
    private const string Mail = "mail:host=smtp.example mail:from=board@example.org mail:account=board mail:password=hunter2";
    private const string Provider = "signIn:work:authority=https://login.example signIn:work:clientId=id signIn:work:clientSecret=s3";

    private static readonly DateTimeOffset Now = new(2026, 12, 1, 0, 0, 0, TimeSpan.Zero);

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [Theory]
    [InlineData("mail.host", "mail:host")]
    [InlineData("Mail:DIGESTHOUR", "mail:digestHour")]
    [InlineData("trustedproxies", "web:trustedProxies")]
    [InlineData("web.signin.Work.clientid", "web:signIn:work:clientId")]
    [InlineData("signIn:work", "web:signIn:work")]
    [InlineData("secondsource", "database:secondSource")]
    [InlineData("database.secondSource", "database:secondSource")]
    public void Names_are_read_as_people_type_them(string typed, string name) => Assert.Equal(name, $"{RingSettingName.Parse(typed)}");

    [Theory]
    [InlineData("mail:hots=x", "There are: mail:host, mail:port")]
    [InlineData("certificate:key=x", "not a setting of the ring")]
    [InlineData("mail=x", "is a group")]
    [InlineData("mail:from=a@b.example", "mail:host is missing")]
    [InlineData("mail:host=smtp.example:587 mail:from=a@b.example", "mail:host must be")]
    [InlineData("mail:host=smtp.example mail:from=a@b.example mail:port=many", "mail:port")]
    [InlineData("mail:host=smtp.example mail:from=a@b.example mail:tls=ssl", "mail:tls: ssl is not one of starttls, tls, none")]
    [InlineData("mail:host=smtp.example mail:from=a@b.example mail:tls=none", "unencrypted")]
    [InlineData("mail:host=smtp.example mail:from=a@b.example mail:password=x", "needs mail:account")]
    [InlineData("mail:host= mail:from=a@b.example", "is empty")]
    [InlineData("signIn:work:clientId=id signIn:work:clientSecret=s", "https address")]
    [InlineData("trustedProxies=10.0.0.5,proxy.example", "has 'proxy.example'")]
    [InlineData("trustedProxies=10.5", "four numbers")]
    [InlineData("trustedProxies=::/0", "any visitor")]
    [InlineData("alertAddresses=ops", "not an email address")]
    [InlineData("secondSource=maybe", "database:secondSource must be on or off")]
    [InlineData("alertAfterSeconds=soon", "0 to 3600")]
    [InlineData("alertPingUrl=hc.example/secret", "begins with https://")]
    [InlineData("alertPingUrl=/secret", "begins with https://")]
    [InlineData("alertPingUrl=https://ann:secret@hc.example/", "cannot have a user name")]
    [InlineData("acme:name=10.0.0.1 acme:email=a@b.example", "needs a name")]
    public void A_wrong_value_is_refused_with_its_cause(string words, string cause) =>
        Assert.Contains(cause, Assert.Throws<SettingsException>(() => Set(RingSettings.Empty, words)).Message, StringComparison.Ordinal);

    [Theory]
    [InlineData("", null, false)]
    [InlineData("", "ON", true)]
    [InlineData("\"secondSource\": false", "true", true)]
    [InlineData("\"secondSource\": true", null, true)]
    [InlineData("\"secondSource\": true", "off", false)]
    public void The_second_source_is_off_without_a_setting_and_the_rings_value_wins(string own, string? shared, bool isOn)
    {
        var node = Load(
            $$"""
            "database": { {{own}} }
            """
        );
        node.Use(shared is null ? RingSettings.Empty : Set(RingSettings.Empty, $"secondSource={shared}"));
        Assert.Equal(isOn, node.UsesSecondSource());
    }

    [Theory]
    [InlineData("on")]
    [InlineData("off")]
    public void The_second_source_is_shown_as_it_is_typed(string typed)
    {
        var stored = Set(RingSettings.Empty, $"secondSource={typed}").ValuesOf(RingSettings.SecondSource)[RingSettings.OnlyValue];
        Assert.Equal(typed, Connect.Cli.Verbs.SettingsVerb.Shown($"{RingSettingName.Parse("secondSource")}", stored));
    }

    [Fact]
    public void A_change_keeps_the_other_values_but_sends_no_password_to_another_server()
    {
        var ring = Set(Set(RingSettings.Empty, Mail), "mail:port=465");
        Assert.True(OptionalSettings.Of(ring).Mail is { Host: "smtp.example", Port: 465, Tls: MailTls.Tls, Password: "hunter2" });
        Assert.Equal(MailTls.StartTls, OptionalSettings.Of(Set(ring, "mail:port=587")).Mail.Tls);
        var refusal = Assert.Throws<SettingsException>(() => Set(ring, "mail:host=smtp.exmaple"));
        Assert.Contains("has no password", refusal.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("mail:host=other.example")]
    [InlineData("mail:tokenUrl=https://other.example/token")]
    [InlineData("mail:clientId=other")]
    public void The_secrets_of_OAuth_replace_the_password_and_follow_no_other_receiver(string change)
    {
        const string Client = "mail:tokenUrl=https://login.example/token mail:clientId=id mail:clientSecret=s3 mail:refreshToken=r4";
        var ring = Set(Set(Set(RingSettings.Empty, Mail), Client), "mail:from=other@example.org");
        Assert.True(OptionalSettings.Of(ring).Mail is { Password: "", ClientSecret: "s3", RefreshToken: "r4" });
        Assert.Contains("needs mail:clientSecret", Assert.Throws<SettingsException>(() => Set(ring, change)).Message);
        Assert.True(OptionalSettings.Of(Set(ring, $"{change} mail:clientSecret=new")).Mail is { ClientSecret: "new", RefreshToken: "" });
        Assert.True(OptionalSettings.Of(Set(ring, "mail:password=new")).Mail is { Password: "new", TokenUrl: "", ClientSecret: "" });
        Assert.Throws<SettingsException>(() => Set(ring, "mail:tokenUrl=http://login.example/token mail:clientSecret=new"));
    }

    [Theory]
    [InlineData("mail", "http://127.0.0.1/token")]
    [InlineData("mail", "https://oauth2.googleapis.com.other.example/token")]
    [InlineData("mail", "https://oauth2.googleapis.com@other.example/token")]
    [InlineData("inbox", "https://intranet.example/token")]
    public void The_browser_sets_no_token_URL_of_an_unknown_provider(string group, string url)
    {
        var change = new SettingsChange(new Dictionary<string, string> { [$"{group}:tokenUrl"] = url }) { FromBrowser = true };
        var refusal = Assert.Throws<SettingsException>(() => RingSettingsEdit.Apply(RingSettings.Empty, change, "n1", Now));
        Assert.Contains("only for Microsoft and Google", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void The_browser_keeps_the_token_URL_of_the_operator_and_sets_a_known_one()
    {
        const string Own = "https://login.example/token";
        var ring = Set(Set(RingSettings.Empty, Mail), $"mail:tokenUrl={Own} mail:clientId=id mail:clientSecret=s3");
        foreach (var url in new[] { Own, "https://login.microsoftonline.com/tenant/oauth2/v2.0/token" })
        {
            var values = new Dictionary<string, string> { ["mail:tokenUrl"] = url, ["mail:clientSecret"] = "new" };
            var changed = RingSettingsEdit.Apply(ring, new(values) { FromBrowser = true }, "n1", Now);
            Assert.Equal(url, OptionalSettings.Of(changed).Mail.TokenUrl);
        }
    }

    [Fact]
    public void A_client_secret_does_not_follow_a_change_of_the_kind_to_another_site()
    {
        var ring = Set(RingSettings.Empty, "signIn:x:kind=github signIn:x:clientId=id signIn:x:clientSecret=s3");
        var refusal = Assert.Throws<SettingsException>(() => Set(ring, "signIn:x:kind=discord"));
        Assert.Contains("has no secret", refusal.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void A_mail_server_from_the_browser_does_not_get_the_password_of_a_node()
    {
        SecretFile.Write(_folder.At("secret"), "own\n");
        var settings = Load(""" "mail": { "account": "node", "passwordFile": "secret" } """);
        var ring = Set(RingSettings.Empty, "mail:host=smtp.example mail:from=board@example.org");
        Assert.Equal("own", settings.With(ring).Mail.Password);
        var change = new SettingsChange(new Dictionary<string, string> { ["mail:host"] = "other.example" }) { FromBrowser = true };
        ring = ring.Merge(RingSettingsEdit.Apply(ring, change, "n1", Now));
        Assert.True(settings.With(ring).Mail is { Host: "other.example", Account: "", Password: "" });
    }

    [Fact]
    public void A_provider_of_an_earlier_release_keeps_its_links_until_it_gets_another_authority()
    {
        const string Issuer = "https://login.example/tenant-a";
        var stored = new Dictionary<string, string>
        {
            ["authority"] = "https://login.example/common",
            ["clientId"] = "id",
            ["clientSecret"] = "s3",
        };
        var ring = RingSettings.Empty.With("web:signIn:work", stored, "n1", Now);
        Assert.Equal(Issuer, LinksAfter("signIn:work:clientId=new signIn:work:authority=https://login.example/common/"));
        const string Move = "signIn:work:authority=https://login.example/tenant-b signIn:work:clientSecret=s4";
        Assert.NotEqual(Issuer, LinksAfter(Move));
        Assert.Equal(Issuer, LinksAfter($"{Move} signIn:work:separateLinks=false"));

        string LinksAfter(string words) => OptionalSettings.Of(Set(ring, words)).SignIn[0].LinksOf(Issuer);
    }

    [Fact]
    public void A_link_counts_only_while_its_provider_has_the_site_of_that_time()
    {
        const string Client = "signIn:x:clientId=id signIn:x:clientSecret=s3";
        var ring = Set(RingSettings.Empty, $"signIn:x:kind=github {Client}");
        ring = Set(ring, $"signIn:x:kind=discord {Client}", at: Now.AddDays(2));
        Assert.Equal((false, true), Kept());
        ring = ring.Merge(RingSettingsEdit.Apply(ring, new(null, ["signIn:x"]), "n1", Now.AddDays(4)));
        ring = Set(ring, $"signIn:x:kind=github {Client}", at: Now.AddDays(5));
        Assert.Equal((true, false), Kept());

        (bool AtGitHub, bool AtDiscord) Kept()
        {
            var provider = OptionalSettings.Of(ring).SignIn[0];
            return (provider.KeepsLinkFrom(Now.AddDays(1)), provider.KeepsLinkFrom(Now.AddDays(3)));
        }
    }

    [Fact]
    public void An_operators_code_ends_with_its_time_its_use_or_the_next_code()
    {
        var code = OperatorCode.New(Now);
        var ring = RingSettings.Empty.With(OperatorCode.Group, code.Values(), "n1", Now);
        Assert.True(OperatorCode.IsValid(ring, code.Code.Replace('-', ' '), Now.AddMinutes(29)));
        Assert.False(OperatorCode.IsValid(ring, code.Code, Now.AddMinutes(30)));
        Assert.False(OperatorCode.IsValid(ring, null, Now));
        var spent = ring.Merge(RingSettingsEdit.Apply(ring, new(null, [OperatorCode.Group]), "n2", Now));
        Assert.False(OperatorCode.IsValid(spent, code.Code, Now));
        Assert.False(OperatorCode.IsValid(ring.With(OperatorCode.Group, OperatorCode.New(Now).Values(), "n1", Now), code.Code, Now));
    }

    [Fact]
    public void Two_sides_of_a_partition_end_with_the_same_settings_and_mix_no_mail_servers()
    {
        var before = Set(RingSettings.Empty, $"{Mail} {Provider}");
        var left = Set(before, "mail:port=2525 trustedProxies=10.0.0.5", "n1", Now.AddMinutes(1));
        var right = Set(before, "mail:host=other.example mail:password=other", "n2", Now.AddMinutes(2));
        right = right.Merge(RingSettingsEdit.Apply(right, new(null, ["signIn:work"]), "n2", Now.AddYears(-1))); // its clock was set back
        Assert.Equal(left.Merge(right).Version(), right.Merge(left).Version());
        var merged = OptionalSettings.Of(left.Merge(right));
        Assert.True(merged is { Mail: { Host: "other.example", Port: 587 }, TrustedProxies: ["10.0.0.5"], SignIn: [] });
    }

    [Fact]
    public void The_values_of_a_node_win_and_are_named_and_lists_add_up()
    {
        SecretFile.Write(_folder.At("secret"), "own\n");
        var settings = Load(
            """
            "mail": { "port": 25, "host": "" }, "alertAfterSeconds": 5,
            "web": { "trustedProxies": ["10.0.0.1"],
                     "signIn": [{ "name": "work", "kind": "facebook", "clientId": "c", "clientSecretFile": "secret" }] }
            """
        );
        settings.Use(
            Set(RingSettings.Empty, $"{Mail} {Provider} {Provider.Replace("work", "home")} trustedProxies=10.0.0.2 alertAfterSeconds=9")
        );
        Assert.True(settings is { Mail: { Host: "smtp.example", Port: 25, Password: "hunter2" }, AlertAfterSeconds: 5, Ignored: [] });
        Assert.Equal([("work", "own"), ("home", "s3")], settings.Web.SignIn.Select(p => (p.Name, p.ClientSecret)));
        Assert.Equal(["10.0.0.1", "10.0.0.2"], settings.Web.TrustedProxies);
        Assert.Equal(["mail:port", "web:signIn:work", "alertAfterSeconds"], settings.Overrides);
    }

    [Fact]
    public void A_node_with_its_own_mail_server_does_not_get_the_account_of_the_rings()
    {
        var settings = Load(""" "mail": { "host": "own.example" } """);
        settings.Use(Set(RingSettings.Empty, $"{Mail} mail:port=2525"));
        Assert.True(settings.Mail is { Host: "own.example", Port: 587, From: "board@example.org", Account: "", Password: "" });
    }

    [Theory]
    [InlineData(""" "mail": { "host": "m.example", "from": "b@c.example", "port": "many" } """, "mail:port")]
    [InlineData(""" "mail": "m.example" """, "mail must be a group")]
    [InlineData(""" "mail": { "host": "m.example", "from": "b@c.example", "account": "a", "passwordFile": "missing" } """, "not found")]
    [InlineData(""" "mail": { "host": "m.example", "from": "b@c.example", "account": "a", "passwordFile": "node.json" } """, "chmod 600")]
    [InlineData(""" "web": { "signIn": { "name": "example" } } """, "web:signIn must be a list")]
    [InlineData(""" "web": { "signIn": [{ "name": "f", "kind": "facebook", "clientId": "c", "clientSecretFile": "x" }] } """, "not found")]
    [InlineData(""" "web": { "trustedProxies": ["haproxy"] } """, "web:trustedProxies has 'haproxy'")]
    [InlineData(""" "web": { "trustedProxies": "10.0.0.5" } """, "must be a list")]
    [InlineData(""" "alertAfterSeconds": "soon" """, "alertAfterSeconds must be")]
    [InlineData(""" "hooks": { "allowPrivate": "yes" } """, "hooks:allowPrivate")]
    public void A_wrong_optional_setting_is_left_out_and_named(string setting, string reason)
    {
        var settings = Load(setting);
        Assert.Contains(reason, Assert.Single(settings.Ignored).Reason, StringComparison.Ordinal);
        Assert.True(settings is { Mail.IsSetUp: false, Web: { SignIn: [], TrustedProxies: [] }, AlertAfterSeconds: 60 });
    }

    [Theory]
    [InlineData("\"10.0.0.5\"", "127.0.0.1")]
    [InlineData("[\"10.0.0.5\"]", "127.0.0.1 10.0.0.5")]
    public void A_board_trusts_the_HAProxy_of_its_machine_whatever_the_list_says(string list, string trusted) =>
        Assert.Equal(
            trusted.Split(' '),
            Load($$""" "loadBalancer": { "perNode": true }, "web": { "trustedProxies": {{list}} } """).Web.TrustedProxies
        );

    [Fact]
    public void A_change_counts_as_the_request_of_its_operator_in_the_audit_log()
    {
        ClusterKeys.Create(_folder.At("cluster.key"));
        using var keys = new ClusterKeyFile(_folder.At("cluster.key"));
        var audit = new FakeAudit();
        var keeper = new RingSettingsKeeper(Load(""" "zone": "a" """), keys, audit);

        keeper.Set(RingSettings.Backup, [new("elsewhere", "true")], "requested by alice@host");
        Assert.Equal("alice@host", new AuditEntry(Now, "n1", "set backup", audit.Evidence, audit.Outcome).Operator);

        keeper.Merge(Set(RingSettings.Empty, Mail, "n2"));
        Assert.Equal("it was changed on n2", audit.Evidence);
    }

    [Fact]
    public void The_file_is_encrypted_follows_the_key_and_is_not_replaced_while_it_cannot_be_read()
    {
        var settings = Load(""" "zone": "a" """);
        ClusterKeys.Create(_folder.At("cluster.key"));
        using var keys = new ClusterKeyFile(_folder.At("cluster.key"));
        var (keeper, file) = (new RingSettingsKeeper(settings, keys, new FakeAudit()), new RingSettingsFile(settings));
        keeper.Merge(Set(RingSettings.Empty, Mail));
        Assert.Equal(-1, Convert.FromBase64String(File.ReadAllText(file.Path)).AsSpan().IndexOf("hunter2"u8));

        var old = keys.Current;
        keys.Change(_ => new([ClusterKey.New(Now)]));
        keeper.Save();
        Assert.Null(file.TryRead(old));
        Assert.Contains("another cluster key", new RingSettingsKeeper(settings, old, new FakeAudit()).Fault, StringComparison.Ordinal);
        Assert.Equal("hunter2", OptionalSettings.Of(new RingSettingsKeeper(settings, keys, new FakeAudit()).Current).Mail.Password);
    }

    [Theory]
    [InlineData("p=a\\ss 'ü'\n", "utf-8")]
    [InlineData("\uFEFFp=a\\ss 'ü'\r\n", "utf-8")]
    [InlineData("\uFEFFp=a\\ss 'ü'\r\n\r\n", "utf-16")]
    public void A_secret_is_read_from_a_file_as_editors_save_it(string text, string encoding)
    {
        File.WriteAllBytes(_folder.At("secret"), System.Text.Encoding.GetEncoding(encoding).GetBytes(text));
        Assert.Equal("p=a\\ss 'ü'", TypedSettings.Read([$"mail.passwordFile={_folder.At("secret")}"])["mail:password"]);
    }

    [Fact]
    public void A_secret_is_not_taken_from_the_command_line() =>
        Assert.Contains("passwordFile=FILE", Assert.Throws<UsageException>(() => TypedSettings.Read(["mail:password=x"])).Message);

    [Fact]
    public void The_address_of_the_watcher_is_a_secret_that_a_copy_does_not_use()
    {
        const string Url = "http://10.0.0.9:3001/api/push/secret?status=up&msg=OK&ping=";
        var refusal = Assert.Throws<UsageException>(() => TypedSettings.Read([$"alertPingUrl={Url}"])).Message;
        Assert.Contains("Write only alertPingUrl,", refusal, StringComparison.Ordinal);
        File.WriteAllText(_folder.At("url"), Url + "\n");
        Assert.Equal(Url, TypedSettings.Read([$"alertPingUrlFile={_folder.At("url")}"])["alertPingUrl"]);
        var ring = Set(RingSettings.Empty, $"alertPingUrl={Url}");
        Assert.Equal(Url, OptionalSettings.Of(ring).AlertPingUrl?.AbsoluteUri);
        Assert.Null(OptionalSettings.Of(Set(ring, "silent=true")).AlertPingUrl);
    }

    [Fact]
    public void The_browser_cannot_set_the_address_of_the_watcher()
    {
        var change = new SettingsChange(new Dictionary<string, string> { ["alertPingUrl"] = "https://hc.example/" }) { FromBrowser = true };
        var refusal = Assert.Throws<SettingsException>(() => RingSettingsEdit.Apply(RingSettings.Empty, change, "n1", default));
        Assert.Contains("The browser cannot change alertPingUrl", refusal.Message, StringComparison.Ordinal);
    }

    internal static RingSettings Set(RingSettings ring, string words, string node = "n1", DateTimeOffset? at = null)
    {
        var values = words.Split(' ').Select(word => word.Split('=', 2)).ToDictionary(pair => pair[0], pair => pair[1]);
        return ring.Merge(RingSettingsEdit.Apply(ring, new(values), node, at ?? Now));
    }

    private NodeSettings Load(string settings)
    {
        File.WriteAllText(_folder.At("node.json"), $$"""{ "name": "n1", {{settings}} }""");
        File.SetUnixFileMode(_folder.At("node.json"), (UnixFileMode)0b110_100_100);
        return NodeSettings.Load(_folder.At("node.json"));
    }
}
