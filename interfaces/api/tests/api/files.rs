//! Files in a node's own folder, with the shorthands that their tests share.

mod reading;
mod recordings;
mod uploading;
mod using;

use hubbub_api::testing::TestResponse;
use hubbub_tests::file_servers::until_files_below;
use serde_json::{Value, Value::Null, json};

use super::{moderated::id, rooms::Lab};

/// A GIF of one pixel.
const PICTURE: &[u8] = b"GIF89a\x01\0\x01\0\x80\0\0\xff\0\0\0\0\0,\0\0\0\0\x01\0\x01\0\0\x02\x02D\x01\0;";

impl Lab {
    async fn slot(&self, by: &Value, name: &str, size: usize) -> Value {
        self.done(by, "POST /v1/files", json!({"name": name, "type": "image/png", "size": size})).await
    }

    /// Sends the signed request of a slot or a part.
    async fn put(&self, signed: &Value, bytes: &[u8]) -> TestResponse {
        let url = signed["upload"]["url"].as_str().expect("an address");
        self.world.request("PUT", url).header("content-type", "image/png").bytes(bytes).await
    }

    async fn complete(&self, by: &Value, slot: &Value) -> TestResponse {
        self.send_request(by, &format!("POST /v1/files/{}/complete", id(slot)), Null).await
    }

    /// Uploads a file that becomes ready, and returns its id.
    pub(super) async fn upload(&self, by: &Value, name: &str, bytes: &[u8]) -> String {
        let slot = self.slot(by, name, bytes.len()).await;
        self.put(&slot, bytes).await;
        let done = self.complete(by, &slot).await;
        assert_eq!(done.body["state"], "ready", "{:?}", done.body);
        id(&slot)
    }

    async fn send_file(&self, by: &Value, file: &str) -> TestResponse {
        self.send_request(by, &format!("POST {}", self.room("/messages")), json!({"text": "", "files": [file]}))
            .await
    }

    /// Fetches an address below `/v1/files/`.
    async fn fetch(&self, by: &Value, rest: &str) -> TestResponse {
        self.send_request(by, &format!("GET /v1/files/{rest}"), Null).await
    }

    async fn has_objects(&self, count: usize) {
        until_files_below(&self.world.folder.path().join("files"), count).await;
    }
}
