namespace Connect.Node.Settings;

/// <summary>Where the optional spam checkers are. Neither is asked until an administrator turns it on.</summary>
public sealed class CheckerSettings
{
    public string Akismet { get; set; } = "https://rest.akismet.com/1.1";

    public string StopForumSpam { get; set; } = "https://api.stopforumspam.org/api";

    /// <summary>The longest wait for an answer, in milliseconds. The author waits too, and a shorter time holds more posts.</summary>
    public int WaitMilliseconds { get; set; } = 2000;

    public IEnumerable<string> Faults()
    {
        foreach (var (name, text) in new[] { ("akismet", Akismet), ("stopForumSpam", StopForumSpam) })
            if (!Uri.TryCreate(text, UriKind.Absolute, out var url) || url is not { Scheme: "http" or "https", Query: "" })
                yield return $"posts:checkers:{name} must be an http or https URL without a query";
        if (WaitMilliseconds is < 100 or > 30_000)
            yield return "posts:checkers:waitMilliseconds must be 100 to 30000";
    }
}
