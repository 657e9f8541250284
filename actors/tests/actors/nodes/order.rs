//! A session's pipelined messages are stored in order, whenever the room changes owner.

use std::time::Duration;

use hubbub_actors::Caller;
use hubbub_protocol::{
    ids::{MessageKey, RoomId},
    op::Op,
};

use super::cluster::Nodes;
use crate::support::Client;

/// How long each operation of the store takes: a room is loaded by several.
const STORE_LATENCY: Duration = Duration::from_millis(20);
/// Time between two sends.
const PAUSE: Duration = Duration::from_millis(7);
/// Messages of each author.
const MESSAGES: u32 = 8;
/// The moments at which the room moves, in milliseconds after the first send.
const MOMENTS: std::ops::Range<u64> = 0..240;

/// Two people at the second node, in a room that nobody has loaded.
struct Conversation {
    nodes: Nodes,
    room: RoomId,
    clients: [Client; 2],
}

impl Conversation {
    /// `owner` orders the room.
    async fn begin(owner: u64) -> Self {
        let nodes = Nodes::new(3).await;
        let ada = nodes.node(1).user("ada").await;
        let bob = nodes.node(1).user("bob").await;
        let (_, room) = nodes.node(1).community(ada, &[bob]).await;
        let connect = async |caller: Caller| nodes.node(2).connect(caller).await;
        let clients = [connect(ada).await, connect(bob).await];
        nodes.give(room, owner);
        // Forces the owner to read the authors' permissions.
        nodes.node(1).hub.metadata_cache().forget_everything();
        nodes.store.faults().delay(|| STORE_LATENCY);
        Self { nodes, room, clients }
    }

    /// Both send in turn, but for the first two.
    async fn talk(&self) {
        let [ada, bob] = &self.clients;
        let turns = (0..MESSAGES).flat_map(|number| [(ada, number), (bob, number.wrapping_sub(1))]);
        for (client, number) in turns.chain([(bob, MESSAGES - 1)]) {
            if number < MESSAGES {
                let key = MessageKey(uuid::Uuid::now_v7());
                let text = format!("{number}");
                let send = Op::Send {
                    room: self.room,
                    key,
                    text,
                    reply_to: None,
                    files: vec![],
                    retry: false,
                    also_to_room: false,
                };
                client.request(10 + number, send);
                tokio::time::sleep(PAUSE).await;
            }
        }
    }

    /// Each author's messages stand in the log in the order in which they were sent; those that were refused may be
    /// missing.
    async fn assert_order(&self, moment: u64) {
        let mut stored = 0;
        for client in &self.clients {
            let mut before = None;
            for number in 0..MESSAGES {
                let answer = client.until("answered", |frame| frame["re"] == 10 + number).await;
                let Some(seq) = answer["ok"]["seq"].as_u64() else { continue };
                assert!(before < Some(seq), "{number} is {seq}, after {before:?}; it happened after {moment} ms");
                (before, stored) = (Some(seq), stored + 1);
            }
        }
        assert!(stored >= MESSAGES, "{stored} of {} were stored; it happened after {moment} ms", 2 * MESSAGES);
    }
}

#[tokio::test(start_paused = true)]
async fn sends_stay_ordered_when_room_leaves_sender_node() {
    for moment in MOMENTS.step_by(3) {
        let conversation = Conversation::begin(2).await;
        let leaves = async {
            tokio::time::sleep(Duration::from_millis(moment)).await;
            // The map is there a moment before the actors are told of it.
            conversation.nodes.give_unheard(conversation.room, 3, 2);
            tokio::time::sleep(PAUSE * 2).await;
            conversation.nodes.hears(conversation.room, 2);
        };
        tokio::join!(conversation.talk(), leaves);
        conversation.assert_order(moment).await;
    }
}

/// Regression: when the response was lost, a batch was resent with its refused requests, which were then stored after
/// later ones.
#[tokio::test(start_paused = true)]
async fn sends_stay_ordered_after_store_failure_and_lost_response() {
    for moment in (150..300).step_by(3) {
        let conversation = Conversation::begin(1).await;
        let (nodes, faults) = (&conversation.nodes, conversation.nodes.store.faults());
        // The first message is answered once the others wait, and they are on their way together.
        nodes.slow_answers(Duration::from_millis(100));
        let fails = async {
            tokio::time::sleep(Duration::from_millis(200)).await;
            nodes.slow_answers(Duration::from_secs(60));
            nodes.node(1).hub.metadata_cache().forget_everything();
            tokio::time::sleep(Duration::from_millis(moment)).await;
            faults.fail_reads(true);
            tokio::time::sleep(STORE_LATENCY * 2).await;
            faults.fail_reads(false);
            tokio::time::sleep(Duration::from_secs(1)).await;
            nodes.slow_answers(Duration::ZERO);
        };
        tokio::join!(conversation.talk(), fails);
        conversation.assert_order(moment).await;
    }
}

#[tokio::test(start_paused = true)]
async fn sends_stay_ordered_when_ownership_flaps() {
    for (moment, pause) in MOMENTS.step_by(20).flat_map(|moment| [10, 30, 60, 90].map(|pause| (moment, pause))) {
        let conversation = Conversation::begin(1).await;
        let comes_and_goes = async {
            tokio::time::sleep(Duration::from_millis(moment)).await;
            for _ in 0..4 {
                conversation.nodes.give(conversation.room, 3);
                conversation.nodes.give(conversation.room, 1);
                tokio::time::sleep(Duration::from_millis(pause)).await;
            }
        };
        tokio::join!(conversation.talk(), comes_and_goes);
        conversation.assert_order(moment).await;
    }
}
