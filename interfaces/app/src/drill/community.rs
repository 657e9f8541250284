//! Makes and removes a drill's community and accounts.
//!
//! The accounts are bots: they have no password or address, pass no registration, and never count as an
//! installation's first account. Each log keeps its last event, which has no text: without it, followers of the
//! shard's feed and the other nodes would conclude that the store has gone back in time.

use std::time::Duration;

use hubbub_actors::{caller::Caller, peers::MetadataChange};
use hubbub_identity::auth::sessions::Device;
use hubbub_protocol::{
    error::Refusal,
    event::EventBody,
    ids::{DeviceId, Seq, UserId},
    room::RoomKind,
};
use hubbub_storage::{
    Effect, OrUnavailable as _,
    metadata::{Community, Member, Room, User},
};
use tokio::time::sleep;

use super::{
    record::Running,
    shapes::{DURATION_MAX, Drill, DrillAccount, DrillNode},
};
use crate::state::App;

const NAME: &str = "hubbub drill";
/// Time for search indexes to get past the events that are deleted, or they would read those shards again: twice
/// their longest interval.
const FOLLOWER_GRACE_PERIOD: Duration = Duration::from_secs(4);
/// Events that are deleted in one transaction, and the pause that lets appends in between.
const DELETE_BATCH: usize = 500;
const REMOVE_PAUSE: Duration = Duration::from_millis(20);

fn user(app: &App, id: UserId) -> User {
    User { bot: true, ..User::new(id, format!("drill-{id}").to_ascii_lowercase(), app.now()) }
}

async fn sign_in(app: &App, id: UserId) -> Result<DrillAccount, Refusal> {
    let device = Device { name: NAME, address: None };
    let (_, signed) = app.auth.make_token(&user(app, id), NAME, DURATION_MAX * 3, device).await?;
    Ok(DrillAccount { user: id, token: signed.access_token })
}

/// Creates everything listed in `running`. No node has anything cached under these ids.
pub(super) async fn create(
    app: &App,
    running: &Running,
    key: String,
    nodes: Vec<DrillNode>,
) -> Result<Drill, Refusal> {
    let (&Running { community: id, owner, guest, rooms, private_room, .. }, now) = (running, app.now());
    let room = |room, kind, name: &str| {
        let made = Room::new(room, Some(id), kind, name.to_owned(), now);
        Effect::PutRoom(Box::new(Room { private: room == private_room, ..made }))
    };
    let community = Community { public: false, ..Community::new(id, NAME.to_owned(), owner, now) };
    let mut effects = vec![
        Effect::PutCommunity(Box::new(community)),
        room(id.log(), RoomKind::Community, ""),
        room(rooms[0], RoomKind::Text, "first"),
        room(rooms[1], RoomKind::Text, "second"),
        room(private_room, RoomKind::Text, "private"),
        Effect::PutRoomMember { room: private_room, user: owner },
    ];
    for member in running.users() {
        effects.extend([
            Effect::PutUser(Box::new(user(app, member))),
            Effect::PutMember(Member::new(id, member, now)),
        ]);
    }
    app.store().apply(&effects).await.or_unavailable()?;
    let (owner, guest, mut talkers) = (sign_in(app, owner).await?, sign_in(app, guest).await?, Vec::new());
    for talker in &running.talkers {
        talkers.push(sign_in(app, *talker).await?);
    }
    Ok(Drill {
        id,
        key,
        owner,
        guest,
        talkers,
        rooms,
        private_room,
        has_search: app.drills.has_search,
        nodes,
        history: None,
        uploads: None,
    })
}

/// Removes the remaining resources listed in `running`.
pub(super) async fn remove(app: &App, running: &Running) -> Result<(), Refusal> {
    let (store, users) = (app.store(), running.users());
    for user in &users {
        app.auth.end_all(*user, None, true).await?;
    }
    let mut logs = vec![running.rooms[0], running.rooms[1], running.private_room];
    if let Some(community) = store.community(running.community).await.or_unavailable()? {
        // A cut takes the messages out of the search indexes.
        for room in store.rooms(&logs).await.or_unavailable()? {
            let head = app.hub.rooms().head(room.id).await?;
            if head > Seq(0) {
                app.hub.rooms().record(room.id, running.owner, EventBody::cut_at(head), Vec::new()).await?;
            }
        }
        // A placeholder device: this request does not come from a session.
        let caller = Caller { user: community.owner, device: DeviceId::from_raw(0) };
        app.communities.delete(caller, community.id).await?;
    }
    logs.push(running.community.log());
    let heads = store.heads(&logs).await.or_unavailable()?;
    sleep(FOLLOWER_GRACE_PERIOD).await;
    for (log, head) in logs.into_iter().zip(heads) {
        while head.0 > 1 && !store.remove_events(log, Seq(head.0 - 1), DELETE_BATCH).await.or_unavailable()? {
            sleep(REMOVE_PAUSE).await;
        }
    }
    for user in &users {
        app.files.remove_unused_of(*user).await?;
    }
    let deletions: Vec<Effect> = users.iter().copied().map(Effect::DeleteUser).collect();
    store.apply(&deletions).await.or_unavailable()?;
    app.hub.changed(users.into_iter().map(MetadataChange::User).collect()).await;
    Ok(())
}
