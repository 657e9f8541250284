//! Shorthands for the tests of roles and moderation. In a path, `~` stands for the community.

use hubbub_api::testing::TestResponse;
use hubbub_protocol::permissions::Permissions;
use serde_json::{Value, json};

use super::rooms::{Lab, id_of};

impl Lab {
    /// Sends a request such as `PUT ~/bans/ID`; a null body is left out.
    pub(super) async fn send_request(&self, by: &Value, request: &str, body: Value) -> TestResponse {
        let (method, path) = request.split_once(' ').expect("a method and a path");
        let request = self.world.request(method, &path.replace('~', &self.path(""))).by(by);
        if body.is_null() { request.send().await } else { request.json(&body).await }
    }

    /// The same for a request that must succeed.
    pub(super) async fn done(&self, by: &Value, request: &str, body: Value) -> Value {
        let answer = self.send_request(by, request, body).await;
        assert!(answer.status.is_success(), "{request}: {:?}", answer.body);
        answer.body
    }

    /// The error code of a request; empty if it succeeds.
    pub(super) async fn code(&self, by: &Value, request: &str, body: Value) -> String {
        self.send_request(by, request, body).await.code().to_owned()
    }

    /// The items of a list, as the owner sees it.
    pub(super) async fn items(&self, path: &str) -> Vec<Value> {
        self.done(&self.ada, &format!("GET {path}"), Value::Null).await["items"].as_array().expect("a list").clone()
    }

    pub(super) async fn member(&self, name: &str) -> Value {
        let signed_in = self.world.register(name).await;
        self.done(&signed_in, "PUT ~/members/@me", Value::Null).await;
        signed_in
    }

    /// Creates a role, gives it to `holders`, and returns its id.
    pub(super) async fn role(
        &self,
        name: &str,
        permissions: Permissions,
        position: u32,
        holders: &[&Value],
    ) -> String {
        let body = json!({"name": name, "permissions": permissions, "position": position});
        let role = id(&self.done(&self.ada, "POST ~/roles", body).await);
        for holder in holders {
            self.done(&self.ada, &format!("PUT ~/members/{}/roles/{role}", id_of(holder)), Value::Null).await;
        }
        role
    }

    pub(super) async fn say_in(&self, by: &Value, room: &str, text: &str) -> TestResponse {
        self.send_request(by, &format!("POST /v1/rooms/{room}/messages"), json!({"text": text})).await
    }

    pub(super) async fn room_names(&self, by: &Value) -> Vec<String> {
        let page = self.done(by, "GET ~/rooms", Value::Null).await;
        page["items"]
            .as_array()
            .expect("a list")
            .iter()
            .map(|room| room["name"].as_str().expect("a name").to_owned())
            .collect()
    }

    /// The items of a list, as `by` sees it once all notifications are decided.
    pub(super) async fn list(&self, by: &Value, path: &str) -> Vec<Value> {
        self.world.app.notifications.catch_up().await.expect("the store answers");
        let page = self.done(by, &format!("GET {path}"), Value::Null).await;
        page.get("items").unwrap_or(&page["messages"]).as_array().expect("a list").clone()
    }

    /// The items of a list, which must be the same when it is read in pages of one.
    pub(super) async fn one_by_one(&self, by: &Value, path: &str) -> Vec<Value> {
        let (mut items, mut cursor) = (Vec::new(), String::new());
        let separator = if path.contains('?') { '&' } else { '?' };
        loop {
            let page = self.done(by, &format!("GET {path}{separator}limit=1{cursor}"), Value::Null).await;
            items.extend(page["items"].as_array().expect("a page").clone());
            let Some(next) = page["next"].as_str() else { break };
            cursor = format!("&cursor={next}");
        }
        assert_eq!(items, self.list(by, path).await);
        items
    }

    /// One field of each of those items, named by a JSON pointer.
    pub(super) async fn column(&self, by: &Value, path: &str, field: &str) -> Value {
        self.list(by, path).await.iter().map(|item| item.pointer(field).cloned().unwrap_or_default()).collect()
    }

    /// Sends a message a millisecond after the one before, and returns its path.
    pub(super) async fn message(&self, by: &Value, room: &str, body: Value) -> String {
        self.world.clock.advance(std::time::Duration::from_millis(1));
        let body = if body.is_string() { json!({"text": body}) } else { body };
        format!(
            "/v1/rooms/{room}/messages/{}",
            self.done(by, &format!("POST /v1/rooms/{room}/messages"), body).await["seq"]
        )
    }

    /// Starts a thread from a new message in `general`.
    pub(super) async fn thread(&self, by: &Value, title: &str) -> String {
        let first = self.message(by, &self.general, json!(title)).await;
        self.done(by, &format!("POST {first}/thread"), Value::Null).await["room"]
            .as_str()
            .expect("a room")
            .to_owned()
    }

    /// The time this many seconds from now.
    pub(super) fn in_seconds(&self, seconds: i64) -> Value {
        json!(self.world.app.now().plus_ms(seconds * 1_000))
    }

    /// Reads a room to its end, and stores the marker as a node soon does.
    pub(super) async fn read(&self, by: &Value, room: &str) {
        let (user, room) = (id_of(by).parse().expect("an id"), room.parse().expect("an id"));
        let seq = self.world.app.hub.rooms().head(room).await.expect("a head");
        self.world
            .app
            .store()
            .apply(&[hubbub_storage::Effect::PutMarker { user, room, seq }])
            .await
            .expect("a write");
    }
}

pub(super) fn id(of: &Value) -> String {
    of["id"].as_str().expect("an id").to_owned()
}
