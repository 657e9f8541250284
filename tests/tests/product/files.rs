//! Files with a real bucket, a real scanner and real decoding processes, and the helpers that their tests share.

mod bucket;
mod cluster;
mod difficult;
mod keeping;
mod scanning;

use std::{fs, time::Duration};

use hubbub_client::upload::UploadError;
use hubbub_protocol::{ids::RoomId, rest::File};
use hubbub_tests::{Node, Person};
use serde_json::{Value, json};
use tempfile::TempDir;

/// A GIF of one pixel.
const PICTURE: &[u8] = b"GIF89a\x01\0\x01\0\x80\0\0\xff\0\0\0\0\0,\0\0\0\0\x01\0\x01\0\0\x02\x02D\x01\0;";

/// Ada, in the first room of her community.
struct Sender {
    person: Person,
    room: RoomId,
    url: String,
}

impl Sender {
    async fn at(node: &Node) -> Self {
        let person = node.person("ada").await;
        let community = person.rest.create_community("Lab", true).await.expect("a community");
        let room = person.rest.rooms(community.id).await.expect("its rooms")[0].id;
        Self { person, room, url: node.url() }
    }

    async fn upload(&self, name: &str, bytes: &[u8]) -> Result<File, UploadError> {
        let folder = TempDir::new().expect("a temporary folder");
        fs::write(folder.path().join(name), bytes).expect("a writable folder");
        self.person.rest.upload(&folder.path().join(name), None, Some("about it".to_owned()), |_, _| {}).await
    }

    /// Uploads a file and sends it; returns its id.
    async fn send(&self, name: &str, bytes: &[u8]) -> String {
        let id = self.upload(name, bytes).await.expect("an upload").id.to_string();
        let (path, body) = (format!("/v1/rooms/{}/messages", self.room), json!({"text": "look", "files": [id]}));
        self.person.rest.post::<Value>(&path, &body).await.expect("a message");
        id
    }

    /// Fetches an address below `/v1/files/`, and follows redirects.
    async fn fetch(&self, rest: &str) -> reqwest::Response {
        let request = reqwest::Client::new().get(format!("{}/v1/files/{rest}", self.url));
        request.bearer_auth(&self.person.signed.access_token).send().await.expect("an answer")
    }

    async fn bytes(&self, rest: &str) -> Vec<u8> {
        self.fetch(rest).await.error_for_status().expect("the file").bytes().await.expect("its bytes").to_vec()
    }

    /// Waits until the JSON at `path` is as wanted.
    async fn until(&self, path: &str, is_wanted: impl Fn(&Value) -> bool) -> Value {
        let mut seen = Value::Null;
        for _ in 0..600 {
            seen = self.person.rest.get(path).await.expect("an answer");
            if is_wanted(&seen) {
                return seen;
            }
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
        panic!("{path} stays {seen}")
    }
}
