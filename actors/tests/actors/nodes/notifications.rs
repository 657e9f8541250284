//! Polls, notifications and invisibility, for people and rooms on different nodes.

use futures_util::future::join_all;
use hubbub_actors::room::{NewPost, PostExtras};
use hubbub_protocol::{
    ids::MessageKey,
    op::{Mode, Op, WatchTarget},
    poll::NewPoll,
    push::Status,
};
use uuid::Uuid;

use super::cluster::Nodes;

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_votes_across_nodes_count_exactly() {
    let nodes = Nodes::new(3).await;
    let mut people = Vec::new();
    for at in 0..30 {
        people.push(nodes.node(1).user(&format!("voter{at}")).await);
    }
    let (_, general) = nodes.node(1).community(people[0], &people[1..]).await;
    nodes.give(general, 2);
    let poll = Some(NewPoll { answers: ["a", "b", "c"].map(str::to_owned).into(), multiple: false, for_s: None });
    let extras = PostExtras { poll, ..PostExtras::default() }.if_any();
    let post = NewPost { extras, ..NewPost::of(MessageKey(Uuid::new_v4()), "Which?".to_owned()) };
    let seq = nodes.node(1).hub.rooms().post(people[0], general, post).await.expect("a poll").seq;
    let voting = people.iter().enumerate().map(|(at, voter)| {
        let nodes = &nodes;
        async move {
            for (node, answer) in [(at, 0), (at + 1, 2), (at + 2, u32::from(at < 10))] {
                nodes
                    .node(node % 3 + 1)
                    .hub
                    .rooms()
                    .vote(*voter, general, seq, vec![answer])
                    .await
                    .expect("a vote");
            }
        }
    });
    join_all(voting).await;
    let message = nodes.node(3).hub.rooms().message(people[0], general, seq).await.expect("the poll");
    assert_eq!(
        message.poll.map(|poll| (poll.counts, poll.voters, poll.mine)),
        Some((vec![20, 10, 0], 30, vec![1]))
    );
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn here_mention_reaches_only_connected_users_on_any_owner() {
    let nodes = Nodes::new(3).await;
    let (ada, bob, eve) =
        (nodes.node(1).user("ada").await, nodes.node(1).user("bob").await, nodes.node(1).user("eve").await);
    let (_, general) = nodes.node(1).community(ada, &[bob, eve]).await;
    nodes.give(general, 1);
    let of_bob = nodes.node(3).connect(bob).await;
    of_bob.call(2, Op::Subscribe { room: general, after: None, mode: Mode::Unread }).await;
    let seq = nodes.node(1).say(ada, general, "@here lunch").await;
    nodes.hand_over(general, 2).await;
    for node in 1..=3 {
        nodes.node(node).notifications.catch_up().await.expect("the store answers");
    }
    of_bob.until("a notification", |frame| frame["ev"] == "notify" && frame["seq"] == seq.0).await;
    of_bob.until("a badge", |frame| frame["ev"] == "unread" && frame["mentions"] == 1).await;
    for (reader, expected) in [(bob, 1), (eve, 0)] {
        let (items, _) = nodes.node(1).notifications.inbox(reader, None, 9).await.expect("an inbox");
        assert_eq!(items.len(), expected);
    }
    let of_eve = nodes.node(2).connect(eve).await;
    assert_eq!(of_eve.follow(2, general).await["ok"]["mentions"], 0);
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn invisible_user_stays_hidden_and_uncounted_on_new_node() {
    let nodes = Nodes::new(1).await;
    let world = nodes.node(1);
    let (ada, bob) = (world.user("ada").await, world.user("bob").await);
    let (_, general) = world.community(ada, &[bob]).await;
    let (of_ada, of_bob) = (world.connect(ada).await, world.connect(bob).await);
    of_bob.follow(2, general).await;
    assert_eq!(of_ada.follow(2, general).await["ok"]["online"], 2);
    of_bob.call(3, Op::Presence { status: Status::Invisible, text: None, emoji: None }).await;
    let watch = || Op::Watch(WatchTarget::Users(vec![bob.user]));
    assert_eq!(of_ada.call(3, watch()).await["ok"]["users"][0]["status"], "offline");
    assert_eq!(of_ada.follow(4, general).await["ok"]["online"], 1);

    let no_cache = std::sync::Arc::new(hubbub_storage::NoCache);
    let restarted = crate::support::World::with_cache(Default::default(), world.store.clone(), no_cache).await;
    let (_of_bob, of_ada) = (restarted.connect(bob).await, restarted.connect(ada).await);
    assert_eq!(of_ada.call(2, watch()).await["ok"]["users"][0]["status"], "offline");
}
