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
pub mod moves;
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
                inactive_shard_rejects_appends,
                append_with_older_epoch_is_fenced,
                append_with_unactivated_epoch_is_fenced,
                append_with_wrong_head_conflicts,
                batch_commits_only_shards_still_owned,
                activation_only_raises_epoch_and_keeps_head,
                new_owner_continues_from_previous_head,
            ;
            retention:
                retention_removes_old_events_and_log_continues,
                usage_is_summed_by_room_and_author,
            ;
            race:
                activation_head_includes_all_accepted_appends,
                concurrent_activations_of_one_epoch_have_one_winner,
                concurrent_duplicate_batch_is_written_once,
                shards_append_concurrently,
            ;
            append:
                rooms_and_feeds_are_dense_and_in_order,
                feeds_and_rooms_page_without_gaps,
                every_event_kind_round_trips_exactly,
                large_batch_is_appended_completely,
                replayed_batch_is_written_once,
                ambiguous_batch_is_resolved,
                cancelled_append_is_resolved,
                effects_commit_with_their_events,
                append_without_events_applies_effects,
                failing_effect_rolls_back_append,
            ;
            history:
                empty_room_has_empty_pages,
                room_with_only_messages_is_paged,
                pages_skip_non_message_events,
                rooms_with_zero_or_one_message_are_paged,
                deleted_message_keeps_its_place_in_pages,
                message_lookup_ignores_other_events,
                undecodable_event_error_names_room_and_seq,
            ;
            fold:
                message_shows_latest_edit_until_deleted,
                edit_history_starts_with_original_text,
                reactions_keep_the_order_of_their_first_use,
                purge_deletes_only_earlier_messages_in_range,
                message_references_its_thread,
                events_do_not_affect_other_rooms,
                pins_are_listed_oldest_pin_first,
                deleted_messages_are_not_counted,
                counts_track_growing_room,
            ;
            jobs:
                job_is_deduplicated_and_updates_check_version,
                backlog_counts_due_and_abandoned_jobs,
                concurrent_leases_are_disjoint,
                locks_are_exclusive_and_rate_limits_atomic,
                digest_is_due_until_its_job_is_added,
                mailed_messages_are_compared_and_swapped,
            ;
            deleted:
                deletion_redacts_all_events_of_message,
                purge_redacts_all_events_of_message,
                deletion_in_same_batch_redacts_message,
            ;
            moves:
                references_follow_moves_that_no_log_remembers,
                logged_moves_are_listed_and_followed,
                thread_keeps_its_origin_and_names_its_users;
            newest:
                newest_returns_last_two_distinct_authors,
                search_for_other_author_stops_after_1000_events,
                imported_messages_are_never_the_newest,
                room_date_uses_original_message_times,
                moved_message_is_not_unread_and_leaves_pointer,
            ;
            threads:
                retitling_updates_room_and_log,
            ;
            crowds:
                read_state_has_markers_and_unread_mentions,
                new_markers_only_move_forward_even_if_some_exist,
                batched_preference_read_respects_limits,
                person_combines_account_and_memberships,
                participants_are_read_in_batches,
                batched_joins_apply_in_order_and_count_once,
                sanctions_are_read_in_batches,
                batched_invite_uses_are_atomic,
                signed_in_excludes_ended_sessions_and_disabled_accounts,
            ;
            keys:
                recent_keys_cover_window_newest_first,
                latest_v7_key_is_returned_per_author,
                key_of_any_age_is_found_within_time_bound,
                unused_key_is_not_found,
                keys_are_scoped_to_author,
                future_timestamp_does_not_hide_keys,
            ;
            random:
                random_history_matches_model,
            ;
            accounts:
                account_is_found_by_id_and_by_name,
                account_names_are_unique,
                concurrent_signups_for_one_name_have_one_winner,
                effects_apply_atomically_in_order,
                accounts_are_listed_in_pages_by_id,
                user_count_excludes_imported_accounts,
                password_hash_is_replaced,
                concurrent_secret_creation_yields_one_value,
                account_replacement_is_compare_and_swap,
                owner_list_excludes_disabled_accounts,
            ;
            sessions:
                active_sessions_are_listed_newest_first,
                ending_all_sessions_spares_kept_ones,
                only_current_refresh_token_rotates,
                concurrent_token_rotations_have_one_winner,
                resume_state_is_replaced_and_pruned,
                api_tokens_are_listed_until_they_end,
                session_last_use_only_moves_forward,
            ;
            communities:
                community_is_stored_and_replaced,
                name_lookup_returns_oldest_community,
                member_joins_changes_and_leaves,
                members_are_paged,
                shared_community_or_conversation_makes_users_acquainted,
                communities_are_found_by_owner_and_name,
            ;
            open_communities:
                open_community_list_excludes_private_ones,
                member_counts_are_read_in_batches,
            ;
            rooms:
                room_is_stored_and_replaced,
                rooms_of_a_community_are_listed_by_position,
                private_room_tracks_its_members,
                direct_conversation_is_found_by_user_pair,
                leaving_community_ends_private_room_memberships,
                deleting_room_keeps_its_log,
                deleting_community_removes_metadata_and_keeps_logs,
                published_rooms_are_listed_by_id_and_threads_newest_first,
            ;
            invites:
                invites_of_a_community_are_listed_newest_first,
                invite_counts_uses_up_to_limit,
                expired_invite_cannot_be_used,
                returned_invite_use_is_available_again,
                concurrent_invite_uses_respect_limit,
            ;
            feed:
                follower_gets_each_event_after_watermark_once,
                follower_detects_replaced_feed,
            ;
            moderation:
                roles_end_with_membership,
                policy_is_replaced_and_room_keeps_overwrites,
                sanction_outlasts_membership_until_expired_or_lifted,
                audit_log_is_read_newest_first_and_filtered,
                duplicate_reports_are_merged,
                deleting_community_deletes_moderation_data,
                rooms_written_in_are_filtered_by_community_and_time,
                messages_are_found_by_author_and_range,
                block_is_directional_and_affects_conversation,
            ;
            inbox:
                decisions_are_stored_once_with_their_position,
                deferred_event_is_kept_until_it_is_finished,
                push_is_due_until_postponed_or_finished,
                subscription_ends_with_session_or_endpoint_reuse,
                settings_are_found_by_user_and_by_time,
            ;
            claims:
                claim_marks_person_and_deletes_links_and_requests,
                imported_people_and_messages_are_found_by_name,
                import_records_of_one_transaction_apply_in_order,
            ;
            credentials:
                credential_is_added_swapped_and_pruned_on_expiry,
                second_factor_flag_follows_credential,
                security_log_numbers_are_unique,
            ;
            integrations:
                delivery_is_deduplicated_leased_once_and_pruned,
            ;
            files:
                file_transitions_and_leases_have_one_winner,
                attached_file_is_kept_and_counted,
                file_use_is_stale_until_state_is_logged,
            ;
            personal:
                preference_is_listed_while_any_field_is_set,
                account_update_preserves_invisibility,
                threads_are_listed_by_activity_filtered_and_followed,
                reminder_is_due_once_unless_rescheduled,
                scheduled_message_is_replaced_by_its_key,
                drafts_are_capped_and_deleted_by_age_room_or_user,
                message_request_update_is_compare_and_swap,
            ;
            member_search:
                grants_are_paged_and_rules_are_accepted,
                member_paging_supports_every_order_and_filter,
            ;
            profiles:
                profile_updates_by_field_and_survives_account_writes,
                nickname_ends_with_membership,
                notes_outlast_membership_and_pending_warnings_require_it,
                erasure_removes_one_users_profile_nicknames_and_notes,
            ;
            notifications:
                level_is_set_replaced_paged_and_reset,
                level_is_deleted_with_its_room_or_community,
            ;
            markers:
                marker_only_moves_forward,
                opening_room_sets_initial_markers,
                mentions_count_until_they_are_read,
                duplicate_mentions_in_message_count_once,
                everyone_mention_excludes_its_author,
                removed_mention_is_not_counted,
                thread_name_from_deleted_message_is_cleared,
                imported_names_map_to_local_ids,
                effects_are_idempotent,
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
