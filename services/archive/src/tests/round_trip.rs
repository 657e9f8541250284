//! Exports a community created here and imports it again: everything its members did must survive.

use hubbub_protocol::{
    emoji::Emoji,
    ids::{CommunityId, MessageKey, UserId},
    rest::{CreateCommunity, CreateRoom, UpdateRoom},
};
use rand::{RngExt, SeedableRng, rngs::StdRng, seq::IndexedRandom};
use serde_json::Value;

use super::*;
use crate::import::replay_lines::ReplayLine;

const WORLDS: u64 = 12;
const STEPS: usize = 120;
const TEXTS: [&str; 5] = ["hi", "two\nlines", " **bold** 🎉", "\u{200b}x", "a \"quote\" \\ and \u{1}"];

/// Users who perform random actions.
struct Play {
    world: World,
    rng: StdRng,
    community: CommunityId,
    people: Vec<Caller>,
    /// Rooms and threads, with the messages in them.
    rooms: Vec<(RoomId, Vec<Seq>)>,
}

impl Play {
    async fn begin(seed: u64) -> Self {
        let world = World::new().await;
        let mut people = Vec::new();
        for name in ["ada", "bob", "eve"] {
            people.push(world.user(name).await);
        }
        let request = CreateCommunity { name: "Play".to_owned(), description: String::new(), public: true };
        let community = world.communities.create(people[0], request).await.expect("a community").id;
        for caller in &people[1..] {
            world.communities.members().join(*caller, community).await.expect("a public community");
        }
        let general = world.communities.room_manager().rooms(people[0], community).await.expect("rooms")[0].id;
        let rng = StdRng::seed_from_u64(seed);
        Self { world, rng, community, people, rooms: vec![(general, Vec::new())] }
    }

    /// Refusals are ignored; every action that succeeds must appear in the archive.
    async fn step(&mut self, number: usize) {
        self.world.clock.advance(std::time::Duration::from_millis(self.rng.random_range(0..50)));
        let (rooms, owner) = (self.world.hub.rooms(), self.people[0]);
        let communities = self.world.communities.clone();
        let caller = *self.people.choose(&mut self.rng).expect("people");
        let at = self.rng.random_range(0..self.rooms.len());
        let (room, seq) = (self.rooms[at].0, self.rooms[at].1.choose(&mut self.rng).copied());
        let text = (*TEXTS.choose(&mut self.rng).expect("texts")).to_owned();
        match (self.rng.random_range(0..20), seq) {
            (0, _) => {
                let (name, private) = (format!("room {number}"), self.rng.random_bool(0.5));
                let topic = if private { text } else { String::new() };
                let request = CreateRoom { name, kind: None, topic, private, category: None };
                if let Ok(made) = communities.room_manager().create_room(owner, self.community, request).await {
                    self.rooms.push((made.id, Vec::new()));
                }
            }
            (1, _) => _ = communities.members().add_room_member(owner, room, caller.user).await,
            (2, _) => {
                let archived = Some(self.rng.random_bool(0.3));
                let _ = communities
                    .room_manager()
                    .update_room(owner, room, UpdateRoom { archived, ..UpdateRoom::default() })
                    .await;
            }
            (3, Some(seq)) => {
                let title = self.rng.random_bool(0.5).then(|| format!("thread {number}"));
                if let Ok(thread) = rooms.thread(caller, room, seq, title).await
                    && thread.created
                {
                    self.rooms.push((thread.room, Vec::new()));
                }
            }
            (4, Some(seq)) => _ = rooms.edit(caller, room, seq, text).await,
            (5, Some(seq)) => _ = rooms.delete(caller, room, seq, None).await,
            (6, Some(seq)) => _ = rooms.pin(owner, room, seq).await,
            (7, Some(seq)) => _ = rooms.unpin(owner, room, seq).await,
            (8..11, Some(seq)) => {
                let emoji = ["👍", ":own:", "❤️"].choose(&mut self.rng).expect("emoji");
                let emoji = Emoji::parse(emoji).expect("an emoji");
                let _ = match self.rng.random_bool(0.8) {
                    true => rooms.react(caller, room, seq, emoji).await,
                    false => rooms.unreact(caller, room, seq, emoji).await,
                };
            }
            _ => {
                let key = MessageKey(uuid::Uuid::from_u128(number as u128 + 1));
                let reply_to = seq.filter(|_| self.rng.random_bool(0.3));
                let post = hubbub_actors::room::NewPost {
                    key,
                    text,
                    reply_to,
                    files: Vec::new(),
                    retry: false,
                    extras: None,
                };
                if let Ok(sent) = rooms.post(caller, room, post).await {
                    self.rooms[at].1.push(sent.seq);
                }
            }
        }
    }
}

#[tokio::test]
async fn random_user_actions_survive_round_trip() {
    for seed in 0..WORLDS {
        let mut play = Play::begin(seed).await;
        for number in 0..STEPS {
            play.step(number).await;
        }
        let archive = exported(&play.world, "Play", true).await;
        let elsewhere = World::new().await;
        let progress = import(&elsewhere, &archive, 50).await.expect("an import");
        assert!(progress.left_out.is_empty(), "{seed}: {:?}", progress.left_out);
        assert_same(&exported(&elsewhere, COMMUNITY, true).await, &archive, &format!("the archive of seed {seed}"));
        let public = exported(&play.world, "Play", false).await;
        assert_same(
            &exported(&elsewhere, COMMUNITY, false).await,
            &public,
            &format!("the public part of seed {seed}"),
        );
        let again = import(&elsewhere, &archive, 7).await.expect("an import");
        assert_eq!((again.messages, again.changed, again.rooms), (0, 0, 0), "{seed}");
    }
}

/// Whether `user` can see a private room.
async fn sees(world: &World, room: RoomId, user: UserId) -> bool {
    world.hub.metadata_cache().access(user, room).await.is_ok()
}

#[tokio::test]
async fn private_room_keeps_privacy_and_members() {
    let archive = concat!(
        r#"{"room":"staff","private":true,"members":["ada"]}"#,
        "\n",
        r#"{"id":"1","room":"staff","user":"ada","ts":"2015-06-06T10:00:00Z","text":"secret"}"#,
        "\n",
        r#"{"id":"2","room":"staff","user":"bob","ts":"2015-06-06T10:01:00Z","text":"I have left since"}"#,
        "\n",
    );
    let world = World::new().await;
    let progress = import(&world, archive.as_bytes(), 1).await.expect("an import");
    assert_eq!((progress.messages, progress.rooms), (2, 1));
    let community = community::find(&*world.store, COMMUNITY).await.expect("a store").expect("imported");
    let rooms = world.store.rooms_of(community.id, false).await.expect("a store");
    let staff = rooms.iter().find(|room| room.name == "staff").expect("the room");
    assert!(staff.private);
    let names = ["ada", "bob"].map(str::to_owned);
    let users = world.store.imported(community.id, ImportKind::User, &names).await.expect("a store");
    let user = |name: &str| UserId::from_raw(users[name].0);
    assert!(sees(&world, staff.id, user("ada")).await);
    assert!(!sees(&world, staff.id, user("bob")).await);
    assert!(sees(&world, staff.id, community.owner).await, "somebody has to let others in");
    assert_same(&exported(&world, COMMUNITY, true).await, archive.as_bytes(), "the archive");
    assert!(exported(&world, COMMUNITY, false).await.is_empty(), "not asked for");
    // Without its first line the archive does not describe the room, which must stay private anyway.
    let rest = archive.replace(r#""id":""#, r#""id":"rest "#);
    let rest = rest.split_once('\n').expect("two lines").1;
    import(&world, rest.as_bytes(), 10).await.expect("an import");
    assert!(exported(&world, COMMUNITY, false).await.is_empty());
}

/// Regression: repeating a replay hid its private rooms from everyone.
#[tokio::test]
async fn replay_keeps_existing_room_members() {
    let world = World::new().await;
    let line = r#"{"room":"staff","archived":true,"private":true,"members":["ada"]}"#;
    let Ok(Entry::Room(room)) = Entry::read(line.as_bytes()) else { panic!("a room: {line}") };
    for _ in 0..2 {
        for request in [ReplayLine::Room(1, room.clone()), ReplayLine::RoomAtTheEnd(1, room.clone())] {
            let importer = Importer::begin(world.hub.clone(), world.communities.clone(), COMMUNITY)
                .await
                .expect("a community");
            importer.check_lines(vec![request]).await.expect("an answer");
        }
        assert_same(&exported(&world, COMMUNITY, true).await, format!("{line}\n").as_bytes(), "the room");
    }
}

#[tokio::test]
async fn duplicate_and_multiline_room_names_are_normalised() {
    let world = World::new().await;
    let caller = world.user("ada").await;
    let request = CreateCommunity { name: "Old".to_owned(), description: String::new(), public: true };
    let community = world.communities.create(caller, request).await.expect("a community").id;
    let rooms = world.store.rooms_of(community, false).await.expect("a store");
    let general = rooms.iter().find(|room| room.kind == RoomKind::Text).expect("the first room").clone();
    // Older releases created such rooms.
    for (raw, name) in [(77, "general"), (78, "two\nlines"), (79, "\u{200b}")] {
        let room =
            hubbub_storage::metadata::Room { id: RoomId::from_raw(raw), name: name.to_owned(), ..general.clone() };
        world.store.apply(&[hubbub_storage::Effect::PutRoom(Box::new(room))]).await.expect("a store");
    }
    for (number, room) in (1..).zip([general.id, RoomId::from_raw(77), RoomId::from_raw(78), RoomId::from_raw(79)])
    {
        let key = MessageKey(uuid::Uuid::from_u128(number));
        let text = format!("in {number}");
        let post = hubbub_actors::room::NewPost {
            key,
            text,
            reply_to: None,
            files: Vec::new(),
            retry: false,
            extras: None,
        };
        world.hub.rooms().post(caller, room, post).await.expect("sent");
    }
    let archive = exported(&world, "Old", false).await;
    let mut messages: Vec<(String, String)> = Vec::new();
    for line in archive.split(|byte| *byte == b'\n').filter(|line| !line.is_empty()) {
        let line: Value = serde_json::from_slice(line).expect("JSON");
        messages.push((
            line["room"].as_str().expect("a room").to_owned(),
            line["text"].as_str().expect("a text").to_owned(),
        ));
    }
    messages.sort_by(|one, other| one.1.cmp(&other.1));
    let names: Vec<&str> = messages.iter().map(|(room, _)| room.as_str()).collect();
    // The oldest by id keeps its name.
    assert_eq!(names, ["general (2)", "general", "two lines", RoomId::from_raw(79).to_string().as_str()]);
    let elsewhere = World::new().await;
    import(&elsewhere, &archive, 10).await.expect("an import");
    assert_same(&export(&elsewhere).await, &archive, "the archive");
}
