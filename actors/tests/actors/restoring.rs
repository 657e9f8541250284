//! Restoring a session that has left memory.

use std::{sync::Arc, time::Duration};

use hubbub_actors::{Connection, session::SessionMessage};

use crate::support::World;

async fn until_nobody_is_here(world: &World) {
    let gone = async {
        while world.hub.sessions().count() > 0 {
            tokio::task::yield_now().await;
        }
    };
    tokio::time::timeout(Duration::from_secs(5), gone).await.expect("the session ends");
}

/// Regression: both restores found no session in memory and registered for the user's read markers. One
/// registration was never released, so the markers of every affected user leaked.
#[tokio::test]
async fn concurrent_restores_acquire_markers_once() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let client = world.connect(ada).await;
    let (token, session) = client.session();
    let hub = &world.hub;
    client.disconnect();
    hub.session_registry().send(session, SessionMessage::Expire { stay: 1 }).expect("it is there");
    until_nobody_is_here(&world).await;
    assert!(!hub.markers().has_session(ada.user), "nobody reads");

    let sessions = world.hub.sessions();
    let resume = async || {
        let connection: Arc<dyn Connection> = world.recorder();
        sessions.resume(connection, world.hub.now(), 1, ada, &token, Vec::new()).await
    };
    let (one, other) = tokio::join!(resume(), resume());
    assert!(one.is_ok() && other.is_ok(), "each is answered");
    assert_eq!(sessions.count(), 1, "there is one session");
    sessions.sign_out(ada.device);
    until_nobody_is_here(&world).await;
    assert!(!hub.markers().has_session(ada.user), "the session released its markers");
}
