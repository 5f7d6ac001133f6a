using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Connect.BoardWeb.Data.Writes;
using static Connect.BoardWeb.Tests.Histories.Model.StoredRows;

namespace Connect.BoardWeb.Tests.Histories.Model;

/// <summary>Picks the rows that one person may see, table by table. It must use no code of the board.</summary>
internal sealed partial class VisibleRows
{
    /// <summary>The properties that keep something hidden, besides the named readers of a channel.</summary>
    private static readonly string[] Restrictions =
    [
        .. "audience deleted channel topic-audience hidden waits merged-into split-from".Split(' '),
        .. "group group-visibility group-member-list group-mention group-deleted".Split(' '),
    ];

    /// <summary>The properties of an account that only its owner and moderators see.</summary>
    private static readonly string[] OfStanding =
    [
        .. "read-only refused token reset signed-out secrets-revoked imported".Split(' '),
        .. "warned address-shown address-searched addresses-exported announced".Split(' '),
    ];

    /// <summary>For each table, what the reader gets of a row: the row, one with other texts, or null.</summary>
    private static readonly Dictionary<string, Func<VisibleRows, Row, Row?>> Rules = new (
        string Tables,
        Func<VisibleRows, Row, Row?> Rule
    )[]
    {
        ("ring account data_protection_key restriction removed_row", (_, row) => row),
        ("content_place removed_object", (_, row) => row),
        ("board_text", (_, row) => row),
        ("language_choice", Private),
        ("provider_check", (v, row) => Private(v, row) ?? If(v._sight.Administers, row)),
        ("used_code wrong_password", (_, _) => null),
        ("login_key external_login passkey passkey_use second_factor begun_session ended_session", Private),
        ("blocked_identity", (_, _) => null),
        ("act sign_up", (v, row) => If(v._sight.Moderates, row)),
        ("held_grant", (v, row) => If(v._sight.Administers, row)),
        ("invitation", (v, row) => If(v._sight.Moderates, row)),
        ("invitation_mail invitation_text", (v, row) => If(v._sight.Administers, row)),
        ("sign_up_answer", (v, row) => Private(v, row) ?? If(v._sight.Moderates, row)),
        ("attention read_coverage unread_mark here_choice draft bookmark account_block calendar_address", Private),
        ("read_mark", (v, row) => Private(v, row) ?? If(row["account_id"] == $"{IdNotes.Account:N}", row)),
        ("mail_address", (v, row) => Private(v, row) ?? If(v._sight.Administers, Masked(row))),
        ("mail_choice digest_choice digest_sent callback callback_post notice_date", Private),
        ("mail_pause address_request", Private),
        ("mail_log sent_alert", (v, row) => If(v._sight.Administers, row)),
        ("mail_subscription mailing_sent", Private),
        ("announcement announcement_file move_announcement", (v, row) => If(v._sight.Administers, row)),
        ("push_device", (v, row) => Private(v, row) ?? If(v._known.Contains(row["device_id"]), Anonymous(row, "account_id"))),
        ("api_token", (v, row) => If(v.KnowsToken(row["id"]), row)),
        ("api_token_grant", (v, row) => If(v.KnowsToken(row["token_id"]), row)),
        ("hook hook_option hook_delivery old_forum old_address", (v, row) => If(v._sight.Administers, row)),
        ("decision", (v, row) => v.Decision(row)),
        ("last_visit", (v, row) => Private(v, row) ?? If(v._sight.Administers, row)),
        ("person_note", (v, row) => If(v._sight.Moderates && row["account_id"] != v._sight.Me, row)),
        ("group_member", (v, row) => Private(v, row) ?? If(v._sight.SeesMembersOf(row["group_id"]), row)),
        ("channel", (v, row) => v.Channel(row)),
        ("topic", (v, row) => v.Topic(row)),
        ("participant", (v, row) => Private(v, row) ?? If(v._sight.SeesTopic(row["topic_id"]), row)),
        ("topic_view", (v, row) => If(v._sight.SeesTopic(row["topic_id"]), row)),
        ("import_note", (v, row) => If(v._sight.SeesPlace(row["topic_id"]), row)),
        ("idea_vote", (v, row) => v.IdeaVote(row)),
        ("topic_template", (v, row) => v.Contribution(row, v._sight.SeesChannel(row["channel_id"]))),
        ("edit_parent", (_, _) => null),
        ("saved_reply", (v, row) => If(v._sight.Moderates || v.IsMine(row), row)),
        ("topic_tag", (v, row) => v.Contribution(row, v._sight.SeesTopic(row["topic_id"]))),
        ("drawing_edit", (v, row) => v.DrawingEdit(row)),
        ("post", (v, row) => v.Post(row)),
        ("appearance_text", (v, row) => If(v._sight.Administers || v.SeesAppearanceText(row["id"]), row)),
        ("post_revision", (v, row) => v.Revision(row)),
        ("mention", (v, row) => v.Mention(row)),
        ("report", (v, row) => v.Contribution(row, v._sight.Moderates || v._sight.HandlesReportsOf(row["post_id"]))),
        ("report_copy", (v, row) => If(v._sight.HandlesReportsOf(row["post_id"]), row)),
        ("reaction", (v, row) => v.Contribution(row, v._sight.SeesPost(row["post_id"]))),
        ("accepted_answer", (v, row) => v.Contribution(row, v._sight.SeesPost(row["post_id"]) || v._known.Contains(row["post_id"]))),
        ("poll vote topic_event event_answer answer_round", (v, row) => v.Contribution(row, v._sight.SeesContentOf(row["post_id"]))),
        ("event_series event_date event_date_answer", (v, row) => v.Contribution(row, v._sight.SeesContentOf(row["post_id"]))),
        ("event_variant", (v, row) => v.Contribution(row, v._sight.SeesContentOf(row["post_id"]))),
        ("link_preview", (v, row) => If(v._sight.SeesContentOf(row["post_id"]), row)),
        ("secret_vote", (v, row) => v.SecretVote(row)),
        ("document", (v, row) => v.Contribution(row, v.SeesDocument(row))),
        ("document_parent", (v, row) => If(v._rows.Find("document", row["parent_id"]) is not { } parent || v.SeesDocument(parent), row)),
        ("file", (v, row) => If(v.SeesFile(row["id"]), row)),
        ("file_use", (v, row) => If(v.SeesFile(row["file_id"]) && (v.IsMine(row) || v._sight.SeesPlace(row["topic_id"])), row)),
        ("upload upload_end", (_, _) => null),
        ("file_part", (v, row) => If(v.SeesContent(row["content_id"]), row)),
    }
        .SelectMany(group => group.Tables.Split(' ').Select(table => (Table: table, group.Rule)))
        .ToDictionary(each => each.Table, each => each.Rule);

    private readonly StoredRows _rows;
    private readonly Sight _sight;
    private readonly HashSet<string> _known;

    /// <summary>The ids in the reader's own rows, and those in the texts that they see.</summary>
    private readonly HashSet<string> _inOwnRows,
        _linked;

    /// <param name="mailedPost">The post whose email the reader answers.</param>
    public VisibleRows(IEnumerable<Row> rows, Person reader, string? mailedPost = null)
    {
        _rows = new(rows);
        _sight = new(_rows, reader);
        _known = KnownThings.Of(_sight);
        // The email about a first post names only its topic. Without that post, another known one would count as the first.
        if (_rows.Find("post", mailedPost ?? "") is { } mailed && _known.Contains(mailed["topic_id"]) && !_sight.IsHiddenNote(mailed["id"]))
            _known.Add(mailed["id"]);
        _inOwnRows = [.. _rows.All.Where(IsMine).SelectMany(row => row.Values.Keys.Select(column => row[column]))];
        _linked = [.. _rows.All.Where(row => !IsAboutFile(row)).Select(Of).OfType<Row>().SelectMany(LinksIn)];
    }

    public static IEnumerable<string> Tables => Rules.Keys;

    /// <summary>The row itself if the reader may see all of it, a copy with other texts, or null.</summary>
    public Row? Of(Row row)
    {
        var post = row[row.Table == "decision" ? "subject_id" : "post_id"];
        return row.Table != "bookmark" && _sight.IsHiddenNote(post) ? null : Rules[row.Table](this, row);
    }

    private static Row? If(bool isSeen, Row row) => isSeen ? row : null;

    private static Row? Private(VisibleRows visible, Row row) => If(row["account_id"] == visible._sight.Me, row);

    private static Row Replaced(Row row, params string[] columns) =>
        columns.Where(column => row[column] != "").Aggregate(row, (result, column) => result.With(column, $"other{row["id"][^8..]}"));

    /// <summary>Without a request that is logged, administrators get only the first letter and the domain of an address.</summary>
    public static Row Masked(Row row) =>
        row["address"].Split('@') is [{ Length: > 2 } name, var domain] ? row.With("address", $"{name[0]}masked@{domain}") : row;

    private static Row Anonymous(Row row, string column) => row.With(column, Convert.FromHexString(row[column][..^8] + "00000000"));

    private static IEnumerable<string> LinksIn(Row row) =>
        row.Values.Values.OfType<string>().SelectMany(text => Link().Matches(text)).Select(link => link.Value.Replace("-", ""));

    [GeneratedRegex("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")]
    private static partial Regex Link();

    private bool IsMine(Row row) => row["author_id"] == _sight.Me;

    private bool IsAboutFile(Row row) =>
        row.Table is "file" or "file_use" or "file_part" || _rows.Find("file", row["subject_id"]) is not null;

    /// <summary>People can export what they wrote, wherever it is now.</summary>
    private Row? Contribution(Row row, bool isPlaceSeen) => If(IsMine(row) || (isPlaceSeen && !_sight.IsRemoved(row)), row);

    private Row? Decision(Row row)
    {
        var (subject, property) = (row["subject_id"], row["property"]);
        if (IsMine(row) || _rows.With("mention", "text_id", row["id"]).Any(_sight.IsTold))
            return row;
        // A rejected post shows the reason to all who see it.
        var isTheirs = subject == _sight.Me || IsAboutOwn(subject) || (property == "waits" && _sight.ModeratesChannelOf(subject));
        var result = _sight.Moderates || isTheirs ? row : Replaced(row, "reason");
        if (property == "title" && _rows.Find("topic", subject) is { } topic && !KnowsTitle(topic, row))
            return If(_sight.SeesTopic(subject), Replaced(result, "value"));
        if (property.Split('-') is ["owner" or "asker", _] && _rows.Decided(subject, "group") != "")
            return If(SeesOwnerOrRequest(row), result);
        if (SeesSubject(subject, property))
            return result;
        if (property == "group" && !KnownThings.HasTakenName(_sight, row))
            result = Replaced(result, "value");
        // The sharing of a post also holds for its copies.
        var restricts =
            Restrictions.Contains(property) || property == "post-shared" || property.StartsWith("reader-", StringComparison.Ordinal);
        var isNeeded =
            (_known.Contains(subject) && (restricts || (property == "title" && _rows.Find("topic", subject) is not null)))
            || (property == "erased" && _inOwnRows.Contains(subject));
        return If(isNeeded, Replaced(result, "reason"));
    }

    /// <summary>Owners are as hidden as members. A request is for its person, the owners and moderators.</summary>
    private bool SeesOwnerOrRequest(Row row) =>
        row["value"][1..] == _sight.Me
        || (
            _sight.SeesMembersOf(row["subject_id"])
            && (
                _sight.Moderates
                || IsAboutOwner(row)
                || _rows.With("decision", "subject_id", row["subject_id"]).Any(d => IsAboutOwner(d) && d["value"] == $"+{_sight.Me}")
            )
        );

    private static bool IsAboutOwner(Row decision) => decision["property"].StartsWith("owner-", StringComparison.Ordinal);

    private bool IsAboutOwn(string subject) =>
        (_rows.Find("post", subject) ?? _rows.Find("topic", subject) ?? _rows.Find("file", subject)) is { } row && IsMine(row);

    private bool SeesSubject(string id, string property)
    {
        if (_rows.Find("account", id) is not null)
            return _sight.Moderates || id == _sight.Me || !OfStanding.Contains(property);
        if (_rows.Find("post", id) is { } post)
            return _sight.SeesPost(id) || (_sight.Moderates && _rows.WasModerated(post));
        if (_rows.Find("report", id) is { } report)
            return _sight.Moderates || _sight.HandlesReportsOf(report["post_id"]);
        if (_rows.Find("file", id) is not null)
            return SeesFile(id) || _linked.Contains(id);
        if (_rows.Decided(id, "group") != "")
            return property == "group-members" ? _sight.Moderates : _sight.SeesGroup(id);
        return property is "word" or "saved-reply" ? _sight.Moderates : _sight.SeesPlace(id);
    }

    /// <summary>The present title of a visible topic, and those until the reader last wrote there.</summary>
    /// <param name="title">The topic itself, or a decision.</param>
    private bool KnowsTitle(Row topic, Row title)
    {
        var id = topic["id"];
        if (_sight.SeesTopic(id) && (_sight.Moderates || title == (_rows.Decisions(id, "title").LastOrDefault() ?? topic)))
            return true;
        return title == topic && IsMine(topic) && _rows.Decided(id, "split-from") == ""
            || _rows
                .With("post", "topic_id", id)
                .Any(post => IsMine(post) && !_rows.IsCopy(post) && (title == topic || IsBefore(title["id"], post["id"])));
    }

    private Row? Channel(Row row)
    {
        if (_sight.SeesChannel(row["id"]) || IsMine(row))
            return row;
        return If(
            _known.Contains(row["id"]),
            KnownThings.HasTakenName(_sight, row) ? Replaced(row, "title") : Replaced(row, "title", "slug")
        );
    }

    private Row? Topic(Row row) =>
        If(_sight.SeesTopic(row["id"]) || _known.Contains(row["id"]), KnowsTitle(row, row) ? row : Replaced(row, "title"));

    private Row? Post(Row row) =>
        If(
            _sight.SeesPost(row["id"]) || _known.Contains(row["id"]),
            _sight.SeesText(row, row) || IsInSeenCopy(row) ? row : HiddenVersion(row, row)
        );

    /// <summary>It keeps only the files that the reader sees in the current text, because it tells who put them there.</summary>
    private Row HiddenVersion(Row version, Row post)
    {
        var current = _rows.Revisions(post).LastOrDefault(revision => revision["kind"] == "edit") ?? post;
        var kept = FilesIn(version).Intersect(FilesIn(current)).Where(_ => _sight.SeesContentOf(post["id"]));
        return kept.Aggregate(Replaced(version, "body", "reason"), (result, file) => result.With("body", $"{result["body"]} {file}"));

        static IEnumerable<string> FilesIn(Row text) =>
            Link().Matches(text["body"]).Select(id => $"/f/{id.Value}").Where(url => text["body"].Contains(url, StringComparison.Ordinal));
    }

    /// <summary>A move has copied this text to where the reader sees it, with the name of who wrote it.</summary>
    private bool IsInSeenCopy(Row text) =>
        _rows.With("post", "body", text["body"]).Any(copy => _rows.IsCopy(copy) && _sight.SeesText(copy, copy));

    private Row? Revision(Row row)
    {
        if (row["kind"] == "rules" || IsMine(row))
            return row;
        if (_rows.Find("post", row["post_id"]) is not { } post)
            return null;
        var same = _rows.WithSameWords(row);
        // Without the version before it, the reader's own tick would count as their words.
        var isKnownText = same.Exists(IsInSeenCopy) || same.Exists(IsMine);
        if (!_sight.SeesPost(post["id"]))
            return If(_known.Contains(post["id"]) && (row["kind"] != "edit" || isKnownText), Replaced(row, "reason"));
        if (row["kind"] != "edit" || same.Exists(version => _sight.SeesText(version, post)))
            return row;
        if (same.Exists(IsInSeenCopy))
            return Replaced(row, "reason");
        // The ticks of a hidden text stay ticks, on other words.
        return row["body"].Split("\n\n- [") is [_, var task]
            ? row.With("body", $"other{same[0]["id"][^8..]}\n\n- [{task}")
            : HiddenVersion(row, post);
    }

    private Row? Mention(Row row)
    {
        if (IsMine(row) || _sight.IsTold(row))
            return row;
        if (row["kind"] != "decision" && _rows.Find("post", row["post_id"]) is not null)
            return If(row["kind"] == "mention" ? _sight.SeesContentOf(row["post_id"]) : _sight.SeesPost(row["post_id"]), row);
        // Notices without a post show nothing of their place.
        var isNoticeForMe = row["kind"] != "decision" && row["account_id"] == _sight.Me;
        return If(isNoticeForMe || (_sight.Moderates && _sight.SeesPlace(row["topic_id"])), row);
    }

    /// <summary>It also counts for the topics that its own was merged into.</summary>
    private Row? IdeaVote(Row row) =>
        Contribution(row, Reachable([row["topic_id"]], topic => [_rows.Decided(topic, "merged-into")]).Any(_sight.SeesTopic));

    /// <summary>Its choices count once the poll has closed, but nobody learns who voted.</summary>
    private Row? SecretVote(Row row)
    {
        var end = _rows.With("poll", "post_id", row["post_id"]).LastOrDefault(poll => poll["kind"] == "closing")?["closes_at"];
        return IsMine(row) ? row : If(end is not (null or "0") && _sight.SeesContentOf(row["post_id"]), Anonymous(row, "author_id"));
    }

    /// <summary>A label that was removed or changed is like an earlier version of a post.</summary>
    private Row? DrawingEdit(Row row)
    {
        if (Contribution(row, _sight.SeesTopic(row["topic_id"])) is null)
            return null;
        if (IsMine(row) || EditIn(row) is not { } edit || edit["text"] is null)
            return row;
        var end = _rows
            .With("drawing_edit", "topic_id", row["topic_id"])
            .Where(later => IsBefore(row["id"], later["id"]))
            .FirstOrDefault(later => EditIn(later) is { } next && Ends(next));
        if (end is null || _sight.WasOpen(_rows.Find("topic", row["topic_id"])!, row["id"], end["id"]))
            return row;
        edit["text"] = "other";
        return row.With("body", edit.ToJsonString());

        static JsonNode? EditIn(Row stored) => stored["body"] == "" ? null : JsonNode.Parse(stored["body"]);

        bool Ends(JsonNode next) =>
            $"{next["op"]}" == "clear"
            || ($"{next["key"]}" == $"{edit["key"]}" && ($"{next["op"]}" == "remove" || next["text"] is not null));
    }

    /// <summary>The current CSS or text of a page. Guests get none that is for members.</summary>
    private bool SeesAppearanceText(string id) =>
        _rows
            .Of("decision")
            .Where(row => row["property"].StartsWith("board-", StringComparison.Ordinal))
            .Select(row => _rows.Decided(row["subject_id"], row["property"]).Split(' '))
            .Any(value => value[0] == id && (_sight.Me != "nobody" || value is not [_, "Members", ..]));

    private bool SeesDocument(Row row) =>
        row["collection"].Split(':') switch
        {
            [var name] => _sight.SeesCollection(name),
            ["board", "collections"] => _sight.SeesCollection(row["doc_key"]),
            ["gallery" or "rides", var channel] => _sight.SeesChannel(channel),
            _ => _sight.Administers,
        };

    private bool SeesFile(string id)
    {
        if (_rows.Find("file", id) is not { } file)
            return false;
        if (IsMine(file))
            return _linked.Contains(id) || !_rows.Of("post").Any(post => _sight.IsHiddenNote(post["id"]) && LinksIn(post).Contains(id));
        if (!_sight.Moderates)
            return _linked.Contains(id) && _rows.Decided(id, "hidden") == "";
        // A link by somebody else does not take a file out of a conversation.
        var uses = _rows.With("file_use", "file_id", id).Where(use => use["author_id"] == file["author_id"]);
        var places = uses.Select(use => use["topic_id"]).Where(place => place.Trim('0') != "").ToList();
        return places.Count == 0 || places.Exists(_sight.SeesPlace);
    }

    /// <summary>Only the documents of galleries name thumbnails and originals.</summary>
    private bool SeesContent(string id) =>
        _linked.Contains(id) || _rows.With("file", "content_id", id).Concat(_rows.With("file", "shown_id", id)).Any(f => SeesFile(f["id"]));

    /// <summary>People see their own tokens, and those that they have created for others.</summary>
    private bool KnowsToken(string id) =>
        _rows.Find("api_token", id)?["account_id"] == _sight.Me
        || _rows
            .With("decision", "value", id)
            .Any(gift => gift["author_id"] == _sight.Me && gift["property"] is "token" or "program-token");
}
