using System.Globalization;
using System.Security.Cryptography;
using Connect.Node.Settings;

namespace Connect.RingDaemon.Daemon;

/// <summary>What follows from a change of the <see cref="InboxSettings"/>.</summary>
internal static class InboxEdit
{
    /// <summary>In hexadecimal digits: 256 bits.</summary>
    private const int KeyLength = 64;

    private const string Key = "key";

    /// <summary>Drops secrets that were meant for another server, and adds the values that operators do not set.</summary>
    /// <param name="given">The names of the values that the change sets.</param>
    public static void Complete(
        Dictionary<string, string> values,
        IReadOnlyDictionary<string, string> old,
        IEnumerable<string?> given,
        DateTimeOffset now
    )
    {
        if (values.Count == 0)
            return;
        if (InboxSettings.OfServer.Any(HasChanged))
            foreach (var secret in InboxSettings.Secrets.Where(name => !given.Contains(name)))
                values.Remove(secret);
        if (HasChanged("host") || HasChanged("account"))
            values["since"] = now.ToUnixTimeSeconds().ToString(CultureInfo.InvariantCulture);
        values.TryAdd(Key, RandomNumberGenerator.GetHexString(KeyLength));

        bool HasChanged(string name) => values.GetValueOrDefault(name) != old.GetValueOrDefault(name);
    }

    /// <summary>The same mailbox, which accepts no reply to an earlier email.</summary>
    public static Dictionary<string, string> WithNewKey(IReadOnlyDictionary<string, string> old, DateTimeOffset now)
    {
        var values = old.Where(value => value.Key != Key).ToDictionary();
        Complete(values, old, [], now);
        return values;
    }
}
