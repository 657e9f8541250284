//! Shorthands for the tests of roles and moderation. In a path, `~` stands for the community.

use hubbub_protocol::permissions::Permissions;
use serde_json::{Value, json};

use super::rooms::{Lab, id_of};
use crate::testing::Answer;

impl Lab {
    /// Sends a request such as `PUT ~/bans/ID`; a null body is left out.
    pub(super) async fn ask(&self, by: &Value, request: &str, body: Value) -> Answer {
        let (method, path) = request.split_once(' ').expect("a method and a path");
        let request = self.world.request(method, &path.replace('~', &self.path(""))).by(by);
        if body.is_null() { request.send().await } else { request.json(&body).await }
    }

    /// The same for a request that must succeed.
    pub(super) async fn done(&self, by: &Value, request: &str, body: Value) -> Value {
        let answer = self.ask(by, request, body).await;
        assert!(answer.status.is_success(), "{request}: {:?}", answer.body);
        answer.body
    }

    /// The error code of a request; empty if it succeeds.
    pub(super) async fn code(&self, by: &Value, request: &str, body: Value) -> String {
        self.ask(by, request, body).await.code().to_owned()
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

    pub(super) async fn say_in(&self, by: &Value, room: &str, text: &str) -> Answer {
        self.ask(by, &format!("POST /v1/rooms/{room}/messages"), json!({"text": text})).await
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
}

pub(super) fn id(of: &Value) -> String {
    of["id"].as_str().expect("an id").to_owned()
}
