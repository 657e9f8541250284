//! Pagination stays consistent while entries are added and removed: one property, tested on every list.

mod moderation;
mod personal;

use std::collections::BTreeSet;

use hubbub_api::testing::World;
use hubbub_base::config::values::Registration;
use hubbub_identity::auth::sessions::Device;
use hubbub_protocol::{ids::UserId, rest};
use hubbub_storage::{AccountStore as _, SessionStore as _, metadata::User};
use rand::{RngExt, SeedableRng, rngs::StdRng};
use serde_json::{Value, json};

use super::rooms::id_of;

/// The most entries at a time, and the number of users who create them.
const ENTRIES: usize = 9;

/// A paginated list, and the key that identifies its entries.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum PagedList {
    Communities,
    Rooms,
    Members,
    RoomMembers,
    Invites,
    Conversations,
    Accounts,
    Edits,
    Pins,
    Reactions,
    Sessions,
    Tokens,
    AllTokens,
    AllCommunities,
    Directory,
    NotificationLevels,
    /// A list that entries are posted to, with their key in the response.
    Posted(&'static str),
    /// A list of users, who are put into it.
    Users,
    Reports,
    AuditLog,
    /// A list of threads or messages, or one that a user keeps: see `personal`.
    Personal,
}

const ALL: [(PagedList, &str, &str); 34] = [
    (PagedList::Communities, "/v1/communities", "id"),
    (PagedList::Rooms, "/v1/communities/{c}/rooms", "id"),
    (PagedList::Members, "/v1/communities/{c}/members", "user.id"),
    (PagedList::RoomMembers, "/v1/rooms/{r}/members", "user.id"),
    (PagedList::Invites, "/v1/communities/{c}/invites", "code"),
    (PagedList::Conversations, "/v1/dms", "id"),
    (PagedList::Accounts, "/v1/admin/users", "id"),
    (PagedList::Edits, "/v1/rooms/{r}/messages/{seq}/edits", "seq"),
    (PagedList::Pins, "/v1/rooms/{r}/pins", "seq"),
    (PagedList::Reactions, "/v1/rooms/{r}/messages/{seq}/reactions/{emoji}", "id"),
    (PagedList::Sessions, "/v1/auth/sessions", "id"),
    (PagedList::Tokens, "/v1/auth/tokens", "id"),
    (PagedList::AllTokens, "/v1/admin/tokens", "id"),
    (PagedList::AllCommunities, "/v1/admin/communities", "id"),
    (PagedList::Directory, "/v1/directory", "id"),
    (PagedList::NotificationLevels, "/v1/users/@me/notification-levels", "room"),
    (PagedList::Posted("id"), "/v1/communities/{c}/roles", "id"),
    (PagedList::Posted("id"), "/v1/communities/{c}/automod", "id"),
    (PagedList::Posted("name"), "/v1/communities/{c}/categories", "name"),
    (PagedList::Users, "/v1/rooms/{r}/overwrites", "id"),
    (PagedList::Users, "/v1/communities/{c}/bans", "user.id"),
    (PagedList::Users, "/v1/communities/{c}/timeouts", "user.id"),
    (PagedList::Users, "/v1/users/@me/blocks", "id"),
    (PagedList::Reports, "/v1/communities/{c}/reports", "id"),
    (PagedList::AuditLog, "/v1/communities/{c}/audit-log", "id"),
    (PagedList::Posted("name"), "/v1/communities/{c}/emoji", "name"),
    (PagedList::Personal, "/v1/rooms/{r}/threads", "room.id"),
    (PagedList::Personal, "/v1/users/@me/threads", "room.id"),
    (PagedList::Personal, "/v1/users/@me/room-preferences", "room"),
    (PagedList::Personal, "/v1/users/@me/saved", "message.key"),
    (PagedList::Personal, "/v1/users/@me/scheduled", "key"),
    (PagedList::Personal, "/v1/users/@me/mentions", "message.key"),
    (PagedList::Personal, "/v1/users/@me/files", "id"),
    (PagedList::Personal, "/v1/admin/files", "id"),
];

/// Lists whose entries are never added or removed while a node runs.
const STATIC_LISTS: [&str; 1] = ["/v1/admin/shards"];
/// Lists whose entries need an import, a bot, a receiver or a sign-in. Their own tests read them with `Lab::one_by_one`.
const TESTED_ELSEWHERE: [&str; 14] = [
    "/v1/users/@me/warnings",
    "/v1/communities/{c}/members/{user}/history",
    "/v1/communities/{c}/role-counts",
    "/v1/users/@me/drafts",
    "/v1/rooms/{r}/messages/{seq}/votes/{answer}",
    "/v1/admin/jobs",
    "/v1/admin/security-log",
    "/v1/admin/communities/{c}/people",
    "/v1/communities/{c}/people",
    "/v1/communities/{c}/claim-requests",
    "/v1/communities/{c}/webhooks",
    "/v1/communities/{c}/webhooks/{id}/deliveries",
    "/v1/communities/{c}/bots",
    "/v1/communities/{c}/commands",
];
/// Search is covered by the tests of `hubbub-search`, which read its pages while messages are added and removed.
const SEARCH: &str = "/v1/search";

/// All users of the test, in one world.
struct People {
    world: World,
    /// Owns the communities and creates whatever needs a creator.
    ada: Value,
    /// Owns the installation.
    owner: Value,
    people: Vec<Value>,
}

/// A list and the community it belongs to.
struct ListUnderTest<'a> {
    cast: &'a People,
    listed: PagedList,
    /// The paths of the list and of the community.
    path: String,
    community: String,
    /// Messages to pin, to edit and to react to.
    messages: Vec<Value>,
    /// The path that deletes each entry of a personal list.
    removals: parking_lot::Mutex<std::collections::BTreeMap<String, String>>,
}

/// A signed-in user without a password: hashing one takes longer than the rest of the test.
async fn person(world: &World, name: &str, owner: bool) -> Value {
    let app = &world.app;
    let user = User { owner, ..User::new(UserId::from_raw(app.hub.next_id()), name, app.hub.now()) };
    world.store.create_user(&user, None).await.expect("a free name");
    let signed: rest::SignedIn = app.auth.begin(&user, Device::default()).await.expect("a session");
    serde_json::to_value(signed).expect("plain data")
}

impl People {
    async fn new() -> Self {
        let world = World::with(Registration::Open, false).await;
        let (ada, owner) = (person(&world, "ada", false).await, person(&world, "owner", true).await);
        let mut people = Vec::new();
        for at in 0..ENTRIES {
            people.push(person(&world, &format!("person{at}"), false).await);
        }
        Self { world, ada, owner, people }
    }
}

impl<'a> ListUnderTest<'a> {
    async fn new(cast: &'a People, listed: PagedList, path: &str) -> Self {
        let mut stage = Self {
            cast,
            listed,
            path: String::new(),
            community: String::new(),
            messages: Vec::new(),
            removals: Default::default(),
        };
        let made = stage
            .send_request("POST", "/v1/communities", &cast.ada, Some(json!({"name": "Lab", "public": true})))
            .await;
        stage.community = format!("/v1/communities/{}", made["id"].as_str().expect("an id"));
        let rooms = format!("{}/rooms", stage.community);
        let mut room = stage.send_request("GET", &rooms, &cast.ada, None).await["items"][0]["id"].clone();
        if listed != PagedList::Members {
            for person in &cast.people {
                stage.send_request("PUT", &format!("{}/members/@me", stage.community), person, None).await;
            }
        }
        if listed == PagedList::RoomMembers {
            let cellar = json!({"name": "cellar", "private": true});
            room = stage.send_request("POST", &rooms, &cast.ada, Some(cellar)).await["id"].clone();
        }
        let room = room.as_str().expect("an id").to_owned();
        for at in 0..ENTRIES {
            let text = json!({"text": at.to_string()});
            let message =
                stage.send_request("POST", &format!("/v1/rooms/{room}/messages"), &cast.ada, Some(text)).await;
            stage.messages.push(message["seq"].clone());
        }
        let seq = stage.messages[0].to_string();
        stage.path = path.replace("/v1/communities/{c}", &stage.community).replace("{r}", &room);
        stage.path = stage.path.replace("{seq}", &seq).replace("{emoji}", "%F0%9F%91%8D");
        stage
    }

    async fn send_request(&self, method: &str, path: &str, by: &Value, body: Option<Value>) -> Value {
        let request = self.cast.world.request(method, path).by(by);
        let answer = match body {
            Some(body) => request.json(&body).await,
            None => request.send().await,
        };
        assert!(answer.status.is_success(), "{method} {path}: {:?}", answer.body);
        answer.body
    }

    /// Creates the entry with this number and returns its key.
    async fn add(&self, at: usize) -> Value {
        let (ada, person) = (&self.cast.ada, &self.cast.people[at]);
        let id = json!(id_of(person));
        match self.listed {
            PagedList::Communities => {
                self.send_request("POST", &self.path, ada, Some(json!({"name": "club"}))).await["id"].clone()
            }
            PagedList::Rooms => {
                self.send_request("POST", &self.path, ada, Some(json!({"name": format!("room {at}")}))).await["id"]
                    .clone()
            }
            PagedList::Members => {
                self.send_request("PUT", &format!("{}/@me", self.path), person, None).await;
                id
            }
            PagedList::RoomMembers => {
                self.send_request("PUT", &format!("{}/{}", self.path, id_of(person)), ada, None).await;
                id
            }
            PagedList::Invites => self.send_request("POST", &self.path, ada, None).await["code"].clone(),
            PagedList::Conversations => {
                let users = json!({"users": [id, id_of(&self.cast.people[(at + 1) % ENTRIES])]});
                self.send_request("POST", &self.path, ada, Some(users)).await["id"].clone()
            }
            PagedList::Accounts => {
                let name = format!("new{}", self.cast.world.app.hub.next_id() % 1_000_000_000_000);
                json!(id_of(&self::person(&self.cast.world, &name, false).await))
            }
            PagedList::Edits => {
                let message = self.path.trim_end_matches("/edits");
                self.send_request("PATCH", message, ada, Some(json!({"text": format!("edit {at}")}))).await;
                let edits = self.send_request("GET", &format!("{}?limit=100", self.path), ada, None).await;
                edits["items"].as_array().and_then(|edits| edits.last()).expect("an edit")["seq"].clone()
            }
            PagedList::Pins => {
                self.send_request("PUT", &format!("{}/{}", self.path, self.messages[at]), ada, None).await;
                self.messages[at].clone()
            }
            PagedList::Reactions => {
                self.send_request("PUT", &self.path, person, None).await;
                id
            }
            PagedList::Tokens | PagedList::AllTokens => {
                let by = if self.listed == PagedList::Tokens { ada } else { &self.cast.owner };
                self.send_request("POST", "/v1/auth/tokens", by, Some(json!({"name": "backup"}))).await["id"]
                    .clone()
            }
            PagedList::AllCommunities | PagedList::Directory => {
                let club = json!({"name": "club", "public": self.listed == PagedList::Directory});
                self.send_request("POST", "/v1/communities", ada, Some(club)).await["id"].clone()
            }
            PagedList::NotificationLevels => {
                let rooms = format!("{}/rooms", self.community);
                let room =
                    self.send_request("POST", &rooms, ada, Some(json!({"name": format!("room {at}")}))).await;
                let level = format!("/v1/rooms/{}/notification-level", room["id"].as_str().expect("an id"));
                self.send_request("PUT", &level, ada, Some(json!({"level": "all"}))).await;
                room["id"].clone()
            }
            PagedList::Posted(_) | PagedList::Users | PagedList::Reports | PagedList::AuditLog => {
                self.add_as_moderator(at).await
            }
            PagedList::Personal => self.add_personal(at).await,
            PagedList::Sessions => {
                let (app, store) = (&self.cast.world.app, &self.cast.world.store);
                let user = store.user_by_name("owner").await.expect("a read").expect("she is there");
                app.auth.begin(&user, Device::default()).await.expect("a session");
                let sessions = store.sessions_of(user.id, app.now()).await.expect("a read");
                json!(sessions.iter().map(|session| session.id).max().expect("it has begun"))
            }
        }
    }

    /// Removes an entry, if this list supports removal.
    async fn remove(&self, at: usize, key: &Value) -> bool {
        let (ada, key) = (&self.cast.ada, key.as_str().map_or_else(|| key.to_string(), str::to_owned));
        let (path, by) = match self.listed {
            PagedList::Accounts | PagedList::Edits | PagedList::AuditLog => return false,
            PagedList::Reports => {
                self.send_request(
                    "POST",
                    &format!("{}/{key}/resolve", self.path),
                    ada,
                    Some(json!({"outcome": "upheld"})),
                )
                .await;
                return true;
            }
            PagedList::Communities
            | PagedList::RoomMembers
            | PagedList::Invites
            | PagedList::Pins
            | PagedList::Posted(_)
            | PagedList::Users => (format!("{}/{key}", self.path), ada),
            PagedList::Personal => (self.removals.lock()[&key].clone(), ada),
            PagedList::Rooms => (format!("/v1/rooms/{key}"), ada),
            PagedList::NotificationLevels => (format!("/v1/rooms/{key}/notification-level"), ada),
            PagedList::Members => (format!("{}/@me", self.path), &self.cast.people[at]),
            PagedList::Conversations => (format!("/v1/rooms/{key}/members/@me"), ada),
            PagedList::Reactions => (self.path.clone(), &self.cast.people[at]),
            PagedList::Sessions => (format!("{}/{key}", self.path), &self.cast.owner),
            PagedList::Tokens => (format!("{}/{key}", self.path), ada),
            PagedList::AllTokens => (format!("/v1/auth/tokens/{key}"), &self.cast.owner),
            PagedList::AllCommunities | PagedList::Directory => (format!("/v1/communities/{key}"), ada),
        };
        self.send_request("DELETE", &path, by, None).await;
        true
    }

    fn reader(&self) -> &Value {
        match self.listed {
            PagedList::Accounts | PagedList::Sessions | PagedList::AllTokens | PagedList::AllCommunities => {
                &self.cast.owner
            }
            _ if self.path.starts_with("/v1/admin/") => &self.cast.owner,
            _ => &self.cast.ada,
        }
    }
}

/// Reads a list to its end, adding and removing entries between pages.
async fn read_while_it_changes(stage: &ListUnderTest<'_>, field: &str, dice: &mut StdRng) {
    // The current entry for each number, if any. A removed entry is never added again: in a list ordered by
    // creation time it would be a different entry.
    let mut there: Vec<Option<Value>> = vec![None; ENTRIES];
    let mut fresh = ENTRIES - 2;
    for (at, entry) in there.iter_mut().enumerate().take(fresh) {
        *entry = Some(stage.add(at).await);
    }
    let mut stayed: BTreeSet<String> = there.iter().flatten().map(Value::to_string).collect();
    let (limit, mut seen, mut cursor) = (dice.random_range(1..4), Vec::new(), String::new());
    loop {
        let page =
            stage.send_request("GET", &format!("{}?limit={limit}{cursor}", stage.path), stage.reader(), None).await;
        let items = page["items"].as_array().expect("a page").clone();
        assert!(items.len() <= limit, "{page}");
        let key = |item: &Value| field.split('.').fold(item, |item, part| &item[part]).to_string();
        seen.extend(items.iter().map(key));
        let Some(next) = page["next"].as_str() else { break };
        cursor = format!("&cursor={next}");
        for _ in 0..dice.random_range(0..3) {
            let at = dice.random_range(0..ENTRIES);
            match there[at].take() {
                Some(key) if stage.remove(at, &key).await => drop(stayed.remove(&key.to_string())),
                Some(key) => there[at] = Some(key),
                None if at == fresh => {
                    there[at] = Some(stage.add(at).await);
                    fresh += 1;
                }
                None => {}
            }
        }
    }
    for entry in &stayed {
        assert!(seen.contains(entry), "{} skips {entry}: {seen:?}", stage.path);
    }
    let once: BTreeSet<&String> = seen.iter().collect();
    assert_eq!(once.len(), seen.len(), "{} repeats an entry: {seen:?}", stage.path);
}

#[tokio::test]
async fn pagination_is_consistent_under_inserts_and_removals() {
    check_all_lists(&[0]).await;
}

#[tokio::test]
async fn heavy_pagination_is_consistent_for_more_seeds() {
    check_all_lists(&[1, 2, 3, 4, 5]).await;
}

/// Each seed gives different pages and different changes.
async fn check_all_lists(seeds: &[u64]) {
    let cast = People::new().await;
    for (listed, path, field) in ALL {
        for &seed in seeds {
            let stage = ListUnderTest::new(&cast, listed, path).await;
            read_while_it_changes(&stage, field, &mut StdRng::seed_from_u64(seed)).await;
        }
    }
}

/// Every new list must pass the same test.
#[test]
fn every_paged_list_is_covered() {
    let api = serde_json::to_value(super::openapi()).expect("plain data");
    let paths = api["paths"].as_object().expect("paths");
    let has_pages = |methods: &Value| {
        let query = methods["get"]["parameters"].as_array().into_iter().flatten();
        query.into_iter().any(|parameter| parameter["name"] == "cursor")
    };
    let paged: BTreeSet<&str> =
        paths.iter().filter(|(_, methods)| has_pages(methods)).map(|(path, _)| path.as_str()).collect();
    let tried: BTreeSet<&str> =
        ALL.iter().map(|(_, path, _)| *path).chain(STATIC_LISTS).chain(TESTED_ELSEWHERE).chain([SEARCH]).collect();
    assert_eq!(paged, tried);
}
