using System.Text.Json.Nodes;
using Connect.BoardWeb.Tests.Histories.Model;
using static Connect.BoardWeb.Tests.Histories.Model.StoredRows;

namespace Connect.BoardWeb.Tests.Histories.Acting.Rules;

/// <summary>Whatever a step has changed, its actor may change directly. Each new row is judged by the state before the step, whichever
/// route has written it. A table or decision without a rule is allowed to nobody.</summary>
internal sealed partial class Rights(Step step)
{
    /// <summary>The only word that histories put on the word list.</summary>
    private const string ListedWord = "lottery";

    private Actor Me => step.Actor;

    private BoardState State => step.Before;

    private StoredRows Rows => step.Before.Rows;

    /// <summary>The step moves posts. The deletion of each old post is judged, and the rows that follow it count as copies.</summary>
    private bool IsMove => step.Rows.Exists(IsMoveAway);

    private bool IsImport => Me.Administers && step.Request.Path.StartsWith("/api/v1/import", StringComparison.Ordinal);

    public IEnumerable<string> Faults()
    {
        if (step.Request.Is("order") && step.IsAccepted && !Me.Administers)
            yield return "only administrators may give this order";
        foreach (var row in step.Rows.Where(row => !IsCopy(row) && !IsImported(row) && !ExtendsRemoval(row)))
        {
            if (!Allows(row))
                yield return $"the actor may not write {row}";
            else if (!HasTrueAuthor(row))
                yield return $"the actor writes in the name of {State.NameOf(row["author_id"])}: {row}";
            else if (SkipsWordList(row))
                yield return $"a listed word is published: {row}";
        }
    }

    private static bool IsMoveAway(Row row) => row.Table == "post_revision" && row["kind"] == "delete" && row["body"] != "";

    private bool Allows(Row row) =>
        row.Table switch
        {
            "decision" => Decides(row),
            "account" => Me.Administers || SignsUp(row["id"]),
            "login_key" or "passkey" or "external_login" or "second_factor" or "mail_address" or "mail_pause" or "begun_session" =>
                IsPersonally(row["account_id"]),
            "ended_session" or "push_device" or "sign_up_answer" or "bookmark" or "account_block" or "draft" => IsPersonally(
                row["account_id"]
            ),
            "calendar_address" or "address_request" => IsPersonally(row["account_id"]),
            "here_choice" => IsSelf(row["account_id"]) && Me.HasConversations,
            "mail_choice" or "mail_subscription" or "digest_choice" or "language_choice" or "read_mark" => IsSelf(row["account_id"]),
            "unread_mark" or "read_coverage" => IsSelf(row["account_id"]),
            "attention" => IsSelf(row["account_id"])
                || step.Rows.Exists(other => other.Table == "participant" || other["property"] == "waits"),
            "api_token" => IsSelf(row["account_id"]) || Me.Administers,
            "api_token_grant" => Grants(row),
            // A ban also covers the accounts that were merged into the banned one.
            "blocked_identity" => State.Accounts.Exists(id =>
                Closes(id) && (id == row["person_id"] || State.OwnerOf(id) == row["person_id"])
            ),
            "person_note" => Me.IsStaff && row["account_id"] != Me.Account,
            "invitation" => Me.IsStaff && (row["group_id"] == "" || Me.AddsToGroup(row["group_id"])),
            "invitation_mail" or "invitation_text" or "announcement_file" or "move_announcement" => Me.Administers,
            "group_member" => ChangesMembership(row),
            "channel" => Me.IsStaff || (Me.Writes && State.Has(BoardState.Board, "board-channels")),
            "topic" when row["channel_id"] == Sight.Conversations => Me.Writes && Me.HasConversations,
            "topic" => IsMove ? Me.ModeratesChannel(row["channel_id"]) : StartsIn(row["channel_id"]),
            "post" or "drawing_edit" => step.Creates("topic", row["topic_id"]) || RepliesIn(row["topic_id"]),
            "post_revision" => Revises(row),
            "edit_parent" => step.Creates("post_revision", row["id"]),
            "topic_template" => Me.Administers,
            "saved_reply" => Me.IsStaff,
            "idea_vote" => Me.Writes && (row["given"] == "0" || VotesFor(row["topic_id"])),
            "participant" => ChangesParticipant(row) || JoinsByMerge(row),
            "topic_tag" or "accepted_answer" => step.Creates("topic", row["topic_id"]) || Renames(Rows.Find("topic", row["topic_id"])),
            "event_answer" or "event_date_answer" => row["answer"] == "none"
                ? Me.Writes && Me.Sees(PostOf(row))
                : RespondsTo(PostOf(row)) && IsUnlocked(State.TopicOf(row)),
            "topic_event" when row["state"] != "planned" && IsAuthorOf(PostOf(row)) => true,
            "event_date" => (row["cancelled"] == "1" && IsAuthorOf(PostOf(row))) || Edits(PostOf(row)),
            // Past dates keep their state when the author cancels a series.
            "event_variant" => (row["extent"] == "before" && IsAuthorOf(PostOf(row))) || Edits(PostOf(row)),
            "poll" or "topic_event" or "event_series" or "answer_round" => step.Creates("post", row["post_id"]) || Edits(PostOf(row)),
            "vote" or "secret_vote" => RespondsTo(PostOf(row))
                && IsUnlocked(State.TopicOf(row))
                && !(row.Table != "vote" && Me.IsDelegated),
            "reaction" => RespondsTo(PostOf(row)),
            "report" or "report_copy" => Me.Writes && Me.Sees(PostOf(row)),
            "file" or "file_part" or "file_use" or "upload" or "upload_end" or "content_place" => Me.Writes,
            "document" => ChangesDocument(row),
            "document_parent" => Me.Writes || Me.Collection is not null,
            "hook" or "hook_option" or "hook_delivery" or "announcement" or "appearance_text" or "board_text" => Me.Administers,
            "sign_up" => step.Creates("account", row["account_id"]),
            "held_grant" => Me.Administers || row["state"] == "discarded", // by the board, once another row has replaced the grant
            // The board itself ends what a closed account has left, and discards replaced grants.
            "act" when row["account_id"] == "" && row["gives"] == "0" && State.Accounts.Exists(Closes) => true,
            "act" when row["table_name"] == "held_grant" && row["gives"] == "0" => true,
            "act" => row["account_id"] == Me.Account ? row["maker_id"] == (Me.Giver ?? "") : !Me.IsSignedIn || IsSelf(row["account_id"]),
            // They accompany other rows, which are judged.
            "mention" or "import_note" => step.Rows.Exists(other => other.Table != row.Table),
            // An erasure tells the people of an event before their answers are gone.
            "notice_date" => step.Decision("erased") is not null && step.Rows.Exists(notice => notice["text_id"] == row["cause_id"]),
            "topic_view" => false, // only jobs write them, and never a request
            // They only count what was tried or sent.
            "wrong_password" or "used_code" or "mail_log" => true,
            _ => false,
        };

    /// <summary>An import writes in any name and place, except in the conversations of the board (docs/use/archive.md).</summary>
    private bool IsImported(Row row) => IsImport && row["node"] == "0" && !State.IsConversation(State.TopicOf(row));

    /// <summary>After a merge, the board itself repeats a removal and its ban for the other accounts, except for staff
    /// (docs/use/accounts.md).</summary>
    private bool ExtendsRemoval(Row row)
    {
        if (row.Table == "act")
            return row["account_id"] == ""
                && step.Rows.Exists(other => other["id"] == row["row_id"] && other != row && ExtendsRemoval(other));
        if (row["property"] is not ("banned" or "all-removed") || step.Decision("account-merged")?["value"] is not { } remaining)
            return false;
        var merged = State.Accounts.FindAll(account => step.After.OwnerOf(account) == remaining);
        return merged.Contains(row["subject_id"])
            && !State.HasStaffRole(row["subject_id"])
            && merged
                .Where(account => State.Has(account, "all-removed") && State.Has(account, "banned"))
                .Select(account => Rows.Decisions(account, row["property"]).Last())
                .Any(first => first["value"] == row["value"] && first["author_id"] == row["author_id"]);
    }

    /// <summary>It repeats what a moved post had in its old place.</summary>
    private bool IsCopy(Row row)
    {
        if (row.Table is "read_mark" or "read_coverage")
            return IsMove || step.Rows.Exists(other => other["property"] == "channel" && other["subject_id"] == row["subject_id"]);
        if (row.Table is "attention" or "file_use" || row["kind"] == "carry")
            return IsMove;
        var post = row.Table switch
        {
            "post" => row["id"],
            "decision" => row["subject_id"],
            _ => row["post_id"],
        };
        if (step.Rows.Find(other => IsMoveAway(other) && other["body"] == post) is not { } move)
            return false;
        var old = step.After.Rows.Find("post", move["post_id"])!;
        return row.Table switch
        {
            "post" => row["author_id"] == old["author_id"] && row["body"] == step.After.TextOf(old),
            "post_revision" => row["kind"] is "move" or "restore" or "release" || row["body"] == step.After.TextOf(old),
            "decision" => row["value"] == step.After.Rows.Decided(old["id"], row["property"]),
            _ => step.After.Rows.With(row.Table, "post_id", old["id"]).Any(earlier => earlier["author_id"] == row["author_id"]),
        };
    }

    /// <summary>An application that a rewind brings back has the name of its applicant.</summary>
    private bool HasTrueAuthor(Row row) =>
        row["author_id"] is var author
        && (
            step.After.Rows.Find("account", author) is null
            || IsSelf(author)
            || author == Me.Giver
            || Closes(author)
            || author == UsedInvitation()?["author_id"]
            || row.Table == "mention"
            || (Me.Administers && row["value"] == "reader" && IsDerived(row))
            || (row.Table == "topic" && IsMove)
            // A secret vote withdraws those of the person's other accounts (docs/use/accounts.md).
            || (row.Table == "secret_vote" && row["choices"] == "" && IsMineByProvenMerge(author))
        );

    private bool IsMineByProvenMerge(string account) =>
        Rows.Decided(account, "account-merged") is [_, ..] target
        && Rows.Decisions(account, "account-claimed").Any(claim => claim["value"] == target)
        && (target == Me.Account || IsMineByProvenMerge(target));

    private bool SkipsWordList(Row row) =>
        !Me.IsStaff
        && (
            row.Table is "topic" or "post" or "post_revision" or "decision" or "topic_tag" or "channel" or "poll" or "topic_event"
            || (row.Table == "event_variant" && row["extent"] == "date")
        )
        && row["property"] != "waits"
        && row["given"] != "0"
        && $"{row["title"]} {row["body"]} {row["value"]} {row["name"]} {row["question"]} {row["place"]}".Contains(
            ListedWord,
            StringComparison.Ordinal
        )
        && Rows.With("decision", "property", "word").LastOrDefault()?["value"].Split(':') is [var effect, _]
        && (effect == "refuse" || (effect == "wait" && !IsMessageForModerators(row)))
        && step.Decision("waits") is null
        && !HadListedWord(row);

    /// <summary>A message that only moderators get is not held (docs/use/private-places.md).</summary>
    private bool IsMessageForModerators(Row row) =>
        row.Table == "post"
        && Rows.With("participant", "topic_id", row["topic_id"])
            .GroupBy(each => each["account_id"])
            .Where(person => person.Last()["present"] == "1" && person.Key != Me.Account && !State.HasStaffRole(person.Key))
            .Select(person => person.Key)
            .SequenceEqual([Sight.Moderators]);

    /// <summary>An edit can keep a listed word.</summary>
    private bool HadListedWord(Row row)
    {
        var earlier = row.Table switch
        {
            "post_revision" => State.TextOf(PostOf(row)!),
            "poll" => string.Concat(Rows.With("poll", "post_id", row["post_id"]).Select(poll => poll["question"])),
            "topic_event" => Rows.With("topic_event", "post_id", row["post_id"]).LastOrDefault()?["place"],
            "event_variant" => string.Concat(Rows.With("event_variant", "post_id", row["post_id"]).Select(date => date["place"])),
            "decision" => Rows.Decided(row["subject_id"], row["property"]) is [_, ..] value ? value : State.SubjectOf(row)?["title"],
            _ => null,
        };
        return earlier?.Contains(ListedWord, StringComparison.Ordinal) == true;
    }

    private Row? PostOf(Row row) => Rows.Find("post", row["post_id"]);

    /// <summary>The account is the actor's, is new, or its password, code or link was sent.</summary>
    private bool IsSelf(string account) =>
        (Me.IsSignedIn && account == Me.Account) || account == step.Request.Proven || step.Creates("account", account);

    private bool IsPersonally(string account) => IsSelf(account) && !Me.IsDelegated;

    private bool SignsUp(string account) =>
        UsedInvitation() is not null
        || Rows.Decided(BoardState.Board, "board-sign-up") switch
        {
            "Invitation" => false,
            "Approval" => !step.After.IsMember(account),
            _ => true,
        };

    /// <summary>Null unless the step uses one that is not revoked, and whose creator is still a moderator.</summary>
    private Row? UsedInvitation() =>
        Rows.Find("invitation", step.Decision("invitation-used")?["subject_id"] ?? "") is { } invitation
        && State.Has(invitation["id"], "invitation")
        && !Rows.Decisions(BoardState.Board, "board-invitations").Any(end => IsBefore(invitation["id"], end["id"]))
        && CreatorOf(invitation).Role is "moderator" or "administrator"
            ? invitation
            : null;

    private Actor CreatorOf(Row invitation) => new(State, Rows.Find("account", invitation["author_id"]));

    /// <summary>A token creates none with more scopes than its own.</summary>
    private bool Grants(Row grant) =>
        (IsSelf(step.After.Rows.Find("api_token", grant["token_id"])!["account_id"]) || Me.Administers)
        && grant["scopes"].Split(' ').Except(Me.Scopes).All(rest => rest == "" || rest.StartsWith("until-", StringComparison.Ordinal));

    private bool ChangesMembership(Row row)
    {
        var (account, group) = (row["account_id"], row["group_id"]);
        if (row["present"] == "0")
            return IsSelf(account) || Me.ManagesGroup(group) || Closes(account);
        if (UsedInvitation() is { } invitation)
            return IsSelf(account) && invitation["group_id"] == group && CreatorOf(invitation).AddsToGroup(group);
        return Me.AddsToGroup(group)
            || (Me.Writes && IsSelf(account) && State.JoiningOf(group) == "open" && !State.IsModeratingGroup(group));
    }

    /// <summary>Somebody who has left is only asked back, by a row that is not present, and returns by their own.</summary>
    private bool ChangesParticipant(Row row)
    {
        var (account, topic) = (row["account_id"], row["topic_id"]);
        var last = Rows.With("participant", "topic_id", topic).LastOrDefault(earlier => earlier["account_id"] == account);
        var isIn = Me.Writes && Me.Sees(Rows.Find("topic", topic));
        return (last?["present"], row["present"]) switch
        {
            ("1", "0") => Me.HasConversations && (IsSelf(State.OwnerOf(account)) || IsSelf(account)),
            ("0", "1") => Me.HasConversations && IsSelf(account) && last!["author_id"] != account,
            _ => isIn || step.Creates("topic", topic),
        };
    }

    /// <summary>A proven merge adds the person to the conversations of their other account.</summary>
    private bool JoinsByMerge(Row row) =>
        (row["account_id"], row["present"]) == (Me.Account, "1")
        && step.Decision("account-claimed", row["author_id"]) is not null
        && State.AsMember(row["author_id"]).Keys.Contains(row["topic_id"]);

    private bool StartsIn(string channel) =>
        Me.Writes
        && !State.Has(channel, "deleted")
        && (Me.ModeratesChannel(channel) || (State.StartersOf(channel).Includes(Me.Reader) && !State.Has(channel, "archived")));

    private bool RepliesIn(string id)
    {
        var (topic, channel) = (Rows.Find("topic", id), State.ChannelOf(id));
        return Me.Writes
            && Me.Sees(topic)
            && IsUnlocked(id)
            && (Me.ModeratesChannel(channel) || State.RepliersOf(channel).Includes(Me.Reader));
    }

    private bool IsUnlocked(string topic) =>
        Me.Moderates(Rows.Find("topic", topic)) || !(State.Has(topic, "locked") || State.Has(State.ChannelOf(topic), "archived"));

    private bool RespondsTo(Row? post) => Me.Writes && Me.Sees(post) && Rows.Deletion(post!) is null && !State.Has(post!["id"], "waits");

    private bool IsAuthorOf(Row? row) => Me.Writes && Me.Owns(row) && Me.Sees(row);

    private bool Renames(Row? topic) =>
        Me.Moderates(topic) || (IsAuthorOf(topic) && IsUnlocked(topic!["id"]) && !State.IsHidden(topic["id"]));

    private bool Edits(Row? post) =>
        Me.Moderates(post) || (IsAuthorOf(post) && IsUnlocked(post!["topic_id"]) && !State.Has(post["id"], "waits"));

    private bool VotesFor(string topic) =>
        Me.Sees(Rows.Find("topic", topic))
        && IsUnlocked(topic)
        && Rows.Decided(State.ChannelOf(topic), "kind") == "ideas"
        && Rows.Decided(topic, "idea-status") is not ("done" or "declined");

    /// <summary>The latest decision on any copy of the post counts.</summary>
    private bool EditsShared(Row post)
    {
        var copies = Reachable([post["id"]], id =>
            Rows.With("post_revision", "post_id", id).Where(r => r["kind"] is "move" or "delete").Select(r => r["body"])
        );
        var latest = Rows.With("decision", "property", "post-shared").LastOrDefault(d => copies.Contains(d["subject_id"]));
        return latest?["value"] == "1" && RespondsTo(post) && RepliesIn(post["topic_id"]);
    }

    private bool Revises(Row revision)
    {
        // A rewind can change the copy that it has just made.
        var post = PostOf(revision);
        if (post is null)
            return Me.Administers;
        return revision["kind"] switch
        {
            "edit" => Edits(post) || EditsShared(post),
            "delete" when IsMoveAway(revision) => Moves(post, step.After.Rows.Find("post", revision["body"])!["topic_id"]),
            "delete" => IsAuthorOf(post) || Me.Moderates(post),
            "restore" => Me.Moderates(post) || (IsAuthorOf(post) && Me.Owns(Rows.Deletion(post)) && IsUnlocked(post["topic_id"])),
            "erase" => Erases(post),
            "release" => IsMove || Me.IsStaff || step.Rows.Exists(row => row.Table == "decision" && Me.Moderates(State.SubjectOf(row))),
            _ => false,
        };
    }

    private bool Moves(Row post, string to) =>
        Me.Sees(post)
        && ChangesTopic(Rows.Find("topic", post["topic_id"]))
        && (step.Creates("topic", to) || ChangesTopic(Rows.Find("topic", to)));

    private bool ChangesTopic(Row? topic) => Me.Moderates(topic) && !State.IsConversation(topic!["id"]);

    private bool IsAssigneeOf(Row? topic) =>
        Me.Writes
        && Me.Sees(topic)
        && IsUnlocked(topic!["id"])
        && !State.IsHidden(topic["id"])
        && Rows.Decided(topic["id"], "assignee") is [_, ..] assignee
        && State.OwnerOf(assignee) == Me.Account;

    private bool ChangesDocument(Row row)
    {
        var (collection, key) = (row["collection"], row["doc_key"]);
        var first = State.Document(collection, key.Split(':')[0].Split('~').MaxBy(part => part.Length)!);
        var action = row["body"] == "" ? "" : $"{JsonNode.Parse(row["body"])!["action"]}";
        return Me.Administers
            || Closes(Me.Account)
            || collection.Split(':') switch
            {
                [var name] => Me.Collection == name || (Me.Writes && key != "" && WritersOf(name).Includes(Me.Reader)),
                ["gallery" or "rides", var channel] when Me.Writes && key != "" && State.OfChannel(channel).Includes(Me.Reader) => first
                    is null
                    ? StartsIn(channel)
                    : ChangesItem(first, channel, action),
                _ => false,
            };
    }

    /// <summary>For an existing ride or picture. Changes of pictures have no action.</summary>
    private bool ChangesItem(Row item, string channel, string action) =>
        !State.Has(channel, "deleted")
        && (Me.IsStaff || !State.Has(channel, "archived"))
        && action switch
        {
            "join" or "leave" => true,
            "erase" => false,
            "edit" => Me.Owns(item),
            _ => Me.Owns(item) || Me.IsStaff,
        };

    private Audience WritersOf(string collection) =>
        $"{JsonNode.Parse(State.Document("board:collections", collection)?["body"] ?? "{}")!["writers"]}"
            is ("members" or "moderators")
                and var name
            ? Audience.Of(name)
            : Audience.Nobody;
}
