namespace Connect.Importers.Dumps;

/// <summary>A forum program that the import has no reader for, and whose forums come in through a converter.</summary>
/// <param name="Tables">A dump is from this program if it has all of these with one prefix, and one of <paramref name="Marks"/>.</param>
/// <param name="Marks">Tables, or <c>table.column</c>, that tell it from programs with similar tables. Empty if none is needed.</param>
/// <param name="Way">Sentences that say how to convert it.</param>
internal sealed record OtherProgram(string Name, string[] Tables, string[] Marks, string Way)
{
    private const string Porter =
        "Convert it to Flarum with Nitro Porter (https://github.com/linc/nitro-porter), and import a dump of Flarum's tables. "
        + "Nitro Porter moves no permissions, so choose the readers of each channel afterwards.";

    private const string Untried = Porter + " This way has not been tested for this program.";

    private const string Smf = Porter + " In a small test with SMF 2, version 3.7.3 left out private messages and the roles of staff.";

    private const string FluxBb =
        Porter + " Version 3.7.3 fails with FluxBB: its FluxBb.php gives replies no DiscussionID. PunBB has not been tested.";

    private const string Phpbb =
        "Convert it with the converter in the installer of phpBB 3, and import a dump of the new tables. "
        + "Check the readers of each channel with --dry-run.";

    /// <summary>The first that fits counts: XenForo has the tables of vBulletin 4, and vBulletin 5 can keep them.</summary>
    public static readonly OtherProgram[] All =
    [
        new("SMF", ["members", "boards", "topics", "messages"], [], Smf),
        new("MyBB", ["users", "forums", "threads", "posts"], ["usergroups", "forumpermissions", "posts.pid", "users.uid"], Untried),
        new("vBulletin 5", ["user", "node", "text"], [], Untried),
        new("XenForo", ["user", "thread", "post"], ["node", "user_group", "user_profile", "user_authenticate"], Untried),
        new("vBulletin", ["user", "forum", "thread", "post"], [], Untried),
        new("Vanilla", ["user", "discussion", "comment"], [], Untried),
        new("FluxBB or PunBB", ["users", "forums", "topics", "posts"], ["forum_perms", "config.conf_name", "topics.subject"], FluxBb),
        new("phpBB 2", ["users", "forums", "topics", "posts"], ["posts_text"], Phpbb),
        new("Invision Community 3", ["members", "forums", "topics", "posts"], [], Untried),
        new("Invision Community 4", ["core_members", "forums_topics", "forums_posts"], [], Untried),
    ];

    /// <param name="has">Whether the dump has a table, or <c>table.column</c>, with one prefix.</param>
    /// <remarks>phpBB 3 has the same main tables as FluxBB and phpBB 2, and can have remains of them. Only it has this column.</remarks>
    public bool Fits(Func<string, bool> has) => Tables.All(has) && (Marks.Length == 0 || Marks.Any(has)) && !has("posts.post_text");
}
