namespace Connect.Node.Ring;

/// <summary>The person who runs the command line or uses the console. The name is sent with each call and written to the audit log.
/// The daemon does not verify it.</summary>
public static class OperatorName
{
    /// <summary>The HTTP header with the name.</summary>
    public const string Header = "X-Connect-Operator";

    /// <summary>Longest name in characters. Longer ones are cut.</summary>
    private const int Longest = 80;

    /// <summary>Like <c>alice@host</c>. With sudo, it is the person who used sudo.</summary>
    public static string OfThisProcess { get; } =
        Cleaned($"{Environment.GetEnvironmentVariable("SUDO_USER") ?? Environment.UserName}@{Environment.MachineName}") ?? "unknown";

    /// <summary>Like <c>Alice.3f9a21c4@console</c>. Names of accounts are not unique, so the end of the id is added.</summary>
    public static string OfAccount(string name, Guid id)
    {
        var suffix = $"{id.ToString("N")[^8..]}@console";
        var clean = Cleaned(name.Replace(' ', '-').Replace('@', '-')) ?? "account";
        return $"{clean[..Math.Min(clean.Length, Longest - suffix.Length - 1)]}.{suffix}";
    }

    /// <summary>The name without characters that a header or a log must not contain; null if nothing remains.</summary>
    public static string? Cleaned(string? name)
    {
        var clean = string.Concat((name ?? "").Where(c => char.IsAsciiLetterOrDigit(c) || c is '@' or '.' or '-' or '_').Take(Longest));
        return clean.Length > 0 ? clean : null;
    }
}
