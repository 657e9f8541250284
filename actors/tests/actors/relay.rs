//! The relay checks each follower's permissions itself.

use std::sync::Arc;

use hubbub_actors::{answer::Answer, relay::Follower};
use hubbub_protocol::{
    ids::SessionId,
    op::{Intents, Mode},
};
use parking_lot::Mutex;

use crate::support::World;

/// The request was authorized before the kick, and arrives after the revocation has finished.
#[tokio::test]
async fn follower_authorized_before_kick_is_rejected_after_it() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (community, general) = world.community(ada, &[bob]).await;
    let access = world.hub.metadata_cache().access(bob.user, general).await.expect("a member");
    world.communities.members().remove_member(ada, community, bob.user, None).await.expect("ada owns it");

    let (notifications, connection) = (Arc::new(Mutex::new(0)), world.recorder());
    let of_ada = world.hub.metadata_cache().access(ada.user, general).await.expect("a member");
    for (session, caller, access) in [(1, bob, access), (2, ada, of_ada)] {
        let (user, connection) = (caller.user, connection.clone());
        let session = SessionId::from_raw(session);
        let follower = Follower {
            session,
            user,
            access,
            connection,
            mode: Mode::Live,
            intents: Intents::ALL,
            visibility: Default::default(),
        };
        let notifications = notifications.clone();
        let answer = Answer::to(move |followed: Result<_, _>| *notifications.lock() += u32::from(followed.is_ok()));
        world.hub.relays().follow(general, Box::new(follower), None, answer);
    }
    world.say(ada, general, "after").await;
    connection.until("told", |frame| frame["data"]["text"] == "after").await;
    let after = connection.frames().iter().filter(|frame| frame["data"]["text"] == "after").count();
    assert_eq!((*notifications.lock(), after), (1, 1), "ada alone was admitted and is sent events");
}
