//! Roles, overwrites, sanctions, the audit log, reports and blocks.

use std::sync::Arc;

use hubbub_protocol::{
    audit::AuditEntry,
    event::EventBody,
    ids::{EntryId, RoleId, Seq, UserId},
    permissions::Permissions,
    roles::{Overwrite, Role, SubjectKind},
    room::RoomKind,
    time::Timestamp,
};
use serde_json::json;

use super::{
    fixtures::{CATS, OWLS, apply, room},
    world::{ADA, BOB, EVE, OTHER_ROOM, Owner, ROOM, SHARD, START_TIME},
};
use crate::{
    AuditFilter, Effect,
    ModerationEffect::{
        self, AddAuditEntry, AddReport, AddRole, ClearRole, DeleteInvitesBy, DeleteReport, DeleteSanction,
        PutOverwrites, PutPersonalPermissions, PutPolicy, PutSanction, RemoveRole, SetSelfAssignable,
    },
    Store,
    metadata::{
        Invite, Member, Policy, Report, Room, Sanction,
        SanctionKind::{Ban, Timeout},
    },
};

const LOW: RoleId = RoleId::from_raw(9);
const HIGH: RoleId = RoleId::from_raw(10);

async fn moderate(store: &Arc<dyn Store>, effects: Vec<ModerationEffect>) {
    apply(store, &effects.into_iter().map(|effect| effect.of(OWLS)).collect::<Vec<_>>()).await;
}

async fn join(store: &Arc<dyn Store>, user: UserId) {
    apply(store, &[Effect::PutMember(Member::new(OWLS, user, START_TIME))]).await;
}

async fn member(store: &Arc<dyn Store>, user: UserId) -> Member {
    store.member(OWLS, user).await.expect("a read").expect("a member")
}

fn entry(id: u64, by: Option<UserId>, action: &str, user: UserId) -> AuditEntry {
    let entry = AuditEntry::new(EntryId::from_raw(id), START_TIME, by, action).about_user(user);
    AuditEntry { reason: Some("why".into()), ..entry }.with_values(&json!({"until": 5}))
}

fn report(id: u64, reporter: Option<UserId>, user: UserId) -> Report {
    Report { reporter, ..Report::new(OWLS, EntryId::from_raw(id), user, "spam".into(), START_TIME) }
}

pub async fn roles_end_with_membership(store: Arc<dyn Store>) {
    let ada = Member { roles: vec![HIGH], invite: Some("code".into()), ..Member::new(OWLS, ADA, START_TIME) };
    apply(&store, &[Effect::PutMember(ada.clone()), Effect::PutMember(Member::new(CATS, ADA, START_TIME))]).await;
    moderate(&store, vec![AddRole(ADA, LOW), AddRole(ADA, LOW), AddRole(BOB, LOW)]).await;
    let both = store.memberships(&[ADA]).await.expect("a read");
    assert_eq!(both, [Member::new(CATS, ADA, START_TIME), Member { roles: vec![LOW, HIGH], ..ada }]);
    join(&store, BOB).await;
    assert_eq!(member(&store, BOB).await.roles, [], "he was no member when he got it");
    moderate(&store, vec![AddRole(BOB, LOW), AddRole(BOB, HIGH), RemoveRole(ADA, HIGH), ClearRole(LOW)]).await;
    moderate(&store, vec![PutPersonalPermissions(BOB, Permissions::PIN)]).await;
    let (ada, bob) = (member(&store, ADA).await, member(&store, BOB).await);
    assert_eq!((ada.roles, bob.roles, bob.extra_permissions), (vec![], vec![HIGH], Permissions::PIN));
    apply(&store, &[Effect::RemoveMember { community: OWLS, user: BOB }]).await;
    join(&store, BOB).await;
    assert_eq!(member(&store, BOB).await.roles, []);
}

pub async fn policy_is_replaced_and_room_keeps_overwrites(store: Arc<dyn Store>) {
    let role = Role {
        id: LOW,
        name: "\"mod\" ö".into(),
        permissions: Permissions::ALL,
        colour: None,
        position: 1,
        listed_separately: false,
        mentionable: false,
        needs_second_factor: false,
        self_assignable: false,
    };
    let policy = Policy { roles: vec![role], ..Policy::default() };
    moderate(&store, vec![PutPolicy(Policy::default()), PutPolicy(policy.clone())]).await;
    assert_eq!(store.policies(&[CATS, OWLS]).await.expect("a read"), [(OWLS, policy.clone())]);
    for is_on in [true, true, false] {
        // A node of an earlier release writes the policy without this mark.
        moderate(&store, vec![SetSelfAssignable(LOW, is_on), PutPolicy(policy.clone())]).await;
        assert_eq!(store.policy(OWLS).await.expect("a read").roles[0].self_assignable, is_on);
    }

    let denial = |deny| vec![Overwrite { id: LOW.into(), kind: SubjectKind::Role, allow: Permissions::PIN, deny }];
    let (own, foreign) = (room(ROOM, Some(OWLS), RoomKind::Text), room(OTHER_ROOM, Some(CATS), RoomKind::Text));
    let created = Room { overwrites: denial(Permissions::SEND), ..own.clone() };
    apply(&store, &[Effect::PutRoom(Box::new(created.clone())), Effect::PutRoom(Box::new(foreign.clone()))]).await;
    assert_eq!(store.room(ROOM).await.expect("a read"), Some(created));
    moderate(&store, vec![PutOverwrites(vec![ROOM, OTHER_ROOM], denial(Permissions::VIEW))]).await;
    apply(&store, &[Effect::PutRoom(Box::new(own.clone()))]).await;
    assert_eq!(
        store.room(ROOM).await.expect("a read"),
        Some(Room { overwrites: denial(Permissions::VIEW), ..own })
    );
    assert_eq!(store.room(OTHER_ROOM).await.expect("a read"), Some(foreign));
}

pub async fn sanction_outlasts_membership_until_expired_or_lifted(store: Arc<dyn Store>) {
    let end = START_TIME.plus_ms(5);
    let timeout = Sanction { until: Some(end), by: Some(ADA), ..Sanction::new(OWLS, Timeout, BOB, START_TIME) };
    let ban = Sanction { reason: Some("spam".into()), ..Sanction::new(OWLS, Ban, BOB, START_TIME) };
    let short_ban = Sanction { until: Some(end), ..Sanction::new(OWLS, Ban, EVE, START_TIME) };
    let invite = |code, by| Invite { roles: vec![LOW, HIGH], ..Invite::new(code, OWLS, by, START_TIME) };
    apply(&store, &[invite("a", ADA), invite("b", BOB)].map(|invite| Effect::PutInvite(Box::new(invite)))).await;
    join(&store, BOB).await;
    moderate(&store, [&timeout, &ban, &short_ban].map(|one| PutSanction(one.clone())).to_vec()).await;
    assert_eq!(member(&store, BOB).await.timed_out_until, Some(end));
    moderate(&store, vec![DeleteSanction(Timeout, BOB), DeleteInvitesBy(BOB)]).await;
    assert_eq!(member(&store, BOB).await.timed_out_until, None);
    assert_eq!(store.invites(OWLS, None, None, 9).await.expect("a read"), [invite("a", ADA)]);

    moderate(&store, vec![PutSanction(timeout.clone())]).await;
    apply(&store, &[Effect::RemoveMember { community: OWLS, user: BOB }]).await;
    assert_eq!(store.sanctions_of(OWLS, BOB).await.expect("a read"), [ban.clone(), timeout]);
    let bans = [ban, short_ban];
    assert_eq!(store.sanctions(OWLS, Ban, START_TIME, None, 9).await.expect("a read"), bans);
    assert_eq!(store.sanctions(OWLS, Ban, START_TIME, Some(BOB), 9).await.expect("a read"), bans[1..]);
    assert_eq!(store.sanctions(OWLS, Ban, end, None, 9).await.expect("a read"), bans[..1]);
}

pub async fn audit_log_is_read_newest_first_and_filtered(store: Arc<dyn Store>) {
    let all = [entry(3, None, "timeout", EVE), entry(2, Some(ADA), "ban", EVE), entry(1, Some(ADA), "ban", BOB)];
    moderate(&store, all.iter().chain(&all).cloned().map(AddAuditEntry).collect()).await;
    let any = AuditFilter::default;
    for (filter, before, limit, expected) in [
        (any(), None, 9, &all[..]),
        (any(), Some(all[0].id), 1, &all[1..2]),
        (AuditFilter { by: Some(ADA), ..any() }, None, 9, &all[1..]),
        (AuditFilter { action: Some("timeout".into()), ..any() }, None, 9, &all[..1]),
        (AuditFilter { target: Some(EVE.to_string()), ..any() }, None, 9, &all[..2]),
    ] {
        assert_eq!(
            store.audit_entries(OWLS, &filter, before, limit).await.expect("a read"),
            expected,
            "{filter:?}"
        );
    }
    assert_eq!(store.audit_entries(CATS, &any(), None, 9).await.expect("a read"), []);
}

pub async fn duplicate_reports_are_merged(store: Arc<dyn Store>) {
    let message = Report { room: Some(ROOM), seq: Some(Seq(4)), ..report(2, Some(ADA), EVE) };
    let all = [report(1, Some(ADA), EVE), message, Report { excerpt: Some("buy".into()), ..report(3, None, BOB) }];
    let again = [report(4, Some(ADA), EVE), report(5, None, BOB)];
    moderate(&store, all.iter().chain(&again).cloned().map(AddReport).collect()).await;
    assert_eq!(store.reports(OWLS, None, None, 9).await.expect("a read"), all);
    assert_eq!(store.reports(OWLS, Some(BOB), Some(all[0].id), 9).await.expect("a read"), all[1..2]);
    assert_eq!(store.report_count(OWLS, Some(ADA)).await.expect("a read"), 2);
    assert_eq!(store.report_count(OWLS, None).await.expect("a read"), 1);
    assert_eq!(store.report(CATS, all[0].id).await.expect("a read"), None);
    assert_eq!(store.report(OWLS, all[0].id).await.expect("a read").as_ref(), all.first());
    let worse = |id| AddReport(Report { reason: "threats".into(), ..report(id, Some(ADA), EVE) });
    moderate(&store, vec![worse(6), worse(7)]).await;
    let reason = async || store.report(OWLS, all[0].id).await.expect("a read").expect("the report").reason;
    assert_eq!(reason().await, format!("{} / threats", all[0].reason));
    moderate(&store, vec![DeleteReport(all[0].id)]).await;
    assert_eq!(store.reports(OWLS, None, None, 9).await.expect("a read"), all[1..]);
    store.erase_reasons(ADA).await.expect("a write");
    store.erase_reasons(BOB).await.expect("a write");
    let left = store.reports(OWLS, None, None, 9).await.expect("a read");
    assert_eq!((left[0].reason.as_str(), &left[1].reason, &left[1].excerpt), ("", &all[2].reason, &None));
}

pub async fn deleting_community_deletes_moderation_data(store: Arc<dyn Store>) {
    let ban = PutSanction(Sanction::new(OWLS, Ban, BOB, START_TIME));
    let audited = AddAuditEntry(entry(1, None, "ban", BOB));
    moderate(&store, vec![PutPolicy(Policy::default()), ban, audited, AddReport(report(1, None, BOB))]).await;
    apply(&store, &[Effect::DeleteCommunity(OWLS)]).await;
    assert_eq!(store.policies(&[OWLS]).await.expect("a read"), []);
    assert_eq!(store.sanctions_of(OWLS, BOB).await.expect("a read"), []);
    assert_eq!(store.audit_entries(OWLS, &AuditFilter::default(), None, 9).await.expect("a read"), []);
    assert_eq!(store.report_count(OWLS, None).await.expect("a read"), 0);
}

pub async fn messages_are_found_by_author_and_range(store: Arc<dyn Store>) {
    let mut owner = Owner::of(&store, SHARD).await;
    for by in [BOB, BOB, ADA, BOB, BOB] {
        owner.now = owner.now.plus_ms(1);
        owner.stage(ROOM, by, EventBody::MessageCreated(Box::default()));
    }
    owner.stage(OTHER_ROOM, BOB, EventBody::MessageCreated(Box::default()));
    owner.put(ROOM, BOB, EventBody::MessagePinned { target: Seq(1) }).await;
    let at = |seq: u8| -> (Seq, Timestamp) { (Seq(seq.into()), START_TIME.plus_ms(seq.into())) };
    assert_eq!(store.messages_by(ROOM, BOB, Seq(1), Seq(4)).await.expect("a read"), [at(2), at(4)]);
    assert_eq!(store.messages_by(ROOM, BOB, Seq(4), Seq(9)).await.expect("a read"), [at(5)]);
}

pub async fn rooms_written_in_are_filtered_by_community_and_time(store: Arc<dyn Store>) {
    let put = |id| Effect::PutRoom(Box::new(room(id, Some(OWLS), RoomKind::Text)));
    apply(&store, &[ROOM, OTHER_ROOM].map(put)).await;
    let mut owner = Owner::of(&store, SHARD).await;
    owner.put(OTHER_ROOM, BOB, EventBody::MessageCreated(Box::default())).await;
    owner.now = owner.now.plus_ms(8 * 24 * 3_600 * 1_000);
    for (room, by) in [(ROOM, BOB), (ROOM, BOB), (OTHER_ROOM, ADA)] {
        owner.stage(room, by, EventBody::MessageCreated(Box::default()));
    }
    owner.put(OTHER_ROOM, BOB, EventBody::MessagePinned { target: Seq(1) }).await;
    assert_eq!(store.rooms_written_in(OWLS, BOB, owner.now).await.expect("a read"), [ROOM]);
    assert_eq!(store.rooms_written_in(OWLS, BOB, START_TIME).await.expect("a read").len(), 2);
    assert_eq!(store.rooms_written_in(CATS, BOB, START_TIME).await.expect("a read"), []);
}

pub async fn block_is_directional_and_affects_conversation(store: Arc<dyn Store>) {
    let members = [(ROOM, ADA), (ROOM, BOB), (OTHER_ROOM, BOB), (OTHER_ROOM, EVE)];
    apply(&store, &members.map(|(room, user)| Effect::PutRoomMember { room, user })).await;
    for other in [BOB, BOB, EVE] {
        store.set_block(ADA, other, true).await.expect("a write");
    }
    assert_eq!(store.blocked_by(ADA, None, 9).await.expect("a read"), [BOB, EVE]);
    assert_eq!(store.blocked_by(ADA, Some(BOB), 9).await.expect("a read"), [EVE]);
    assert_eq!(store.blockers(&[ADA, EVE], BOB).await.expect("a read"), [ADA]);
    assert_eq!(store.all_blockers(BOB, 1).await.expect("a read"), [ADA]);
    assert_eq!(store.blockers(&[BOB], ADA).await.expect("a read"), []);
    assert!(store.has_block(ROOM).await.expect("a read") && !store.has_block(OTHER_ROOM).await.expect("a read"));
    store.set_block(ADA, BOB, false).await.expect("a write");
    assert!(!store.has_block(ROOM).await.expect("a read"));

    let joins = |community, user| Effect::PutMember(Member::new(community, user, START_TIME));
    let ban = Sanction::new(OWLS, Ban, BOB, START_TIME);
    apply(&store, &[joins(OWLS, ADA), PutSanction(ban).of(OWLS)]).await;
    for (one, other, are_parted) in [(ADA, BOB, true), (BOB, ADA, true), (BOB, EVE, false)] {
        assert_eq!(store.are_parted_by_ban(one, other).await.expect("a read"), are_parted);
    }
}
