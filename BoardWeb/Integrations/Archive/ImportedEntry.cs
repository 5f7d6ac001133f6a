using System.Data.Common;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Rows;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.Node.Decisions;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>Of this board and an imported one, the stricter rule says who reads and who signs up. Otherwise the later decision would,
/// and could open the content of either.</summary>
internal static class ImportedEntry
{
    /// <summary>The decisions that are saved with these rows.</summary>
    public static List<(Guid Subject, string Property, string Value)> Decisions(
        DbConnection connection,
        DecisionReader reader,
        List<ImportedRow> rows
    )
    {
        var added = rows.FindAll(r => r.Table == CoreTables.Decision && r.IdIn("subject_id") == BoardSettings.Subject)
            .ConvertAll(DecisionOf);
        var imported = added.FindAll(d => d.Property is EntryKinds.MembersOnly or EntryKinds.SignUp);
        var hasChannels = rows.Exists(row => row.Table == CoreTables.Channel);
        if (imported.Count == 0 && !hasChannels)
            return [];
        var before = reader.Of(connection, BoardSettings.Subject);
        var after = new SubjectState(RowOrder.LatestFirst(before.All.Concat(added), d => d.Id).DistinctBy(d => d.Property));
        var strict = new Dictionary<string, string>();
        foreach (var theirs in RowOrder.LatestFirst(imported, d => d.Id).DistinctBy(d => d.Property))
        {
            // An export has the whole history. On a board without posts, its earlier decisions protect nothing.
            var own =
                before[theirs.Property] is { } present && (!present.IsImported || UnusedDefaults.HasPosts(connection)) ? present : theirs;
            var wanted = Restricts(theirs.Property, own.Value, theirs.Value) ? theirs : own;
            if (Restricts(wanted.Property, after[wanted.Property]!.Value, wanted.Value))
                strict[wanted.Property] = wanted.Value;
        }
        // Channels follow all decisions of an export, so its history has ended.
        if (hasChannels && after[EntryKinds.MembersOnly] is { IsImported: true } && BoardSettings.Of(after).AdmitsStrangers)
            strict.TryAdd(EntryKinds.SignUp, nameof(SignUpPolicy.Approval));
        return [.. strict.Select(each => (BoardSettings.Subject, each.Key, each.Value))];
    }

    private static bool Restricts(string property, string before, string value) =>
        DecisionKinds.EffectOf(property, before, value) == Effect.Restricts;

    private static Decision DecisionOf(ImportedRow row) =>
        new(row.Id, BoardSettings.Subject, (string)row["property"]!, (string)row["value"]!, row.IdIn("author_id"), "", "")
        {
            IsImported = true,
        };
}
