//! Read markers and mentions follow a user across nodes.

use std::time::Duration;

use hubbub_actors::Caller;
use hubbub_protocol::{
    ids::{RoomId, Seq},
    op::{Mode, Op},
};
use serde_json::json;

use super::cluster::Nodes;
use crate::session::reading::{resumed, told};

/// The delay of a link under load.
const SLOW: Duration = Duration::from_millis(100);

#[tokio::test(start_paused = true)]
async fn sign_in_sees_recent_read_from_other_node() {
    // Bob's home is the node where he reads, the one where he signs in, or a third.
    for home in 1..=3 {
        // With and without a disconnected session on the node where he signs in.
        for was_there in [true, false] {
            let nodes = Nodes::new(3).await;
            let (ada, bob) = (nodes.node(1).user("ada").await, nodes.node(1).user("bob").await);
            let (_, room) = nodes.node(1).community(ada, &[bob]).await;
            nodes.give(RoomId::from_raw(bob.user.raw()), home);
            let seq = nodes.node(1).say(ada, room, "news").await;
            if was_there {
                assert_eq!(told(nodes.node(3), bob, room).await, [1, 0, 0]);
            }
            let phone = nodes.node(2).connect(bob).await;
            phone.call(2, Op::Read { room, seq }).await;
            let seen = told(nodes.node(3), bob, room).await;
            assert_eq!(seen, [1, 1, 0], "home: {home}, was there: {was_there}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn mention_counts_track_edits_and_deletions_across_nodes() {
    let nodes = Nodes::new(2).await;
    let (one, two) = (nodes.node(1), nodes.node(2));
    let (ada, bob) = (one.user("ada").await, one.user("bob").await);
    let (_, room) = one.community(ada, &[bob]).await;
    let _here = two.connect(bob).await;
    let call = one.say(ada, room, "@everyone").await;
    assert_eq!(told(two, bob, room).await[2], 1, "he follows no room");
    let edited = one.say(ada, room, "hi").await;
    one.hub.rooms().edit(ada, room, edited, format!("hi <@{}>", bob.user)).await.expect("an edit");
    assert_eq!(told(two, bob, room).await[2], 2);
    one.hub.rooms().delete(ada, room, call, None).await.expect("her own");
    one.hub.rooms().edit(ada, room, edited, "hi all".into()).await.expect("an edit");
    assert_eq!(told(two, bob, room).await[2], 0);
}

/// Three nodes, and a room on node 1 in which Ada has mentioned Bob, whose home is `home`.
async fn mentioned(home: u64) -> (Nodes, Caller, Caller, RoomId) {
    loop {
        let nodes = Nodes::new(3).await;
        let (ada, bob) = (nodes.node(1).user("ada").await, nodes.node(1).user("bob").await);
        let (_, room) = nodes.node(1).community(ada, &[bob]).await;
        let of_bob = RoomId::from_raw(bob.user.raw());
        if nodes.share_a_shard(room, of_bob) {
            continue;
        }
        nodes.give(of_bob, home);
        nodes.node(1).say(ada, room, &format!("<@{}>, there?", bob.user)).await;
        // A new home sends everything to every node for a while.
        tokio::time::sleep(Duration::from_secs(10)).await;
        return (nodes, ada, bob, room);
    }
}

/// `read` was answered while the marker was still on its way to the user's home, where the next node asked for it.
#[tokio::test(start_paused = true)]
async fn acknowledged_read_holds_everywhere_despite_slow_links() {
    for home in 1..=3 {
        for door in ["identify", "resume", "subscribe"] {
            let (nodes, _, bob, room) = mentioned(home).await;
            let (phone, there) = (nodes.node(2).connect(bob).await, nodes.node(3));
            let laptop = if door == "identify" { None } else { Some(there.connect(bob).await) };
            if let Some(laptop) = laptop.as_ref().filter(|_| door == "resume") {
                laptop.call(2, Op::Subscribe { room, after: None, mode: Mode::Unread }).await;
                laptop.disconnect();
            }
            for (from, to) in [(2, 1), (2, 3), (1, 3)] {
                nodes.slow_link(from, to, SLOW);
            }
            if door == "identify" {
                nodes.slow_link(1, 3, Duration::ZERO);
            }
            phone.call(2, Op::Read { room, seq: Seq(1) }).await;
            let marker = match laptop {
                None => {
                    let [_, read, mentions] = told(there, bob, room).await;
                    json!({"read": read, "mentions": mentions})
                }
                Some(laptop) if door == "resume" => {
                    resumed(there, bob, &laptop).await["markers"][room.to_string()].clone()
                }
                Some(laptop) => {
                    laptop.call(2, Op::Subscribe { room, after: None, mode: Mode::Unread }).await["ok"].clone()
                }
            };
            assert_eq!([&marker["read"], &marker["mentions"]], [1, 0], "home: {home}, {door}");
        }
    }
}

#[tokio::test(start_paused = true)]
async fn missed_read_is_repaired_at_next_sign_in() {
    let (nodes, _, bob, room) = mentioned(1).await;
    let (phone, _laptop) = (nodes.node(1).connect(bob).await, nodes.node(3).connect(bob).await);
    nodes.cut(1, 3, true);
    phone.call(2, Op::Read { room, seq: Seq(1) }).await;
    tokio::time::sleep(Duration::from_secs(20)).await;
    nodes.cut(1, 3, false);
    assert_eq!(told(nodes.node(3), bob, room).await, [1, 1, 0]);
}

/// A mention travels via the user's home and its deletion directly, so the deletion can arrive first.
#[tokio::test(start_paused = true)]
async fn mention_arriving_after_deletion_does_not_count() {
    let (nodes, ada, bob, room) = mentioned(2).await;
    let laptop = nodes.node(3).connect(bob).await;
    laptop.call(2, Op::Read { room, seq: Seq(1) }).await;
    laptop.call(3, Op::Subscribe { room, after: None, mode: Mode::Unread }).await;
    nodes.slow_link(1, 2, SLOW);
    let seq = nodes.node(1).say(ada, room, &format!("<@{}>, oops", bob.user)).await;
    nodes.node(1).hub.rooms().delete(ada, room, seq, None).await.expect("her own");
    tokio::time::sleep(2 * SLOW).await;
    laptop.until("told that all is read", |frame| frame["ev"] == "read" && frame["seq"] == 3).await;
    let answer = laptop.follow(4, room).await;
    assert_eq!([&answer["ok"]["read"], &answer["ok"]["mentions"]], [3, 0]);
}

#[tokio::test(start_paused = true)]
async fn thread_titles_and_mentions_reach_every_node() {
    let (nodes, ada, bob, room) = mentioned(2).await;
    let (rooms, laptop) = (nodes.node(2).hub.rooms(), nodes.node(3).connect(bob).await);
    let thread = rooms.thread(ada, room, Seq(1), None).await.expect("a thread").room;
    nodes.node(2).say(ada, thread, "@everyone").await;
    let push = laptop.until("told of the thread", |frame| frame["ev"] == "unread").await;
    assert_eq!(push, json!({"ev": "unread", "room": thread, "head": 1, "mentions": 1}));
    let title = async || nodes.node(3).communities.room_manager().room(bob, thread).await.expect("the thread").name;
    assert_eq!(title().await, "@bob, there?");
    rooms.edit(ada, room, Seq(1), format!("**<@{}>** is here", ada.user)).await.expect("an edit");
    assert_eq!(title().await, "@ada is here");
}
