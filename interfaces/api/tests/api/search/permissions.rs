//! Search never finds, counts or suggests unreadable content. After random changes, each user's results are compared
//! with the history that they can read.

use std::collections::{BTreeMap, BTreeSet};

use axum::http::StatusCode;
use hubbub_protocol::rest::SearchQuestion;
use rand::{RngExt as _, SeedableRng as _, rngs::StdRng};
use serde_json::{Value, json};

use super::{Scene, typed};

const PEOPLE: usize = 4;
/// Changes per round, and the number of rounds.
const CHANGES: usize = 12;
const ROUNDS: usize = 6;
/// Other users' words that each reader searches for per round.
const WORDS_TRIED: usize = 4;

/// A word for each number, without parts, stems or vowels.
fn word(number: u32) -> String {
    let digits = number.to_string();
    let letters = digits.bytes().map(|digit| char::from(b"bcfghjklmp"[usize::from(digit - b'0')]));
    "zz".chars().chain(letters).collect()
}

/// The test's users and their content.
struct Town {
    scene: Scene,
    people: Vec<Value>,
    communities: Vec<String>,
    rooms: Vec<String>,
    sent_count: u32,
    dice: StdRng,
}

/// The content that one user can read.
#[derive(Default)]
struct Readable {
    /// Texts, each with the room that it counts for.
    texts: BTreeMap<String, String>,
    /// Titles of threads.
    titles: BTreeSet<String>,
}

impl Readable {
    fn has(&self, word: &str) -> bool {
        self.titles.contains(word) || self.texts.keys().any(|text| text.split(' ').any(|known| known == word))
    }
}

impl Town {
    async fn new(seed: u64) -> Self {
        let scene = Scene::new().await;
        let mut people = Vec::new();
        for number in 0..PEOPLE {
            people.push(scene.world.register(&format!("person-{number}")).await);
        }
        let (mut communities, mut rooms) = (Vec::new(), Vec::new());
        for (owner, name) in ["North", "South"].into_iter().enumerate() {
            let (community, general) = scene.community(&people[owner], name).await;
            communities.push(community);
            rooms.push(general);
        }
        Self { scene, people, communities, rooms, sent_count: 0, dice: StdRng::seed_from_u64(seed) }
    }

    fn one_of<'a, T>(dice: &mut StdRng, things: &'a [T]) -> &'a T {
        &things[dice.random_range(0..things.len())]
    }

    /// Attempts a random action as a random user. It may be refused.
    async fn change(&mut self) {
        let (by, other) = (Self::one_of(&mut self.dice, &self.people), Self::one_of(&mut self.dice, &self.people));
        let (community, room) =
            (Self::one_of(&mut self.dice, &self.communities), Self::one_of(&mut self.dice, &self.rooms));
        let (other, seq) = (other["user"]["id"].as_str().expect("an id"), self.dice.random_range(1..12));
        let (members, messages) =
            (format!("/v1/communities/{community}/members"), format!("/v1/rooms/{room}/messages"));
        self.sent_count += 1;
        let text = json!({"text": format!("common {}", word(self.sent_count))});
        let (method, path, body) = match self.dice.random_range(0..21) {
            0..=8 => ("POST", messages, text),
            9 => ("PATCH", format!("{messages}/{seq}"), text),
            10 => ("DELETE", format!("{messages}/{seq}"), json!({})),
            11 => ("POST", format!("{messages}/{seq}/thread"), json!({"title": word(self.sent_count)})),
            12 | 13 => ("PUT", format!("{members}/@me"), json!({})),
            14 => ("DELETE", format!("{members}/{other}"), json!({})),
            15 => {
                let room =
                    json!({"name": format!("room {}", self.sent_count), "private": self.dice.random_bool(0.5)});
                ("POST", format!("/v1/communities/{community}/rooms"), room)
            }
            16 => ("PATCH", format!("/v1/rooms/{room}"), json!({"private": self.dice.random_bool(0.5)})),
            17 => ("PUT", format!("/v1/rooms/{room}/members/{other}"), json!({})),
            18 => ("DELETE", format!("/v1/rooms/{room}/members/{other}"), json!({})),
            19 => ("DELETE", format!("/v1/rooms/{room}"), json!({})),
            _ => ("POST", "/v1/dms".to_owned(), json!({"users": [other]})),
        };
        let answer = self.scene.send_request(by, method, &path, body).await;
        let made = match path.rsplit('/').next() {
            Some("thread") => answer.text("room"),
            Some("rooms" | "dms") => answer.text("id"),
            _ => "",
        };
        if answer.status.is_success() && !made.is_empty() && !self.rooms.iter().any(|room| room == made) {
            self.rooms.push(made.to_owned());
        }
    }

    async fn readable(&self, reader: &Value) -> Readable {
        let mut readable = Readable::default();
        for room in &self.rooms {
            let history = self.scene.get(reader, &format!("/v1/rooms/{room}/messages?limit=100")).await;
            if history.status != StatusCode::OK {
                continue;
            }
            let facts = self.scene.get(reader, &format!("/v1/rooms/{room}")).await.body;
            let counts_for = facts["parent"]["room"].as_str().unwrap_or(room);
            for message in history.body["messages"].as_array().expect("messages") {
                if message["deleted"] == false {
                    let text = message["text"].as_str().expect("a text");
                    readable.texts.insert(text.to_owned(), counts_for.to_owned());
                    readable.titles.extend(message["thread"]["title"].as_str().map(str::to_owned));
                }
            }
        }
        readable
    }

    async fn look(&self, reader: &Value, seed: u64) {
        let readable = self.readable(reader).await;
        let question = SearchQuestion { limit: Some(100), counts: Some(true), ..typed("common") };
        let found = self.scene.search(reader, &question).await.body;
        let context = format!("seed {seed}, {}: {found:#}", reader["user"]["name"]);

        let items = found["items"].as_array().expect("items");
        let texts: BTreeSet<&str> = items.iter().filter_map(|hit| hit["text"].as_str()).collect();
        let expected: BTreeSet<&str> = readable.texts.keys().map(String::as_str).collect();
        assert_eq!(texts, expected, "{context}");
        assert!(items.iter().all(|hit| hit["highlights"] == json!([[0, 6]])), "{context}");
        assert_eq!((items.len(), &found["total"]), (texts.len(), &json!(texts.len())), "{context}");

        let mut by_room = BTreeMap::<&str, u64>::new();
        for room in readable.texts.values() {
            *by_room.entry(room).or_default() += 1;
        }
        let counted = found["counts"]["rooms"].as_array().into_iter().flatten();
        let counted = counted.filter_map(|room| Some((room["room"].as_str()?, room["count"].as_u64()?)));
        assert_eq!(counted.collect::<BTreeMap<_, _>>(), by_room, "{context}");

        let suggested = self.scene.get(reader, "/v1/search/suggest?q=zz&limit=100").await.body;
        for item in suggested["items"].as_array().expect("suggestions") {
            assert!(readable.has(item["text"].as_str().expect("a text")), "{context}: {suggested}");
        }

        // A word in an unreadable message must behave like one that was never sent.
        let words = (1..=self.sent_count).rev().map(word);
        for word in words.filter(|word| !readable.has(word)).take(WORDS_TRIED) {
            let found = self.scene.search(reader, &typed(&format!("\"{word}\""))).await.body;
            let nothing = (&json!([]), &json!(0), &json!([]));
            assert_eq!((&found["items"], &found["total"], &found["corrections"]), nothing, "{word}, {context}");
            let found = self.scene.search(reader, &typed(&word)).await.body;
            for instead in
                found["corrections"].as_array().into_iter().flatten().flat_map(|c| c["instead"].as_array())
            {
                let is_readable = |word: &Value| word.as_str().is_some_and(|word| readable.has(word));
                assert!(instead.iter().all(is_readable), "{word}, {context}: {found}");
            }
        }
    }
}

#[tokio::test]
async fn s10_search_returns_only_readable_messages() {
    for seed in 0..3 {
        let mut town = Town::new(seed).await;
        for _ in 0..ROUNDS {
            for _ in 0..CHANGES {
                town.change().await;
            }
            for reader in &town.people {
                town.look(reader, seed).await;
            }
        }
    }
}
