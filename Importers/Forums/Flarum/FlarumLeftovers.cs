using Connect.Importers.Dumps;

namespace Connect.Importers.Forums.Flarum;

/// <summary>What a Flarum forum has besides that which is imported.</summary>
internal static class FlarumLeftovers
{
    public static readonly KnownTables Tables = new(
        technical: """
        access_tokens email_tokens password_tokens registration_tokens unsubscribe_tokens migrations post_mentions_* mentions_*
        dialog_message_mentions_* fof_upload_downloads fof_upload_file_posts failed_jobs queue_* jobs sessions cache ip_info
        discussion_views seo_meta port_* *.port_*
        """,
        lost: """
        followed and ignored people = user_followers ignored_user
        notifications = notifications
        people's preferences = push_subscriptions firebase_push_subscriptions
        reports = flags
        sign-in through other sites = login_providers
        second factors = two_factor
        keys for the API, and webhooks = api_keys webhooks
        bookmarks = post_user post_user_bookmark
        drafts = drafts
        edit history = post_edit_histories
        reactions = !post_reactions reactions post_anonymous_reactions
        votes on posts, and ranks = post_votes ranks rank_users
        badges = badges badge_*
        custom fields = fof_masquerade_* flagrow_masquerade_* flagrow_mason_*
        pages and links = pages links
        accepted terms = fof_terms_*
        warnings, and notes on people = warnings users_notes
        bans of IP addresses = banned_ips
        requests for new names = username_requests
        requests for erasure and exports = gdpr_*
        invitations = doorkeys
        chat = neonchat_* pushedx_messages
        private messages of an extension = conversations conversation_user messages
        the forum's own emoji = custom_emojis
        """
    );

    /// <param name="profiles">The number of people who get the text of their profile.</param>
    public static IEnumerable<OldLoss> Losses(Dump dump, int profiles)
    {
        var texts = dump.LostColumns("nicknames and profiles that guests could not read", "users", "bio nickname");
        var unused = dump.HasRows("discussion_tag") ? "id NOT IN (SELECT tag_id FROM discussion_tag)" : "1";
        return
        [
            texts with
            {
                Rows = texts.Rows - profiles,
            },
            dump.LostColumns("signatures", "users", "signature"),
            dump.LostColumns("fields of profiles, such as the birthday", "users", "birthday social_buttons cover location money"),
            dump.LostColumns("people's preferences", "users", "preferences"),
            dump.LostColumns("what people have read", "discussion_user", "last_read_post_number"),
            dump.LostColumns("numbers of views", "discussions", "view_count"),
            dump.LostRows("tags that no topic has", "tags", $"IFNULL(position, parent_id) IS NULL AND {unused}", "position parent_id"),
            dump.LostColumns("pictures in polls", "polls", "image"),
            dump.LostColumns("pictures in polls", "poll_options", "image_url"),
            dump.LostRows("settings and appearance", "settings"),
        ];
    }
}
