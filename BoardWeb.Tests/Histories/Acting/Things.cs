using System.Text.Json.Nodes;
using Connect.BoardWeb.Tests.Histories.Acting.Rules;

namespace Connect.BoardWeb.Tests.Histories.Acting;

/// <summary>The rows that a hole of an attempt can stand for.</summary>
internal static class Things
{
    /// <summary>For each kind: its table, the column that names it, and which rows count.</summary>
    private static readonly Dictionary<string, (string Table, string Column, Func<BoardState, Row, bool> Fits)> Kinds = new()
    {
        ["person"] = ("account", "id", Any),
        ["member"] = ("account", "id", (s, row) => s.StandingOf(row["id"]) == "member"),
        ["applicant"] = ("account", "id", (s, row) => s.StandingOf(row["id"]) is "applicant" or "refused"),
        ["banned"] = ("account", "id", Has("banned")),
        ["silenced"] = ("account", "id", Has("read-only")),
        ["removed"] = ("account", "id", Has("all-removed")),
        ["merged"] = ("account", "id", Has("account-merged")),
        ["closed"] = ("account", "id", Has("erased")),
        ["unconfirmed"] = ("account", "id", Has("unconfirmed")),
        ["pictured"] = ("account", "id", Has("avatar")),
        ["channel"] = ("channel", "slug", (s, row) => s.Rows.Decided(row["id"], "kind") is "" or "ideas" or "support"),
        ["deletedChannel"] = ("channel", "slug", Has("deleted")),
        ["gallery"] = ("channel", "slug", Has("kind", "gallery")),
        ["rides"] = ("channel", "slug", Has("kind", "rides")),
        ["topic"] = ("topic", "id", Any),
        ["hidden"] = ("topic", "id", Has("hidden")),
        ["duplicate"] = ("topic", "id", Has("duplicate-of")),
        ["savedReply"] = ("saved_reply", "id", Has("saved-reply")),
        ["idea"] = ("topic", "id", (s, row) => s.Rows.Decided(s.ChannelOf(row["id"]), "kind") == "ideas"),
        ["conversation"] = ("topic", "id", (s, row) => s.IsConversation(row["id"])),
        ["canvas"] = ("topic", "id", (s, row) => s.Rows.Decided(row["id"], "drawing").Contains("canvas", StringComparison.Ordinal)),
        ["whiteboard"] = ("topic", "id", (s, row) => s.Rows.Decided(row["id"], "drawing").Contains("white", StringComparison.Ordinal)),
        ["left"] = ("participant", "topic_id", (s, row) => !s.AsMember(row["account_id"]).Keys.Contains(row["topic_id"])),
        ["post"] = ("post", "id", (s, row) => s.Rows.Deletion(row) is null),
        ["deleted"] = ("post", "id", (s, row) => s.Rows.Deletion(row)?["body"] == ""),
        ["moved"] = ("post", "id", (s, row) => s.Rows.Deletion(row)?["body"] is [_, ..]),
        ["edited"] = ("post", "id", (s, row) => s.TextOf(row) != row["body"]),
        ["shared"] = ("post", "id", Has("post-shared")),
        ["held"] = ("post", "id", (s, row) => s.Rows.Decisions(row["id"], "waits").Any() || s.Has(row["topic_id"], "waits")),
        ["report"] = ("report", "id", Has("handled", "")),
        ["reaction"] = ("reaction", "post_id", Any),
        ["bookmark"] = ("bookmark", "post_id", Any),
        ["answer"] = ("accepted_answer", "post_id", Any),
        ["poll"] = ("poll", "post_id", (_, row) => row["question"] != ""),
        ["event"] = ("topic_event", "post_id", Any),
        ["tag"] = ("topic_tag", "name", Any),
        ["file"] = ("file", "id", Has("hidden", "")),
        ["deletedFile"] = ("file", "id", Has("hidden")),
        ["decision"] = ("decision", "id", Sets("hidden locked pinned channel post waits handled banned all-removed")),
        ["tagChange"] = ("decision", "id", Sets("tag-renamed tag-removed")),
        ["warning"] = ("decision", "id", Sets("warned")),
        ["group"] = ("decision", "subject_id", Sets("group")),
        ["link"] = ("decision", "property", (_, row) => row["property"].StartsWith("board-link-", StringComparison.Ordinal)),
        ["membership"] = ("group_member", "group_id", (s, row) => s.IsInGroup(row["account_id"], row["group_id"])),
        ["invitation"] = ("invitation", "id", Any),
        ["token"] = ("api_token", "id", Any),
        ["session"] = ("begun_session", "began_at", Any),
        ["login"] = ("external_login", "id", Any),
        ["passkey"] = ("passkey", "id", Any),
        ["device"] = ("push_device", "device_id", Any),
        ["address"] = ("mail_address", "address", (_, row) => row["address"] != ""),
        ["request"] = ("address_request", "address", (_, row) => row["address"] != ""),
        ["pause"] = ("mail_pause", "id", Any),
        ["heldGrant"] = ("held_grant", "act_id", Any),
        ["hook"] = ("hook", "hook_id", Any),
        ["announcement"] = ("announcement", "announcement_id", Any),
        ["picture"] = ("document", "doc_key", In("gallery:")),
        ["ride"] = ("document", "doc_key", (s, row) => In("rides:")(s, row) && row["body"].Contains("\"from\"", StringComparison.Ordinal)),
        ["collection"] = ("document", "doc_key", In("board:collections")),
        ["collectionToken"] = ("document", "doc_key", In("tokens:")),
        ["conflict"] = ("document", "id", (_, row) => row["doc_key"] == "disputed"),
    };

    public static bool IsKind(string kind) => Kinds.ContainsKey(kind);

    /// <summary>Oldest first. The first administrator rewinds, so nobody acts on that account.</summary>
    public static List<Row> Of(string kind, BoardState state)
    {
        var (table, _, fits) = Kinds[kind];
        return [.. state.Written.Where(row => row.Table == table && AccountOf(row) != state.Accounts[0] && fits(state, row))];
    }

    /// <summary>The account that a row is, or is about; empty if there is none.</summary>
    public static string AccountOf(Row row) => row[row.Table == "account" ? "id" : "account_id"];

    /// <param name="column">Empty for the usual one. <c>place</c> is the channel or collection of a document.</param>
    public static string TextOf(string kind, Row row, string column, BoardState state)
    {
        var place = row["collection"].Split(':')[^1];
        var text = column switch
        {
            "" => row[Kinds[kind].Column],
            "place" => state.Rows.Find("channel", place)?["slug"] ?? place,
            "file" => $"{(row["body"] is ['{', ..] body ? JsonNode.Parse(body)!["file"] : null)}",
            "person" => state.NameOf(row["account_id"]),
            "visibility" => state.Rows.Decided(row["subject_id"], "group-visibility"),
            _ => row[column],
        };
        return Guid.TryParseExact(text, "N", out var id) ? $"{id}" : text;
    }

    private static bool Any(BoardState state, Row row) => true;

    private static Func<BoardState, Row, bool> Has(string property) => (state, row) => state.Has(row["id"], property);

    private static Func<BoardState, Row, bool> Has(string property, string value) =>
        (state, row) => state.Rows.Decided(row["id"], property) == value;

    private static Func<BoardState, Row, bool> Sets(string properties) => (_, row) => properties.Split(' ').Contains(row["property"]);

    private static Func<BoardState, Row, bool> In(string prefix) =>
        (state, row) =>
            row["collection"].StartsWith(prefix, StringComparison.Ordinal) && row == state.Document(row["collection"], row["doc_key"]);
}
