using Connect.Node.Ring;
using Connect.Node.Security;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Daemon;

/// <summary>Applies an operator's change to the settings, and checks what can be checked without a network. Pure.</summary>
public static class RingSettingsEdit
{
    /// <summary>Characters in a value. The networks of the largest CDNs need about 20,000.</summary>
    private const int MaxValue = 64_000;

    /// <summary>Characters in all values. Members exchange them in one request.</summary>
    private const int MaxAll = 256_000;

    internal const string SeparateLinks = "separateLinks";

    private static readonly string[] Switches = [RingSettings.Silent, RingSettings.SecondSource];

    /// <returns>The groups that the change names, with all their values.</returns>
    /// <exception cref="SettingsException">The change or its result is not valid.</exception>
    public static RingSettings Apply(RingSettings ring, SettingsChange change, string node, DateTimeOffset now)
    {
        var groups = new Dictionary<string, Dictionary<string, string>>();
        Dictionary<string, string> GroupOf(RingSettingName name) =>
            groups.GetValueOrDefault(name.Group) ?? (groups[name.Group] = new(ring.ValuesOf(name.Group)));
        foreach (var name in (change.Unset ?? []).Select(NameToUnset))
        {
            if (name.Key is null ? ring.ValuesOf(name.Group).IsEmpty : !ring.ValuesOf(name.Group).ContainsKey(name.Key))
                throw new SettingsException($"The ring has no {name}, so nothing was changed. Values in node.json are not removed here.");
            if (name.Key is null)
                GroupOf(name).Clear();
            else
                GroupOf(name).Remove(name.Key);
        }
        var set = (change.Set ?? new Dictionary<string, string>()).Select(v => (Name: RingSettingName.Parse(v.Key), v.Value)).ToList();
        foreach (var (name, value) in set)
        {
            var key = name.Key ?? throw NeedsKey(name);
            if (change.FromBrowser && string.IsNullOrEmpty(value))
                GroupOf(name).Remove(key);
            else
                GroupOf(name)[key] = Clean(name, value);
        }
        // The nodes call this address also in a private network.
        if (change.FromBrowser && groups.ContainsKey(RingSettings.AlertPingUrl))
            throw new SettingsException($"The browser cannot change {RingSettings.AlertPingUrl}. Use connect settings set.");
        if (groups.ContainsKey(RingSettings.Silent) && Succession.In(ring) is { IsReplaced: true } takeover)
            throw new SettingsException(
                $"Nothing was changed: this board is silent because the ring {takeover.GoesOn} has replaced it. "
                    + $"To go on with this board and silence the other one, use: connect keep-board {takeover.Own}"
            );
        if (change.FromBrowser)
            foreach (var (group, values) in groups)
                RequireKnownProvider(group, values.GetValueOrDefault("tokenUrl"), ring.ValuesOf(group).GetValueOrDefault("tokenUrl"));
        // Port 465 begins with TLS, and the others without.
        if (groups.TryGetValue(RingSettings.Mail, out var mail) && !set.Exists(v => v.Name.Key == "tls"))
            FitToPort(mail, ring.ValuesOf(RingSettings.Mail).GetValueOrDefault("port"));
        if (groups.TryGetValue(RingSettings.Inbox, out var inbox))
        {
            var given = set.Where(v => v.Name.Group == RingSettings.Inbox).Select(v => v.Name.Key);
            InboxEdit.Complete(inbox, ring.ValuesOf(RingSettings.Inbox), given, now);
        }
        var changed = RingSettings.Empty;
        void Add(string group, IEnumerable<KeyValuePair<string, string>> values) =>
            changed = new(changed.Groups.Add(group, ring.With(group, values, node, now).Groups[group]));
        foreach (var (group, values) in groups)
        {
            var given = set.Where(v => v.Name.Group == group && !string.IsNullOrEmpty(v.Value)).Select(v => v.Name.Key!).ToHashSet();
            if (group == RingSettings.Files)
                BucketPreset.Expand(values, given);
            DropOldSecret(group, values, ring.ValuesOf(group), given.Contains(group == RingSettings.Mail ? "password" : "clientSecret"));
            if (group == RingSettings.Mail)
                KeepOneSignIn(values, ring.ValuesOf(group), given);
            var before = ServerOf(group, ring.ValuesOf(group));
            var hasMoved = ServerOf(group, values) != before;
            var isBucket = group is RingSettings.Files or RingSettings.Backup;
            if (hasMoved && isBucket && !set.Exists(v => v.Name == new RingSettingName(group, "secretKey")))
                values.Remove("secretKey");
            if (hasMoved && values.Count > 0 && !isBucket)
                MarkNewServer(group, values, change.FromBrowser, set.Exists(v => v.Name == new RingSettingName(group, SeparateLinks)));
            if (hasMoved && before is { Length: > 0 } && RingSettingName.ProviderOf(group) is { } provider)
                Add(FormerSites.GroupOf(provider), FormerSites.After(ring, provider, before, now));
            Add(group, values);
        }
        var faults = Faults(changed).ToList();
        if (ring.Merge(changed).Groups.Values.Sum(group => group.Values.Values.Sum(value => value.Length)) > MaxAll)
            faults.Add($"All settings together can have at most {MaxAll:N0} characters");
        return faults.Count == 0 ? changed : throw new SettingsException($"Nothing was changed. {string.Join(". ", faults)}.");
    }

    private static RingSettingName NameToUnset(string text) =>
        text is RingCertificate.Group or OperatorCode.Group ? new(text, null) : RingSettingName.Parse(text);

    /// <summary>Who gets the secret of a group; null or empty if nobody does.</summary>
    internal static string? ServerOf(string group, IReadOnlyDictionary<string, string> values) =>
        group switch
        {
            RingSettings.Mail => values.GetValueOrDefault("host"),
            RingSettings.Files or RingSettings.Backup => values.GetValueOrDefault("endpoint")?.TrimEnd('/'),
            _ => SignInSettings.SiteOf(values.GetValueOrDefault("kind"), values.GetValueOrDefault("authority")),
        };

    /// <summary>A new server gets nothing that was meant for another one: no linked accounts, and no password of a node.</summary>
    /// <param name="namesLinks">The operator has decided about the links.</param>
    private static void MarkNewServer(string group, Dictionary<string, string> values, bool fromBrowser, bool namesLinks)
    {
        if (group == RingSettings.Mail && fromBrowser)
            values[RingSettings.HostFromBrowser] = "true";
        else if (group == RingSettings.Mail)
            values.Remove(RingSettings.HostFromBrowser);
        else if (!namesLinks)
            values[SeparateLinks] = "true";
    }

    private static SettingsException NeedsKey(RingSettingName name) =>
        new($"{name} is a group. Set its values: {string.Join(", ", RingSettingName.In(name.Group))}.");

    private static string Clean(RingSettingName name, string? value)
    {
        var isList = name.Group is RingSettings.TrustedProxies or RingSettings.AlertAddresses || name.Key == "scopes";
        var clean = isList ? string.Join(',', RingSettings.Items(value)) : (value ?? "").Trim();
        if (clean.Length == 0)
            throw new SettingsException($"{name} is empty. If it comes from a variable, check that this is set. To remove it, use unset.");
        if (clean.Length > MaxValue || clean.Any(char.IsControl))
            throw new SettingsException($"{name} must be one line of at most {MaxValue:N0} characters.");
        return (name, clean.ToLowerInvariant()) switch
        {
            ({ Key: "kind" }, var kind) => kind,
            ({ Group: RingSettings.SecondSource }, "true" or "on" or "yes") => "true",
            ({ Group: RingSettings.SecondSource }, "false" or "off" or "no") => "false",
            _ => clean,
        };
    }

    /// <summary>Drops a secret that belongs to another server, or to no account.</summary>
    private static void DropOldSecret(
        string group,
        Dictionary<string, string> values,
        IReadOnlyDictionary<string, string> old,
        bool hasSecret
    )
    {
        var secret = group == RingSettings.Mail ? "password" : "clientSecret";
        if (!hasSecret && ServerOf(group, values) != ServerOf(group, old))
            values.Remove(secret);
        if (group == RingSettings.Mail && !values.ContainsKey("account") && !hasSecret)
            values.Remove(secret);
    }

    private static void RequireKnownProvider(string group, string? tokenUrl, string? old)
    {
        if (tokenUrl is not null && tokenUrl != old && !MailOAuth.IsKnownProvider(tokenUrl))
            throw new SettingsException($"The browser can set {group}:tokenUrl only for Microsoft and Google. Use connect settings set.");
    }

    /// <summary>A new password replaces OAuth, and OAuth the password. Its secrets do not follow another receiver.</summary>
    /// <param name="given">The keys that the change sets.</param>
    private static void KeepOneSignIn(Dictionary<string, string> values, IReadOnlyDictionary<string, string> old, HashSet<string> given)
    {
        if (given.Contains("password") && !given.Contains("tokenUrl"))
            foreach (var key in MailOAuth.Keys.Except(given))
                values.Remove(key);
        if (values.ContainsKey("tokenUrl"))
            values.Remove("password");
        if (MailOAuth.Receivers.Any(key => values.GetValueOrDefault(key) != old.GetValueOrDefault(key)))
            foreach (var key in MailOAuth.Secrets.Except(given))
                values.Remove(key);
    }

    private static void FitToPort(Dictionary<string, string> mail, string? oldPort)
    {
        const string WithTls = "465";
        var port = mail.GetValueOrDefault("port");
        if (port == WithTls && oldPort != WithTls)
            mail["tls"] = "tls";
        else if (port != WithTls && oldPort == WithTls)
            mail.Remove("tls");
    }

    private static IEnumerable<string> Faults(RingSettings changed)
    {
        var (parts, mail) = (OptionalSettings.Of(changed), changed.ValuesOf(RingSettings.Mail));
        foreach (var fault in parts.Faults.Select(fault => fault.Reason).Concat(AcmeSettings.In(changed)?.Faults() ?? []))
            yield return fault;
        foreach (var fault in BackupSettings.In(changed).Faults())
            yield return fault;
        foreach (var group in Switches.Where(group => changed.ValuesOf(group).Values.Any(value => !bool.TryParse(value, out _))))
            yield return $"{group} must be {(group == RingSettings.SecondSource ? "on or off" : "true or false")}";
        if (!mail.IsEmpty && !mail.ContainsKey("host"))
            yield return "mail:host is missing. To send no email, unset mail";
        if (mail.ContainsKey("password") && !mail.ContainsKey("account"))
            yield return "mail:password needs mail:account";
        foreach (var everybody in parts.TrustedProxies.Where(proxy => NodeSettings.NetworkOf(proxy) is { PrefixLength: 0 }))
            yield return $"{RingSettings.TrustedProxies} has {everybody}, with which any visitor could claim any address";
        // .NET reads 10.5 as 10.0.0.5.
        foreach (var proxy in parts.TrustedProxies.Where(proxy => !proxy.Contains(':') && proxy.Count(c => c == '.') != 3))
            yield return $"{RingSettings.TrustedProxies} has '{proxy}', which is not an address with four numbers";
    }
}
