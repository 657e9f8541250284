//! Read markers, unread mentions, and the mapping of imported names.

use std::{
    collections::{BTreeMap, HashMap},
    sync::Arc,
};

use hubbub_protocol::{
    ids::{RoomId, Seq, UserId},
    room::{RoomKind, THREAD_NAME},
};

use super::{
    accounts::user,
    fixtures::{CATS, OWLS, apply, community, joins, member, puts, room},
    invites::invite,
    world::{ADA, BOB, EVE, OTHER_ROOM, ROOM},
};
use crate::{
    Effect, Store,
    effect::{ImportKind, but_for},
};

const fn reads(user: UserId, room: RoomId, seq: u64) -> Effect {
    let seq = Seq(seq);
    Effect::PutMarker { user, room, seq }
}

const fn mentions(user: Option<UserId>, room: RoomId, seq: u64) -> Effect {
    let seq = Seq(seq);
    Effect::AddMention { user, room, seq }
}

pub async fn marker_only_moves_forward(store: Arc<dyn Store>) {
    let at = async |user| store.markers(user).await.expect("a read");
    assert!(at(ADA).await.is_empty());
    apply(&store, &[reads(ADA, ROOM, 5), reads(ADA, OTHER_ROOM, 1)]).await;
    apply(&store, &[reads(ADA, ROOM, 3), reads(BOB, ROOM, 2)]).await;
    let expected = HashMap::from([(ROOM, Seq(5)), (OTHER_ROOM, Seq(1))]);
    assert_eq!(at(ADA).await, expected);
    assert_eq!(at(BOB).await, HashMap::from([(ROOM, Seq(2))]));
    let of_both = store.markers_of(&[BOB, ADA, EVE, ADA]).await.expect("a read");
    let each = [((ADA, ROOM), Seq(5)), ((ADA, OTHER_ROOM), Seq(1)), ((BOB, ROOM), Seq(2))];
    assert_eq!(of_both, HashMap::from(each));
    assert!(store.markers_of(&[]).await.expect("a read").is_empty());
    apply(&store, &[reads(ADA, ROOM, 9), reads(ADA, ROOM, 8)]).await;
    assert_eq!(at(ADA).await[&ROOM], Seq(9));
}

pub async fn opening_room_sets_initial_markers(store: Arc<dyn Store>) {
    let users = [(ADA, OWLS), (BOB, OWLS), (EVE, OWLS)];
    let rooms = [ROOM, OTHER_ROOM].map(|id| Effect::PutRoom(Box::new(room(id, Some(OWLS), RoomKind::Text))));
    let joined = users.map(|(user, community)| joins(member(community, user)));
    let before =
        [puts(community(OWLS, "Owls", 1)), Effect::PutRoomMember { room: ROOM, user: ADA }, reads(BOB, ROOM, 2)];
    apply(&store, &[&before[..], &rooms, &joined].concat()).await;
    apply(&store, &[Effect::StartMarkers { community: OWLS, room: ROOM, seq: Seq(7) }]).await;
    let markers = store.markers_of(&[ADA, BOB, EVE]).await.expect("a read");
    let expected = HashMap::from([((BOB, ROOM), Seq(2)), ((EVE, ROOM), Seq(7))]);
    assert_eq!(markers, expected, "Ada was there, and Bob has been");
}

pub async fn mentions_count_until_they_are_read(store: Arc<dyn Store>) {
    let effects = [
        mentions(Some(ADA), ROOM, 2),
        mentions(Some(ADA), ROOM, 4),
        mentions(Some(BOB), ROOM, 4),
        mentions(None, ROOM, 6),
        mentions(Some(ADA), OTHER_ROOM, 1),
    ];
    apply(&store, &effects).await;
    let rooms = [ROOM, OTHER_ROOM, RoomId::from_raw(77)];
    let counts = async |user| {
        let counts = store.mention_counts(user, &rooms).await;
        counts.expect("a read")
    };
    let both = HashMap::from([(ROOM, 3), (OTHER_ROOM, 1)]);
    assert_eq!(counts(ADA).await, both);
    assert_eq!(counts(BOB).await, HashMap::from([(ROOM, 2)]));
    assert_eq!(counts(EVE).await, HashMap::from([(ROOM, 1)]));
    let asked = store.mention_counts(ADA, &[OTHER_ROOM]).await;
    assert_eq!(asked.expect("a read"), HashMap::from([(OTHER_ROOM, 1)]));
    let none = store.mention_counts(ADA, &[]).await.expect("a read");
    assert!(none.is_empty());

    let of_many = store.mentions_of(&[(BOB, ROOM), (ADA, ROOM), (BOB, OTHER_ROOM), (ADA, OTHER_ROOM)]).await;
    let each = [((ADA, ROOM), 3), ((BOB, ROOM), 2), ((ADA, OTHER_ROOM), 1)];
    assert_eq!(of_many.expect("a read"), HashMap::from(each));

    apply(&store, &[reads(ADA, ROOM, 4), reads(EVE, ROOM, 6)]).await;
    let left = HashMap::from([(ROOM, 1), (OTHER_ROOM, 1)]);
    assert_eq!(counts(ADA).await, left, "a mention at the marker is read");
    assert!(counts(EVE).await.is_empty());
    assert_eq!(counts(BOB).await, HashMap::from([(ROOM, 2)]));
}

pub async fn duplicate_mentions_in_message_count_once(store: Arc<dyn Store>) {
    let both = [mentions(Some(ADA), ROOM, 3), mentions(None, ROOM, 3)];
    apply(&store, &both).await;
    let counts = store.mention_counts(ADA, &[ROOM, ROOM]).await;
    assert_eq!(counts.expect("a read"), HashMap::from([(ROOM, 1)]));
}

pub async fn everyone_mention_excludes_its_author(store: Arc<dyn Store>) {
    apply(&store, &[mentions(None, ROOM, 3), mentions(Some(but_for(ADA)), ROOM, 3), mentions(None, ROOM, 4)]).await;
    let counts = store.mentions_of(&[(ADA, ROOM), (BOB, ROOM)]).await.expect("a read");
    assert_eq!(counts, HashMap::from([((ADA, ROOM), 1), ((BOB, ROOM), 2)]));
}

pub async fn removed_mention_is_not_counted(store: Arc<dyn Store>) {
    let gone = |user, seq| Effect::RemoveMention { user, room: ROOM, seq: Seq(seq) };
    let all = [Some(ADA), None].map(|user| [3, 4].map(|seq| mentions(user, ROOM, seq))).concat();
    apply(&store, &all).await;
    let count = async || store.mention_counts(ADA, &[ROOM]).await.expect("a read").get(&ROOM).copied();
    assert_eq!(count().await, Some(2));
    apply(&store, &[gone(Some(ADA), 3), gone(Some(BOB), 4)]).await;
    assert_eq!(count().await, Some(2), "everyone is mentioned still");
    apply(&store, &[gone(None, 3)]).await;
    assert_eq!(count().await, Some(1));
    apply(&store, &[mentions(Some(ADA), ROOM, 5), gone(Some(ADA), 5), gone(Some(ADA), 4), gone(None, 4)]).await;
    assert_eq!(count().await, None, "one that was added a moment before is gone, too");
}

pub async fn thread_name_from_deleted_message_is_cleared(store: Arc<dyn Store>) {
    let (secret, chosen) =
        (room(ROOM, Some(OWLS), RoomKind::Thread), room(OTHER_ROOM, Some(OWLS), RoomKind::Thread));
    let named = |mut room: crate::metadata::Room, name: &str| {
        name.clone_into(&mut room.name);
        room
    };
    let (secret, chosen) = (named(secret, "my password"), named(chosen, "Tides"));
    apply(&store, &[Effect::PutRoom(Box::new(secret.clone())), Effect::PutRoom(Box::new(chosen.clone()))]).await;
    let forget = |room, name: &str| Effect::ForgetName { room, name: name.to_owned() };
    apply(&store, &[forget(secret.id, "my password"), forget(chosen.id, "my password")]).await;
    let name = async |id| store.room(id).await.expect("a read").expect("a room").name;
    assert_eq!((name(secret.id).await.as_str(), name(chosen.id).await.as_str()), (THREAD_NAME, "Tides"));
}

pub async fn imported_names_map_to_local_ids(store: Arc<dyn Store>) {
    let puts = |community, kind, ext: &str, id, seq| Effect::PutImported {
        community,
        kind,
        ext: ext.to_owned(),
        id,
        seq: Seq(seq),
    };
    let effects = [
        puts(OWLS, ImportKind::Message, "m1", 5, 7),
        puts(OWLS, ImportKind::User, "m1", 100, 0),
        puts(OWLS, ImportKind::User, "übel\n", 101, 0),
        puts(OWLS, ImportKind::Thread, "general\n9", 102, 0),
        puts(CATS, ImportKind::User, "m1", 200, 0),
        puts(OWLS, ImportKind::Title, "m1", 0, 0),
    ];
    apply(&store, &effects).await;
    let known = async |community, kind, exts: &[&str]| {
        let exts: Vec<String> = exts.iter().map(|&ext| ext.to_owned()).collect();
        let known = store.imported(community, kind, &exts).await;
        known.expect("a read")
    };
    let message = known(OWLS, ImportKind::Message, &["m1", "m2"]).await;
    assert_eq!(message, HashMap::from([("m1".into(), (5, Seq(7)))]));
    let users = known(OWLS, ImportKind::User, &["übel\n", "m1"]).await;
    let expected = [("m1".into(), (100, Seq(0))), ("übel\n".into(), (101, Seq(0)))];
    assert_eq!(users, HashMap::from(expected));
    let other = known(CATS, ImportKind::User, &["m1"]).await;
    assert_eq!(other["m1"], (200, Seq(0)));
    assert!(known(CATS, ImportKind::Message, &["m1"]).await.is_empty());
    assert!(known(OWLS, ImportKind::User, &[]).await.is_empty());

    let names = store.imported_names(OWLS, ImportKind::User, &[101, 100, 200]);
    let expected = HashMap::from([(100, "m1".to_owned()), (101, "übel\n".to_owned())]);
    assert_eq!(names.await.expect("a read"), expected);
    let names = store.imported_names(OWLS, ImportKind::Thread, &[102, 100]);
    let expected = HashMap::from([(102, "general\n9".to_owned())]);
    assert_eq!(names.await.expect("a read"), expected);

    let again = puts(OWLS, ImportKind::Message, "m1", 6, 8);
    apply(&store, &[again]).await;
    let message = known(OWLS, ImportKind::Message, &["m1"]).await;
    assert_eq!(message["m1"], (6, Seq(8)));
}

/// Everything that [`every_effect`] touches, as the store reports it.
async fn snapshot(store: &Arc<dyn Store>) -> String {
    let names = ["a".to_owned()];
    let told = (
        store.list_users(None, 10).await.expect("a read"),
        store.community(OWLS).await.expect("a read"),
        store.members(OWLS, None, 10).await.expect("a read"),
        store.rooms_of(OWLS, true).await.expect("a read"),
        store.room_members(ROOM, None, 10).await.expect("a read"),
        store.room_member_count(ROOM).await.expect("a read"),
        store.invites_of(OWLS).await.expect("a read"),
        BTreeMap::from_iter(store.markers(ADA).await.expect("a read")),
        store.mention_counts(BOB, &[ROOM]).await.expect("a read"),
        store.mention_counts(EVE, &[ROOM]).await.expect("a read"),
        store.imported(OWLS, ImportKind::User, &names).await.expect("a read"),
    );
    format!("{told:#?}")
}

fn every_effect() -> Vec<Effect> {
    let in_owls = |id| Effect::PutRoom(Box::new(room(id, Some(OWLS), RoomKind::Text)));
    vec![
        Effect::PutUser(Box::new(user(ADA, "ada"))),
        Effect::PutUser(Box::new(user(BOB, "bob"))),
        puts(community(OWLS, "Owls", 1)),
        puts(community(CATS, "Cats", 1)),
        in_owls(ROOM),
        in_owls(OTHER_ROOM),
        joins(member(OWLS, ADA)),
        joins(member(OWLS, BOB)),
        Effect::PutRoomMember { room: ROOM, user: ADA },
        Effect::PutRoomMember { room: ROOM, user: BOB },
        Effect::PutInvite(Box::new(invite("code", OWLS))),
        Effect::PutInvite(Box::new(invite("gone", OWLS))),
        mentions(Some(BOB), ROOM, 3),
        mentions(None, ROOM, 4),
        reads(ADA, ROOM, 3),
        Effect::StartMarkers { community: OWLS, room: OTHER_ROOM, seq: Seq(2) },
        Effect::PutImported { community: OWLS, kind: ImportKind::User, ext: "a".into(), id: 3, seq: Seq(0) },
        Effect::RemoveRoomMember { room: ROOM, user: BOB },
        Effect::RemoveMember { community: OWLS, user: BOB },
        Effect::DeleteInvite("gone".into()),
        Effect::DeleteRoom(OTHER_ROOM),
        Effect::DeleteCommunity(CATS),
    ]
}

pub async fn effects_are_idempotent(store: Arc<dyn Store>) {
    for effect in every_effect() {
        apply(&store, std::slice::from_ref(&effect)).await;
        let once = snapshot(&store).await;
        apply(&store, std::slice::from_ref(&effect)).await;
        assert_eq!(snapshot(&store).await, once, "{effect:?}");
    }
    let once = snapshot(&store).await;
    apply(&store, &every_effect()).await;
    assert_eq!(snapshot(&store).await, once, "all of them again");
}
