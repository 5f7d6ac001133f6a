using System.Net.Mail;
using Microsoft.Extensions.Configuration;

namespace Connect.Node.Settings;

/// <summary>The settings without which a board still runs. They come from the node and from the ring, and those of the node win, except
/// for <see cref="SecondSource"/>. A part with a wrong value is left out, and <see cref="Faults"/> says why.</summary>
public sealed class OptionalSettings
{
    /// <summary>Longer than a failover or a restart.</summary>
    public const int DefaultAlertAfterSeconds = 60;

    /// <summary>The <see cref="IgnoredSetting.What"/> of the mail server.</summary>
    public const string MailPart = "email";

    private const string HooksPath = "hooks";

    private static readonly string[] Paths =
    [
        RingSettings.Mail,
        RingSettings.SignIn,
        RingSettings.TrustedProxies,
        RingSettings.AlertAfterSeconds,
        RingSettings.AlertAddresses,
        RingSettings.Files,
        HooksPath,
    ];

    /// <summary>What belongs to one mail server, and is not used for another.</summary>
    private static readonly string[] OfMailServer = ["port", "tls", "account", "password", .. MailOAuth.Keys];

    private static readonly string[] OfMailAccount = ["account", "password", "passwordFile", .. MailOAuth.Keys];

    private readonly OwnSettings _own;
    private readonly RingSettings _ring;
    private readonly List<IgnoredSetting> _faults = [];
    private readonly List<string> _overrides = [];
    private readonly List<string> _secretFiles = [];
    private bool _readsSecret;

    /// <summary>Reads and checks all parts, with the files of their secrets.</summary>
    internal OptionalSettings(OwnSettings own, RingSettings ring)
    {
        (_own, _ring) = (own, ring);
        var second = ring.ValuesOf(RingSettings.SecondSource).GetValueOrDefault(RingSettings.OnlyValue);
        SecondSource = bool.TryParse(second, out var isOn) ? isOn : null;
        Takeover = Succession.In(ring);
        IsSilent = ring.SaysSilent() || Takeover is { IsReplaced: true } || Installation.IsRestoring;
        SendsAlerts = !IsSilent || Takeover is { IsReplaced: true };
        AlertMail = Part(MailPart, ReadMail) is { } mail && SendsAlerts ? mail : new();
        Mail = IsSilent ? new() : AlertMail;
        Inbox = Part("replies by email", ReadInbox) is { } inbox && !IsSilent ? inbox : new();
        SignIn = [.. ReadProviders()];
        var faults = _faults.Count;
        TrustedProxies = ReadList(RingSettings.TrustedProxies, ProxyFault);
        HasWrongProxies = _faults.Count > faults;
        AlertAddresses = ReadList(RingSettings.AlertAddresses, AddressFault);
        AlertAfterSeconds = Part("its own delay for alerts", ReadAlertDelay)?.Seconds ?? DefaultAlertAfterSeconds;
        AlertPingUrl = Part("calls to a watcher", ReadPing) is { } ping && !IsSilent ? ping.Url : null;
        Hooks = Part("its own settings for webhooks", ReadHooks) ?? new();
        Files = Part("the bucket for files", ReadFiles) ?? new();
    }

    /// <summary>The board sends no webhooks, push messages or emails, and reads no mailbox, because it is a copy or was
    /// replaced.</summary>
    public bool IsSilent { get; }

    /// <summary>A replaced board sends alerts although it is silent, because its owner may not know that it runs.</summary>
    public bool SendsAlerts { get; }

    /// <summary>The mail server for alerts. It is <see cref="Mail"/> unless the board was replaced.</summary>
    public MailSettings AlertMail { get; }

    /// <summary>The ring's value of <see cref="DatabaseSettings.SecondSource"/>; null if it has none.</summary>
    public bool? SecondSource { get; }

    /// <summary>Null if the ring knows of no takeover.</summary>
    public Succession? Takeover { get; }

    public MailSettings Mail { get; }

    public InboxSettings Inbox { get; }

    public SignInSettings[] SignIn { get; }

    public string[] TrustedProxies { get; }

    /// <summary>Some trusted proxies, or all of the node's own, are left out.</summary>
    public bool HasWrongProxies { get; }

    public string[] AlertAddresses { get; }

    public int AlertAfterSeconds { get; }

    /// <summary>The address that a healthy ring calls; null if there is none, or the board is a copy. It is a secret.</summary>
    public Uri? AlertPingUrl { get; }

    public HookSettings Hooks { get; }

    public FileSettings Files { get; }

    /// <summary>What is left out, and why.</summary>
    public IReadOnlyList<IgnoredSetting> Faults => _faults;

    /// <summary>The node's own settings that are used instead of the ring's.</summary>
    public IReadOnlyList<string> Overrides => _overrides;

    /// <summary>The full paths of the files with secrets that the node's settings name, also of parts that are left out.</summary>
    public IReadOnlyList<string> SecretFiles => _secretFiles;

    /// <summary>What a node without settings of its own gets.</summary>
    public static OptionalSettings Of(RingSettings ring) => new(OwnSettings.None, ring);

    /// <summary>Whether a name like <c>mail:host</c> belongs to these settings.</summary>
    internal static bool Contains(string name) => Paths.Any(path => $"{name}:".StartsWith($"{path}:", StringComparison.OrdinalIgnoreCase));

    /// <summary>Whether a text is an email address without a name.</summary>
    public static bool IsAddress(string text) =>
        MailAddress.TryCreate(text, out var address) && address.Address == text && text.All(c => c is > ' ' and <= '~');

    private static string? AddressFault(string text) => IsAddress(text) ? null : "is not an email address";

    private static string? ProxyFault(string text) =>
        NodeSettings.NetworkOf(text) is null ? "is not an address like 10.0.0.5 or a network like 10.0.0.0/24" : null;

    private T? Part<T>(string what, Func<T> read)
        where T : class
    {
        _readsSecret = false;
        try
        {
            return read();
        }
        catch (Exception e) when (e is SettingsException or InvalidOperationException or IOException or UnauthorizedAccessException)
        {
            var reason = (e is InvalidOperationException ? NodeSettings.Reason(e) : e.Message).TrimEnd('.');
            _faults.Add(new(what, reason) { IsAboutSecretFile = _readsSecret });
            return null;
        }
    }

    private MailSettings ReadMail()
    {
        var (own, shared) = (_own.ValuesOf(RingSettings.Mail, typeof(MailSettings)), _ring.ValuesOf(RingSettings.Mail));
        if (shared.ContainsKey(RingSettings.HostFromBrowser) && !own.ContainsKey("host"))
            Array.ForEach(OfMailAccount, key => own.Remove(key));
        if (shared.Count > 0)
            _overrides.AddRange(own.Keys.Select(key => $"{RingSettings.Mail}:{key}"));
        if (own.TryGetValue("host", out var host) && !host.Equals(shared.GetValueOrDefault("host"), StringComparison.OrdinalIgnoreCase))
            shared = shared.RemoveRange(OfMailServer);
        if (own.ContainsKey("passwordFile"))
            shared = shared.Remove("password");
        // The secrets of OAuth go only to the token URL that they were set with.
        if (own.ContainsKey("tokenUrl"))
            shared = shared.RemoveRange(MailOAuth.Keys);
        else
            foreach (var key in MailOAuth.Keys)
                own.Remove(key);
        var mail = Bind<MailSettings>(RingSettings.Mail, shared, own);
        var file = Note(mail.PasswordFile);
        if (_own.FileHas("mail:password"))
            throw new SettingsException(
                "mail:password must not be in this file. Put it into a file and name the file in mail:passwordFile, "
                    + "or set the environment variable CONNECT__Mail__Password"
            );
        if (MailOAuth.Secrets.FirstOrDefault(key => _own.FileHas($"mail:{key}")) is { } secret)
            throw new SettingsException($"mail:{secret} must not be in this file. Use connect settings, or an environment variable");
        Require(mail.Faults());
        if (mail is { IsSetUp: true, Account.Length: > 0, Password: "", TokenUrl: "" })
            mail.Password = ReadSecret(file);
        return mail;
    }

    private IEnumerable<SignInSettings> ReadProviders()
    {
        var names = new HashSet<string?>();
        foreach (var path in Part("its own sign-in providers", () => _own.ItemsOf(RingSettings.SignIn)) ?? [])
        {
            var name = _own.Text($"{path}:name");
            var isFirst = names.Add(name);
            if (Part($"the sign-in provider {name}".TrimEnd(), () => ReadOwnProvider(path, isFirst)) is { } provider)
                yield return provider;
        }
        foreach (var group in _ring.Names())
        {
            if (RingSettingName.ProviderOf(group) is not { } name)
                continue;
            if (names.Contains(name))
                _overrides.Add(group);
            else if (Part($"the sign-in provider {name}", () => ReadSharedProvider(group, name)) is { } provider)
                yield return provider;
        }
    }

    private SignInSettings ReadOwnProvider(string path, bool isFirst)
    {
        var provider = Bind<SignInSettings>(path, _own.ValuesOf(path, typeof(SignInSettings)));
        var file = Note(provider.ClientSecretFile);
        if (!isFirst)
            throw new SettingsException($"{path}:name is used twice");
        if (_own.FileHas($"{path}:clientSecret"))
            throw new SettingsException(
                $"{path} contains a clientSecret. Put it into a file and name the file in clientSecretFile, "
                    + $"or set the environment variable CONNECT__Web__SignIn__{path.Split(':')[^1]}__ClientSecret"
            );
        Require(provider.Faults(path));
        if (provider.ClientSecret.Length == 0)
            provider.ClientSecret = ReadSecret(file);
        return provider;
    }

    private SignInSettings ReadSharedProvider(string group, string name)
    {
        var values = _ring.ValuesOf(group);
        var provider = Bind<SignInSettings>(group, values.Remove("scopes"));
        (provider.Name, provider.Scopes) = (name, RingSettings.Items(values.GetValueOrDefault("scopes")));
        // Only providers of earlier releases lack the value.
        provider.SeparateLinks ??= false;
        provider.Former = FormerSites.Of(_ring, name);
        Require(provider.Faults(group));
        return provider;
    }

    /// <summary>The node's items and the ring's add up.</summary>
    private string[] ReadList(string path, Func<string, string?> faultOf)
    {
        var own = Part($"its own {path}", () => _own.ValuesOf(path, typeof(string[])).Values.ToArray()) ?? [];
        var all = own.Concat(RingSettings.Items(_ring.ValuesOf(path).GetValueOrDefault(RingSettings.OnlyValue))).ToList();
        foreach (var wrong in all.Where(item => faultOf(item) is not null))
            _faults.Add(new($"an entry of {path}", $"{path} has '{wrong}', which {faultOf(wrong)}"));
        return [.. all.Where(item => faultOf(item) is null)];
    }

    private InboxSettings ReadInbox()
    {
        var values = _ring.ValuesOf(RingSettings.Inbox);
        if (values.IsEmpty)
            return new();
        var inbox = Bind<InboxSettings>(RingSettings.Inbox, values);
        Require(inbox.Faults());
        return inbox;
    }

    private Delay ReadAlertDelay()
    {
        const string Path = RingSettings.AlertAfterSeconds;
        var own = _own.ValuesOf(Path, typeof(int)).GetValueOrDefault(RingSettings.OnlyValue);
        var shared = _ring.ValuesOf(Path).GetValueOrDefault(RingSettings.OnlyValue);
        if (own is not null && shared is not null)
            _overrides.Add(Path);
        if ((own ?? shared) is not { } text)
            return new(DefaultAlertAfterSeconds);
        return int.TryParse(text, out var seconds) && seconds is >= 0 and <= 3600
            ? new(seconds)
            : throw new SettingsException($"{Path} must be 0 to 3600");
    }

    private Ping ReadPing()
    {
        const string Path = RingSettings.AlertPingUrl;
        if (_ring.ValuesOf(Path).GetValueOrDefault(RingSettings.OnlyValue) is not { } text)
            return new(null);
        if (text.Any(char.IsWhiteSpace) || !Uri.TryCreate(text, UriKind.Absolute, out var url) || url.Scheme is not ("https" or "http"))
            throw new SettingsException($"{Path} must be one address that begins with https:// or http://");
        return url.UserInfo.Length == 0 ? new(url) : throw new SettingsException($"{Path} cannot have a user name or a password");
    }

    /// <summary>Only the choice of the store is mixed. So no key meets an endpoint that was set elsewhere.</summary>
    private FileSettings ReadFiles()
    {
        const string Store = "store";
        var (own, shared) = (_own.ValuesOf(RingSettings.Files, typeof(FileSettings)), _ring.ValuesOf(RingSettings.Files));
        if (shared.Count > 0)
            _overrides.AddRange(own.Keys.Select(key => $"{RingSettings.Files}:{key}"));
        if (own.Count > (own.ContainsKey(Store) ? 1 : 0))
            shared = shared.RemoveRange(shared.Keys.Where(key => key != Store));
        BucketPreset.Expand(own, own.Keys);
        var files = Bind<FileSettings>(RingSettings.Files, shared, own);
        var file = Note(files.SecretKeyFile);
        if (_own.FileHas("files:secretKey"))
            throw new SettingsException(
                "files:secretKey must not be in this file. Put it into a file and name the file in files:secretKeyFile, "
                    + "or set the environment variable CONNECT__Files__SecretKey"
            );
        Require(files.Faults());
        if (files is { IsSetUp: true, SecretKey: "" })
            files.SecretKey = ReadSecret(file);
        return files;
    }

    private HookSettings ReadHooks()
    {
        var hooks = Bind<HookSettings>(HooksPath, _own.ValuesOf(HooksPath, typeof(HookSettings)));
        Require(hooks.Faults());
        return hooks;
    }

    /// <summary>It is the last step of a part, so a fault from here on is one of the file.</summary>
    private string ReadSecret(string file)
    {
        _readsSecret = true;
        return SecretFile.Read(file).Trim();
    }

    /// <returns>The full path; empty if no file is named.</returns>
    private string Note(string secretFile)
    {
        if (secretFile.Length == 0)
            return "";
        _secretFiles.Add(Path.GetFullPath(secretFile, _own.Folder));
        return _secretFiles[^1];
    }

    /// <param name="path">For messages.</param>
    /// <param name="layers">Later ones win.</param>
    private static T Bind<T>(string path, params IEnumerable<KeyValuePair<string, string>>[] layers)
        where T : new()
    {
        var values = new ConfigurationBuilder();
        foreach (var layer in layers)
            values.AddInMemoryCollection(layer.Select(value => KeyValuePair.Create($"{path}:{value.Key}", (string?)value.Value)));
        var part = new T();
        values.Build().GetSection(path).Bind(part);
        return part;
    }

    private static void Require(IEnumerable<string> faults)
    {
        if (string.Join("; ", faults) is { Length: > 0 } all)
            throw new SettingsException(all);
    }

    private sealed record Delay(int Seconds);

    private sealed record Ping(Uri? Url);
}

/// <summary>A part of the <see cref="OptionalSettings"/> that is not used.</summary>
/// <param name="What">It ends the sentence "The node runs without", like <c>email</c>.</param>
/// <param name="Reason">What is wrong, without a full stop.</param>
public sealed record IgnoredSetting(string What, string Reason)
{
    /// <summary>The settings are right, but the file with their secret cannot be used.</summary>
    public bool IsAboutSecretFile { get; init; }
}
