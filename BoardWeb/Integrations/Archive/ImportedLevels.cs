using System.Data.Common;
using System.Text.Json;
using System.Text.Json.Nodes;
using Connect.BoardWeb.Data;
using Connect.BoardWeb.Data.Writes;
using Connect.BoardWeb.Forum;
using Connect.BoardWeb.Reading.Notifications;
using Connect.Node.Tables;

namespace Connect.BoardWeb.Integrations.Archive;

/// <summary>Knows the id that stands for a tag in a notification level.</summary>
public interface ITagIds
{
    /// <summary>Null if no tag can have this name.</summary>
    Guid? IdOf(string name);
}

/// <summary>An import can say what the accounts that it brings follow and mute. A level gives no access. It causes no email or push
/// before its person has signed in.</summary>
public sealed class ImportedLevels(IEnumerable<ITagIds> tags) : IImportRule
{
    public string Type => "attention";

    public Table Table => CoreTables.Attention;

    /// <summary>An object can have the name of a <c>tag</c> in place of the id of a topic or channel.</summary>
    public JsonElement Completed(JsonElement item)
    {
        if (!item.TryGetProperty("tag", out var tag))
            return item;
        var name = tag.ValueKind == JsonValueKind.String ? tag.GetString()! : "";
        var completed = JsonObject.Create(item)!;
        completed["topic"] = tags.Select(ids => ids.IdOf(name)).FirstOrDefault()
            ?? throw new FormatException("'tag' is not a valid name for a tag.");
        return JsonSerializer.SerializeToElement(completed);
    }

    public IEnumerable<SkippedRow> Skip(DbConnection connection, IReadOnlyList<ImportedRow> rows)
    {
        var levels = rows.Where(r => r.Table == Table).ToList();
        var own = LocalAccounts.Among(connection, levels.Select(r => r.IdIn("account_id")));
        var conversations = StoredRows
            .OfTopics(connection, levels.Select(r => r.IdIn("topic_id")).Distinct())
            .Where(topic => topic.Place == Conversations.Channel)
            .Select(topic => topic.Id)
            .ToHashSet();
        foreach (var row in levels)
        {
            if (!NotificationLevel.All.Contains((string)row["level"]!))
                yield return new(row, $"'level' must be one of {string.Join(", ", NotificationLevel.All)}.");
            else if (own.Contains(row.IdIn("account_id")) || conversations.Contains(row.IdIn("topic_id")))
                yield return new(row, "An import can only set a level for an imported account, and not for a conversation.");
        }
    }
}
