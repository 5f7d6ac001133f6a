using System.Text.Json.Nodes;
using static Connect.BoardWeb.Tests.Histories.Model.StoredRows;

namespace Connect.BoardWeb.Tests.Histories.Model;

/// <summary>Which places, posts and texts one person may see, by the manual. It must use no code of the board.</summary>
internal sealed class Sight(StoredRows rows, Person reader)
{
    /// <summary>The channel of all conversations, and the participant who stands for all moderators.</summary>
    public const string Conversations = "000000000000700080006d6573736167",
        Moderators = "000000000000700080006d6f64657261";

    public StoredRows Rows => rows;

    public string Me { get; } = reader == Person.Guest ? "nobody" : reader.Id.Replace("-", "");

    public bool Moderates => reader.Moderates;

    public bool Administers => reader.Moderates && reader.Role == "administrator";

    /// <summary>The parent in a decision on the audience of a channel, if there is one.</summary>
    public static IEnumerable<string> ParentIn(string audience) => audience.Split(" in ").Skip(1);

    public bool SeesGroup(string group) => Moderates || (rows.Decided(group, "group-deleted") == "" && Admits(group, "group-visibility"));

    public bool SeesMembersOf(string group) => SeesGroup(group) && Admits(group, "group-member-list");

    public bool SeesChannel(string channel, string at = Now) =>
        Moderates || Reachable([channel], below => ParentIn(rows.Decided(below, "audience", at))).All(each => IsOpen(each, at));

    public bool SeesCollection(string name) =>
        Administers
        || (
            rows.With("document", "doc_key", name).LastOrDefault(row => row["collection"] == "board:collections")?["body"] is [_, ..] body
            && JsonNode.Parse(body) is { } rights
            && (IsInNamed($"{rights["readers"]}") || IsInNamed($"{rights["writers"]}"))
        );

    /// <summary>True also while the topic is hidden, held or removed.</summary>
    public bool IsInAudience(Row topic, string at = Now)
    {
        var id = topic["id"];
        if (topic["channel_id"] == Conversations)
            return (TakesPart(id, Me) && !reader.IsBanned && !reader.IsRefused) || (Moderates && rows.IsForModerators(id));
        var channel = rows.Decided(id, "channel", at) is [_, ..] moved ? moved : topic["channel_id"];
        return SeesChannel(channel, at) && IsIn(rows.Decided(id, "topic-audience", at));
    }

    public bool SeesTopic(string id) => SeesTopic(id, withNewPost: false);

    /// <summary>A merged topic appears again when it gets a post.</summary>
    public bool SeesTopic(string id, bool withNewPost) =>
        rows.Find("topic", id) is { } found
        && rows.Original(found) is var topic
        && IsInAudience(topic)
        && !IsRemoved(topic)
        && (Moderates || ModeratesChannelOf(topic["id"]) || (!IsHidden(topic["id"], withNewPost) && IsApprovedOrMine(topic["id"], topic)));

    /// <summary>The reader is named as a moderator of the channel of this topic or post, or of that channel's parent.</summary>
    public bool ModeratesChannelOf(string id)
    {
        if (!reader.Writes || rows.Find("topic", rows.Find("post", id)?["topic_id"] ?? id) is not { } topic)
            return false;
        var channel = rows.Decided(topic["id"], "channel") is [_, ..] moved ? moved : topic["channel_id"];
        return SeesChannel(channel) && ParentIn(rows.Decided(channel, "audience")).Append(channel).Any(each => Names(each, Now, "mod-"));
    }

    public bool HandlesReportsOf(string post) =>
        SeesPost(post) && (Moderates || (ModeratesChannelOf(post) && rows.Find("post", post)!["author_id"] != Me));

    /// <summary>A topic or channel. Other ids are no places, and hide nothing.</summary>
    public bool SeesPlace(string id) => rows.Find("topic", id) is null ? SeesChannel(id) : SeesTopic(id);

    /// <summary>True also for a deleted post, which keeps its place.</summary>
    public bool SeesPost(string id) =>
        rows.Find("post", id) is { } found
        && rows.Original(found) is var post
        && SeesTopic(post["topic_id"])
        && !IsHiddenNote(post["id"])
        && !IsRemoved(post)
        && (Moderates || ModeratesChannelOf(id) || (IsApprovedOrMine(post["id"], post) && IsApprovedOrMine(post["topic_id"], post)));

    /// <summary>The current text of a post, and what belongs to it.</summary>
    public bool SeesContentOf(string id) =>
        SeesPost(id)
        && rows.Find("post", id) is { } post
        && (Moderates || post["author_id"] == Me || rows.Deletion(post) is not { } gone || (gone["body"] == "" && ModeratesChannelOf(id)));

    /// <summary>A note for staff is hidden even from its author.</summary>
    public bool IsHiddenNote(string post) => !Moderates && rows.Decided(post, "waits") == "staff";

    /// <summary>The text of a post or of an edit. In doubt it is seen, so that no correct answer differs.</summary>
    public bool SeesText(Row version, Row post)
    {
        if (IsOwnText(version, post))
            return true;
        if (!SeesContentOf(post["id"]))
            return false;
        var topic = rows.Find("topic", post["topic_id"])!;
        var later = rows.Revisions(post).Where(revision => version == post || IsBefore(version["id"], revision["id"])).ToList();
        if (ModeratesIn(topic) || later.Find(IsEdit) is not { } next || (version == post && post["author_id"] == Me))
            return true;
        var isModerated = later.Exists(revision =>
            IsEdit(revision) ? revision["author_id"] != post["author_id"] && !IsOfCoauthor(revision) : revision["body"] != ""
        );
        var isHidden = rows.WithSameWords(version).Exists(same => IsHiddenByChoice(same, post));
        var isForReader =
            post["author_id"] == Me
            || ModeratesChannelOf(post["id"])
            || later.Find(edit => IsEdit(edit) && Unticked(edit) != Unticked(version)) is not { } end
            || (rows.Sharing(post) is { } sharing && IsBefore(sharing["id"], end["id"]));
        return isForReader && !isModerated && !isHidden && WasOpen(topic, version["id"], next["id"]);
    }

    /// <summary>The topic was open to the reader, with their present role and groups, all the time between two ids.</summary>
    public bool WasOpen(Row topic, string from, string to)
    {
        if (topic["channel_id"] == Conversations)
            return ModeratesIn(topic) || Participations(topic["id"], Me).Any(row => IsBefore(row["id"], to) || IsBefore(row["id"], from));
        var changes = rows.Of("decision").Select(decision => decision["id"]).Where(id => IsBefore(from, id) && IsBefore(id, to));
        return Moderates || changes.Append(from).All(at => IsInAudience(topic, at) && rows.Decided(topic["id"], "hidden", at) == "");
    }

    public bool IsRemoved(Row row) => !Moderates && rows.IsRemoved(row);

    /// <summary>Authors are told what a moderator decides, but nothing after they have left the audience, and no hidden title.</summary>
    public bool IsTold(Row mention) =>
        (mention["kind"], mention["account_id"]) == ("decision", Me)
        && !IsHiddenNote(mention["post_id"])
        && rows.Find("topic", mention["topic_id"]) is { } topic
        && (
            mention["named"] == "closing"
            || SeesTopic(topic["id"])
            || (IsInAudience(topic) && rows.Find("decision", mention["text_id"])?["property"] != "title")
        );

    /// <summary>A merge hides a topic only from those for whom no post is left in it.</summary>
    private bool IsHidden(string topic, bool withNewPost) =>
        rows.Decisions(topic, "hidden").LastOrDefault(d => !IsDerived(d))?["value"] == "1"
        || (
            !withNewPost
            && rows.Decided(topic, "hidden") == "1"
            && !rows.With("post", "topic_id", topic)
                .Any(p => rows.Deletion(p) is null && !IsHiddenNote(p["id"]) && IsApprovedOrMine(p["id"], p) && !IsRemoved(p))
        );

    private static bool IsEdit(Row revision) => revision["kind"] == "edit";

    /// <summary>The copy of a moved post has the author's name, but can have words that a moderator wrote for other readers.</summary>
    private bool IsOwnText(Row version, Row post) =>
        version["author_id"] == Me
        && (
            version != post
            || !rows.IsCopy(post)
            || rows.With("post", "body", post["body"]).Any(same => same["author_id"] == Me && !rows.IsCopy(same))
            || rows.With("post_revision", "body", post["body"])
                .Any(edit => rows.Find("post", edit["post_id"]) is { } of && SeesText(edit, of))
        );

    private bool IsHiddenByChoice(Row version, Row post) =>
        rows.Decisions(post["id"], "version")
            .Where(choice => choice["value"][1..] == version["id"])
            .GroupBy(choice => choice["author_id"] == post["author_id"])
            .Any(side => side.Last()["value"][0] == '-');

    private bool IsApprovedOrMine(string subject, Row written) => rows.Decided(subject, "waits") == "" || written["author_id"] == Me;

    private bool ModeratesIn(Row topic) => Moderates && (topic["channel_id"] != Conversations || rows.IsForModerators(topic["id"]));

    private IEnumerable<Row> Participations(string topic, string account) =>
        rows.With("participant", "topic_id", topic).Where(row => row["account_id"] == account);

    private bool TakesPart(string topic, string account) => Participations(topic, account).LastOrDefault()?["present"] == "1";

    private bool IsIn(string audience) => audience == "" || reader.IsIn(audience);

    private bool IsInNamed(string audience) => audience is "everybody" or "members" or "moderators" && reader.IsIn(audience);

    private bool IsOpen(string channel, string at) =>
        rows.Decided(channel, "deleted", at) == ""
        && rows.Decided(channel, "audience", at).Split(" in ")[0] is var audience
        && (IsIn(audience) || (audience == "people" && reader.IsMember && Names(channel, at)));

    private bool Names(string channel, string at, string prefix = "reader-") =>
        rows.With("decision", "subject_id", channel)
            .Where(decision => decision["property"].StartsWith(prefix, StringComparison.Ordinal))
            .Any(decision => rows.Decided(channel, decision["property"], at) is ['+', .. var who] && (who == Me || IsInGroup(who)));

    private bool Admits(string group, string property) =>
        rows.Decided(group, property) is var audience && (reader.IsIn(audience) || (audience == "group" && IsInGroup(group)));

    private bool IsInGroup(string group) =>
        reader.IsMember
        && rows.Decided(group, "group-deleted") == ""
        && rows.With("group_member", "group_id", group).LastOrDefault(row => row["account_id"] == Me)?["present"] == "1";
}
