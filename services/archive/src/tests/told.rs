//! What members receive during an import into their community: everything new, and nothing that was deleted.

use std::sync::Arc;

use hubbub_actors::Connection;
use hubbub_protocol::{
    error::CloseCode,
    frame::Frame,
    op::{Intents, Op, WatchTarget},
};
use parking_lot::Mutex;
use serde_json::{Value, json};

use super::*;

/// The connection of an open page, with the frames it received.
#[derive(Debug, Default)]
struct Page(Mutex<Vec<Value>>);

impl Page {
    fn take(&self, frame: &Frame) {
        self.0.lock().push(serde_json::from_slice(frame.payload()).expect("JSON"));
    }

    /// Waits for a frame.
    async fn told(&self, what: &str, is_it: impl Fn(&Value) -> bool) -> Value {
        let found = async {
            loop {
                if let Some(frame) = self.0.lock().iter().find(|frame| is_it(frame)) {
                    return frame.clone();
                }
                tokio::time::sleep(std::time::Duration::from_millis(2)).await;
            }
        };
        let found = tokio::time::timeout(std::time::Duration::from_secs(10), found).await;
        found.unwrap_or_else(|_| panic!("not told of {what}: {:#?}", self.0.lock()))
    }
}

impl Connection for Page {
    fn reply(&self, frame: Frame) {
        self.take(&frame);
    }
    fn control(&self, frame: Frame) {
        self.take(&frame);
    }
    fn event(&self, _: RoomId, _: Seq, frame: &Arc<Frame>) {
        self.take(frame);
    }
    fn ephemeral(&self, frame: &Arc<Frame>) {
        self.take(frame);
    }
    fn close(&self, _: CloseCode) {}
}

fn said(id: &str, room: &str, user: &str, more: &str) -> String {
    format!(r#"{{"id":"{id}","room":"{room}","user":"{user}","ts":"2015-06-06T10:0{id}:00Z",{more}}}"#) + "\n"
}

#[tokio::test]
async fn import_pushes_new_rooms_and_members_to_clients() {
    let world = World::new().await;
    let caller = world.owner("ada").await;
    import(&world, said("1", "first", "x", r#""text":"hi""#).as_bytes(), 10).await.expect("an import");
    let community = community::find(&*world.store, COMMUNITY).await.expect("a store").expect("imported").id;
    let page = Arc::new(Page::default());
    let sessions = world.hub.sessions();
    let session = sessions.identify(page.clone(), 1, caller, "page".into(), Intents::ALL).await.expect("a session");
    let rooms = async || world.store.rooms_of(community, false).await.expect("a store");
    let first = rooms().await.iter().find(|room| room.name == "first").expect("a room").id;
    session.request(2, Op::Watch(WatchTarget::Members { room: first, from: 0, to: 50 }));
    page.told("the members", |frame| frame["re"] == 2).await;

    import(&world, said("2", "second", "y", r#""text":"hi""#).as_bytes(), 10).await.expect("an import");
    let second = rooms().await.iter().find(|room| room.name == "second").expect("a room").id.to_string();
    page.told("the room", |frame| frame["ev"] == "community" && frame["rooms"] == json!([second])).await;
    let names = ["y".to_owned()];
    let came = world.store.imported(community, ImportKind::User, &names).await.expect("a store")["y"].0;
    let came = hubbub_protocol::ids::UserId::from_raw(came);
    page.told("who came", |frame| frame["ev"] == "members" && frame["joined"] == json!([came])).await;

    let staff = "{\"room\":\"staff\",\"private\":true,\"members\":[\"x\"]}\n".to_owned()
        + &said("3", "staff", "x", r#""text":"hi""#);
    import(&world, staff.as_bytes(), 10).await.expect("an import");
    let staff = rooms().await.iter().find(|room| room.name == "staff").expect("a room").id.to_string();
    page.told("the private room that she owns", |frame| frame["ev"] == "community" && frame["room"] == staff).await;
}

/// Some programs leave the text of a deleted message in their exports.
#[tokio::test]
async fn imported_deleted_message_has_no_text_or_reply_count() {
    let world = World::new().await;
    let deleted = |text: &str| format!(r#""text":"{text}","thread":"t","kind":"deleted""#);
    let archive = [
        said("1", "r", "ada", &deleted("SWORDFISH begins")),
        said("2", "r", "ada", r#""text":"one","thread":"t""#),
        said("3", "r", "bob", &deleted("SWORDFISH")),
        said(
            "4",
            "r",
            "bob",
            r#""text":" ","thread":"t","reactions":[{"emoji":"x","user":"ada"}],"kind":"deleted""#,
        ),
    ]
    .concat();
    import(&world, archive.as_bytes(), 10).await.expect("an import");
    let community = community::find(&*world.store, COMMUNITY).await.expect("a store").expect("imported").id;
    let rooms = world.store.rooms_of(community, true).await.expect("a store");
    for room in &rooms {
        let events = world.store.events(room.id, Seq(0), 100).await.expect("a store");
        let received = events.iter().map(|event| String::from_utf8_lossy(&event.push).into_owned());
        assert!(!received.chain([room.name.clone()]).any(|received| received.contains("SWORDFISH")), "{events:#?}");
    }
    let thread = rooms.iter().find(|room| room.parent.is_some()).expect("a thread").id;
    assert_eq!(world.store.counts(&[thread]).await.expect("a store")[0].0, 1);
    let expected = archive.replace("SWORDFISH begins", "").replace("SWORDFISH", "");
    assert_same(&export(&world).await, expected.as_bytes(), "all but what was deleted");
}
