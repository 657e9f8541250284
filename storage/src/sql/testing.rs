//! Test helpers for both SQL stores: sample messages, a workload of all hot statements, and a statement recorder.

use std::{
    collections::BTreeSet,
    fmt::Debug,
    sync::{Arc, Mutex},
};

use hubbub_protocol::{
    event::{Event as RoomEvent, EventBody, MessageContent},
    ids::{CommunityId, DeviceId, EntryId, Epoch, MessageKey, RoleId, RoomId, Seq, SessionId, ShardSeq, UserId},
    shard::ShardId,
    time::Timestamp,
};
use tracing::{Event, Metadata, Subscriber, field, span};
use uuid::Uuid;

use crate::{
    AppendBatch, AuditFilter, Effect, ModerationEffect, NewEvent, ShardAppend, Store, Window, effect::ImportKind,
    metadata::SanctionKind, notes::NoteFilter, threads::ThreadFilter,
};

pub(crate) const ROOM: RoomId = RoomId::from_raw(5_000);
pub(crate) const ADA: UserId = UserId::from_raw(101);
pub(crate) const SHARD: ShardId = ShardId(7);
pub(crate) const EPOCH: Epoch = Epoch(1);

/// The next `events` messages of `ROOM`, alone in its shard, after the first `head`.
pub(crate) fn messages(head: u64, events: u64) -> AppendBatch {
    let message = |seq| {
        let text = format!("message {seq}");
        let event = RoomEvent {
            room: ROOM,
            seq: Seq(seq),
            ts: Timestamp(1_795_435_200_000 + seq.cast_signed()),
            by: ADA,
            key: Some(MessageKey(Uuid::from_u128(u128::from(seq)))),
            body: EventBody::MessageCreated(Box::new(MessageContent { text, ..MessageContent::default() })),
        };
        NewEvent::of(&event, ShardSeq(seq), event.encode())
    };
    let events = (head + 1..=head + events).map(message).collect();
    let part = ShardAppend { shard: SHARD, epoch: EPOCH, old_head: ShardSeq(head), events, effects: Vec::new() };
    AppendBatch { shards: vec![part] }
}

/// Carries out everything that runs per message, page or sign-in. `ROOM` must have 40 messages.
pub(crate) async fn run_all(store: &impl Store) {
    read_the_log(store).await;
    read_the_metadata(store).await;
    moderate(store).await;
    notify(store).await;
    change_the_metadata(store).await;
}

/// Runs the statements of notification processing and timers.
async fn notify(store: &impl Store) {
    let (now, filter) = (Timestamp(1), ThreadFilter::default());
    store.levels_of(&[ADA], &[ROOM]).await.expect("a read");
    store.pushed_levels(&[ROOM]).await.expect("a read");
    store.notification_settings_since(now).await.expect("a read");
    store.push_subscriptions(&[ADA], now).await.expect("a read");
    store.follows(&[ROOM], None).await.expect("a read");
    store.threads_by_activity(ROOM, &filter, None, 9).await.expect("a read");
    store.followed_threads(ADA, None, 9).await.expect("a read");
    store.notifications_about(ROOM, Seq(1), Seq(1), 9).await.expect("a read");
    store.inbox(&[ADA], None, 9).await.expect("a read");
    let lease = crate::jobs::Lease::new(now, 1, 9);
    store.next_push_at(now).await.expect("a read");
    store.due_job_kinds(&["mail".to_owned()], now).await.expect("a read");
    store.due_digests(now, 9).await.expect("a read");
    store.lease_pushes(lease).await.expect("a read");
    store.lease_reminders(lease).await.expect("a read");
    store.lease_scheduled(lease).await.expect("a read");
    store.room_preferences(ADA, None, 9).await.expect("a read");
    store.drafts(ADA).await.expect("a read");
    store.delete_draft(ADA, ROOM, now).await.expect("a write");
}

/// Collects the statements that the driver logs.
#[derive(Debug, Default, Clone)]
pub(crate) struct Statements(Arc<Mutex<BTreeSet<String>>>);

impl Statements {
    /// Starts recording.
    pub(crate) fn listen() -> Self {
        let statements = Self::default();
        tracing::subscriber::set_global_default(statements.clone()).expect("the only subscriber of this test");
        statements
    }

    /// The recorded statements that read or change existing rows.
    pub(crate) fn planned(&self) -> Vec<String> {
        let verbs = ["SELECT ", "UPDATE ", "DELETE ", "WITH "];
        let heard = self.0.lock().expect("no panic");
        heard.iter().filter(|sql| verbs.iter().any(|verb| sql.starts_with(verb))).cloned().collect()
    }
}

impl Subscriber for Statements {
    fn enabled(&self, metadata: &Metadata<'_>) -> bool {
        metadata.target() == "sqlx::query"
    }
    fn new_span(&self, _: &span::Attributes<'_>) -> span::Id {
        span::Id::from_u64(1)
    }
    fn record(&self, _: &span::Id, _: &span::Record<'_>) {}
    fn record_follows_from(&self, _: &span::Id, _: &span::Id) {}
    fn event(&self, event: &Event<'_>) {
        event.record(&mut self.clone());
    }
    fn enter(&self, _: &span::Id) {}
    fn exit(&self, _: &span::Id) {}
}

impl field::Visit for Statements {
    fn record_str(&mut self, field: &field::Field, value: &str) {
        if field.name() == "db.statement" {
            self.0.lock().expect("no panic").insert(value.trim().to_owned());
        }
    }
    fn record_debug(&mut self, _: &field::Field, _: &dyn Debug) {}
}

async fn read_the_log(store: &impl Store) {
    let (seq, since) = (Seq(20), Timestamp(1_795_435_200_020));
    let key = MessageKey(Uuid::from_u128(30));
    for window in [Window::Newest, Window::Before(seq), Window::After(seq), Window::Around(seq)] {
        assert_eq!(store.messages(ROOM, window, 10).await.expect("a read").messages.len(), 10);
    }
    store.message(ROOM, seq).await.expect("a read").expect("a message");
    store.edits(ROOM, seq, 10).await.expect("a read");
    store.pins(ROOM).await.expect("a read");
    store.events(ROOM, seq, 10).await.expect("a read");
    store.feed(SHARD, ShardSeq(20), 10).await.expect("a read");
    store.heads(&[ROOM]).await.expect("a read");
    store.counts(&[ROOM]).await.expect("a read");
    store.newest(&[ROOM]).await.expect("a read");
    store.recent_keys(ROOM, since, 10).await.expect("a read");
    store.latest_keys(ROOM, since, seq, 10).await.expect("a read");
    store.find_key(ROOM, ADA, key, since).await.expect("a read").expect("a known key");
    store.fences(&[SHARD]).await.expect("a read");
    store.resolve(&messages(0, 1)).await.expect("a read");
}

async fn read_the_metadata(store: &impl Store) {
    let (community, one, room) = (CommunityId::from_raw(1), UserId::from_raw(2), RoomId::from_raw(3));
    let (ids, names) = ([1_u64], ["a".to_owned()]);
    store.user(one).await.expect("a read");
    store.users(&[one]).await.expect("a read");
    store.user_by_name("ada").await.expect("a read");
    store.password_hash(one).await.expect("a read");
    store.list_users(None, 5).await.expect("a read");
    store.count_users().await.expect("a read");
    store.secret("a").await.expect("a read");
    store.session(DeviceId::from_raw(1)).await.expect("a read");
    store.sessions_of(one, Timestamp(0)).await.expect("a read");
    store.tokens(None, Timestamp(0), None, 5).await.expect("a read");
    store.owners(None, 5).await.expect("a read");
    store.owned_by(one, 5).await.expect("a read");
    store.list_communities(None, None, 5).await.expect("a read");
    store.list_communities(Some("a"), None, 5).await.expect("a read");
    store.community(community).await.expect("a read");
    store.community_by_name("a").await.expect("a read");
    store.communities_of(one).await.expect("a read");
    store.member(community, one).await.expect("a read");
    store.members(community, None, 5).await.expect("a read");
    store.member_count(community).await.expect("a read");
    store.acquainted(one, ADA).await.expect("a read");
    store.room(room).await.expect("a read");
    store.rooms_of(community, true).await.expect("a read");
    store.own_rooms(one).await.expect("a read");
    store.is_room_member(room, one).await.expect("a read");
    store.room_members(room, None, 5).await.expect("a read");
    store.room_member_count(room).await.expect("a read");
    store.dm_of(one, ADA).await.expect("a read");
    store.invite("a").await.expect("a read");
    store.invites_of(community).await.expect("a read");
    store.markers(one).await.expect("a read");
    store.mention_counts(one, &[room]).await.expect("a read");
    store.read_states(&[one]).await.expect("a read");
    let limits = crate::preferences::PreferenceLimits { entries: 5, threads: 5 };
    store.preferences(&[one], Timestamp(1), limits).await.expect("a read");
    store.memberships(&[one]).await.expect("a read");
    store.persons(&[one]).await.expect("a read");
    store.participants(&[room]).await.expect("a read");
    store.signed_in(&[DeviceId::from_raw(1)]).await.expect("a read");
    store.heads(&[room, ROOM]).await.expect("a read");
    store.resume_state(SessionId::from_raw(1)).await.expect("a read");
    for kind in [ImportKind::Message, ImportKind::User] {
        store.imported(community, kind, &names).await.expect("a read");
        store.imported_names(community, kind, &ids).await.expect("a read");
    }
}

async fn moderate(store: &impl Store) {
    let (community, role, id) = (CommunityId::from_raw(1), RoleId::from_raw(2), EntryId::from_raw(3));
    store.policy(community).await.expect("a read");
    store.sanctions_of(community, ADA).await.expect("a read");
    store.sanctions(community, SanctionKind::Ban, Timestamp(0), None, 5).await.expect("a read");
    store.audit_entries(community, &AuditFilter::default(), None, 5).await.expect("a read");
    store.reports(community, None, None, 5).await.expect("a read");
    store.report(community, id).await.expect("a read");
    store.report_count(community, None).await.expect("a read");
    for filter in [NoteFilter::About(community, ADA), NoteFilter::Unacknowledged(ADA)] {
        store.notes(filter, None, 5).await.expect("a read");
    }
    store.rooms_of(community, false).await.expect("a read");
    store.rooms_written_in(community, ADA, Timestamp(1)).await.expect("a read");
    store.file_bytes_of_community(community).await.expect("a read");
    store.messages_by(ROOM, ADA, Seq(1), Seq(20)).await.expect("a read");
    store.blocked_by(ADA, None, 5).await.expect("a read");
    store.blockers(&[ADA], ADA).await.expect("a read");
    store.has_block(ROOM).await.expect("a read");
    store.set_block(ADA, ADA, false).await.expect("a write");
    let effects = [
        ModerationEffect::PutOverwrites(vec![ROOM], Vec::new()),
        ModerationEffect::RemoveRole(ADA, role),
        ModerationEffect::ClearRole(role),
        ModerationEffect::DeleteSanction(SanctionKind::Timeout, ADA),
        ModerationEffect::DeleteInvitesBy(ADA),
        ModerationEffect::DeleteReport(id),
    ];
    store.apply(&effects.map(|effect| effect.of(community))).await.expect("a write");
}

async fn change_the_metadata(store: &impl Store) {
    let (community, user, room, seq) = (CommunityId::from_raw(1), ADA, ROOM, Seq(1));
    let (now, old, new) = (Timestamp(1_795_435_200_000), [1; 32], [2; 32]);
    let effects = [
        Effect::AddMention { user: None, room, seq },
        Effect::RemoveMention { user: None, room, seq },
        Effect::ForgetName { room, name: "a".to_owned() },
        Effect::RetitleThread {
            thread: room,
            parent: hubbub_protocol::room::Parent { room, seq },
            from: "a".to_owned(),
            to: "b".to_owned(),
        },
        Effect::PutMarker { user, room, seq },
        Effect::PutRoomMember { room, user },
        Effect::RemoveRoomMember { room, user },
        Effect::RemoveMember { community, user },
        Effect::DeleteRoom(room),
        Effect::DeleteCommunity(community),
        Effect::DeleteInvite("a".to_owned()),
    ];
    store.apply(&effects).await.expect("a write");
    store.rotate_session(DeviceId::from_raw(1), &old, &new, now, now, None).await.expect("a write");
    store.end_sessions(user, None, true, now).await.expect("a write");
    store.note_use(DeviceId::from_raw(1), now).await.expect("a write");
    store.end_session(DeviceId::from_raw(1), now).await.expect("a write");
    store.use_invite("a", now).await.expect("a write");
    store.give_back_invite("a").await.expect("a write");
    store.prune_resume_states(now).await.expect("a write");
    store.delete_secret("a").await.expect("a write");
}

/// Credentials as b9a0415 stored them, with a lock, a rate limit and a mail address among them.
pub(crate) const OLD_CREDENTIALS: &str = r#"INSERT INTO credential VALUES
    ('once', 'a lock', NULL, 'null', 50),
    ('guesses', 'ADA', 101, '1800000300000', 1800003000000),
    ('address', 'ADA', 101,
     '{"address":"zoë@lab.example","language":"de","digests":false,"digested_at":"2027-01-15T08:00:00.123Z"}', NULL),
    ('totp', 'ADA', 101, '{}', NULL)"#;

/// Checks where an upgrade has put [`OLD_CREDENTIALS`].
pub(crate) async fn check_old_credentials(store: &dyn crate::Store) {
    assert!(!store.try_lock("a lock", Timestamp(49), Timestamp(60)).await.expect("a write"));
    assert_eq!(store.rate_limit("second factor ADA").await.expect("a read"), Timestamp(1_800_000_300_000));
    let [address, language] = ["zoë@lab.example", "de"].map(str::to_owned);
    let digested_at = Timestamp(1_800_000_000_123);
    let expected = crate::mail::MailAddress { user: ADA, address, language, digests: false, digested_at };
    assert_eq!(store.mail_address(ADA).await.expect("a read"), Some(expected));
    for (kind, count) in [("once", 0), ("guesses", 0), ("address", 0), ("totp", 1)] {
        assert_eq!(store.credentials(kind, None, "", 9).await.expect("a read").len(), count, "{kind}");
    }
}
