//! After random operations on any node, every device's lists and badges match a recount from the store.

use std::time::Duration;

use hubbub_actors::{Caller, room::NewPost};
use hubbub_communities::Action;
use hubbub_protocol::{
    ids::{CommunityId, MessageKey, RoleId, RoomId, Seq, UserId},
    op::{Mode, Op},
    rest::UpdateRoom,
};
use hubbub_storage::{LogStore as _, ReadStateStore as _, log::Window};

use super::{cluster::Nodes, dice::Dice};
use crate::{
    support::World,
    sync::{
        device::{Device, SETTLED},
        room_for_a_role,
    },
};

const SEEDS: u64 = 12;
const ROUNDS: usize = 4;
const STEPS: usize = 30;

struct Stage {
    nodes: Nodes,
    dice: Dice,
    people: Vec<Caller>,
    community: CommunityId,
    role: RoleId,
    /// Two open rooms, one for the role, a conversation, and a thread in an open room and in that of the role.
    rooms: Vec<RoomId>,
    devices: Vec<Device>,
    posted: Vec<(Caller, RoomId, Seq)>,
    steps: Vec<String>,
}

impl Stage {
    async fn new(seed: u64) -> Self {
        let (nodes, mut dice) = (Nodes::new(3).await, Dice::new(seed));
        let one = nodes.node(1);
        let people = vec![one.user("ada").await, one.user("bob").await, one.user("eve").await];
        let (community, general) = one.community(people[0], &people[1..]).await;
        let (bridge, role) = room_for_a_role(one, people[0], community).await;
        let direct =
            one.communities.conversations().create_dm(people[1], vec![people[2].user]).await.expect("a room").id;
        let mut rooms = vec![general, one.public_room(people[0], community, "other").await, bridge, direct];
        for parent in [general, bridge] {
            let first = one.say(people[0], parent, "first").await;
            rooms.push(one.hub.rooms().thread(people[0], parent, first, None).await.expect("a thread").room);
        }
        let homes = people.iter().map(|person| RoomId::from_raw(person.user.raw()));
        homes.chain(rooms.iter().copied()).for_each(|room| nodes.give(room, 1 + dice.below(3)));
        nodes.lag(dice.fork());
        let mut devices = Vec::new();
        for person in people.iter().chain(&people[1..]) {
            devices.push(Device::open(nodes.node(dice.pick(&[1, 2, 3])), *person, dice.one_in(2)).await);
        }
        Self { nodes, dice, people, community, role, rooms, devices, posted: Vec::new(), steps: Vec::new() }
    }

    fn text(&mut self) -> String {
        match self.dice.below(6) {
            0 => "@everyone".to_owned(),
            1 | 2 => format!("<@{}>", self.dice.pick(&self.people).user),
            _ => "words".to_owned(),
        }
    }

    /// Runs one random operation. Refusals are expected, such as for hidden rooms.
    async fn step(&mut self) {
        let (text, kind) = (self.text(), self.dice.below(16));
        let Self { nodes, dice, people, rooms, devices, posted, .. } = self;
        let (world, person, room) = (nodes.node(dice.pick(&[1, 2, 3])), dice.pick(people), dice.pick(rooms));
        let device = &mut devices[dice.pick(&[0, 1, 2, 3, 4])];
        let earlier = posted.len().checked_sub(dice.pick(&[1, 1, 2, 5])).map(|at| posted[at]);
        self.steps
            .push(format!("{kind}: {} or {} in {room}, {text:?}, {earlier:?}", person.user, device.caller.user));
        match (kind, earlier) {
            (0 | 1, Some((by, room, seq))) => drop(world.hub.rooms().delete(by, room, seq, None).await),
            (2, Some((by, room, seq))) => drop(world.hub.rooms().edit(by, room, seq, text).await),
            (3..=5, Some((_, room, seq))) if sees(world, device.caller.user, room).await => {
                device.call(Op::Read { room, seq }).await;
            }
            (6, _) => {
                device.disconnect();
                tokio::time::sleep(dice.ms(0, 300)).await;
                device.resume(world, dice.one_in(2)).await;
            }
            (7, _) => *device = Device::open(world, device.caller, dice.one_in(2)).await,
            (8, _) => {
                let action = Action { by: people[0].user, community: self.community, reason: None };
                let holds = dice.one_in(2);
                drop(world.communities.roles().set_member_role(&action, person.user, self.role, holds).await);
            }
            (9, _) => {
                let change = UpdateRoom { topic: Some(dice.throw().to_string()), ..UpdateRoom::default() };
                drop(world.communities.room_manager().update_room(people[0], room, change).await);
            }
            (10, _) if dice.one_in(2) => nodes.hand_over(room, 1 + dice.below(3)).await,
            (10, _) => {
                device.call(Op::Subscribe { room, after: None, mode: Mode::Live }).await;
                post(world, person, room, text).await;
                device.call(Op::Unsubscribe { room }).await;
            }
            _ => posted.extend(post(world, person, room, text).await.map(|seq| (person, room, seq))),
        }
        tokio::time::sleep(dice.ms(0, 120)).await;
    }

    /// Whether a user has something to read in a room, and how many mentions, by its log.
    async fn counted(&self, user: UserId, room: RoomId) -> (bool, u64) {
        let store = &self.nodes.store;
        let read = store.markers(user).await.expect("a read").get(&room).copied().unwrap_or_default();
        let messages = store.messages(room, Window::After(Seq(0)), 1_000).await.expect("a read").messages;
        let (mut is_unread, mut mentions) = (false, std::collections::BTreeSet::new());
        for message in messages.iter().filter(|message| !message.deleted && message.by != user) {
            is_unread |= message.seq > read;
            let own =
                message.mentioned.iter().filter(|(whom, seq)| whom.is_none_or(|whom| whom == user) && *seq > read);
            mentions.extend(own.map(|(_, seq)| *seq));
        }
        (is_unread || !mentions.is_empty(), mentions.len() as u64)
    }

    async fn check(&self, seed: u64) {
        let one = self.nodes.node(1);
        for (at, device) in self.devices.iter().enumerate() {
            let (user, lists) = (device.caller.user, device.lists());
            let place = |room| format!("seed {seed}, device {at} of {user}, room {room}, after {:#?}", self.steps);
            for &room in &self.rooms {
                let Ok(access) = one.hub.metadata_cache().access(user, room).await else {
                    assert_eq!(lists.room(room), None, "{}", place(room));
                    continue;
                };
                let counted = self.counted(user, room).await;
                if access.room.parent.is_some() {
                    assert_eq!(device.badge(room).1, counted.1, "{}", place(room));
                    continue;
                }
                let listed = lists.room(room).map(|listed| (listed.topic.as_str(), listed.permissions));
                assert_eq!(listed, Some((access.room.topic.as_str(), access.permissions)), "{}", place(room));
                assert_eq!(device.badge(room), counted, "{}", place(room));
            }
        }
    }
}

async fn sees(world: &World, user: UserId, room: RoomId) -> bool {
    world.hub.metadata_cache().access(user, room).await.is_ok()
}

async fn post(world: &World, by: Caller, room: RoomId, text: String) -> Option<Seq> {
    let key = MessageKey(uuid::Uuid::now_v7());
    let post = NewPost { key, text, reply_to: None, files: vec![], retry: false, extras: None };
    Some(world.hub.rooms().post(by, room, post).await.ok()?.seq)
}

async fn play(seed: u64, cuts_a_link: bool) {
    let mut stage = Stage::new(seed).await;
    for _ in 0..ROUNDS {
        if cuts_a_link {
            stage.nodes.cut(2, 3, true);
        }
        for _ in 0..STEPS {
            stage.step().await;
        }
        if cuts_a_link {
            stage.nodes.cut(2, 3, false);
        }
        tokio::time::sleep(2 * SETTLED).await;
        stage.check(seed).await;
    }
}

#[tokio::test(start_paused = true)]
async fn badges_match_log() {
    play(0, false).await;
}

#[tokio::test(start_paused = true)]
async fn heavy_badges_match_log() {
    for seed in 1..SEEDS {
        play(seed, false).await;
    }
}

#[tokio::test(start_paused = true)]
async fn badges_match_log_after_partition_heals() {
    play(0, true).await;
}

#[tokio::test(start_paused = true)]
async fn heavy_badges_match_log_after_partition_heals() {
    for seed in 1..SEEDS / 3 {
        play(seed, true).await;
    }
}

#[tokio::test(start_paused = true)]
async fn heads_propagate_without_store_reads() {
    let nodes = Nodes::new(2).await;
    let (one, two) = (nodes.node(1), nodes.node(2));
    let ada = one.user("ada").await;
    let (_, room) = one.community(ada, &[]).await;
    tokio::time::sleep(SETTLED).await;
    one.say(ada, room, "first").await;
    two.hub.metadata_cache().newest(&[room]).await.expect("a read");
    // Delay the commits until long after the request.
    nodes.fill(2, true);
    let seq = one.say(ada, room, "second").await;
    nodes.store.faults().fail_reads(true);
    assert_eq!(two.hub.metadata_cache().heads(&[room]).await, Ok(vec![seq]));
    assert_eq!(two.hub.metadata_cache().newest(&[room]).await.map(|newest| newest[0].seq), Ok(seq));

    nodes.store.faults().fail_reads(false);
    nodes.cut(1, 2, true);
    let seq = one.say(ada, room, "third").await;
    tokio::time::sleep(Duration::from_millis(10)).await;
    assert_eq!(two.hub.metadata_cache().heads(&[room]).await, Ok(vec![seq]), "without the owner the store is read");
}
