//! Words that were edited out, deleted or covered appear on no page, and in no title, address or feed.

use hubbub_protocol::ids::RoomId;
use hubbub_storage::Effect;

use super::*;

impl Sea {
    /// Every page that names a thread, with the thread's address.
    async fn everywhere(&self, seq: u64, thread: &str) -> String {
        let mut all = self.get(&format!("{}/{thread}", self.path())).await.header("location").to_owned();
        let reply = format!("{thread}/1");
        for part in ["", "2027-01-15", &seq.to_string(), thread, &reply, "feed.xml", "sitemap.xml"] {
            all.push_str(&self.below(part).await);
        }
        all
    }

    /// Gives a thread the stored name that an earlier release left.
    async fn store_name(&self, thread: &str, name: &str) {
        let id: RoomId = thread.parse().expect("an id");
        let mut room = self.world.app.store().room(id).await.expect("a store").expect("the thread");
        name.clone_into(&mut room.name);
        self.world.app.store().apply(&[Effect::PutRoom(Box::new(room))]).await.expect("a store");
        self.world.app.hub.metadata_cache().forget_room(id, None);
    }
}

#[tokio::test]
async fn edited_out_words_leave_titles_addresses_and_sitemaps_at_once() {
    let sea = Sea::new().await;
    let seq = sea.say(&sea.ada, &sea.room, "my password is hunter2").await;
    let thread = sea.thread(seq, &json!({})).await;
    // The message is no longer among the newest, but its thread is.
    for _ in 0..45 {
        sea.world.clock.advance(Duration::from_secs(1));
        sea.say(&sea.ada, &sea.room, "later").await;
    }
    assert!(sea.everywhere(seq, &thread).await.contains("my-password-is-hunter2-"));
    let old = sea.get(&format!("{}/{thread}", sea.path())).await.header("location").to_owned();

    let path = format!("/v1/rooms/{}/messages/{seq}", sea.room);
    sea.world.request("PATCH", &path).by(&sea.ada).json(&json!({"text": "my password is gone"})).await;
    let all = sea.everywhere(seq, &thread).await;
    assert!(!all.contains("hunter2") && all.contains("my-password-is-gone-"), "{all}");
    assert!(sea.page(&old).await.text.contains("a reply"), "the old address leads to the thread");

    sea.delete(&sea.room, seq).await;
    for part in ["", &thread, "sitemap.xml"] {
        assert!(!sea.below(part).await.contains("password"), "{part}");
    }
}

#[tokio::test]
async fn derived_title_uses_public_form_of_message() {
    let sea = Sea::new().await;
    let bob = sea.member("bob").await;
    let text = format!("<@{}> is **high** tide ||butler||", bob["user"]["id"].as_str().expect("an id"));
    let seq = sea.say(&sea.ada, &sea.room, &text).await;
    let thread = sea.thread(seq, &json!({})).await;
    let title = "<h1 dir='auto'>@bob is high tide (spoiler)</h1>";
    assert!(sea.below(&thread).await.contains(title));
    assert!(!sea.everywhere(seq, &thread).await.replace("data-nosnippet>butler</span>", "").contains("butler"));

    sea.world.request("PATCH", "/v1/users/@me").by(&bob).json(&json!({"unnamed_on_web": true})).await;
    let all = sea.everywhere(seq, &thread).await;
    assert!(!all.contains("bob") && all.contains("@a member is high tide"), "{all}");
}

#[tokio::test]
async fn legacy_title_hides_spoilers_and_custom_title_stays() {
    let sea = Sea::new().await;
    for (text, edited, title) in [
        ("it was ||the butler||", None, "it was (spoiler)"),
        ("butler", Some("nobody"), "nobody"),
        ("ask the **butler** now", Some("ask nobody"), "ask nobody"),
    ] {
        let seq = sea.say(&sea.ada, &sea.room, text).await;
        let thread = sea.thread(seq, &json!({"title": text})).await;
        if let Some(text) = edited {
            let path = format!("/v1/rooms/{}/messages/{seq}", sea.room);
            sea.world.request("PATCH", &path).by(&sea.ada).json(&json!({"text": text})).await;
        }
        sea.store_name(&thread, text).await;
        assert!(sea.below(&thread).await.contains(&format!("<h1 dir='auto'>{title}</h1>")), "{text}");
    }
    assert!(!sea.below("sitemap.xml").await.contains("butler"));

    let seq = sea.say(&sea.ada, &sea.room, "Bring your **boots** along").await;
    let thread = sea.thread(seq, &json!({"title": "Boots?"})).await;
    assert!(sea.below(&thread).await.contains("<h1 dir='auto'>Boots?</h1>"));
}

#[tokio::test]
async fn spoilers_are_omitted_from_truncated_messages_and_feeds() {
    let sea = Sea::new().await;
    let long = sea.say(&sea.ada, &sea.room, &format!("So: ||{}end||", "butler ".repeat(600))).await;
    for part in ["", "2027-01-15", "feed.xml"] {
        let shown = sea.below(part).await;
        assert!(shown.contains("So:") && !shown.contains("butler"), "{part}: {shown}");
    }
    assert!(sea.below(&long.to_string()).await.contains("butler end</span>"));
    sea.say(&sea.ada, &sea.room, "and ||the gardener||").await;
    sea.front().await;
    let feed = sea.below("feed.xml").await;
    assert!(feed.contains("and (spoiler)") && !feed.contains("gardener"), "{feed}");
}

#[tokio::test]
async fn pages_fill_past_deleted_messages() {
    let sea = Sea::new().await;
    let first = sea.say(&sea.ada, &sea.room, "before the spam").await;
    let thread = sea.thread(first, &json!({"title": "Tides"})).await;
    sea.delete(&thread, 1).await;
    for room in [&sea.room, &thread] {
        for _ in 0..50 {
            sea.world.clock.advance(Duration::from_secs(1));
            let seq = sea.say(&sea.ada, room, "spam").await;
            sea.delete(room, seq).await;
        }
    }
    sea.say(&sea.ada, &thread, "after the spam").await;
    for part in ["", "feed.xml", "2027-01-15"] {
        let shown = sea.below(part).await;
        assert!(shown.contains("before the spam") && !shown.contains("Read on"), "{part}: {shown}");
    }
    assert!(sea.below(&thread).await.contains("after the spam"));
}

#[tokio::test]
async fn reply_to_a_deleted_message_has_no_link() {
    let sea = Sea::new().await;
    let first = sea.say(&sea.ada, &sea.room, "Who has a rope?").await;
    let path = format!("/v1/rooms/{}/messages", sea.room);
    let reply = sea.world.request("POST", &path).by(&sea.ada).json(&json!({"text": "Me", "reply_to": first})).await;
    let (reply, link) = (reply.body["seq"].to_string(), format!("/{first}'>in reply"));
    for part in ["", &reply] {
        assert!(sea.below(part).await.contains(&link), "{part}");
    }
    sea.delete(&sea.room, first).await;
    for part in ["", &reply] {
        let shown = sea.below(part).await;
        assert!(!shown.contains(&link) && shown.contains("in reply to a deleted message"), "{part}: {shown}");
    }
}
