//! Adds entries to the lists of threads, and to those that a user keeps.

use serde_json::{Value, json};

use super::ListUnderTest;
use crate::{moderated::id, rooms::id_of};

impl ListUnderTest<'_> {
    /// Creates the entry with this number, notes how to delete it, and returns its key.
    pub(super) async fn add_personal(&self, at: usize) -> Value {
        let (ada, app, rooms) = (&self.cast.ada, &self.cast.world.app, format!("{}/rooms", self.community));
        let general = id(&self.send_request("GET", &rooms, ada, None).await["items"][0]);
        let (list, messages) =
            (self.path.rsplit('/').next().unwrap_or_default(), format!("/v1/rooms/{general}/messages"));
        let text = if list == "mentions" { format!("<@{}>", id_of(ada)) } else { "hi".to_owned() };
        // The list of blocks may have left one.
        self.send_request("DELETE", &format!("/v1/users/@me/blocks/{}", id_of(&self.cast.people[at])), ada, None)
            .await;
        let message =
            self.send_request("POST", &messages, &self.cast.people[at], Some(json!({"text": text}))).await;
        let (key, removal) = match list {
            "threads" => {
                let thread = self
                    .send_request("POST", &format!("{messages}/{}/thread", message["seq"]), ada, None)
                    .await["room"]
                    .clone();
                (thread.clone(), format!("/v1/rooms/{}", thread.as_str().expect("an id")))
            }
            "room-preferences" => {
                let room =
                    id(&self.send_request("POST", &rooms, ada, Some(json!({"name": format!("room {at}")}))).await);
                self.send_request("PUT", &format!("/v1/rooms/{room}/favourite"), ada, None).await;
                (json!(room), format!("/v1/rooms/{room}/favourite"))
            }
            "files" => {
                let slot = self.send_request("POST", "/v1/files", ada, Some(json!({"name": "a", "size": 1}))).await;
                let (file, url) = (id(&slot), slot["upload"]["url"].as_str().expect("an address"));
                self.cast.world.request("PUT", url).bytes(b"a").await;
                self.send_request("POST", &format!("/v1/files/{file}/complete"), ada, None).await;
                (json!(file), format!("/v1/files/{file}"))
            }
            "saved" => {
                let path = format!("{}/{general}/{}", self.path, message["seq"]);
                self.send_request("PUT", &path, ada, None).await;
                (message["key"].clone(), path)
            }
            "scheduled" => {
                let path = format!("{}/{}", self.path, message["key"].as_str().expect("a key"));
                self.send_request(
                    "PUT",
                    &path,
                    ada,
                    Some(json!({"room": general, "text": "hi", "send_at": app.now().plus_ms(9_000)})),
                )
                .await;
                (message["key"].clone(), path)
            }
            _ => (message["key"].clone(), format!("{messages}/{}", message["seq"])),
        };
        app.notifications.catch_up().await.expect("the store answers");
        self.removals.lock().insert(key.as_str().expect("a key").to_owned(), removal);
        key
    }
}
