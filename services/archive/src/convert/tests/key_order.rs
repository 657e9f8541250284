//! Exports whose fields were sorted by another tool.

use serde_json::json;

use super::convert;

#[test]
fn discord_channel_field_may_follow_messages() {
    let file = r#"{"guild": {}, "messages": [{"id": 1, "timestamp": "2024-01-01T00:00:00Z", "author": {"id": 1, "name": "a"},
        "content": "hi"}], "channel": {"id": 2, "name": "late"}}"#;
    assert_eq!(
        convert(vec![("a.json", file.as_bytes().to_vec())]).columns(&["text", "room"]),
        json!([["hi", "late"]])
    );
}
