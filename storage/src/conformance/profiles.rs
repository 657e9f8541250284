//! Profiles, nicknames, notes and warnings.

use std::sync::Arc;

use hubbub_protocol::{
    audit::AuditEntry,
    ids::{EntryId, UserId},
};
use serde_json::json;

use super::{
    fixtures::{CATS, OWLS, apply},
    world::{ADA, BOB, EVE, START_TIME},
};
use crate::{
    Effect,
    ModerationEffect::{AddAuditEntry, AddNote, AddReport, DeleteNote, PutNickname},
    NoteFilter, Store,
    metadata::{Member, Note, Profile, Report, User},
    moderation::RENAME_ACTION,
    preferences::PreferenceLimits,
};

fn profile(fields: [Option<&str>; 3]) -> Profile {
    let [bio, pronouns, time_zone] = fields.map(|field| field.map(str::to_owned));
    Profile { bio, pronouns, time_zone }
}

async fn join(store: &Arc<dyn Store>, id: UserId) -> User {
    let user = User::new(id, format!("u{}", id.raw()), START_TIME);
    apply(store, &[Effect::PutUser(Box::new(user.clone())), Effect::PutMember(Member::new(OWLS, id, START_TIME))])
        .await;
    user
}

async fn profile_of(store: &Arc<dyn Store>, user: UserId) -> Profile {
    store.user(user).await.expect("a read").expect("an account").profile
}

async fn nickname_of(store: &Arc<dyn Store>, user: UserId) -> Option<String> {
    store.member(OWLS, user).await.expect("a read").expect("a member").nickname
}

fn note(id: u64, user: UserId, is_warning: bool) -> Note {
    Note { is_warning, by: Some(ADA), ..Note::new(OWLS, EntryId::from_raw(id), user, "rude".into(), START_TIME) }
}

async fn note_ids(store: &Arc<dyn Store>, filter: NoteFilter) -> Vec<u64> {
    store.notes(filter, None, 9).await.expect("a read").iter().map(|note| note.id.raw()).collect()
}

pub async fn profile_updates_by_field_and_survives_account_writes(store: Arc<dyn Store>) {
    let ada = join(&store, ADA).await;
    let update = |fields| Effect::UpdateProfile(ADA, Box::new(profile(fields)));
    apply(&store, &[update([Some("Hi"), Some("she"), None]), update([None, Some(""), Some("UTC")])]).await;
    join(&store, ADA).await;
    assert!(store.replace_user(&ada, &User { display: "Ada".into(), ..ada.clone() }).await.expect("a write"));
    assert_eq!(profile_of(&store, ADA).await, profile([Some("Hi"), None, Some("UTC")]));
    let erased = User { name: User::erased_name(ADA), disabled: true, ..ada };
    apply(&store, &[Effect::PutUser(Box::new(erased)), update([None, Some("late"), None])]).await;
    assert_eq!(profile_of(&store, ADA).await.pronouns, None);
}

pub async fn nickname_ends_with_membership(store: Arc<dyn Store>) {
    join(&store, ADA).await;
    let effects = [
        Effect::PutMember(Member { nickname: Some("Cat".into()), ..Member::new(CATS, ADA, START_TIME) }),
        PutNickname(ADA, Some("Owl".into())).of(OWLS),
        Effect::PutMember(Member::new(OWLS, ADA, START_TIME)),
    ];
    apply(&store, &effects).await;
    assert_eq!(nickname_of(&store, ADA).await.as_deref(), Some("Owl"));
    apply(&store, &[Effect::RemoveMember { community: OWLS, user: ADA }]).await;
    join(&store, ADA).await;
    assert_eq!(nickname_of(&store, ADA).await, None);
    assert!(store.member(CATS, ADA).await.expect("a read").is_some_and(|member| member.nickname.is_some()));
}

pub async fn notes_outlast_membership_and_pending_warnings_require_it(store: Arc<dyn Store>) {
    let notes = [note(1, BOB, false), note(2, BOB, true), note(2, BOB, true), note(3, EVE, true)];
    apply(&store, &notes.map(|note| AddNote(note).of(OWLS))).await;
    let waiting = async || {
        let all = store.preferences(&[BOB], START_TIME, PreferenceLimits { entries: 9, threads: 9 }).await;
        let has_warnings = all.expect("a read").get(&BOB).is_some_and(|his| his.has_warnings);
        (note_ids(&store, NoteFilter::Unacknowledged(BOB)).await, has_warnings)
    };
    assert_eq!(waiting().await, (vec![], false));
    join(&store, BOB).await;
    assert_eq!(waiting().await, (vec![2], true));
    for (id, ms, is_his) in [(1, 0, false), (3, 0, false), (2, 0, true), (2, 5, true)] {
        let found = store.acknowledge_warning(BOB, EntryId::from_raw(id), START_TIME.plus_ms(ms)).await;
        assert_eq!(found.expect("a write"), is_his);
    }
    assert_eq!(waiting().await, (vec![], false));
    let second = store.notes(NoteFilter::In(OWLS), Some(EntryId::from_raw(1)), 1).await.expect("a read");
    assert_eq!(second, [Note { acknowledged_at: Some(START_TIME), ..note(2, BOB, true) }]);
    apply(&store, &[Effect::RemoveMember { community: OWLS, user: BOB }]).await;
    assert_eq!(note_ids(&store, NoteFilter::About(OWLS, BOB)).await, [1, 2]);
    assert_eq!(note_ids(&store, NoteFilter::WarningsTo(BOB)).await, [2]);
    assert!(note_ids(&store, NoteFilter::About(CATS, BOB)).await.is_empty());
    apply(&store, &[DeleteNote(EntryId::from_raw(1)).of(CATS), DeleteNote(EntryId::from_raw(2)).of(OWLS)]).await;
    assert_eq!(note_ids(&store, NoteFilter::By(ADA)).await, [1, 3]);
    apply(&store, &[Effect::DeleteCommunity(OWLS)]).await;
    assert!(note_ids(&store, NoteFilter::By(ADA)).await.is_empty());
}

pub async fn erasure_removes_one_users_profile_nicknames_and_notes(store: Arc<dyn Store>) {
    for user in [BOB, EVE] {
        join(&store, user).await;
        let (id, nickname) = (EntryId::from_raw(user.raw()), Some("Owl".to_owned()));
        let entry = AuditEntry::new(id, START_TIME, Some(ADA), RENAME_ACTION).about_user(user);
        let effects = [
            AddAuditEntry(entry.with_values(&json!({"nickname": nickname}))).of(OWLS),
            AddReport(Report {
                excerpt: nickname.clone(),
                ..Report::new(OWLS, id, user, "rule".into(), START_TIME)
            })
            .of(OWLS),
            AddNote(note(user.raw(), user, false)).of(OWLS),
            PutNickname(user, nickname).of(OWLS),
            Effect::UpdateProfile(user, Box::new(profile([Some("Hi"), Some("they"), Some("UTC")]))),
        ];
        apply(&store, &effects).await;
    }
    store.erase_profile(BOB).await.expect("a write");
    for (user, is_gone) in [(BOB, true), (EVE, false)] {
        let entries = store.audit_entries_about(OWLS, user, &[RENAME_ACTION.to_owned()], None, 9).await;
        let gone = [
            entries.expect("a read")[0].changes.is_empty(),
            store.reports_about(OWLS, user, 9).await.expect("a read")[0].excerpt.is_none(),
            note_ids(&store, NoteFilter::About(OWLS, user)).await.is_empty(),
            nickname_of(&store, user).await.is_none(),
            profile_of(&store, user).await == Profile::default(),
        ];
        assert_eq!(gone, [is_gone; 5]);
    }
    store.erase_reasons(ADA).await.expect("a write");
    assert!(note_ids(&store, NoteFilter::In(OWLS)).await.is_empty());
}
