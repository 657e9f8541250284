//! From a slot to a ready file.

use std::time::Duration;

use hubbub_api::testing::World;
use hubbub_base::config::{FileSettings, setting::Size};
use hubbub_protocol::attachment::FileState;
use hubbub_storage::files::FileStore;
use serde_json::{Value::Null, json};

use super::PICTURE;
use crate::{moderated::id, rooms::Lab};

const PART: usize = 8 << 20;

#[tokio::test]
async fn file_is_unusable_until_type_is_detected() {
    let lab = Lab::new().await;
    let slot = lab.slot(&lab.bob, "../../owl.png", PICTURE.len()).await;
    let file = id(&slot);
    assert_eq!(lab.complete(&lab.bob, &slot).await.code(), "conflict");
    assert!(lab.put(&slot, PICTURE).await.status.is_success());
    assert_eq!(lab.fetch(&lab.bob, &file).await.code(), "file_not_ready");
    assert_eq!(lab.send_file(&lab.bob, &file).await.code(), "file_not_ready");
    assert_eq!(lab.complete(&lab.ada, &slot).await.code(), "not_found");
    for _ in 0..2 {
        assert_eq!(lab.complete(&lab.bob, &slot).await.text("state"), "ready");
    }
    assert_eq!(lab.put(&slot, PICTURE).await.code(), "conflict");
    lab.done(&lab.bob, &format!("PATCH /v1/files/{file}"), json!({"description": "An owl"})).await;
    assert_eq!(lab.send_file(&lab.ada, &file).await.code(), "not_found");
    let mut sent = lab.send_file(&lab.bob, &file).await.body["files"][0].clone();
    assert!(sent.as_object_mut().expect("a file").remove("placeholder").is_some());
    let expected = json!({
        "id": file, "name": ".._.._owl.png", "type": "image/gif", "size": PICTURE.len(), "width": 1, "height": 1,
        "description": "An owl",
    });
    assert_eq!(sent, expected);
    assert_eq!(lab.fetch(&lab.ada, &file).await.bytes, PICTURE);
}

#[tokio::test]
async fn signed_upload_enforces_size_type_and_expiry() {
    let lab = Lab::new().await;
    let (slot, other) = (lab.slot(&lab.bob, "a", 4).await, lab.slot(&lab.bob, "b", 4).await);
    assert_eq!(lab.put(&slot, b"abcde").await.code(), "too_large");
    assert_eq!(lab.put(&slot, b"abc").await.code(), "bad_request");
    let url = slot["upload"]["url"].as_str().expect("an address");
    for (url, media_type) in [(url, "text/html"), (&url.replace(&id(&slot), &id(&other)), "image/png")] {
        let refused = lab.world.request("PUT", url).header("content-type", media_type).bytes(b"abcd").await;
        assert_eq!(refused.code(), "forbidden");
    }
    lab.world.clock.advance(Duration::from_secs(3_601));
    assert_eq!(lab.put(&slot, b"abcd").await.code(), "forbidden");
    lab.has_objects(0).await;
}

#[tokio::test]
async fn multipart_upload_resumes_with_missing_parts() {
    let lab = Lab::new().await;
    let bytes = [vec![1; PART], vec![2; 5]].concat();
    let slot = lab.slot(&lab.bob, "large", bytes.len()).await;
    lab.put(&slot["parts"][1], &bytes[PART..]).await;
    assert_eq!(lab.complete(&lab.bob, &slot).await.code(), "conflict");
    let missing = lab.fetch(&lab.bob, &format!("{}/upload", id(&slot))).await.body["parts"].clone();
    assert_eq!([&missing[0]["offset"], &missing[0]["size"], &missing[1]], [&json!(0), &json!(PART), &Null]);
    lab.put(&missing[0], &bytes[..PART]).await;
    assert_eq!(lab.complete(&lab.bob, &slot).await.text("state"), "ready");
    assert!(lab.fetch(&lab.bob, &id(&slot)).await.bytes == bytes);
}

#[tokio::test]
async fn interrupted_processing_resumes_after_lease_expires() {
    for state in [FileState::Checking, FileState::Scanning, FileState::Processing] {
        let mut lab = Lab::new().await;
        let slot = lab.slot(&lab.bob, "notes", 5).await;
        lab.put(&slot, b"hello").await;
        let mut file =
            lab.world.store.file(id(&slot).parse().expect("an id")).await.expect("a read").expect("a file");
        (file.attachment.state, file.attachment.media_type) = (state, "text/plain".to_owned());
        file.due_at = Some(lab.world.app.now().plus_ms(10_000));
        lab.world.store.advance_file(&file, FileState::Uploading).await.expect("a write");
        lab.world = lab.world.restarted().await;
        lab.world.clock.advance(Duration::from_secs(10));
        lab.world.app.files.continue_due().await.expect("a round");
        assert_eq!(lab.complete(&lab.bob, &slot).await.text("state"), "ready");
        assert_eq!(lab.fetch(&lab.bob, &id(&slot)).await.bytes, b"hello");
    }
}

#[tokio::test]
async fn s16_quotas_apply_before_upload_and_deletion_frees_space() {
    let limits = FileSettings {
        size_max: Size(10),
        user_quota: Size(16),
        community_quota: Size(12),
        ..FileSettings::default()
    };
    let lab = Lab::in_world(World::with_files(limits).await).await;
    let request = async |by, size: u64| lab.code(by, "POST /v1/files", json!({"name": "a", "size": size})).await;
    assert_eq!([request(&lab.bob, 0).await, request(&lab.bob, 11).await], ["bad_request", "too_large"]);
    let (first, second) =
        (lab.upload(&lab.bob, "a", b"12345678").await, lab.upload(&lab.bob, "b", b"abcdefgh").await);
    assert_eq!([request(&lab.bob, 1).await, request(&lab.ada, 1).await], ["quota_exceeded", ""]);
    let sent = lab.send_file(&lab.bob, &first).await.body;
    assert_eq!(lab.send_file(&lab.bob, &second).await.code(), "quota_exceeded");
    assert_eq!(lab.done(&lab.ada, "GET ~/file-usage", Null).await, json!({"used": 8, "quota": 12, "size_max": 10}));
    lab.done(&lab.bob, &format!("DELETE {}/{}", lab.room("/messages"), sent["seq"]), Null).await;
    assert_eq!(lab.send_file(&lab.bob, &second).await.code(), "");
    lab.done(&lab.bob, &format!("DELETE /v1/files/{first}"), Null).await;
    assert_eq!(request(&lab.bob, 8).await, "");
}
