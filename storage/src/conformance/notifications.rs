//! Notification levels.

use std::sync::Arc;

use hubbub_protocol::{
    ids::{RoomId, UserId},
    notification::NotificationLevel::{self, All, Mentions},
    room::RoomKind,
    time::Timestamp,
};

use super::{
    fixtures::{CATS, OWLS, apply},
    world::{ADA, BOB, OTHER_ROOM, ROOM},
};
use crate::{Effect, Store, metadata::Room, notifications::ChosenLevel};

async fn set(store: &Arc<dyn Store>, user: UserId, room: RoomId, level: Option<NotificationLevel>) {
    let written = match level {
        Some(level) => store.put_notification_level(ChosenLevel { user, room, level, until: None }).await,
        None => store.delete_notification_level(user, room).await,
    };
    written.expect("a write");
}

async fn levels(store: &Arc<dyn Store>, user: UserId) -> Vec<(RoomId, NotificationLevel)> {
    page(store, user, None, 9).await
}

async fn page(
    store: &Arc<dyn Store>,
    user: UserId,
    after: Option<RoomId>,
    limit: usize,
) -> Vec<(RoomId, NotificationLevel)> {
    let found = store.notification_levels(user, Timestamp(5), after, limit).await.expect("a read");
    found.iter().map(|chosen| (chosen.room, chosen.level)).collect()
}

pub async fn level_is_set_replaced_paged_and_reset(store: Arc<dyn Store>) {
    set(&store, ADA, OTHER_ROOM, Some(All)).await;
    set(&store, ADA, ROOM, Some(All)).await;
    set(&store, ADA, ROOM, Some(NotificationLevel::None)).await;
    set(&store, BOB, ROOM, Some(Mentions)).await;
    let both = [(ROOM, NotificationLevel::None), (OTHER_ROOM, All)];
    assert_eq!(levels(&store, ADA).await, both);
    assert_eq!(page(&store, ADA, None, 1).await, both[..1]);
    assert_eq!(page(&store, ADA, Some(ROOM), 9).await, both[1..]);
    set(&store, ADA, ROOM, None).await;
    assert_eq!(levels(&store, ADA).await, both[1..]);
    assert_eq!(levels(&store, BOB).await, [(ROOM, Mentions)]);
}

pub async fn level_is_deleted_with_its_room_or_community(store: Arc<dyn Store>) {
    for (id, community) in [(ROOM, OWLS), (OTHER_ROOM, CATS)] {
        let room = Room::new(id, Some(community), RoomKind::Text, "general", Timestamp(1));
        apply(&store, &[Effect::PutRoom(Box::new(room))]).await;
        set(&store, ADA, id, Some(All)).await;
    }
    apply(&store, &[Effect::DeleteRoom(ROOM)]).await;
    assert_eq!(levels(&store, ADA).await, [(OTHER_ROOM, All)]);
    apply(&store, &[Effect::DeleteCommunity(CATS)]).await;
    assert_eq!(levels(&store, ADA).await, []);
}
