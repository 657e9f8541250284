//! The account, the personal lists and the followed threads that come with the answer to `sync`.

use hubbub_communities::{Action, Personal};
use hubbub_protocol::{
    ids::{RoomId, Seq},
    op::Op,
    permissions::Permissions,
    rest::SetOverwrite,
    sync::{ListCursors, SyncedPreferences},
};
use hubbub_storage::PreferenceStore as _;

use super::{Stage, device::Device, stage};

async fn since(device: &Device, cursor: &str) -> SyncedPreferences {
    let sync = Op::Sync { cursors: ListCursors::new(), hidden: false, preferences: Some(cursor.to_owned()) };
    serde_json::from_value(device.call(sync).await["ok"].clone()).expect("an answer")
}

#[tokio::test(start_paused = true)]
async fn preferences_are_sent_unless_the_client_has_them() {
    let Stage { world, ada, bob, general, .. } = stage().await;
    let device = Device::open(&world, bob, false).await;
    assert!(device.take_frames().iter().all(|frame| frame["ok"]["preferences"].is_null()), "nobody asked");
    let first = since(&device, "").await.preferences.expect("the client has none");
    assert_eq!((first.me.user.id, &first.blocks), (bob.user, &Some(Vec::new())));
    assert_eq!(since(&device, &first.cursor).await, SyncedPreferences::default());

    world.communities.conversations().set_block(bob, ada.user, true).await.expect("no permission is needed");
    Personal::new(world.hub.handles())
        .set_favourite(bob.user, general, true)
        .await
        .expect("members have permission");
    let second = since(&device, &first.cursor).await.preferences.expect("they have changed");
    assert_eq!(second.blocks, Some(vec![ada.user]));
    assert!(matches!(second.room_preferences.as_deref(), Some([only]) if only.room == general && only.favourite));
    let of_ada = since(&Device::open(&world, ada, false).await, &second.cursor).await.preferences.expect("her own");
    assert_eq!((of_ada.me.user.id, of_ada.blocks), (ada.user, Some(Vec::new())));
}

#[tokio::test(start_paused = true)]
async fn list_over_a_thousand_entries_is_omitted() {
    let Stage { world, bob, .. } = stage().await;
    let device = Device::open(&world, bob, false).await;
    for (rooms, sent) in [(1..=1_000, Some(1_000)), (1_001..=1_001, None)] {
        for room in rooms {
            world.store.set_favourite(bob.user, RoomId::from_raw(room), true).await.expect("a write");
        }
        let preferences = since(&device, "").await.preferences.expect("the client has none");
        assert_eq!(preferences.room_preferences.map(|list| list.len()), sent);
    }
}

#[tokio::test(start_paused = true)]
async fn followed_thread_is_listed_while_unread_and_visible() {
    let Stage { world, ada, bob, community, general } = stage().await;
    let root = world.say(ada, general, "a question").await;
    let thread = world.hub.rooms().thread(ada, general, root, None).await.expect("she has permission").room;
    world.communities.room_manager().follow(bob, thread, true).await.expect("members have permission");
    let device = Device::open(&world, bob, false).await;
    let unread = async || -> Vec<(RoomId, Seq)> {
        since(&device, "").await.threads.iter().map(|thread| (thread.room, thread.head)).collect()
    };
    assert_eq!(since(&device, "").await.preferences.expect("the client has none").followed_threads, [thread]);
    assert_eq!(unread().await, []);

    let reply = world.say(ada, thread, "an answer").await;
    assert_eq!(unread().await, [(thread, reply)]);
    device.call(Op::Read { room: thread, seq: reply }).await;
    assert_eq!(unread().await, []);

    world.say(ada, thread, "a secret").await;
    let closed = SetOverwrite { allow: Permissions::NONE, deny: Permissions::VIEW };
    let set = world.communities.roles();
    set.set_overwrite(ada, general, community.everyone().into(), closed, None)
        .await
        .expect("the owner has permission");
    assert_eq!(unread().await, []);
}

#[tokio::test(start_paused = true)]
async fn nickname_and_warning_change_preferences() {
    let Stage { world, ada, bob, community, .. } = stage().await;
    let (device, owner) =
        (Device::open(&world, bob, false).await, Action { by: ada.user, community, reason: None });
    let first = since(&device, "").await.preferences.expect("the client has none");
    world.communities.members().set_nickname(&owner, bob.user, "Skipper").await.expect("the owner has permission");
    let second = since(&device, &first.cursor).await.preferences.expect("they have changed");
    assert_eq!((second.me.user.nicknames[&community].as_str(), second.has_warnings), ("Skipper", false));
    assert_eq!(since(&device, &second.cursor).await.preferences, None);
    world
        .communities
        .moderation()
        .add_note(&owner, bob.user, "Calm down", true)
        .await
        .expect("the owner has permission");
    assert!(since(&device, &second.cursor).await.preferences.expect("they have changed").has_warnings);
}
