using static Connect.BoardWeb.Tests.Histories.Model.StoredRows;

namespace Connect.BoardWeb.Tests.Histories.Model;

/// <summary>
/// The hidden things whose existence may change an answer. <c>exceptions.txt</c> has the reasons. The second
/// board gets their own rows and restrictions, with other texts and without their contents.
/// </summary>
internal static class KnownThings
{
    public static IReadOnlyDictionary<string, Func<Sight, IEnumerable<string>>> Exceptions { get; } =
        new Dictionary<string, Func<Sight, IEnumerable<string>>>
        {
            ["taken-name"] = s => s.Rows.Of("channel").Concat(NamesOfGroups(s)).Where(row => HasTakenName(s, row)).Select(SubjectOf),
            ["taken-device"] = s => s.Rows.With("push_device", "account_id", s.Me).Select(device => device["device_id"]),
            ["own-rows"] = Own,
            ["told-decision"] = s => s.Rows.Of("mention").Where(s.IsTold).Select(mention => mention["topic_id"]),
            ["moved-away"] = s => FormerPosts(s).Concat(MergedTopics(s)),
            ["former-channel"] = s => s.Rows.Of("topic").Select(SubjectOf).Where(s.SeesTopic).SelectMany(topic => PlacesOf(s.Rows, topic)),
            ["reported-post"] = s => s.Rows.Of("post").Where(post => s.Moderates && s.Rows.WasModerated(post)).Select(SubjectOf),
            ["replaced-answer"] = s => s.Rows.Of("accepted_answer").Where(a => s.SeesTopic(a["topic_id"])).Select(a => a["post_id"]),
        };

    /// <summary>Their ids, with those of the places that keep them hidden.</summary>
    public static HashSet<string> Of(Sight sight) =>
        Reachable(Exceptions.Values.SelectMany(of => of(sight)).Where(id => !sight.IsHiddenNote(id)), id => PlacesOf(sight.Rows, id));

    /// <summary>The reader sees a channel with the address of this one, or a group with this name.</summary>
    /// <param name="row">A channel, or the decision that names a group.</param>
    public static bool HasTakenName(Sight s, Row row) =>
        row.Table == "channel"
            ? s.Rows.With("channel", "slug", row["slug"]).Any(other => s.SeesChannel(other["id"]))
            : NamesOfGroups(s).Any(other => other["value"] == row["value"] && s.SeesGroup(other["subject_id"]));

    private static IEnumerable<Row> NamesOfGroups(Sight s) => s.Rows.With("decision", "property", "group");

    private static string SubjectOf(Row row) => row[row.Table == "decision" ? "subject_id" : "id"];

    private static IEnumerable<string> Own(Sight s) =>
        [
            .. s.Rows.All.Where(row => row.Table is "channel" or "topic" or "post" && row["author_id"] == s.Me).Select(SubjectOf),
            .. s.Rows.With("participant", "account_id", s.Me).Select(row => row["topic_id"]),
            .. s.Rows.With("group_member", "account_id", s.Me).Select(row => row["group_id"]),
        ];

    private static HashSet<string> FormerPosts(Sight s) =>
        Reachable(
            s.Rows.Of("post").Where(post => s.SeesPost(post["id"]) && s.Rows.Deletion(post)?["body"] is null or "").Select(SubjectOf),
            post => s.Rows.With("post_revision", "post_id", post).Where(r => r["kind"] is "move" or "delete").Select(r => r["body"])
        );

    private static IEnumerable<string> MergedTopics(Sight s) =>
        s
            .Rows.Of("topic")
            .Select(SubjectOf)
            .Where(topic => Reachable([topic], from => [s.Rows.Decided(from, "merged-into")]).Any(s.SeesTopic));

    /// <summary>The topic of a post, all channels that a topic has been in, or all parents that a channel has had.</summary>
    private static IEnumerable<string> PlacesOf(StoredRows rows, string id) =>
        [
            .. rows.With("post", "id", id).Select(post => post["topic_id"]),
            .. rows.With("topic", "id", id).SelectMany(topic => new[] { topic["channel_id"], rows.Original(topic)["id"] }),
            .. rows.Decisions(id, "channel").Select(move => move["value"]),
            .. rows.Decisions(id, "audience").SelectMany(audience => Sight.ParentIn(audience["value"])),
        ];
}
