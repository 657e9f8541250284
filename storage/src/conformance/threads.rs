//! The titles of threads.

use std::sync::Arc;

use hubbub_protocol::{
    event::EventBody,
    ids::{RoomId, Seq},
    room::{Parent, RoomKind},
};

use super::{
    fixtures::{OWLS, apply, room},
    world::{ADA, BOB, OTHER_ROOM, Owner, ROOM, SHARD, edits, says},
};
use crate::{Effect, Store, metadata::Room};

const PARENT: Parent = Parent { room: ROOM, seq: Seq(1) };

pub(super) fn puts_thread(id: RoomId, name: &str) -> Effect {
    let thread = Room { name: name.to_owned(), parent: Some(PARENT), ..room(id, Some(OWLS), RoomKind::Thread) };
    Effect::PutRoom(Box::new(thread))
}

pub async fn retitling_updates_room_and_log(store: Arc<dyn Store>) {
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
