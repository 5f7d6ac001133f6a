using Connect.Importers.Dumps;
using Connect.Importers.Markup;

namespace Connect.Importers.Forums.Discourse;

/// <summary>What a Discourse site has besides that which is imported.</summary>
internal static class DiscourseLeftovers
{
    public static readonly KnownTables Tables = new(
        technical: """
        ar_internal_metadata schema_migrations schema_migration_details scheduler_stats application_requests web_crawler_requests
        browser_pageview_* *_search_data search_logs stylesheet_cache javascript_caches onebox_renders post_onebox_renders
        user_auth_tokens user_auth_token_logs user_ip_address_histories email_tokens email_change_requests unsubscribe_keys
        email_logs skipped_email_logs post_reply_keys imap_sync_logs backup_draft_* draft_sequences message_bus single_sign_on_records
        optimized_images optimized_videos upload_references post_uploads user_uploads user_avatars post_hotlinked_media topic_thumbnails
        incoming_links incoming_domains incoming_referers topic_links topic_link_clicks post_replies quoted_posts group_mentions
        post_timings post_stats post_action_types topic_views topic_view_stats top_topics topic_hot_scores category_featured_*
        category_tag_stats directory_items directory_columns !user_stats user_visits user_profile_views user_actions given_daily_likes
        badge_posts problem_check_trackers admin_notices shelved_notifications reviewable_claimed_topics moved_posts user_exports
        web_hook_events web_hook_events_daily_aggregates web_hook_event_types redelivering_webhook_events theme_modifier_sets
        theme_settings_migrations ai_*_embeddings* ai_api_* classification_results inferred_concept* gamification_scores
        discourse_automation_stats discourse_automation_pending_* discourse_post_event_calendar_event_dates onceoff_logs
        watched_word_groups topic_voting_topic_vote_count discourse_voting_topic_vote_count
        """,
        lost: """
        edit history = post_revisions versions
        bookmarks = bookmarks
        drafts = drafts
        badges = badges badge_groupings badge_types user_badges
        what people have read = topic_groups dismissed_topic_users linked_topics
        what new members of groups follow = group_category_notification_defaults group_tag_notification_defaults
        followed and ignored people = ignored_users muted_users allowed_pm_users user_followers
        notifications = notifications
        people's preferences = !user_options user_notification_schedules do_not_disturb_timings user_statuses push_subscriptions
            sidebar_* user_archived_messages group_archived_messages
        custom fields = user_fields user_field_options user_custom_fields post_custom_fields group_custom_fields post_details
        chat = !chat_messages chat_* user_chat_* direct_message_* incoming_chat_webhooks
        reactions = discourse_reactions_* retorts
        votes on posts = post_voting_* question_answer_votes
        comments of an old version of Post Voting = question_answer_comments
        reports, and posts that wait for approval = !reviewables reviewable_* flags queued_posts
        the log of staff actions = !user_histories group_histories
        warnings, and notes on people = user_warnings
        invitations, and requests to join groups = invites invited_* topic_invites group_requests
        sign-in through other sites = user_associated_* associated_groups group_associated_groups *_user_infos user_open_ids
        second factors and passkeys = !user_second_factors user_security_keys
        keys for the API, and webhooks = api_keys api_key_* user_api_key* web_hooks *_web_hooks web_hook_event_types_hooks
        blocked addresses = screened_*
        settings and appearance = themes theme_* child_themes remote_themes color_scheme* site_customizations translation_overrides
            category_settings category_setting_* category_form_templates form_templates developers site_setting_groups
        the forum's own emoji = custom_emojis
        groups of tags, and rules for tags = tag_groups category_tags category_tag_groups category_required_tag_groups
        timers of topics = topic_timers
        published pages and embedding = published_pages topic_embeds embeddable_host*
        the sources of received emails = incoming_emails
        translations of content = *_localizations discourse_translator_*
        data of plugins, such as notes on people = plugin_store_rows
        events, and who attends them = discourse_post_event_* discourse_calendar_* calendar_events
        accepted policies = post_policies post_policy_groups policy_users
        queries of Data Explorer = data_explorer_*
        automations = discourse_automation_* discourse_rss_polling_*
        settings and results of AI = ai_* llm_* rag_* embedding_definitions completion_prompts shared_ai_conversations
        leaderboards = gamification_*
        paid subscriptions = discourse_subscriptions_*
        advertising = ad_plugin_*
        federation = discourse_activity_pub_*
        keys of encrypted messages = encrypted_* user_encryption_keys
        """
    );

    /// <param name="profiles">The number of people who get the text of their profile.</param>
    public static IEnumerable<OldLoss> Losses(Dump dump, int profiles)
    {
        const string Likes = "post_action_type_id = 2";
        const string ReadOfCategories = "'private_topics_enabled', 'lockdown_enabled', 'enable_accepted_answers'";
        var texts = dump.LostColumns("profiles that guests could not read", "user_profiles", "bio_cooked");
        var unused = dump.HasRows("topic_tags") ? "id NOT IN (SELECT tag_id FROM topic_tags)" : "1";
        var ownTitle = dump.Has("groups", "title") ? "title NOT IN (SELECT IFNULL(title, '') FROM \"groups\")" : "1";
        const string Stray = "user_id NOT IN (SELECT id FROM users) OR post_id NOT IN (SELECT id FROM posts)";
        return
        [
            dump.LostColumns("full names", "users", "name"),
            dump.LostRows("titles of single people", "users", $"title <> '' AND {ownTitle}", "title"),
            dump.LostColumns("birthdays", "users", "date_of_birth"),
            dump.LostRows("further email addresses", "user_emails", "\"primary\" = 0", "primary"),
            texts with
            {
                Rows = texts.Rows - profiles,
            },
            dump.LostColumns(
                "fields of profiles, such as the location",
                "user_profiles",
                "location website profile_background_upload_id card_background_upload_id"
            ),
            dump.LostRows("flags and other actions on posts", "post_actions", $"NOT ({Likes})", "post_action_type_id"),
            dump.LostRows(
                "likes that were withdrawn, or lack their person or post",
                "post_actions",
                $"{Likes} AND ({(dump.Has("post_actions", "deleted_at") ? "deleted_at IS NOT NULL OR " : "")}{Stray})",
                "post_action_type_id user_id post_id"
            ),
            dump.LostColumns("the right of all to edit wiki posts", "posts", "wiki"),
            dump.LostColumns("featured links of topics", "topics", "featured_link"),
            dump.LostColumns("numbers of views", "topics", "views"),
            dump.LostRows("custom fields", "topic_custom_fields", "name NOT IN ('accepted_answer_post_id', 'private_replies')", "name"),
            dump.LostRows("custom fields", "category_custom_fields", $"name NOT IN ({ReadOfCategories})", "name"),
            dump.LostColumns("logos of categories", "categories", "uploaded_logo_id uploaded_background_id"),
            dump.LostColumns("what people have read", "topic_users", "last_read_post_number"),
            dump.LostRows("tags that no topic has", "tags", unused, "id"),
            new("uploads", UnusedUploads(dump), "uploads that are in no post and no avatar"),
            dump.LostRows("watched words that neither censor nor replace", DiscourseWords.Table, "\"action\" NOT IN (2, 5)", "action"),
            dump.LostRows("settings and appearance", "site_settings"),
        ];
    }

    private static int UnusedUploads(Dump dump)
    {
        if (!dump.HasRows("uploads"))
            return 0;
        var texts = dump.HasRows("posts") ? dump.Query("SELECT raw FROM posts WHERE raw LIKE '%upload%' OR raw LIKE '%X/%'") : [];
        var shown = texts.SelectMany(post => DiscourseMarkup.Uploads(post.Key("raw"))).ToHashSet();
        var avatars = dump.Rows("users").Select(user => user.Key("uploaded_avatar_id")).ToHashSet();
        // Discourse's own pictures have negative ids.
        return dump.Rows("uploads")
            .Count(row => row.Number("id") > 0 && !shown.Contains(row.Key("sha1")) && !avatars.Contains(row.Key("id")));
    }
}
