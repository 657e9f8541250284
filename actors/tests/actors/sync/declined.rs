//! A declined conversation has no badge.

use super::device::Device;
use crate::support::World;

#[tokio::test(start_paused = true)]
async fn declined_conversation_loses_its_badge_and_gets_no_other() {
    let world = World::new().await;
    let (ada, bob, cyd) = (world.user("ada").await, world.user("bob").await, world.user("cyd").await);
    world.community(ada, &[bob, cyd]).await;
    let room = world.communities.conversations().create_dm(cyd, vec![bob.user]).await.expect("a request").id;
    let (device, mention) = (Device::open(&world, bob, false).await, format!("<@{}>", bob.user));
    world.say(cyd, room, &mention).await;
    device.settled().await;
    world.hub.rooms().answer_request(bob.user, room, false).await.expect("his request");
    device.settled().await;
    assert_eq!(device.badge(room), (false, 0));
    for text in [mention.as_str(), "@everyone", "hello?"] {
        world.say(cyd, room, text).await;
        assert!(device.settled().await.is_empty(), "{text}");
    }
    assert_eq!(Device::open(&world, bob, false).await.badge(room), (false, 0));

    world.hub.rooms().answer_request(bob.user, room, true).await.expect("his request");
    device.settled().await;
    assert!(device.badge(room).0);
}
