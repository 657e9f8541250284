//! Threads: their titles, and the mentions in them.

use std::sync::Arc;

use hubbub_protocol::{
    event::EventBody,
    ids::{RoomId, Seq},
    room::{Parent, RoomKind},
};

use super::{
    fixtures::{OWLS, apply, community, joins, member, puts, room},
    world::{ADA, BOB, EVE, OTHER_ROOM, Owner, ROOM, SHARD, edits, says},
};
use crate::{
    Effect, Store,
    facts::{MentionedThread, Room},
};

const PARENT: Parent = Parent { room: ROOM, seq: Seq(1) };

fn puts_thread(id: RoomId, name: &str) -> Effect {
    let thread = Room { name: name.to_owned(), parent: Some(PARENT), ..room(id, Some(OWLS), RoomKind::Thread) };
    Effect::PutRoom(Box::new(thread))
}

pub async fn a_new_title_replaces_the_old_one_in_room_and_log(store: Arc<dyn Store>) {
    let (first, second) = (r#"it's "SWORDFISH" \ é 🐟"#, r#""title":"ü""#);
    let retitle = |from: &str, to: &str| Effect::RetitleThread {
        thread: OTHER_ROOM,
        parent: PARENT,
        from: from.to_owned(),
        to: to.to_owned(),
    };
    let titles = async || {
        let message = store.message(ROOM, PARENT.seq).await.expect("a read").expect("a message");
        let thread = store.room(OTHER_ROOM).await.expect("a read").expect("a room");
        [message.thread.expect("a thread").1, thread.name]
    };
    let mut owner = Owner::of(&store, SHARD).await;
    let target = owner.stage(ROOM, ADA, says(first));
    owner.stage(ROOM, BOB, EventBody::ThreadCreated { target, room: OTHER_ROOM, title: first.to_owned() });
    owner.stage_effect(puts_thread(OTHER_ROOM, first));
    owner.stage(ROOM, ADA, edits(target, second));
    owner.stage_effect(retitle(first, second));
    owner.commit().await;
    assert_eq!(titles().await, [second; 2]);
    apply(&store, &[retitle(first, "late"), retitle("ü", "a part")]).await;
    assert_eq!(titles().await, [second; 2]);
    apply(&store, &[puts_thread(OTHER_ROOM, "chosen"), retitle(second, "third")]).await;
    assert_eq!(titles().await, ["third", "chosen"]);
}

pub async fn threads_with_unread_mentions_are_found_by_user(store: Arc<dyn Store>) {
    let (by_name, for_all) = (RoomId::from_raw(6_000), RoomId::from_raw(6_001));
    let mentions = |user, room, seq| Effect::AddMention { user, room, seq: Seq(seq) };
    let effects = [
        puts(community(OWLS, "Owls", 1)),
        joins(member(OWLS, ADA)),
        joins(member(OWLS, BOB)),
        Effect::PutRoom(Box::new(room(ROOM, Some(OWLS), RoomKind::Text))),
        puts_thread(by_name, "one"),
        puts_thread(for_all, "two"),
        mentions(Some(ADA), ROOM, 1),
        mentions(None, ROOM, 2),
        mentions(Some(ADA), by_name, 3),
        mentions(Some(BOB), by_name, 3),
        mentions(Some(ADA), for_all, 2),
        mentions(None, for_all, 10),
        Effect::PutMarker { user: BOB, room: by_name, seq: Seq(3) },
    ];
    apply(&store, &effects).await;
    let found = |user, thread, seq| MentionedThread { user, thread, parent: ROOM, seq: Seq(seq) };
    let wanted = [found(ADA, by_name, 3), found(ADA, for_all, 10), found(BOB, for_all, 10)];
    assert_eq!(store.mentioned_threads(&[EVE, BOB, ADA, BOB]).await.expect("a read"), wanted);
    assert_eq!(store.mentioned_threads(&[]).await.expect("a read"), []);
    let unread = store.unread_mentions(&[(ADA, for_all)]).await.expect("a read");
    assert_eq!(unread[&(ADA, for_all)], [Seq(2), Seq(10)]);
}
