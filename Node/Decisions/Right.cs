using static Connect.Node.Decisions.Holders;

namespace Connect.Node.Decisions;

/// <summary>What somebody can be in relation to the thing that they act on.</summary>
[Flags]
public enum Holders
{
    None = 0,
    Administrators = 1,
    Moderators = 2,

    /// <summary>The moderators of the thing's channel.</summary>
    ChannelModerators = 4,

    /// <summary>The author of a topic, post or file, an owner of a group, or the account itself.</summary>
    Owner = 8,

    /// <summary>Everybody with an account.</summary>
    Members = 16,

    /// <summary>Also guests.</summary>
    Anybody = 32,
    Staff = Administrators | Moderators,
    InChannel = Staff | ChannelModerators,
}

/// <summary>The right to one effect, on whichever path it is reached. These are the rights of the core. A feature can declare its own.
/// The board's <c>Rights</c> says who has one.</summary>
/// <param name="Name">The effect, for logs. It is not stored.</param>
public sealed record Right(string Name, Holders Holders)
{
    // Topics and posts.
    public static readonly Right Post = new("write a post", Members);
    public static readonly Right Contribute = new("change what others see", Members);
    public static readonly Right Vote = new("vote in a poll", Members);
    public static readonly Right Draw = new("draw", Members);
    public static readonly Right Upload = new("upload a file", Members);
    public static readonly Right MarkRead = new("mark topics as read", Members);
    public static readonly Right Follow = new("follow a channel or a tag", Members);
    public static readonly Right EditPost = new("edit a post", InChannel | Owner);
    public static readonly Right EditText = new("edit the text of a post", InChannel | Owner);
    public static readonly Right DeletePost = new("delete or restore a post", InChannel | Owner);
    public static readonly Right HideVersion = new("hide an earlier version", Staff | Owner);
    public static readonly Right RenameTopic = new("rename a topic", InChannel | Owner);
    public static readonly Right TagTopic = new("change the tags of a topic", InChannel | Owner);
    public static readonly Right AcceptAnswer = new("accept an answer", InChannel | Owner);
    public static readonly Right DeleteFile = new("delete or restore a file", Staff | Owner);
    public static readonly Right RemoveItem = new("change or remove a picture or a ride", Staff | Owner);
    public static readonly Right WriteWhenLocked = new("write in a locked topic", InChannel);
    public static readonly Right WriteWhenArchived = new("write in an archived channel", Staff);
    public static readonly Right WriteStaffNote = new("write a note for staff", Staff);
    public static readonly Right SkipReview = new("write without review and word list", Staff);
    public static readonly Right SkipLimits = new("write without the limits for members", Staff);

    // Moderation.
    public static readonly Right ArrangeTopic = new("lock, pin, hide or move a topic", InChannel);
    public static readonly Right MovePosts = new("move posts", InChannel);
    public static readonly Right Review = new("approve or reject a post", InChannel);
    public static readonly Right CloseReport = new("close a report", InChannel);
    public static readonly Right OverruleDeletion = new("restore a post that somebody else has deleted", InChannel);
    public static readonly Right SetAudience = new("change the audience of a topic", Staff);
    public static readonly Right AddReaders = new("show existing words to more readers", Staff | Owner);
    public static readonly Right SelectAcrossBoard = new("select topics and posts of the whole board", Staff);
    public static readonly Right Undo = new("undo an entry of the log", Staff);
    public static readonly Right ListWords = new("change the word list", Staff);
    public static readonly Right KeepSavedReplies = new("read and change saved replies", Staff);
    public static readonly Right ChangeTags = new("rename or remove a tag", Staff);
    public static readonly Right ProtectDrawing = new("protect or clear a drawing", Staff);
    public static readonly Right Erase = new("erase for good", Administrators);
    public static readonly Right ConfirmGrants = new("confirm or discard a held grant", Administrators);
    public static readonly Right Rewind = new("rewind a person", Administrators);

    // Reading what is not for all readers of a place.
    public static readonly Right ReadQueue = new("read reports and held posts", InChannel);
    public static readonly Right ReadWholeQueue = new("read the queue of the whole board, with its reasons", Staff);
    public static readonly Right ReadHidden = new("read hidden topics", InChannel);
    public static readonly Right ReadStaffNotes = new("read notes for staff", Staff);
    public static readonly Right ReadLog = new("read the moderation log", Staff);
    public static readonly Right ReadPast = new("read what was there before a place was opened", Staff);
    public static readonly Right ReadRemoved = new("read deleted files and removed content", Staff);
    public static readonly Right ReadMessagesToStaff = new("read messages to the moderators", Staff);
    public static readonly Right ReadRecords = new("read the standing and history of a person", Staff);
    public static readonly Right ReadChannelRules = new("read who is named in a channel", Staff);
    public static readonly Right ReadFigures = new("read the figures by month and channel", InChannel);
    public static readonly Right ReadAddresses = new("read email addresses", Administrators) { InAnyStanding = true };

    // Accounts.
    public static readonly Right KeepAccount = new("sign in and out, and change personal settings", Owner) { InAnyStanding = true };
    public static readonly Right EditProfile = new("change a profile", Staff | Owner) { FollowsRank = true };
    public static readonly Right GiveAccess = new("create a token or a reset code", Administrators | Owner) { InAnyStanding = true };
    public static readonly Right EndSessions = new("end the sessions of an account", Staff | Owner) { InAnyStanding = true };
    public static readonly Right CloseAccount = new("close an account", Administrators | Owner) { InAnyStanding = true };
    public static readonly Right UseInvitation = new("use an invitation", Anybody) { InAnyStanding = true };
    public static readonly Right Invite = new("create or revoke an invitation", Staff);
    public static readonly Right InviteByMail = new("send invitations by email", Administrators);
    public static readonly Right Admit = new("approve or refuse an applicant", Staff);
    public static readonly Right Ban = new("ban, silence or warn a person", Staff) { FollowsRank = true };
    public static readonly Right GiveRole = new("change a role", Administrators) { FollowsRank = true };
    public static readonly Right NotePerson = new("keep notes about a person", Staff);
    public static readonly Right OverruleNotes = new("remove or restore the notes of others", Administrators);
    public static readonly Right MergeAccounts = new("merge accounts", Administrators | Owner);
    public static readonly Right ListMembers = new("list and change many members at once", Administrators);
    public static readonly Right PassBlocks = new("reach people in spite of their block", Staff);

    // Groups and channels.
    public static readonly Right JoinGroup = new("join a group, or ask to", Members);
    public static readonly Right RunGroup = new("change the members or the description of a group", Administrators | Owner);
    public static readonly Right ChangeGroup = new("create or change a group", Administrators);
    public static readonly Right AppointOwners = new("appoint or dismiss the owners of a group", Administrators);
    public static readonly Right AppointModerators = new("make somebody a moderator of a channel", Administrators);
    public static readonly Right CreateChannel = new("create a channel or a subchannel", Staff);
    public static readonly Right ChangeChannel = new("change a channel", Administrators);

    // The board.
    public static readonly Right ChangeSettings = new("change the settings of the board", Administrators);
    public static readonly Right ChangeAppearance = new("change the look, pages and texts of the board", Administrators);
    public static readonly Right Announce = new("send an announcement", Administrators);
    public static readonly Right ChangeWebhooks = new("change webhooks", Administrators);
    public static readonly Right ChangeCollections = new("change the collections of the data service", Administrators);
    public static readonly Right StoreFiles = new("choose where files are stored", Administrators);
    public static readonly Right Export = new("export the board", Administrators);
    public static readonly Right Import = new("import", Administrators);
    public static readonly Right Operate = new("see and operate the ring", Administrators);

    /// <summary>People who cannot write on the board have it too.</summary>
    public bool InAnyStanding { get; init; }

    /// <summary>Moderators do not have it over staff, and nobody has it over their own account because of a role.</summary>
    public bool FollowsRank { get; init; }

    /// <summary>A property of topics. The account that it names has the right too, until moderation takes the topic over.</summary>
    public string? AlsoFor { get; init; }
}
