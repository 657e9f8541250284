//! The store traits of [`EndlessStore`]: it answers the calls that search makes, and fails all others by name.

use std::collections::{BTreeMap, BTreeSet, HashMap};

use async_trait::async_trait;
use hubbub_protocol::{
    attachment::FileState,
    audit::AuditEntry,
    event::Event,
    ids::{
        CommunityId, DeviceId, EntryId, Epoch, FileId, MessageKey, NodeId, RoomId, Seq, SessionId, ShardSeq, UserId,
    },
    message::MessageState,
    rest::{Draft, NotificationSettings, RoomPreference},
    shard::ShardId,
    time::Timestamp,
};
use hubbub_storage::{
    AccountStore, Activation, AppendBatch, AppendOutcome, AuditFilter, BackupSource, BlockStore, CommunityStore,
    CredentialStore, Effect, EffectStore, ImportStore, InviteStore, LogStore, MemberStore, MessagePage,
    ModerationStore, NewestMessage, NotificationStore, ReadStateStore, RecentKey, ResumeStore, RoomStore,
    SecretStore, SecurityLogStore, SessionStore, StoreError, StoredEvent, Window,
    claims::{Claim, ClaimLink, ClaimRequest, ClaimStore},
    credentials::{Credential, CredentialChange},
    drafts::DraftStore,
    effect::ImportKind,
    files::{File, FileFilter, FileStore, FileUse},
    inbox::{Decisions, Deferred, InboxPlace, InboxStore, Notification},
    integrations::{Delivery, Integration, IntegrationStore},
    jobs::{Backlog, Job, JobStore, Lease},
    locks::LockStore,
    mail::{MailAddress, MailStore},
    members::{Grants, MemberCursor, MemberFilter, Person},
    metadata::{
        Community, Invite, Member, Note, Policy, Report, Requests, ResumeState, Room, Sanction, SanctionKind,
        Session, User,
    },
    notes::{NoteFilter, NoteStore},
    notifications::ChosenLevel,
    preferences::{PreferenceLimits, PreferenceStore, StoredPreferences},
    push::{PushStore, PushSubscription},
    read_state::ReadState,
    retention::{Amount, FileUsage, RetentionStore},
    saved::{Saved, SavedStore},
    scheduled::{Scheduled, ScheduledStore},
    security_log::SecurityEntry,
    threads::{Follow, ThreadCursor, ThreadFilter, ThreadStore},
};

use super::{EndlessStore, facts_of};

fn unasked(what: &'static str) -> StoreError {
    StoreError::Read { what, source: "this store has nothing but messages".into() }
}

/// Implements a store trait with the functions in braces. Those that are only listed fail.
macro_rules! part {
    ($part:ident { $($answered:tt)* } $($name:ident($($asked:ty),*) -> $answer:ty;)*) => {
        #[async_trait]
        impl $part for EndlessStore {
            $($answered)*

            $(async fn $name(&self, $(_: $asked),*) -> Result<$answer, StoreError> {
                Err(unasked(stringify!($name)))
            })*
        }
    };
}

part! {
    LogStore {
        async fn fences(&self, shards: &[ShardId]) -> Result<Vec<(Epoch, ShardSeq)>, StoreError> {
            Ok(shards.iter().map(|shard| (Epoch(1), self.head(*shard))).collect())
        }

        async fn feed(&self, shard: ShardId, after: ShardSeq, limit: usize) -> Result<Vec<StoredEvent>, StoreError> {
            Ok(self.feed_of(shard, after, limit))
        }
    }
    activate(&[(ShardId, Epoch)], NodeId) -> Vec<Activation>;
    append(&AppendBatch) -> Vec<AppendOutcome>;
    resolve(&AppendBatch) -> Vec<AppendOutcome>;
    heads(&[RoomId]) -> Vec<Seq>;
    newest(&[RoomId]) -> Vec<NewestMessage>;
    events(RoomId, Seq, usize) -> Vec<StoredEvent>;
    messages(RoomId, Window, usize) -> MessagePage;
    message(RoomId, Seq) -> Option<MessageState>;
    edits(RoomId, Seq, usize) -> Vec<StoredEvent>;
    pins(RoomId) -> Vec<Seq>;
    recent_keys(RoomId, Timestamp, usize) -> Vec<RecentKey>;
    latest_keys(RoomId, Timestamp, Seq, usize) -> Vec<(UserId, MessageKey)>;
    find_key(RoomId, UserId, MessageKey, Timestamp) -> Option<RecentKey>;
    counts(&[RoomId]) -> Vec<(u64, Option<Timestamp>)>;
}

part! { AccountStore {}
    written_by(ShardId, UserId, ShardSeq, ShardSeq, bool) -> Vec<StoredEvent>;
    rewrite_events(&[Event]) -> ();
    erase_reasons(UserId) -> ();
    erase_profile(UserId) -> ();
    create_user(&User, Option<&str>) -> ();
    password_hash(UserId) -> Option<String>;
    set_password_hash(UserId, &str) -> ();
    users(&[UserId]) -> Vec<User>;
    user_by_name(&str) -> Option<User>;
    users_by_email(&str, usize) -> Vec<User>;
    list_users(Option<UserId>, usize) -> Vec<User>;
    count_users() -> u64;
    owners(Option<UserId>, usize) -> Vec<User>;
    replace_user(&User, &User) -> bool;
}

part! { SessionStore {}
    create_session(&Session) -> ();
    sessions(&[DeviceId]) -> Vec<Session>;
    signed_in(&[DeviceId]) -> Vec<(DeviceId, UserId)>;
    sessions_of(UserId, Timestamp) -> Vec<Session>;
    tokens(Option<UserId>, Timestamp, Option<DeviceId>, usize) -> Vec<Session>;
    rotate_session(DeviceId, &[u8; 32], &[u8; 32], Timestamp, Timestamp, Option<&str>) -> bool;
    note_use(DeviceId, Timestamp) -> ();
    end_session(DeviceId, Timestamp) -> ();
    end_sessions(UserId, Option<DeviceId>, bool, Timestamp) -> Vec<DeviceId>;
}

part! { RetentionStore {}
    remove_events(RoomId, Seq, usize) -> bool;
    log_usage(ShardId, ShardSeq, ShardSeq) -> Vec<(RoomId, UserId, Amount)>;
    file_usage() -> FileUsage;
    size() -> u64;
}

part! { SecretStore {}
    secret_or(&str, &[u8]) -> Vec<u8>;
    put_secret(&str, &[u8]) -> ();
    swap_secret(&str, Option<&[u8]>, &[u8]) -> bool;
    secret(&str) -> Option<Vec<u8>>;
    delete_secret(&str) -> bool;
}

part! { CommunityStore {}
    communities(&[CommunityId]) -> Vec<Community>;
    community_by_name(&str) -> Option<Community>;
    communities_of(UserId) -> Vec<Community>;
    owned_by(UserId, usize) -> Vec<Community>;
    list_communities(Option<&str>, Option<CommunityId>, usize) -> Vec<Community>;
    open_communities(Option<CommunityId>, usize) -> Vec<Community>;
}

part! { MemberStore {}
    member_grants(CommunityId, Option<UserId>, usize) -> Vec<(UserId, Grants)>;
    members_by_name(CommunityId, &str, usize) -> Vec<User>;
    accept_rules(CommunityId, UserId) -> ();
    find_members(CommunityId, &MemberFilter, Option<&MemberCursor>, usize) -> Vec<(Member, User)>;
    memberships(&[UserId]) -> Vec<Member>;
    member(CommunityId, UserId) -> Option<Member>;
    members(CommunityId, Option<UserId>, usize, Option<&str>) -> Vec<(Member, User)>;
    member_counts(&[CommunityId]) -> BTreeMap<CommunityId, u64>;
    acquainted(UserId, UserId) -> bool;
    own_rooms(UserId) -> Vec<Room>;
    persons(&[UserId]) -> BTreeMap<UserId, Person>;
    participants(&[RoomId]) -> BTreeMap<RoomId, Vec<UserId>>;
    is_room_member(RoomId, UserId) -> bool;
    room_members(RoomId, Option<UserId>, usize, Option<&str>) -> Vec<User>;
    room_member_count(RoomId) -> u64;
}

part! {
    RoomStore {
        async fn rooms(&self, ids: &[RoomId]) -> Result<Vec<Room>, StoreError> {
            Ok(ids.iter().copied().map(facts_of).collect())
        }
    }
    rooms_of(CommunityId, bool) -> Vec<Room>;
    dm_of(UserId, UserId) -> Option<Room>;
    threads_of(RoomId, Option<RoomId>, usize) -> Vec<Room>;
    swap_requests(RoomId, &Requests, &Requests) -> bool;
    published_rooms(Option<RoomId>, usize) -> Vec<Room>;
}

part! { InviteStore {}
    invites_by_code(&[String]) -> Vec<Invite>;
    invites(CommunityId, Option<UserId>, Option<(Timestamp, &str)>, usize) -> Vec<Invite>;
    add_invite_uses(&str, u32, Timestamp) -> Option<Invite>;
    give_back_invite(&str) -> ();
}

part! { ReadStateStore {}
    markers_of(&[UserId]) -> HashMap<(UserId, RoomId), Seq>;
    unread_mentions(&[(UserId, RoomId)]) -> HashMap<(UserId, RoomId), Vec<Seq>>;
    put_new_markers(&[(UserId, RoomId, Seq)]) -> ();
    read_states(&[UserId]) -> HashMap<UserId, ReadState>;
}

part! { ResumeStore {}
    put_resume_states(&[ResumeState]) -> ();
    resume_states(&[SessionId]) -> Vec<ResumeState>;
    prune_resume_states(Timestamp) -> u64;
}

part! { ImportStore {}
    imported(CommunityId, ImportKind, &[String]) -> HashMap<String, (u64, Seq)>;
    imported_names(CommunityId, ImportKind, &[u64]) -> HashMap<u64, String>;
    all_imported(CommunityId, ImportKind) -> Vec<(String, u64)>;
    find_imported(&str) -> Vec<(RoomId, Seq)>;
}

part! { NotificationStore {}
    notification_levels(UserId, Timestamp, Option<RoomId>, usize) -> Vec<ChosenLevel>;
    levels_of(&[UserId], &[RoomId]) -> Vec<ChosenLevel>;
    pushed_levels(&[RoomId]) -> Vec<ChosenLevel>;
    put_notification_level(ChosenLevel) -> ();
    delete_notification_level(UserId, RoomId) -> ();
    notification_settings(&[UserId]) -> HashMap<UserId, NotificationSettings>;
    notification_settings_since(Timestamp) -> HashMap<UserId, NotificationSettings>;
    put_notification_settings(UserId, &NotificationSettings, Timestamp) -> ();
}

part! { ModerationStore {}
    policies(&[CommunityId]) -> Vec<(CommunityId, Policy)>;
    sanctions_of_all(&[(CommunityId, UserId)]) -> Vec<Sanction>;
    sanctions(CommunityId, SanctionKind, Timestamp, Option<UserId>, usize) -> Vec<Sanction>;
    audit_entries(CommunityId, &AuditFilter, Option<EntryId>, usize) -> Vec<AuditEntry>;
    reports(CommunityId, Option<UserId>, Option<EntryId>, usize) -> Vec<Report>;
    audit_entries_about(CommunityId, UserId, &[String], Option<EntryId>, usize) -> Vec<AuditEntry>;
    reports_about(CommunityId, UserId, usize) -> Vec<Report>;
    report(CommunityId, EntryId) -> Option<Report>;
    report_count(CommunityId, Option<UserId>) -> u64;
    rooms_written_in(CommunityId, UserId, Timestamp) -> Vec<RoomId>;
    messages_by(RoomId, UserId, Seq, Seq) -> Vec<(Seq, Timestamp)>;
}

part! { NoteStore {}
    notes(NoteFilter, Option<EntryId>, usize) -> Vec<Note>;
    acknowledge_warning(UserId, EntryId, Timestamp) -> bool;
}

part! { BlockStore {}
    set_block(UserId, UserId, bool) -> ();
    blocked_by(UserId, Option<UserId>, usize) -> Vec<UserId>;
    all_blockers(UserId, usize) -> Vec<UserId>;
    blockers(&[UserId], UserId) -> Vec<UserId>;
    has_block(RoomId) -> bool;
}

part! { EffectStore {}
    apply(&[Effect]) -> ();
}

impl BackupSource for EndlessStore {}

part! { PreferenceStore {}
    room_preferences(UserId, Option<RoomId>, usize) -> Vec<RoomPreference>;
    preferences(&[UserId], Timestamp, PreferenceLimits) -> HashMap<UserId, StoredPreferences>;
    set_favourite(UserId, RoomId, bool) -> ();
    set_unread_from(UserId, RoomId, Option<Seq>) -> ();
    set_invisible(UserId, bool) -> ();
}

part! { ThreadStore {}
    threads_by_activity(RoomId, &ThreadFilter, ThreadCursor, usize) -> Vec<(Room, Timestamp)>;
    followed_threads(UserId, ThreadCursor, usize) -> Vec<(Room, Timestamp)>;
    follows(&[RoomId], Option<UserId>) -> Vec<Follow>;
    put_follow(Follow) -> ();
}

part! { SavedStore {}
    saved_messages(UserId) -> Vec<Saved>;
    put_saved(Saved) -> ();
    delete_saved(UserId, RoomId, Seq) -> ();
    lease_reminders(Lease) -> Vec<Saved>;
    finish_reminder(Saved) -> ();
}

part! { ScheduledStore {}
    scheduled_messages(UserId) -> Vec<Scheduled>;
    put_scheduled(&Scheduled) -> ();
    delete_scheduled(UserId, MessageKey) -> ();
    lease_scheduled(Lease) -> Vec<Scheduled>;
}

part! { DraftStore {}
    drafts(UserId) -> Vec<Draft>;
    put_draft(UserId, &Draft, usize) -> bool;
    delete_draft(UserId, RoomId, Timestamp) -> ();
    delete_old_drafts(RoomId, Timestamp) -> ();
}

part! { PushStore {}
    push_subscriptions(&[UserId], Timestamp) -> Vec<PushSubscription>;
    push_subscribers(CommunityId) -> Vec<UserId>;
    put_push_subscription(&PushSubscription) -> ();
    delete_push_subscription(DeviceId) -> ();
}

part! { InboxStore {}
    notification_positions() -> BTreeMap<ShardId, ShardSeq>;
    record_decisions(&Decisions) -> ();
    deferred_events() -> Vec<Deferred>;
    notifications_about(RoomId, Seq, Seq, usize) -> Vec<Notification>;
    inbox(&[UserId], Option<InboxPlace>, usize) -> Vec<Notification>;
    next_push_at(Timestamp) -> Option<Timestamp>;
    lease_pushes(Lease) -> Vec<Notification>;
    set_push_at(&[Notification], Option<Timestamp>) -> ();
    prune_notifications(Timestamp, usize) -> u64;
}

part! { FileStore {}
    add_file(&File) -> ();
    file(FileId) -> Option<File>;
    list_files(&FileFilter, Option<FileId>, usize) -> Vec<File>;
    advance_file(&File, FileState) -> bool;
    reject_file(FileId, &str) -> ();
    delete_file(FileId) -> bool;
    describe_file(FileId, Option<String>) -> ();
    hold_file(FileId, u64) -> bool;
    set_file_unused(FileId, Timestamp) -> ();
    due_files(Timestamp, usize) -> Vec<File>;
    lease_file(FileId, Timestamp, Timestamp) -> bool;
    file_uses(FileId, usize) -> Vec<FileUse>;
    stale_file_uses(Option<FileUse>, usize) -> Vec<FileUse>;
    file_bytes_of_user(UserId) -> (u64, u64);
    file_bytes_of_community(CommunityId) -> u64;
    file_removals(&str, usize) -> Vec<String>;
    note_file_removal(&str, bool) -> ();
}

part! { ClaimStore {}
    imported_member_count(CommunityId) -> u64;
    imported_people(CommunityId, &str, Option<UserId>, usize) -> Vec<(String, User)>;
    claim(UserId) -> Option<Claim>;
    claims(CommunityId, Option<UserId>, usize) -> Vec<Claim>;
    claims_of(UserId) -> Vec<Claim>;
    put_claim_links(&[ClaimLink]) -> ();
    claim_link(&str) -> Option<ClaimLink>;
    put_claim_request(&ClaimRequest) -> ();
    claim_requests(CommunityId, Option<UserId>, Option<EntryId>, usize) -> Vec<ClaimRequest>;
    delete_claim_request(CommunityId, Option<UserId>, EntryId) -> bool;
}

part! { CredentialStore {}
    credential(&str, &str) -> Option<Credential>;
    credentials(&str, Option<UserId>, &str, usize) -> Vec<Credential>;
    change_credentials(&[CredentialChange]) -> ();
    add_credential(&Credential, Timestamp) -> bool;
    replace_credential(&Credential, &str) -> bool;
    prune_credentials(Timestamp, usize) -> u64;
}

part! { JobStore {}
    job(EntryId) -> Option<Job>;
    job_by_key(&str, &str) -> Option<Job>;
    jobs(Option<&str>, Option<EntryId>, usize) -> Vec<Job>;
    job_count(&str) -> u64;
    due_job_kinds(&[String], Timestamp) -> Vec<String>;
    due_jobs(&str, Timestamp, usize) -> Vec<Job>;
    update_job(&Job, u64) -> bool;
    delete_job(EntryId, u64) -> bool;
    backlogs(Timestamp) -> Vec<Backlog>;
    prune_jobs(Timestamp, usize) -> u64;
}

part! { LockStore {}
    try_lock(&str, Timestamp, Timestamp) -> bool;
    unlock(&str) -> ();
    prune_locks(Timestamp, usize) -> u64;
    rate_limit(&str) -> Timestamp;
    set_rate_limit(&str, Timestamp, Timestamp) -> bool;
    reset_rate_limit(&str) -> ();
    prune_rate_limits(Timestamp, usize) -> u64;
}

part! { MailStore {}
    mail_address(UserId) -> Option<MailAddress>;
    put_mail_address(&MailAddress) -> ();
    set_mail_settings(UserId, Option<bool>, Option<String>) -> ();
    due_digests(Timestamp, usize) -> Vec<MailAddress>;
    set_digested(UserId, Timestamp, Option<&Job>) -> ();
}

part! { SecurityLogStore {}
    security_entries(u64, usize) -> Vec<SecurityEntry>;
    last_security_entry() -> Option<SecurityEntry>;
    add_security_entries(&[SecurityEntry], u64) -> ();
}

part! { IntegrationStore {}
    integration(EntryId) -> Option<Integration>;
    integrations(CommunityId) -> Vec<Integration>;
    sending_communities() -> BTreeSet<CommunityId>;
    webhook_positions() -> BTreeMap<ShardId, ShardSeq>;
    add_deliveries(&[Delivery], &[(ShardId, ShardSeq)]) -> ();
    lease_deliveries(Lease) -> Vec<Delivery>;
    update_deliveries(&[Delivery]) -> ();
    deliveries(EntryId, Option<EntryId>, usize) -> Vec<Delivery>;
    pending_deliveries(EntryId) -> u64;
    prune_deliveries(Timestamp, usize) -> u64;
}
