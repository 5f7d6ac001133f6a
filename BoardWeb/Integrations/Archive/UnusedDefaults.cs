using System.Data.Common;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Decisions;
using Connect.BoardWeb.Data.Settings;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum.Access;
using Connect.Node.Decisions;
using Connect.Node.Tables;
using Dapper;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>A new board has an account "administrator" and a channel "general", and so have most boards that are imported. While they are
/// unused, the two accounts become one, and the imported channel replaces the board's.</summary>
internal static class UnusedDefaults
{
    /// <summary>The decisions that merge the first administrators among these rows into this board's only account.</summary>
    public static List<(Guid Account, string Property, string Value)> Merges(DbConnection connection, List<ImportedRow> rows)
    {
        var decisions = rows.Where(r => r.Table == CoreTables.Decision).ToLookup(r => (string)r["property"]!);
        var founders = decisions[DecisionProperty.Role]
            .Where(r => r["reason"] is AccountProperty.CreatedTheRing && r.IdIn("subject_id") == r.IdIn("author_id"))
            .Select(r => r.IdIn("subject_id"))
            .Except(decisions[DecisionProperty.Name].Select(r => r.IdIn("subject_id")))
            .ToList();
        if (founders.Count == 0)
            return [];
        var own = connection.Query<byte[]>($"SELECT id FROM account WHERE node > {ImportedRow.Origin} LIMIT 2").Select(Ids.Of).ToList();
        return
            own is [var founder] && !connection.ExecuteScalar<bool>($"SELECT EXISTS (SELECT 1 FROM post WHERE node > {ImportedRow.Origin})")
            ? [.. founders.Where(id => id != founder).Select(id => (id, AccountProperty.Merged, DecisionProperty.IdText(founder)))]
            : [];
    }

    public static bool HasPosts(DbConnection connection) => connection.ExecuteScalar<bool>("SELECT EXISTS (SELECT 1 FROM post)");

    /// <summary>The decision that keeps the look of imported posts; none if this board has posts, or somebody has chosen.</summary>
    public static List<(Guid Subject, string Property, string Value)> SwitchOfFormulas(DbConnection connection, bool isOn) =>
        HasPosts(connection)
        || connection.ExecuteScalar<bool>(
            "SELECT EXISTS (SELECT 1 FROM decision WHERE subject_id = @board AND property = @property)",
            new { board = Ids.Bytes(BoardSettings.Subject), property = SettingKinds.Formulas }
        )
            ? []
            : [(BoardSettings.Subject, SettingKinds.Formulas, isOn ? DecisionProperty.Yes : SettingKinds.NoFormulas)];

    /// <summary>The channels of this board with the address of one of these rows, and without topics, subchannels or settings.</summary>
    public static List<Guid> ChannelsReplacedBy(DbConnection connection, List<ImportedRow> rows)
    {
        var found = connection.Query<byte[]>(
            $"""
            SELECT c.id FROM channel c WHERE c.slug IN @slugs AND c.node <> {ImportedRow.Origin}
              AND NOT EXISTS (SELECT 1 FROM topic t WHERE t.channel_id = c.id)
              AND NOT EXISTS (SELECT 1 FROM decision d WHERE d.subject_id = c.id)
              AND NOT EXISTS (SELECT 1 FROM decision d
                WHERE d.property IN ('{DecisionProperty.Channel}', '{DecisionProperty.ChannelAudience}')
                  AND d.value LIKE CONVERT(CONCAT('%', LOWER(HEX(c.id))) USING utf8mb4) COLLATE utf8mb4_bin)
            """,
            new { slugs = rows.Where(r => r.Table == CoreTables.Channel).Select(r => (string)r["slug"]!) }
        );
        return [.. found.Select(Ids.Of)];
    }

    public static IEnumerable<NewRow> Deletion(Func<Guid> next, Guid channel, Guid by) =>
        (ChannelRules.Open with { IsDeleted = true })
            .ChangesFrom(ChannelRules.Open)
            .Select(d => new NewDecision(next(), channel, d.Property, d.Value, by, DecisionProperty.ReplacedByImport));
}
