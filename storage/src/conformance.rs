//! Conformance cases for the storage contract: every store passes all of them, unchanged.
//!
//! A case gets an empty store and uses it as owners, nodes and handlers do. It knows only the traits, so it
//! specifies what the product relies on, not how a store implements it.
//! [`conformance_tests!`](crate::conformance_tests) generates one test per case.
//!
//! # Invariants
//!
//! * A case uses only its own clock and randomness, and no state left by another case.
//! * No case checks behaviour that the traits leave unspecified, such as the order of equal times in a list.

pub mod accounts;
pub mod append;
pub mod claims;
pub mod communities;
pub mod credentials;
pub mod crowds;
pub mod deleted;
pub mod feed;
pub mod fence;
pub mod files;
mod fixtures;
pub mod fold;
pub mod history;
pub mod inbox;
pub mod integrations;
pub mod invites;
pub mod jobs;
pub mod keys;
pub mod markers;
pub mod member_search;
pub mod moderation;
pub mod newest;
pub mod notifications;
pub mod open_communities;
pub mod personal;
pub mod profiles;
pub mod race;
pub mod random;
pub mod retention;
pub mod rooms;
pub mod sessions;
pub mod threads;
mod world;

/// Generates a test for every case. `$fresh` is an `async fn` next to the call that returns an empty store as
/// `Arc<dyn Store>`, plus anything that must live as long as the store.
///
/// ```text
/// async fn fresh() -> (Arc<dyn Store>, tempfile::TempDir) { ... }
/// crate::conformance_tests!(fresh);
/// ```
#[macro_export]
macro_rules! conformance_tests {
    ($fresh:ident) => {
        $crate::conformance_tests! { @cases $fresh;
            fence:
                a_shard_never_activated_takes_no_append,
                an_owner_of_an_older_epoch_is_fenced_and_writes_nothing,
                an_epoch_that_nobody_activated_is_fenced_and_writes_nothing,
                a_head_that_is_another_conflicts_and_writes_nothing,
                of_a_batch_only_the_shards_still_owned_are_appended,
                epochs_only_rise_and_the_head_stays,
                the_next_owner_goes_on_where_the_last_one_ended,
            ;
            retention:
                old_events_leave_without_a_trace_and_the_log_goes_on,
                usage_is_summed_by_room_and_author,
            ;
            race:
                each_head_counts_every_append_accepted_before,
                of_equal_epochs_one_is_activated,
                a_batch_sent_twice_at_once_is_written_once,
                shards_append_side_by_side,
            ;
            append:
                rooms_and_feeds_are_dense_and_in_order,
                feeds_and_rooms_are_read_in_pages_without_a_gap,
                every_kind_of_event_comes_back_byte_for_byte,
                a_large_batch_is_taken_whole,
                a_replayed_batch_is_written_once,
                a_batch_in_doubt_is_resolved,
                an_append_given_up_on_is_resolved,
                effects_are_there_as_soon_as_their_events_are,
                an_append_of_effects_alone_is_applied,
                an_append_whose_effects_cannot_be_is_not_written,
            ;
            history:
                an_empty_room_has_empty_pages,
                a_room_of_messages_alone_is_paged,
                holes_between_messages_do_not_show_in_pages,
                a_room_of_one_message_and_a_room_of_none_are_paged,
                a_deleted_message_keeps_its_place_in_pages,
                only_a_message_is_found_as_one,
                bytes_that_nobody_can_read_are_named_by_their_place,
            ;
            fold:
                edits_show_the_newest_text_until_the_message_is_deleted,
                the_history_of_edits_begins_with_the_first_text,
                reactions_keep_the_order_of_their_first_use,
                a_purge_deletes_what_was_sent_before_it_in_its_range,
                a_message_tells_of_its_thread,
                events_of_one_room_leave_other_rooms_alone,
                pins_are_listed_oldest_pin_first,
                deleted_messages_are_not_counted,
                counts_keep_up_with_a_room_that_grows,
            ;
            jobs:
                a_job_is_added_once_and_changed_only_by_who_knows_its_version,
                a_backlog_counts_what_is_due_and_what_was_given_up,
                nodes_that_lease_together_get_different_rows,
                a_lock_is_taken_once_and_a_rate_limit_counts_each_request,
                a_digest_is_due_until_its_job_is_added,
                mailed_messages_are_compared_and_swapped,
            ;
            deleted:
                a_deleted_message_is_told_by_no_event,
                a_purged_message_is_told_by_no_event,
                a_message_sent_and_deleted_in_one_batch_is_told_by_no_event,
            ;
            newest:
                the_newest_messages_are_the_last_two_of_different_people,
                a_message_before_a_thousand_of_another_is_not_looked_for,
                imported_messages_are_never_the_newest,
                a_room_is_dated_by_when_its_messages_were_written,
                a_moved_message_is_no_news_and_its_old_place_points_to_it,
            ;
            threads:
                a_new_title_replaces_the_old_one_in_room_and_log,
            ;
            crowds:
                a_read_state_has_the_markers_and_the_mentions_after_them,
                new_markers_only_move_forward_even_if_some_exist,
                preferences_of_several_users_are_read_at_once_and_within_limits,
                a_person_is_an_account_with_its_memberships,
                participants_of_several_conversations_are_read_at_once,
                members_who_join_together_are_stored_in_order_and_counted_once,
                sanctions_of_several_users_are_read_at_once,
                several_uses_of_an_invite_count_all_or_none,
                a_session_is_signed_in_until_it_ends_or_its_account_is_disabled,
            ;
            keys:
                recent_keys_are_those_of_the_window_newest_first,
                the_latest_timed_key_of_each_author_is_told,
                a_key_of_any_age_is_found_from_its_time_on,
                a_key_that_was_never_used_is_not_found,
                two_people_may_use_one_key,
                a_message_from_the_future_hides_no_key,
            ;
            random:
                a_random_history_reads_as_it_was_written,
            ;
            accounts:
                an_account_is_found_by_id_and_by_name,
                the_name_of_an_account_is_its_own,
                of_many_who_want_a_name_at_once_one_gets_it,
                effects_apply_in_order_and_all_or_none,
                accounts_are_listed_in_pages_by_id,
                authors_of_archives_are_not_counted,
                a_password_hash_is_replaced,
                nodes_that_start_together_end_with_one_secret,
                an_account_is_changed_only_as_it_was_read,
                owners_are_those_who_may_sign_in,
            ;
            sessions:
                sessions_of_a_user_are_listed_newest_first_until_they_end,
                all_sessions_of_a_user_end_at_once_but_for_those_that_are_kept,
                a_refresh_token_is_replaced_only_while_it_is_in_force,
                of_many_uses_of_one_refresh_token_one_succeeds,
                what_a_session_resumes_from_is_replaced_and_forgotten,
                tokens_of_programs_are_listed_until_they_end,
                the_last_use_of_a_session_only_moves_forward,
            ;
            communities:
                a_community_is_kept_and_replaced,
                of_communities_of_one_name_the_oldest_is_found,
                a_member_joins_changes_and_leaves,
                members_are_listed_in_pages_and_by_how_they_begin,
                people_know_each_other_by_community_or_conversation,
                communities_are_found_by_their_owner_and_their_name,
            ;
            open_communities:
                open_communities_are_listed_by_id_and_private_ones_never,
                members_of_several_communities_are_counted_at_once,
            ;
            rooms:
                a_room_is_kept_and_replaced,
                rooms_of_a_community_are_listed_by_position,
                a_room_of_own_membership_has_its_members,
                a_conversation_is_found_by_its_two_people,
                who_leaves_a_community_leaves_its_private_rooms,
                a_deleted_room_is_forgotten_and_its_log_stays,
                a_deleted_community_takes_its_metadata_along_and_its_logs_stay,
                published_rooms_are_listed_by_id_and_threads_newest_first,
            ;
            invites:
                invites_of_a_community_are_listed_newest_first,
                an_invite_counts_its_uses_until_it_is_used_up,
                an_expired_invite_leads_nowhere,
                a_use_that_is_given_back_lets_another_in,
                of_many_who_come_at_once_only_so_many_get_in,
            ;
            feed:
                a_follower_gets_each_event_once_from_its_watermark_on,
                a_follower_learns_that_the_feed_was_replaced,
            ;
            moderation:
                roles_belong_to_a_membership_and_end_with_it,
                a_policy_is_replaced_and_a_room_keeps_its_overwrites,
                a_sanction_outlasts_the_membership_until_it_ends_or_is_lifted,
                the_audit_log_is_read_newest_first_and_filtered,
                a_reporter_reports_the_same_thing_once,
                a_deleted_community_leaves_no_moderation_behind,
                the_rooms_that_a_user_wrote_in_are_found_by_community_and_time,
                the_messages_of_one_author_are_found_in_a_range,
                a_block_has_a_direction_and_shows_in_a_conversation,
            ;
            inbox:
                decisions_are_stored_once_with_their_position,
                a_deferred_event_is_kept_until_it_is_finished,
                a_push_is_due_until_it_is_postponed_or_finished,
                a_subscription_lasts_as_long_as_its_session_and_its_browser,
                settings_are_found_by_user_and_by_time,
            ;
            claims:
                a_claim_marks_its_person_and_ends_links_and_requests,
                imported_people_and_messages_are_found_by_name,
                import_records_of_one_transaction_apply_in_order,
            ;
            credentials:
                a_credential_is_added_once_replaced_once_and_forgotten_at_its_end,
                a_member_has_a_second_factor_while_its_credential_exists,
                a_number_of_the_security_log_is_given_once,
            ;
            integrations:
                a_delivery_is_added_once_leased_once_and_forgotten_when_finished,
            ;
            files:
                a_file_advances_once_from_each_state_and_one_node_gets_its_lease,
                a_file_stays_and_counts_while_a_message_has_it,
                a_use_is_stale_until_its_room_has_told_the_state_of_its_file,
            ;
            personal:
                a_preference_is_listed_while_any_part_of_it_is_set,
                changing_an_account_keeps_it_invisible,
                threads_are_listed_by_activity_filtered_and_followed,
                a_reminder_is_due_until_it_is_given_and_again_when_it_is_moved,
                a_scheduled_message_is_replaced_by_its_key,
                drafts_are_limited_and_go_with_their_age_their_room_and_their_user,
                message_requests_change_only_from_the_state_that_was_read,
            ;
            member_search:
                members_are_found_by_prefix_in_a_community_of_any_size,
                grants_are_paged_and_rules_are_accepted,
                every_order_and_filter_pages_through_the_matching_members,
            ;
            profiles:
                a_profile_changes_by_field_and_outlasts_writes_of_the_account,
                a_nickname_is_found_and_ends_with_the_membership,
                notes_outlast_the_membership_and_warnings_wait_for_a_member,
                an_erasure_takes_the_profile_nicknames_and_notes_of_one_person,
            ;
            notifications:
                a_level_is_set_replaced_paged_and_reset,
                a_level_is_deleted_with_its_room_or_community,
            ;
            markers:
                a_marker_only_moves_forward,
                who_may_read_a_room_from_now_on_begins_there,
                mentions_count_until_they_are_read,
                a_message_that_names_one_twice_is_one_mention,
                who_calls_everyone_is_not_called,
                a_mention_that_is_taken_back_counts_no_more,
                a_room_loses_the_name_that_was_words_of_a_message,
                names_of_an_archive_lead_to_what_they_became,
                an_effect_applied_twice_leaves_what_it_left_once,
            ;
        }
    };
    (@cases $fresh:ident; $($module:ident: $($case:ident),+ $(,)?;)+) => {
        $(mod $module {
            $(
                #[tokio::test(flavor = "multi_thread", worker_threads = 2)]
                async fn $case() {
                    let (store, _alive) = super::$fresh().await;
                    $crate::conformance::$module::$case(store).await;
                }
            )+
        })+
    };
}

#[cfg(test)]
mod tests {
    /// The source text of each file of cases.
    const FILES: &[(&str, &str)] = &[
        ("fence", include_str!("conformance/fence.rs")),
        ("race", include_str!("conformance/race.rs")),
        ("append", include_str!("conformance/append.rs")),
        ("history", include_str!("conformance/history.rs")),
        ("fold", include_str!("conformance/fold.rs")),
        ("deleted", include_str!("conformance/deleted.rs")),
        ("newest", include_str!("conformance/newest.rs")),
        ("keys", include_str!("conformance/keys.rs")),
        ("random", include_str!("conformance/random.rs")),
        ("accounts", include_str!("conformance/accounts.rs")),
        ("sessions", include_str!("conformance/sessions.rs")),
        ("communities", include_str!("conformance/communities.rs")),
        ("open_communities", include_str!("conformance/open_communities.rs")),
        ("rooms", include_str!("conformance/rooms.rs")),
        ("invites", include_str!("conformance/invites.rs")),
        ("inbox", include_str!("conformance/inbox.rs")),
        ("personal", include_str!("conformance/personal.rs")),
        ("files", include_str!("conformance/files.rs")),
        ("claims", include_str!("conformance/claims.rs")),
        ("credentials", include_str!("conformance/credentials.rs")),
        ("integrations", include_str!("conformance/integrations.rs")),
        ("member_search", include_str!("conformance/member_search.rs")),
        ("profiles", include_str!("conformance/profiles.rs")),
        ("feed", include_str!("conformance/feed.rs")),
        ("moderation", include_str!("conformance/moderation.rs")),
        ("notifications", include_str!("conformance/notifications.rs")),
        ("threads", include_str!("conformance/threads.rs")),
        ("markers", include_str!("conformance/markers.rs")),
        ("crowds", include_str!("conformance/crowds.rs")),
        ("jobs", include_str!("conformance/jobs.rs")),
        ("retention", include_str!("conformance/retention.rs")),
    ];

    #[test]
    fn every_case_is_in_the_list() {
        let list = include_str!("conformance.rs");
        for (module, text) in FILES {
            let heads = text.lines().filter_map(|line| line.strip_prefix("pub async fn "));
            let cases: Vec<&str> = heads.filter_map(|head| head.split('(').next()).collect();
            assert!(!cases.is_empty(), "{module} has no case");
            for case in cases {
                let listed = list.lines().any(|line| line.trim() == format!("{case},"));
                assert!(listed, "{module}::{case} is not in `conformance_tests!`");
            }
        }
    }
}
