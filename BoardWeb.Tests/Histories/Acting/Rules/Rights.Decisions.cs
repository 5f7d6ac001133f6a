using static Connect.BoardWeb.Tests.Histories.Model.StoredRows;

namespace Connect.BoardWeb.Tests.Histories.Acting.Rules;

/// <summary>The right to each decision, by the kind of its subject.</summary>
internal sealed partial class Rights
{
    private bool Decides(Row decision)
    {
        var (id, property, value) = (decision["subject_id"], decision["property"], decision["value"]);
        var subject = step.After.SubjectOf(decision);
        return subject?.Table switch
        {
            "account" => OnAccount(id, property, value),
            "report" => property == "handled" ? Handles(subject) : property == "erased" && step.Decision("handled", id) is not null,
            _ when property == "erased" => Erases(subject),
            "post" or "file" when property == "withdrawn" => Me.Writes && Me.Owns(subject),
            "channel" => OnChannel(id, property, value),
            "topic" when property == "group-addressed" => step.Rows.Exists(each => each.Table == "participant" && each["topic_id"] == id),
            "topic" when step.Creates("topic", id) => property is "topic-audience" or "waits" or "drawing" or "split-from",
            "topic" => OnTopic(subject, property, value),
            "post" when step.Creates("post", id) => Me.IsStaff || (property == "waits" && value != "staff"),
            "post" => OnPost(subject, property, value),
            "file" => property == "hidden" && HidesOrShows(subject, value),
            "invitation" => property == "invitation-used" ? UsedInvitation() is not null : Me.IsStaff,
            _ when property == "saved-reply" => Me.IsStaff,
            _ when property == "board-block" => Me.Administers,
            _ when id == BoardState.Board => property == "board-invitations" ? Me.IsStaff : Me.Administers,
            _ when step.After.Groups.Contains(id) => OnGroup(id, property, value),
            _ => property is "word" or "tag-renamed" or "tag-removed" or "tag-undone" && Me.IsStaff,
        };
    }

    private bool OnAccount(string account, string property, string value) =>
        property switch
        {
            _ when Closes(account) => true,
            "role" => GivesRole(account, value),
            "refused" => Me.Administers || (Me.IsStaff && State.StandingOf(account) == "applicant"),
            "banned" or "all-removed" => Me.Outranks(account),
            "read-only" or "warned" => Me.Outranks(account),
            "account-name" or "about" => (Me.Writes && IsSelf(account)) || Me.Outranks(account),
            "avatar" => (Me.Writes && IsSelf(account)) || (Me.IsStaff && value == "") || Me.Administers,
            "token-confirmed" => IsPersonally(account) && !step.Request.IsApi,
            "secrets-revoked" or "shown-title" or "banner-closed" => IsSelf(account),
            "signed-out" or "unconfirmed" or "token" or "program-token" or "reset" => IsSelf(account) || Me.Administers,
            "account-claimed" => Me.Writes && !Me.IsDelegated && step.Request.Proven == account,
            "account-merged" or "account-received" => Me.Administers || (Me.Writes && IsPersonally(account)),
            "access-ended" or "rewind" or "imported" or "imported-sign-in" or "account-homonym" or "announced" => Me.Administers,
            "address-shown" => Me.Administers || (Me.IsDelegated && account == Me.Account),
            "held-grant" or "address-searched" or "addresses-exported" => Me.Administers,
            _ => false,
        };

    private bool GivesRole(string account, string role)
    {
        if (Me.Administers)
            return account != Me.Account;
        if (step.Creates("account", account))
            return role == "reader";
        var wait = Rows.Decided(account, "unconfirmed");
        var needsNoApproval = wait == "invited" || (wait != "" && Rows.Decided(BoardState.Board, "board-sign-up") is "" or "Everybody");
        return role == "member"
            && State.StandingOf(account) switch
            {
                "applicant" => Me.IsStaff || (IsSelf(account) && needsNoApproval),
                "refused" => Me.IsStaff,
                _ => false,
            };
    }

    /// <summary>The step closes this account, and may.</summary>
    private bool Closes(string account) =>
        step.Decision("erased", account) is not null
        && State.RoleOf(account) != "administrator"
        && (Me.Administers || IsPersonally(account) || IsPersonally(State.OwnerOf(account)));

    /// <summary>Deleting or replacing a picture erases it.</summary>
    private bool Erases(Row? subject) =>
        Me.Administers
        || Closes(subject?["author_id"] ?? Me.Account)
        || (
            subject?.Table is null or "file" or "document"
            && step.Rows.Exists(row => row["collection"].StartsWith("gallery:", StringComparison.Ordinal))
            && (subject is null || Me.IsStaff || Me.Owns(subject))
        );

    private bool OnChannel(string channel, string property, string value) =>
        property switch
        {
            _ when Me.Administers => true,
            "removed" => Me.IsStaff,
            _ when property.StartsWith("mod-", StringComparison.Ordinal) => false,
            _ => step.Creates("channel", channel) && (Me.IsStaff || !value.Contains(" in ", StringComparison.Ordinal)),
        };

    private bool OnTopic(Row topic, string property, string value) =>
        property switch
        {
            "title" => Renames(topic) || (value == "…" && LosesTitle(topic)),
            "idea-status" => ChangesTopic(topic) || IsAssigneeOf(topic),
            "assignee" or "duplicate-of" => ChangesTopic(topic),
            "locked" or "pinned" or "hidden" or "posts-moved" or "merged-into" => ChangesTopic(topic),
            "timer-lock" or "timer-unpin" or "timer-answer" => ChangesTopic(topic),
            "channel" => ChangesTopic(topic) && Me.ModeratesChannel(value),
            "topic-audience" => ChangesTopic(topic) && Me.IsStaff,
            "waits" => Reviews(topic, topic) || RejectsApproved(topic, value),
            "slow-mode" or "views-reset" => Me.Moderates(topic),
            "drawing-edit" => Renames(topic),
            _ => false,
        };

    /// <summary>Closing an account with its posts erases the titles of its topics, also of hidden ones (docs/use/accounts.md).</summary>
    private bool LosesTitle(Row topic) => Closes(topic["author_id"]) && step.Decision("posts-erased", topic["author_id"]) is not null;

    private bool OnPost(Row post, string property, string value) =>
        property switch
        {
            "post" => Me.Moderates(post) || (value == "edit" && EditsShared(post)),
            "post-shared" => Edits(post) || (value == "" && IsAuthorOf(post)),
            "version" => Me.Moderates(post) || IsAuthorOf(post),
            "waits" when RejectsApproved(post, value) => true,
            "waits" => Reviews(post, post) && value != "staff" && Rows.Decided(post["id"], "waits") != "staff",
            _ => false,
        };

    /// <summary>A report that a move takes along stays open.</summary>
    private bool Handles(Row report) =>
        Me.IsStaff
        || Reviews(PostOf(report)!, report)
        || step.Rows.Exists(copy => copy.Table == "report" && copy["reason"] == report["reason"] && !step.After.Has(copy["id"], "handled"));

    /// <summary>What was held or reported before a topic was moved stays with the moderators of the board.</summary>
    private bool Reviews(Row subject, Row entry) =>
        Me.Moderates(subject)
        && (
            Me.IsStaff || !(Me.Owns(subject) || Rows.Decisions(State.TopicOf(subject), "channel").Any(d => IsBefore(entry["id"], d["id"])))
        );

    /// <summary>What is approved is no longer held, so the moderators of its present channel have it.</summary>
    private bool RejectsApproved(Row subject, string value) =>
        value == "rejected"
        && Rows.Decisions(subject["id"], "waits").LastOrDefault()?["value"] == ""
        && Me.Moderates(subject)
        && !Me.Owns(subject);

    /// <summary>Owners restore only what they deleted themselves.</summary>
    private bool HidesOrShows(Row file, string value) =>
        Me.IsStaff
        || step.Decision("erased", file["id"]) is not null
        || (Me.Writes && Me.Owns(file) && (value != "" || Me.Owns(Rows.Decisions(file["id"], "hidden").LastOrDefault())));

    private bool OnGroup(string group, string property, string value) =>
        Me.Administers
        || (property.Split('-'), value) switch
        {
            (["group", "members"], _) => step.Rows.Exists(row => row.Table == "group_member" && row["group_id"] == group),
            (["group", "about"], _) => Me.ManagesGroup(group),
            (["owner", _], ['-', .. var owner]) => IsSelf(owner),
            (["asker", _], ['-', .. var asker]) => IsSelf(asker) || Me.ManagesGroup(group),
            (["asker", _], ['+', .. var asker]) => Me.Writes && IsSelf(asker) && State.JoiningOf(group) == "request",
            _ => false,
        };
}
