//! Moved messages: their time, and their old links.

use hubbub_actors::Caller;
use hubbub_protocol::{ids::Seq, rest::MoveMessages};

use super::*;

impl Sea {
    async fn other_room(&self) -> String {
        let rooms = format!("/v1/communities/{}/rooms", self.community);
        self.done("POST", &rooms, json!({"name": "other"})).await.text("id").to_owned()
    }

    /// Returns the new seq. It needs no token, which expires when a test lets days pass.
    async fn move_message(&self, from: &str, seq: u64, to: &str) -> u64 {
        let ada =
            Caller::without_device(self.ada["user"]["id"].as_str().and_then(|id| id.parse().ok()).expect("an id"));
        let request = MoveMessages { seqs: vec![Seq(seq)], to: to.parse().expect("an id"), confirm: true };
        let moves =
            self.world.app.communities.moves().move_messages(ada, from.parse().expect("an id"), request).await;
        moves.expect("a move").moved[0].seq.0
    }
}

#[tokio::test]
async fn old_link_redirects_only_to_published_room() {
    let sea = Sea::new().await;
    let (other, seq) = (sea.other_room().await, sea.say(&sea.ada, &sea.room, "High water").await);
    let thread = sea.thread(sea.say(&sea.ada, &sea.room, "Tides").await, &json!({})).await;
    let old = sea.get(&format!("{}/{seq}", sea.path())).await.header("location").to_owned();
    let nothing = sea.get(&format!("{}/999", sea.path())).await;
    let reveals_nothing = async || {
        let shown = sea.get(&old).await;
        assert_eq!((shown.status, &shown.headers, &shown.text), (404, &nothing.headers, &nothing.text));
    };
    let seq = sea.move_message(&sea.room, seq, &other).await;
    reveals_nothing().await;
    sea.done("PATCH", &format!("/v1/rooms/{other}"), json!({"published": true})).await;
    assert!(sea.get(&old).await.header("location").ends_with(&format!("/other-{other}/{seq}")));
    sea.done("PATCH", &format!("/v1/rooms/{other}"), json!({"published": false})).await;
    reveals_nothing().await;

    let seq = sea.move_message(&other, seq, &thread).await;
    assert!(sea.get(&old).await.header("location").ends_with(&format!("/tides-{thread}/{seq}")));
    assert!(sea.page(&old).await.text.contains("High water"));
    sea.delete(&thread, seq).await;
    reveals_nothing().await;
}

#[tokio::test]
async fn moved_message_is_listed_under_original_day() {
    let sea = Sea::new().await;
    let other = sea.other_room().await;
    sea.say(&sea.ada, &sea.room, "Low water").await;
    let seq = sea.say(&sea.ada, &other, "High water").await;
    sea.world.clock.advance(Duration::from_hours(50));
    assert!(!sea.below("2027-01-15").await.contains("High water"));
    sea.move_message(&other, seq, &sea.room).await;
    let page = sea.below("2027-01-15").await;
    assert!(page.contains("High water") && !page.contains("2027-01-17") && !page.contains(&other), "{page}");
}

#[tokio::test]
async fn moved_thread_redirects_to_new_page() {
    let sea = Sea::new().await;
    let (other, seq) = (sea.other_room().await, sea.say(&sea.ada, &sea.room, "Tides").await);
    let thread = sea.thread(seq, &json!({})).await;
    sea.say(&sea.ada, &thread, "High water").await;
    let old = sea.get(&format!("{}/{thread}", sea.path())).await.header("location").to_owned();
    assert!(sea.page(&old).await.text.contains("High water"));
    sea.move_message(&sea.room, seq, &other).await;
    assert_eq!(sea.get(&old).await.status, 404);
    sea.done("PATCH", &format!("/v1/rooms/{other}"), json!({"published": true})).await;
    for link in [old.clone(), format!("{old}/1")] {
        assert!(sea.get(&link).await.header("location").contains(&format!("/other-{other}/tides-")));
        assert!(sea.page(&link).await.text.contains("High water"));
    }
}
