//! Reads and writes for many users at once.

use std::{collections::BTreeMap, sync::Arc};

use hubbub_protocol::{
    ids::{DeviceId, RoomId, Seq, UserId},
    notification::NotificationLevel,
    rest::{Draft, NotificationSettings, RoomPreference},
    room::RoomKind,
    time::Timestamp,
};

use super::{
    accounts::user,
    fixtures::{CATS, OWLS, apply, joins, member, room},
    invites::invite,
    threads::puts_thread,
    world::{ADA, BOB, EVE, OTHER_ROOM, ROOM},
};
use crate::{
    Effect, ModerationEffect, Store,
    effect::but_for,
    members::Person,
    metadata::{Invite, Member, Sanction, SanctionKind, Session, User},
    notifications::ChosenLevel,
    preferences::{PreferenceLimits, StoredPreferences},
    read_state::{MentionedRoom, ReadState},
    threads::Follow,
};

const fn enters(room: RoomId, user: UserId) -> Effect {
    Effect::PutRoomMember { room, user }
}

pub async fn read_state_has_markers_and_unread_mentions(store: Arc<dyn Store>) {
    let [by_name, for_all, group, late] = [6_000, 6_001, 6_002, 6_003].map(RoomId::from_raw);
    let mentions = |user, room, seq| Effect::AddMention { user, room, seq: Seq(seq) };
    let reads = |user, room, seq| Effect::PutMarker { user, room, seq: Seq(seq) };
    let effects = [
        joins(member(OWLS, ADA)),
        joins(member(OWLS, BOB)),
        Effect::PutRoom(Box::new(room(ROOM, Some(OWLS), RoomKind::Text))),
        Effect::PutRoom(Box::new(room(OTHER_ROOM, Some(CATS), RoomKind::Text))),
        Effect::PutRoom(Box::new(room(group, None, RoomKind::Group))),
        enters(group, EVE),
        puts_thread(by_name, "one"),
        puts_thread(for_all, "two"),
        mentions(Some(ADA), ROOM, 1),
        mentions(Some(ADA), ROOM, 12),
        mentions(None, ROOM, 2),
        mentions(None, ROOM, 12),
        mentions(None, ROOM, 100),
        mentions(Some(but_for(BOB)), ROOM, 12),
        mentions(None, OTHER_ROOM, 1),
        mentions(None, group, 4),
        mentions(Some(ADA), by_name, 3),
        mentions(Some(BOB), by_name, 3),
        mentions(None, for_all, 10),
        mentions(None, late, 5),
        reads(ADA, ROOM, 2),
        reads(BOB, by_name, 3),
        reads(BOB, late, 5),
    ];
    apply(&store, &effects).await;
    apply(&store, &[puts_thread(late, "stored after its mention")]).await;
    let found =
        |room, parent, seqs: &[u64]| MentionedRoom { room, parent, seqs: seqs.iter().copied().map(Seq).collect() };
    let states = store.read_states(&[EVE, BOB, ADA, BOB]).await.expect("a read");
    let mentioned = vec![
        found(ROOM, None, &[12, 100]),
        found(by_name, Some(ROOM), &[3]),
        found(for_all, Some(ROOM), &[10]),
        found(late, Some(ROOM), &[5]),
    ];
    assert_eq!(states[&ADA], ReadState { markers: vec![(ROOM, Seq(2))], mentioned });
    let mentioned = vec![found(ROOM, None, &[2, 100]), found(for_all, Some(ROOM), &[10])];
    assert_eq!(states[&BOB], ReadState { markers: vec![(by_name, Seq(3)), (late, Seq(5))], mentioned });
    assert_eq!(states[&EVE], ReadState { markers: vec![], mentioned: vec![found(group, None, &[4])] });
    apply(&store, &[Effect::RemoveMention { user: None, room: group, seq: Seq(4) }]).await;
    assert_eq!(store.read_states(&[EVE]).await.expect("a read")[&EVE], ReadState::default());
    assert!(store.read_states(&[]).await.expect("a read").is_empty());
}

pub async fn batched_preference_read_respects_limits(store: Arc<dyn Store>) {
    let threads = [6_000, 6_001, 6_002, 6_003].map(RoomId::from_raw);
    apply(&store, &threads.map(|thread| puts_thread(thread, "one"))).await;
    for (thread, following) in threads.into_iter().zip([true, true, true, false]) {
        store.put_follow(Follow::by_choice(thread, ADA, following, Seq(1))).await.expect("a write");
    }
    let level = |room, until| ChosenLevel { user: ADA, room, level: NotificationLevel::All, until };
    let (lasting, ended) = (level(ROOM, Some(Timestamp(11))), level(OTHER_ROOM, Some(Timestamp(10))));
    for level in [lasting, ended, ChosenLevel { user: BOB, ..level(ROOM, None) }] {
        store.put_notification_level(level).await.expect("a write");
    }
    let settings = NotificationSettings { keywords: vec!["tide".to_owned()], quiet_hours: None };
    store.put_notification_settings(ADA, &settings, Timestamp(1)).await.expect("a write");
    let drafts = threads.map(|room| Draft { room, text: "unsent".to_owned(), updated_at: Timestamp(3) });
    for draft in &drafts {
        store.put_draft(ADA, draft, 9).await.expect("a write");
    }
    store.set_favourite(ADA, ROOM, true).await.expect("a write");
    store.set_unread_from(ADA, OTHER_ROOM, Some(Seq(4))).await.expect("a write");
    for other in [EVE, BOB] {
        store.set_block(ADA, other, true).await.expect("a write");
    }

    let read = async |entries| {
        let limits = PreferenceLimits { entries, threads: 2 };
        store.preferences(&[EVE, BOB, ADA, BOB], Timestamp(10), limits).await.expect("a read")
    };
    let of_ada = StoredPreferences {
        has_warnings: false,
        blocks: vec![BOB, EVE],
        levels: vec![lasting],
        notification_settings: settings,
        rooms: vec![
            RoomPreference { room: ROOM, favourite: true, unread_from: None },
            RoomPreference { room: OTHER_ROOM, favourite: false, unread_from: Some(Seq(4)) },
        ],
        followed_threads: threads[1..3].to_vec(),
        drafts: drafts[..2].to_vec(),
    };
    let levels = vec![ChosenLevel { user: BOB, ..level(ROOM, None) }];
    assert_eq!(read(5).await, [(ADA, of_ada), (BOB, StoredPreferences { levels, ..Default::default() })].into());
    let cut = read(1).await;
    assert_eq!((&cut[&ADA].blocks, cut[&ADA].rooms.len(), cut[&BOB].levels.len()), (&vec![BOB], 1, 1));
}

pub async fn new_markers_only_move_forward_even_if_some_exist(store: Arc<dyn Store>) {
    store.put_new_markers(&[(ADA, ROOM, Seq(5)), (BOB, ROOM, Seq(5))]).await.expect("a write");
    let again = [(ADA, ROOM, Seq(4)), (BOB, ROOM, Seq(6)), (EVE, ROOM, Seq(2)), (EVE, ROOM, Seq(1))];
    store.put_new_markers(&again).await.expect("a write");
    let found = store.markers_of(&[ADA, BOB, EVE]).await.expect("a read");
    assert_eq!([ADA, BOB, EVE].map(|user| found[&(user, ROOM)].0), [5, 6, 2]);
}

pub async fn person_combines_account_and_memberships(store: Arc<dyn Store>) {
    let ada = user(ADA, "ada");
    store.create_user(&ada, None).await.expect("a new name");
    let (owl, cat) = (member(OWLS, ADA), member(CATS, ADA));
    let rooms = [enters(OTHER_ROOM, ADA), enters(ROOM, ADA), enters(ROOM, BOB)];
    apply(&store, &[[joins(owl.clone()), joins(cat.clone())].as_slice(), &rooms].concat()).await;
    let expected = [
        (ADA, Person { account: Some(ada), communities: vec![cat, owl], rooms: vec![ROOM, OTHER_ROOM] }),
        (BOB, Person { rooms: vec![ROOM], ..Person::default() }),
        (EVE, Person::default()),
    ];
    assert_eq!(store.persons(&[EVE, ADA, BOB, ADA]).await.expect("a read"), BTreeMap::from(expected));
}

pub async fn participants_are_read_in_batches(store: Arc<dyn Store>) {
    let (other, empty) = (RoomId::from_raw(6_000), RoomId::from_raw(6_001));
    apply(&store, &[enters(ROOM, BOB), enters(ROOM, ADA), enters(OTHER_ROOM, EVE), enters(other, EVE)]).await;
    let found = store.participants(&[OTHER_ROOM, empty, ROOM, ROOM]).await.expect("a read");
    assert_eq!(found, BTreeMap::from([(ROOM, vec![ADA, BOB]), (OTHER_ROOM, vec![EVE])]));
}

pub async fn batched_joins_apply_in_order_and_count_once(store: Arc<dyn Store>) {
    let plain = |user| Member::new(OWLS, user, Timestamp(5));
    let invited = Member { invite: Some("door".to_owned()), rules_pending: true, ..plain(ADA) };
    apply(&store, &[joins(member(OWLS, BOB))]).await;
    let leaves = Effect::RemoveMember { community: OWLS, user: EVE };
    let together = [plain(ADA), plain(BOB), invited.clone(), plain(EVE)].map(joins);
    apply(&store, &[together.as_slice(), &[leaves.clone(), leaves]].concat()).await;
    for (user, expected) in [(ADA, Some(invited)), (BOB, Some(plain(BOB))), (EVE, None)] {
        assert_eq!(store.member(OWLS, user).await.expect("a read"), expected);
    }
    assert_eq!(store.member_count(OWLS).await.expect("a read"), 2);
}

pub async fn sanctions_are_read_in_batches(store: Arc<dyn Store>) {
    let ban = |community, user| Sanction {
        community,
        kind: SanctionKind::Ban,
        user,
        by: None,
        reason: None,
        created_at: Timestamp(1),
        until: None,
    };
    let bans = [ban(OWLS, ADA), ban(CATS, ADA), ban(OWLS, BOB), ban(CATS, BOB)];
    apply(&store, &bans.clone().map(|ban| ModerationEffect::PutSanction(ban.clone()).of(ban.community))).await;
    let mut found = store.sanctions_of_all(&[(OWLS, ADA), (CATS, BOB), (OWLS, EVE)]).await.expect("a read");
    found.sort_by_key(|ban| ban.user);
    assert_eq!(found, [ban(OWLS, ADA), ban(CATS, BOB)]);
}

pub async fn batched_invite_uses_are_atomic(store: Arc<dyn Store>) {
    let invites = [Invite { max_uses: Some(5), ..invite("five", OWLS) }, invite("other", OWLS)];
    apply(&store, &invites.map(|invite| Effect::PutInvite(Box::new(invite)))).await;
    for (uses, total) in [(3, Some(3)), (3, None), (2, Some(5)), (1, None)] {
        let used = store.add_invite_uses("five", uses, Timestamp(50)).await.expect("a write");
        assert_eq!(used.map(|invite| invite.uses), total);
    }
    let found = store.invites_by_code(&["five", "never", "five"].map(str::to_owned)).await.expect("a read");
    assert_eq!(found.iter().map(|invite| (&*invite.code, invite.uses)).collect::<Vec<_>>(), [("five", 5)]);
}

pub async fn signed_in_excludes_ended_sessions_and_disabled_accounts(store: Arc<dyn Store>) {
    for account in [user(ADA, "ada"), User { disabled: true, ..user(BOB, "bob") }] {
        store.create_user(&account, None).await.expect("a new name");
    }
    let ids = [1, 2, 3, 4].map(DeviceId::from_raw);
    for (id, of) in ids.into_iter().zip([ADA, ADA, BOB]) {
        store.create_session(&Session::new(id, of, [1; 32], Timestamp(1), Timestamp(9))).await.expect("a write");
    }
    store.end_session(ids[1], Timestamp(2)).await.expect("a write");
    assert_eq!(store.signed_in(&ids).await.expect("a read"), [(ids[0], ADA)]);
}
