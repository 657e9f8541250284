//! An import through the browser: in pieces, with a preview, and again after a failure.

use std::time::Duration;

use serde_json::{Value, Value::Null, json};

use super::rooms::Lab;

const PATH: &str = "/v1/admin/import/upload";
const LOG: &[u8] = b"[10:00] <ana> Anchors aweigh\n[10:01] <bob> Aye\n";

async fn read(lab: &Lab, operator: &Value, request: Value) -> Value {
    lab.done(operator, &format!("POST {PATH}/read"), request).await;
    for _ in 0..3_000 {
        let state = lab.done(operator, &format!("GET {PATH}"), Null).await;
        if state["step"] != "reading" && state["step"] != "importing" {
            return state;
        }
        tokio::time::sleep(Duration::from_millis(10)).await;
    }
    panic!("the import does not end");
}

#[tokio::test]
async fn upload_resumes_and_preview_writes_nothing() {
    let lab = Lab::new().await;
    let (operator, file) = (lab.world.owner("operator").await, json!({"name": "deck.log", "size": LOG.len()}));
    for (query, status) in [("", 404), ("?optional=true", 204)] {
        assert_eq!(lab.send_request(&operator, &format!("GET {PATH}{query}"), Null).await.status, status);
    }
    let begin = format!("PUT {PATH}");
    assert_eq!(lab.code(&lab.ada, &begin, file.clone()).await, "forbidden");
    assert_eq!(lab.code(&operator, &begin, json!({"name": "huge.zip", "size": u64::MAX})).await, "too_large");
    let piece = async |offset: usize, bytes: &[u8]| {
        lab.world.request("PUT", &format!("{PATH}/content?offset={offset}")).by(&operator).bytes(bytes).await
    };
    lab.done(&operator, &begin, file.clone()).await;
    piece(0, &LOG[..10]).await;
    assert_eq!(lab.code(&operator, &format!("POST {PATH}/read"), json!({})).await, "conflict");
    assert_eq!(lab.done(&operator, &begin, file).await["received"], 10);
    assert_eq!((piece(0, LOG).await.code(), piece(10, LOG).await.code()), ("conflict", "bad_request"));
    piece(10, &LOG[10..]).await;

    let failed = read(&lab, &operator, json!({})).await;
    assert!(failed["step"] == "failed" && failed["error"].to_string().contains("which day"), "{failed}");
    let previewed = read(&lab, &operator, json!({"date": "2024-03-30"})).await;
    assert_eq!((&previewed["preview"]["messages"], lab.room_names(&lab.ada).await.len()), (&json!(2), 1));
    let done = read(&lab, &operator, json!({"date": "2024-03-30", "community": "Lab", "private": ["deck"]})).await;
    assert_eq!(
        (&done["step"], &done["progress"]["messages"], &done["community"]),
        (&json!("done"), &json!(2), &json!(lab.community))
    );
    assert_eq!((lab.room_names(&lab.ada).await.len(), lab.room_names(&lab.bob).await.len()), (2, 1));
}
