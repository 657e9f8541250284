//! Client requests over a session, and how a session handles disconnects and reconnects.

mod news;
pub(crate) mod reading;
mod thread_mentions;
mod titles;

use std::{sync::Arc, time::Duration};

use crate::support::{Recorder, World};
use hubbub_actors::{Connection, observed::Observed};
use hubbub_protocol::error::ErrorCode;
use hubbub_protocol::{
    emoji::Emoji,
    error::CloseCode,
    ids::{MessageKey, RoomId, Seq},
    limits::REPLAY_EVENTS_MAX,
    op::{Mode, Op, Page, WatchTarget},
    push::Status,
};
use serde_json::json;

fn send(room: RoomId, text: &str) -> Op {
    let key = MessageKey(uuid::Uuid::now_v7());
    Op::Send { room, key, text: text.to_owned(), reply_to: None, files: vec![], retry: false, also_to_room: false }
}

async fn until_closed(connection: &Recorder) -> CloseCode {
    let closed = async {
        loop {
            if let Some(code) = connection.closed() {
                return code;
            }
            tokio::time::sleep(Duration::from_millis(2)).await;
        }
    };
    tokio::time::timeout(Duration::from_secs(5), closed).await.expect("the connection is closed")
}

#[tokio::test]
async fn session_sends_changes_and_reads_messages() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (_, room) = world.community(ada, &[bob]).await;
    let client = world.connect(ada).await;
    client.follow(2, room).await;
    let sent = client.call(3, send(room, "helo")).await;
    let seq = Seq(sent["ok"]["seq"].as_u64().expect("a seq"));
    let emoji = Emoji::parse("👍").expect("an emoji");
    let changes = [
        Op::Edit { room, seq, text: "hello".into() },
        Op::React { room, seq, emoji: emoji.clone() },
        Op::Unreact { room, seq, emoji },
        Op::Pin { room, seq },
        Op::Unpin { room, seq },
        Op::Thread { room, seq, title: Some("about hello".into()) },
    ];
    for (id, op) in (4..).zip(changes) {
        let answer = client.call(id, op.clone()).await;
        assert!(answer["ok"].is_object(), "{op:?}: {answer}");
    }
    let page = client.call(20, Op::History { room, page: Page::Newest, limit: 10 }).await;
    let message = &page["ok"]["messages"][0];
    assert_eq!((&message["text"], &message["thread"]["title"]), (&json!("hello"), &json!("about hello")));
    assert_eq!((&message["reactions"], &message["pinned"]), (&json!([]), &json!(false)));
    assert_eq!(client.call(21, Op::Read { room, seq }).await["ok"], json!({}));
    let deleted = client.call(22, Op::Delete { room, seq, reason: None }).await;
    assert!(deleted["ok"]["event_seq"].is_u64(), "{deleted}");
    let pushed: Vec<String> = client.events_of(room);
    let expected = [
        "helo",
        "hello",
        "reaction.added",
        "reaction.removed",
        "message.pinned",
        "message.unpinned",
        "thread.created",
        "message.deleted",
    ];
    assert_eq!(pushed, expected);

    assert_eq!(client.call(23, Op::Unsubscribe { room }).await["ok"], json!({}));
    world.say(bob, room, "unheard").await;
    let again = client.call(24, Op::Heartbeat).await;
    assert_eq!(
        again["error"]["field"], "op",
        "the edge answers heartbeats, and a session never begins twice: {again}"
    );
    let elsewhere = client.call(25, send(RoomId::from_raw(1), "x")).await;
    assert_eq!(elsewhere["error"]["code"], "not_found");
    assert_eq!(client.events_of(room).len(), expected.len());
}

#[tokio::test]
async fn resume_sends_response_then_replay_then_resumed() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (community, general) = world.community(ada, &[bob]).await;
    let busy = world.public_room(ada, community, "busy").await;
    let lost = world.public_room(ada, community, "lost").await;
    let client = world.connect(bob).await;
    for (id, room) in (2..).zip([general, busy, lost]) {
        client.follow(id, room).await;
    }
    let head = world.say(ada, general, "seen").await;
    let busy_head = world.say(ada, busy, "seen").await;
    client.disconnect();
    assert!(matches!(world.hub.observe_user(bob.user).await.sessions[..], [Observed::Here(s)] if !s.connected));
    for text in ["one", "two", "three"] {
        world.say(ada, general, text).await;
    }
    for _ in 0..=REPLAY_EVENTS_MAX {
        world.say(ada, busy, "chatter").await;
    }
    world.communities.room_manager().delete_room(ada, lost).await.expect("ada owns it");

    let back = world.recorder();
    let connection: Arc<dyn Connection> = back.clone();
    let cursors = vec![(general, head), (busy, busy_head)];
    world
        .hub
        .sessions()
        .resume(connection, world.hub.now(), 7, bob, &client.session().0, cursors)
        .await
        .expect("the batch lingers");
    back.until("resumed", |frame| frame["ev"] == "resumed").await;
    let frames = back.frames();
    let rooms = &frames[0]["ok"]["rooms"];
    assert_eq!(frames[0]["re"], 7, "the answer comes first: {:?}", frames[0]);
    let of = |room: RoomId| &rooms[room.to_string()];
    assert_eq!((&of(general)["replay"], &of(general)["gap"]), (&json!(3), &json!(null)), "no gap");
    assert_eq!((&of(busy)["replay"], &of(busy)["gap"]), (&json!(null), &json!(true)));
    assert_eq!(of(lost), &json!(null), "a room that is gone is followed no more");
    let texts: Vec<&str> = frames[1..].iter().filter_map(|frame| frame["data"]["text"].as_str()).collect();
    assert_eq!(texts, ["one", "two", "three"]);
    assert_eq!(frames.last().expect("frames")["ev"], "resumed");

    world.say(ada, busy, "live again").await;
    back.until("told", |frame| frame["data"]["text"] == "live again").await;
}

#[tokio::test]
async fn newer_connection_takes_over_session() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let (_, room) = world.community(ada, &[]).await;
    let client = world.connect(ada).await;
    client.follow(2, room).await;
    let newer = world.recorder();
    let connection: Arc<dyn Connection> = newer.clone();
    world
        .hub
        .sessions()
        .resume(connection, world.hub.now(), 1, ada, &client.session().0, vec![])
        .await
        .expect("it is there");
    newer.until("resumed", |frame| frame["ev"] == "resumed").await;
    assert_eq!(client.closed(), Some(CloseCode::TakenUp));
    // The old connection reports its disconnect late, when it no longer belongs to the session.
    client.disconnect();
    world.say(ada, room, "to the newer one").await;
    newer.until("told", |frame| frame["data"]["text"] == "to the newer one").await;
    assert_eq!(client.events_of(room), Vec::<String>::new());
}

#[tokio::test]
async fn unread_subscription_reports_head_and_mentions() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (_, room) = world.community(ada, &[bob]).await;
    let client = world.connect(bob).await;
    client.call(2, Op::Subscribe { room, after: None, mode: Mode::Unread }).await;
    world.say(ada, room, "nothing for bob").await;
    let head = world.say(ada, room, &format!("<@{}> look", bob.user)).await;
    let unread = client.until("counted", |frame| frame["ev"] == "unread" && frame["head"] == head.0).await;
    assert_eq!(unread["mentions"], 1, "{unread}");
    let notice = client.until("notified", |frame| frame["ev"] == "notify").await;
    assert_eq!((&notice["seq"], &notice["reason"]), (&json!(head.0), &json!("mention")));
    client.call(3, Op::Read { room, seq: head }).await;
    let next = world.say(ada, room, "more").await;
    let unread = client.until("counted anew", |frame| frame["ev"] == "unread" && frame["head"] == next.0).await;
    assert_eq!(unread["mentions"], 0, "{unread}");
    assert_eq!(client.events_of(room), Vec::<String>::new(), "no event itself");
}

#[tokio::test]
async fn followers_see_typing() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (_, room) = world.community(ada, &[bob]).await;
    let (typist, reader) = (world.connect(ada).await, world.connect(bob).await);
    reader.follow(2, room).await;
    assert_eq!(typist.call(2, Op::Typing { room }).await["ok"], json!({}));
    let typing = reader.until("told who types", |frame| frame["ev"] == "typing").await;
    assert_eq!((&typing["users"], &typing["more"]), (&json!([ada.user]), &json!(0)));
    let elsewhere = typist.call(3, Op::Typing { room: RoomId::from_raw(1) }).await;
    assert_eq!(elsewhere["error"]["code"], "not_found");
    reader.call(3, Op::Typing { room }).await;
    let both = reader.until("told of both", |frame| frame["users"].as_array().is_some_and(|u| u.len() == 2)).await;
    assert_eq!(both["users"], json!([bob.user, ada.user]), "the latest first");
}

#[tokio::test]
async fn typing_right_after_a_message_is_pushed() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (_, room) = world.community(ada, &[bob]).await;
    let (first, second) = (world.connect(ada).await, world.connect(bob).await);
    first.follow(2, room).await;
    first.call(3, Op::Typing { room }).await;
    world.say(ada, room, "there").await;
    second.call(2, Op::Typing { room }).await;
    first.until("told who types", |frame| frame["ev"] == "typing" && frame["users"] == json!([bob.user])).await;
}

/// Regression: a user who typed while the clock was ahead was shown as typing until the clock caught up.
#[tokio::test]
async fn clock_correction_clears_typing() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (_, room) = world.community(ada, &[bob]).await;
    let (first, second) = (world.connect(ada).await, world.connect(bob).await);
    let day_ms = 24 * 3_600 * 1_000;
    first.follow(2, room).await;
    world.advance(day_ms);
    second.call(2, Op::Typing { room }).await;
    first.until("told of bob", |frame| frame["users"] == json!([bob.user])).await;
    world.advance(-day_ms);
    first.call(3, Op::Typing { room }).await;
    first.until("told of ada alone", |frame| frame["users"] == json!([ada.user])).await;
}

#[tokio::test]
async fn presence_reaches_only_authorized_watchers() {
    let world = World::new().await;
    let (ada, bob, eve) = (world.user("ada").await, world.user("bob").await, world.user("eve").await);
    let (_, room) = world.community(ada, &[bob]).await;
    let watcher = world.connect(bob).await;
    let response = watcher.call(2, Op::Watch(WatchTarget::Users(vec![ada.user, eve.user]))).await;
    assert_eq!(response["ok"]["users"].as_array().map(Vec::len), Some(1), "eve is a stranger: {response}");
    assert_eq!(response["ok"]["users"][0]["status"], "offline");
    let ada_here = world.connect(ada).await;
    watcher.until("told", |frame| frame["ev"] == "presence" && frame["users"][0]["status"] == "online").await;
    let busy = Op::Presence { status: Status::Dnd, text: Some("in a meeting".into()), emoji: None };
    assert_eq!(ada_here.call(2, busy).await["ok"], json!({}));
    let pushed = watcher.until("told", |frame| frame["users"][0]["status"] == "dnd").await;
    assert_eq!(pushed["users"][0]["text"], "in a meeting");
    let members = watcher.call(3, Op::Watch(WatchTarget::Members { room, from: 0, to: 10 })).await;
    assert_eq!(members["ok"]["users"].as_array().map(Vec::len), Some(2), "{members}");
    let hidden = Op::Presence { status: Status::Invisible, text: None, emoji: None };
    ada_here.call(3, hidden).await;
    watcher.until("told", |frame| frame["ev"] == "presence" && frame["users"][0]["status"] == "offline").await;
    watcher.settle(4).await;
    let user = world.hub.observe_user(ada.user).await.user;
    assert!(matches!(user, Observed::Here(user) if user.watchers == 0), "{user:?}");
}

#[tokio::test]
async fn removed_member_is_notified_and_unsubscribed() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (community, room) = world.community(ada, &[bob]).await;
    let client = world.connect(bob).await;
    client.follow(2, room).await;
    world.communities.members().remove_member(ada, community, bob.user, None).await.expect("ada owns it");
    let pushed = client.until("told", |frame| frame["ev"] == "community" && frame["removed"] == true).await;
    assert_eq!(pushed["community"], json!(community));
    world.say(ada, room, "behind bob's back").await;
    client.settle(3).await;
    assert!(!client.events_of(room).contains(&"behind bob's back".to_owned()));
    let sessions = world.hub.observe_user(bob.user).await.sessions;
    assert!(matches!(sessions[..], [Observed::Here(session)] if session.connected && session.rooms == 0));
}

#[tokio::test]
async fn sign_out_ends_only_that_devices_sessions() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let other_device = hubbub_actors::Caller { device: hubbub_protocol::ids::DeviceId::from_raw(77), ..ada };
    let (phone, laptop) = (world.connect(ada).await, world.connect(other_device).await);
    world.hub.sessions().sign_out(ada.device);
    assert_eq!(until_closed(phone.connection()).await, CloseCode::SignedOut);
    laptop.settle(2).await;
    assert_eq!((laptop.closed(), world.hub.sessions().count()), (None, 1));
}

#[tokio::test]
async fn draining_node_sends_reconnect_delay() {
    let world = World::new().await;
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (one, other) = (world.connect(ada).await, world.connect(bob).await);
    world.hub.drain(1_000).await;
    let mut pushed = Vec::new();
    for client in [&one, &other] {
        let reconnect = client.until("told", |frame| frame["ev"] == "reconnect").await;
        pushed.push(reconnect["after_ms"].as_u64().expect("a time"));
        assert_eq!(until_closed(client.connection()).await, CloseCode::GoingAway);
    }
    assert!(pushed.iter().all(|after_ms| (500..1_500).contains(after_ms)), "{pushed:?}");
    assert_ne!(pushed[0], pushed[1], "they do not all come at once");
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn repeatedly_failing_room_is_quarantined_alone() {
    let world = World::new().await;
    let ada = world.user("ada").await;
    let (community, room) = world.community(ada, &[]).await;
    let other = world.public_room(ada, community, "calm").await;
    let client = world.connect(ada).await;
    client.follow(2, room).await;
    for failures in 1..=3 {
        let built = world.hub.rooms().import(room, |_| panic!("an archive that cannot be built")).await;
        assert_eq!(built.expect_err("it panicked").code, ErrorCode::Unavailable);
        world.until("the failure is seen", || world.hub.observe().actors_failed == failures).await;
    }
    world.until("the room is left alone", || world.hub.is_quarantined(room)).await;
    assert_eq!(client.call(6, send(room, "too soon")).await["error"]["code"], "unavailable");
    assert!(client.call(7, send(other, "all is well here")).await["ok"].is_object());
    world.advance(61_000);
    assert!(client.call(8, send(room, "well again")).await["ok"].is_object());
    client.until("told", |frame| frame["data"]["text"] == "well again").await;
    assert_eq!(client.events_of(room), ["well again"]);
    assert_eq!(world.hub.observe().actors_failed, 3);
}
