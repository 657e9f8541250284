//! WebM and MP4 are audio or video by their tracks. All of them used to count as video.

use serde_json::{Value, json};

use crate::rooms::Lab;

/// As a recorder writes it, with a segment of open size.
fn webm(kinds: &[u8]) -> Vec<u8> {
    let tracks: Vec<u8> =
        kinds.iter().flat_map(|kind| [0xae, 0x86, 0xd7, 0x81, *kind, 0x83, 0x81, *kind]).collect();
    let start = b"\x1a\x45\xdf\xa3\x87\x42\x82\x84webm\x18\x53\x80\x67\xff\x16\x54\xae\x6b";
    [&start[..], &[0x80 + tracks.len() as u8], &tracks, &[0; 300]].concat()
}

/// With the tracks after the recording.
fn mp4(brand: &str, kinds: &[&str]) -> Vec<u8> {
    let boxed = |name: &str, content: &[u8]| {
        [&(content.len() as u32 + 8).to_be_bytes()[..], name.as_bytes(), content].concat()
    };
    let track =
        |kind: &&str| boxed("trak", &boxed("mdia", &boxed("hdlr", &[&[0; 8][..], kind.as_bytes()].concat())));
    let tracks: Vec<u8> = kinds.iter().flat_map(track).collect();
    [boxed("ftyp", brand.repeat(3).as_bytes()), boxed("mdat", &[0; 9_000]), boxed("moov", &tracks)].concat()
}

impl Lab {
    /// Uploads a voice message of 65 seconds.
    pub(crate) async fn voice_message(&self, by: &Value) -> String {
        let bytes = webm(&[2]);
        let expected =
            json!({"name": "a", "type": "image/png", "size": bytes.len(), "voice": {"duration_ms": 65_000}});
        let slot = self.done(by, "POST /v1/files", expected).await;
        self.put(&slot, &bytes).await;
        self.complete(by, &slot).await.text("id").to_owned()
    }
}

#[tokio::test]
async fn recording_without_picture_is_audio() {
    let lab = Lab::new().await;
    for (bytes, own, other) in [
        (webm(&[2]), "audio/webm", "video/*"),
        (webm(&[2, 1]), "video/webm", "audio/*"),
        (mp4("isom", &["soun"]), "audio/mp4", "video/*"),
        (mp4("M4A ", &["soun", "vide"]), "video/mp4", "audio/*"),
    ] {
        let file = lab.upload(&lab.bob, "recording", &bytes).await;
        lab.done(&lab.ada, "PUT ~/file-rules", json!({"denied": [other]})).await;
        assert_eq!(lab.send_file(&lab.bob, &file).await.body["files"][0]["type"], own);
        lab.done(&lab.ada, "PUT ~/file-rules", json!({"denied": [own]})).await;
        assert_eq!(lab.send_file(&lab.bob, &file).await.code(), "file_rejected");
    }
}

#[tokio::test]
async fn voice_message_stays_allowed_under_its_earlier_type() {
    let lab = Lab::new().await;
    lab.done(&lab.ada, "PUT ~/file-rules", json!({"allowed": ["video/webm"]})).await;
    assert_eq!(lab.send_file(&lab.bob, &lab.voice_message(&lab.bob).await).await.status, 201);
}
