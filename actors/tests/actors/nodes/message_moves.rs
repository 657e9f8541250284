//! Messages that are moved between rooms with different owners.

use futures_util::future::join_all;
use hubbub_protocol::{emoji::Emoji, rest::MoveMessages};
use hubbub_storage::{LogStore as _, Window};

use super::{cluster::Nodes, numbered};

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn concurrent_moves_copy_once_and_keep_acknowledged_reactions() {
    let nodes = Nodes::new(3).await;
    let (first, thumb) = (nodes.node(1), Emoji::parse("👍").expect("an emoji"));
    let ada = first.user("ada").await;
    let (community, general) = first.community(ada, &[]).await;
    let to = first.public_room(ada, community, "help").await;
    nodes.give(general, 2);
    nodes.give(to, 3);
    let mut seqs = Vec::new();
    for text in numbered(20) {
        seqs.push(first.say(ada, general, &text).await);
    }
    let thread = first.hub.rooms().thread(ada, general, seqs[0], None).await.expect("a thread").room;
    for text in numbered(5) {
        first.say(ada, thread, &text).await;
    }
    let moves = [1, 2, 3].map(|node| {
        let (moves, request) =
            (nodes.node(node).communities.moves(), MoveMessages { seqs: seqs.clone(), to, confirm: false });
        Box::pin(async move { moves.move_messages(ada, general, request).await.expect("a move") })
    });
    let react = async {
        let mut acknowledged = Vec::new();
        for seq in seqs.iter().rev() {
            acknowledged.insert(0, first.hub.rooms().react(ada, general, *seq, thumb.clone()).await.is_ok());
        }
        acknowledged
    };
    let (results, acknowledged) = tokio::join!(join_all(moves), react);
    assert!(results.iter().all(|result| result.moved.len() == 20 && *result == results[0]), "{results:?}");
    let copies = nodes.store.messages(to, Window::Newest, 100).await.expect("a read").messages;
    assert_eq!(Vec::from_iter(copies.iter().map(|copy| copy.text.clone())), numbered(20));
    assert_eq!(Vec::from_iter(copies.iter().map(|copy| copy.has_reacted(&thumb, ada.user))), acknowledged);
    let (thread, _) = copies[0].thread.clone().expect("a thread");
    let replies = nodes.store.messages(thread, Window::Newest, 100).await.expect("a read").messages;
    assert_eq!(Vec::from_iter(replies.into_iter().map(|reply| reply.text)), numbered(5));
}
