using System.Text;
using Connect.Cli.Output;
using Connect.Node;
using Connect.Node.Settings;
using Spectre.Console;

namespace Connect.Cli.Verbs;

/// <summary>Reads the values of <c>settings set</c>. Secrets come from a file or a prompt, so that no process list has them.</summary>
internal static class TypedSettings
{
    private const string FileEnding = "File";

    /// <summary>In characters. More is another file.</summary>
    private const int MaxSecret = 16_000;

    /// <returns>The values by their full names.</returns>
    /// <exception cref="UsageException">A word is not <c>NAME=VALUE</c>, or the name is wrong or used twice.</exception>
    public static Dictionary<string, string> Read(IEnumerable<string> words)
    {
        var values = new Dictionary<string, string>();
        foreach (var word in words)
        {
            // No other value comes with this secret, so its name alone asks for it.
            if (word.Equals(RingSettings.AlertPingUrl, StringComparison.OrdinalIgnoreCase))
            {
                values[RingSettings.AlertPingUrl] = Ask(RingSettings.AlertPingUrl, "");
                continue;
            }
            if (word.Split('=', 2) is not [{ Length: > 0 } typed, var value])
                throw new UsageException($"'{word}' is not NAME=VALUE. Put no spaces around '=', and quotes around a value with spaces.");
            var isFile = typed.EndsWith(FileEnding, StringComparison.OrdinalIgnoreCase);
            var name = NameOf(isFile ? typed[..^FileEnding.Length] : typed);
            if (isFile && !name.IsSecret)
                throw new UsageException($"Only secrets are read from files. Use {name}=VALUE.");
            var instead = name.Group == RingSettings.AlertPingUrl ? $"Write only {name}" : $"Leave {name} out";
            if (!isFile && name.IsSecret)
                throw new UsageException(
                    $"Other users can see a command line. {instead}, and you are asked for it. {HowToGive($"{name}")}"
                );
            if (!values.TryAdd($"{name}", isFile ? SecretIn(value) : value))
                throw new UsageException($"{name} is named twice. Separate the items of a list by commas.");
        }
        return values;
    }

    /// <summary>Asks for the secrets that the change needs and lacks, if somebody is at the terminal.</summary>
    /// <param name="current">The values that the ring has.</param>
    public static Dictionary<string, string> WithSecrets(Dictionary<string, string> typed, IReadOnlyDictionary<string, string?> current)
    {
        var all = new Dictionary<string, string>(typed);
        foreach (var group in typed.Keys.Select(name => NameOf(name).Group).Distinct())
        {
            if (typed.ContainsKey($"{group}:tokenUrl") || current.ContainsKey($"{group}:tokenUrl"))
            {
                AddTokenSecrets(all, group, current);
                continue;
            }
            var (user, server) = group == RingSettings.Mail ? ("mail:account", "mail:host") : ($"{group}:clientId", $"{group}:authority");
            if (group is RingSettings.Files or RingSettings.Backup)
                (user, server) = ($"{group}:accessKey", $"{group}:endpoint");
            string[] deciding = [user, server, $"{group}:{BucketPreset.Key}"];
            if (group == RingSettings.Inbox)
                (user, deciding) = ("inbox:account", [.. InboxSettings.OfServer.Select(key => $"{group}:{key}")]);
            var isNew = deciding.Any(name => typed.TryGetValue(name, out var value) && value != current.GetValueOrDefault(name));
            var secret = RingSettingName.In(group).FirstOrDefault(name => name.IsSecret)?.ToString();
            if (secret is null || typed.ContainsKey(secret) || !isNew || !(typed.ContainsKey(user) || current.ContainsKey(user)))
                continue;
            all[secret] = Ask(secret, "");
        }
        const string Passphrase = "backup:passphrase";
        if (typed.ContainsKey("backup:target") && !typed.ContainsKey(Passphrase) && !current.ContainsKey(Passphrase))
            all[Passphrase] = Ask(Passphrase, "");
        return all;
    }

    private static void AddTokenSecrets(Dictionary<string, string> typed, string group, IReadOnlyDictionary<string, string?> current)
    {
        var isNew = MailOAuth
            .Receivers.Select(key => $"{group}:{key}")
            .Any(name => typed.TryGetValue(name, out var value) && value != current.GetValueOrDefault(name));
        if (!isNew || RingSettingName.In(group).Any(name => name.IsSecret && typed.ContainsKey($"{name}")))
            return;
        foreach (var secret in MailOAuth.Secrets.Select(key => $"{group}:{key}"))
            if (Ask(secret, " (empty for none)") is { Length: > 0 } answer)
                typed[secret] = answer;
    }

    private static string Ask(string secret, string hint)
    {
        if (Console.IsInputRedirected || Console.IsErrorRedirected)
            throw new UsageException($"{secret} is missing. {HowToGive(secret)}");
        var terminal = ProgressDisplay.ConsoleOn(Console.Error);
        return terminal.Prompt(new TextPrompt<string>(Markup.Escape($"{secret}{hint}:")).Secret(null).AllowEmpty());
    }

    private static string HowToGive(string secret) => $"In a script, add {secret}{FileEnding}=FILE, or - as FILE for standard input.";

    private static RingSettingName NameOf(string text)
    {
        try
        {
            return RingSettingName.Parse(text);
        }
        catch (SettingsException e)
        {
            throw new UsageException(e.Message);
        }
    }

    private static string SecretIn(string file)
    {
        if (file != "-" && !File.Exists(file))
            throw new UsageException($"The file '{file}' does not exist.");
        using var reader = new StreamReader(file == "-" ? Console.OpenStandardInput() : File.OpenRead(file), Encoding.UTF8);
        var buffer = new char[MaxSecret];
        var text = new string(buffer, 0, reader.ReadBlock(buffer)).Trim();
        return reader.Peek() < 0 && text.Length > 0 && !text.Any(c => char.IsControl(c) || c == '\uFFFD')
            ? text
            : throw new UsageException($"{(file == "-" ? "Standard input" : file)} must have only the secret, on one line, in UTF-8.");
    }
}
