//! Drafts.

use std::time::Duration;

use hubbub_protocol::{ids::RoomId, limits::DRAFTS_MAX, rest::Draft};
use serde_json::{Value::Null, json};

use super::rooms::{Lab, id_of};

const DRAFTS: &str = "/v1/users/@me/drafts";

#[tokio::test]
async fn draft_is_kept_verbatim_while_room_is_visible() {
    let lab = Lab::new().await;
    let thread = lab.thread(&lab.ada, "tides").await;
    let save = async |room: &str, text: &str| {
        lab.code(&lab.bob, &format!("PUT {DRAFTS}/{room}"), json!({"text": text})).await
    };
    for (room, text, code) in [
        (&lab.general, "first", ""),
        (&lab.general, " <b>two\n", ""),
        (&thread, "a", ""),
        (&thread, &*"x".repeat(8_001), "too_long"),
        (&thread, "\0", "bad_request"),
    ] {
        assert_eq!(save(room, text).await, code);
    }
    let drafts = lab.one_by_one(&lab.bob, DRAFTS).await;
    assert_eq!(drafts.iter().map(|draft| &draft["text"]).collect::<Vec<_>>(), [" <b>two\n", "a"]);
    assert_eq!(lab.list(&lab.ada, DRAFTS).await.len(), 0);
    save(&thread, " ").await;
    assert_eq!(lab.column(&lab.bob, DRAFTS, "/room").await, json!([lab.general]));
    assert_eq!(
        lab.column(&lab.bob, &format!("{DRAFTS}?with_removed=true"), "/text").await,
        json!([" <b>two\n", ""])
    );
    lab.done(&lab.bob, "DELETE ~/members/@me", Null).await;
    assert_eq!(lab.list(&lab.bob, DRAFTS).await.len(), 0);
    lab.done(&lab.bob, &format!("DELETE {DRAFTS}/{}", lab.general), Null).await;
    lab.done(&lab.bob, "PUT ~/members/@me", Null).await;
    assert_eq!(lab.list(&lab.bob, DRAFTS).await.len(), 0);
}

#[tokio::test]
async fn unreachable_drafts_are_evicted_and_old_drafts_expire() {
    let lab = Lab::new().await;
    let (app, bob) = (&lab.world.app, id_of(&lab.bob).parse().expect("an id"));
    for room in (1..).map(RoomId::from_raw).take(DRAFTS_MAX) {
        let draft = Draft { room, text: "lost".into(), updated_at: app.now() };
        app.store().put_draft(bob, &draft, DRAFTS_MAX).await.expect("a write");
    }
    lab.done(&lab.bob, &format!("PUT {DRAFTS}/{}", lab.general), json!({"text": "new"})).await;
    let stored = async || {
        app.store().drafts(bob).await.expect("a read").iter().filter(|draft| !draft.text.is_empty()).count()
    };
    assert_eq!(stored().await, 1);
    lab.done(&lab.ada, "PATCH ~", json!({"retention_days": 1})).await;
    lab.world.clock.advance(Duration::from_hours(25));
    app.runner().run_due().await.expect("the store answers");
    assert_eq!(stored().await, 0);
}
