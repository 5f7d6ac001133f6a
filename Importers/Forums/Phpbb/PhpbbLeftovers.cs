using Connect.Importers.Dumps;

namespace Connect.Importers.Forums.Phpbb;

/// <summary>What a phpBB board has besides that which is imported.</summary>
internal static class PhpbbLeftovers
{
    public static readonly KnownTables Tables = new(
        technical: """
        acl_roles bots captcha_* confirm extension_groups extensions forums_access lang login_attempts migrations moderator_cache modules
        notification_emails notification_types oauth_states oauth_tokens qa_confirm reports_reasons search_* sessions sessions_* sphinx
        topics_posted
        """,
        lost: """
        bookmarks = bookmarks
        drafts = drafts
        what people have read = topics_track forums_track
        notifications = notifications
        people's preferences = user_notifications digests_* push_subscriptions wpn_*
        custom fields of profiles = profile_fields profile_fields_* profile_lang
        warnings = warnings
        friends and foes = zebra
        reports = reports
        the log of staff actions, and notes on people = log
        folders and rules for private messages = privmsgs_folder privmsgs_rules
        sign-in through other sites = oauth_accounts
        second factors = tfa_*
        forbidden names and sites = disallow sitelist
        smileys and icons as pictures = smilies icons
        settings and appearance = config_text styles styles_* teampage
        chat = mchat mchat_* ajax_chat* shoutbox*
        reactions and reputation = reactions reaction_* posts_likes reputations
        edit history = *post_revisions
        galleries = gallery_*
        pages and rules = pages pages_* boardrules board_announcements*
        advertising = ads ad_*
        ideas and their votes = ideas_*
        tags = rh_topictags*
        automatic membership in groups = autogroups_*
        calendars = calendar*
        """
    );

    public static IEnumerable<OldLoss> Losses(Dump dump) =>
        [
            dump.LostColumns("signatures", "users", "user_sig"),
            dump.LostColumns(
                "fields of profiles, such as the location",
                "users",
                "user_from user_website user_occ user_interests user_icq user_aim user_yim user_msnm user_jabber"
            ),
            dump.LostRows("birthdays", "users", "user_birthday GLOB '*[1-9]*'", "user_birthday"),
            dump.LostRows("ranks that no group has", "ranks", OfNoGroup(dump, "rank_id"), "rank_id"),
            dump.LostRows("ranks of single people", "users", $"user_rank > 0 AND {OfNoGroup(dump, "user_rank")}", "user_rank"),
            dump.LostRows("avatars from Gravatar", "users", "user_avatar_type = 'avatar.driver.gravatar'", "user_avatar_type"),
            dump.LostColumns("requests to join groups", "user_group", "user_pending"),
            dump.LostColumns("rules and pictures of forums", "forums", "forum_rules forum_rules_link forum_image"),
            dump.LostColumns("numbers of views", "topics", "topic_views"),
            dump.LostColumns("reasons for edits", "posts", "post_edit_reason"),
            dump.LostColumns("smileys and icons as pictures", "posts", "icon_id"),
            dump.LostColumns("comments on attachments", "attachments", "attach_comment"),
            dump.LostRows("choices of polls without a topic", "poll_options", $"NOT ({PhpbbTopics.InListed})", "topic_id"),
            dump.LostRows("settings and appearance", "config"),
        ];

    private static string OfNoGroup(Dump dump, string rank) =>
        dump.Has("groups", "group_rank") ? $"{rank} NOT IN (SELECT IFNULL(group_rank, 0) FROM \"groups\")" : "1";
}
