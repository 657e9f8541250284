//! What readers, feed readers and search engines rely on: names, dates, ids, headings and sitemaps.

use bytes::Bytes;
use hubbub_archive::{
    import::importer::Importer,
    source::{Chunks, batches},
};

use super::*;

/// The parts of `text` between each `begin` and the next `end`.
pub(super) fn between<'a>(text: &'a str, begin: &str, end: &str) -> Vec<&'a str> {
    text.split(begin).skip(1).filter_map(|rest| Some(rest.split_once(end)?.0)).collect()
}

impl Sea {
    /// Imports messages, each a time and a text, into the room.
    async fn import(&self, messages: &[(&str, &str)]) {
        let line = |(ts, text): &(&str, &str)| {
            format!("{}\n", json!({"id": text, "room": "general", "user": "old", "ts": ts, "text": text}))
        };
        let (sender, chunks) = Chunks::channel();
        sender.send(Ok(Bytes::from(messages.iter().map(line).collect::<String>()))).await.expect("a reader");
        drop(sender);
        Importer::import(
            self.world.app.hub.clone(),
            self.world.app.communities.clone(),
            "Sea & Sky",
            batches(chunks, 100),
            |_| (),
        )
        .await
        .expect("an import");
    }
}

#[tokio::test]
async fn imported_messages_are_listed_under_original_dates() {
    let sea = Sea::new().await;
    sea.say(&sea.ada, &sea.room, "live one").await;
    assert!(!sea.below("sitemap.xml").await.contains("2020"));
    sea.import(&[("2020-04-20T10:15:00Z", "april one"), ("2020-05-01T09:00:00Z", "may one")]).await;
    sea.say(&sea.ada, &sea.room, "live two").await;
    sea.import(&[("2020-04-20T08:00:00Z", "april two")]).await;

    let texts = |page: &str| between(page, "<div class='text'><p>", "</p>").join(", ");
    let front = sea.front().await.text;
    assert_eq!(texts(&front), "live one, april one, may one, live two, april two", "the order of the log");
    assert!(front.contains("<time datetime='2020-04-20T10:15:00.000Z'>10:15</time>"), "{front}");
    for (day, expected, step) in [
        ("2020-04-20", "april one, april two", "Next: 1 May 2020"),
        ("2020-05-01", "may one", "Next: 15 January 2027"),
        ("2027-01-15", "live one, live two", "Before: 1 May 2020"),
    ] {
        let page = sea.below(day).await;
        assert_eq!(texts(&page), expected);
        assert!(page.contains(step), "{day}: {page}");
        assert!(sea.below("sitemap.xml").await.contains(&format!("/{day}</loc>")), "{day}");
    }
    assert_eq!(sea.page(&format!("{}/2020-04-21", sea.path())).await.status, 404);
    let feed = sea.below("feed.xml").await;
    let dates = "<published>2020-05-01T09:00:00.000Z</published><updated>2020-05-01T09:00:00.000Z</updated>";
    assert!(feed.contains(dates), "{feed}");
}

#[tokio::test]
async fn duplicate_names_are_disambiguated() {
    let sea = Sea::new().await;
    let mut last = 0;
    for (name, display) in [("ana", "Ana"), ("ana2", "ana\u{200b}"), ("eve", "Ana (@ana)"), ("mal", "a member")] {
        let who = sea.member(name).await;
        sea.world.request("PATCH", "/v1/users/@me").by(&who).json(&json!({"display": display})).await;
        let seq = sea.say(&who, &sea.room, "hello").await;
        last = if name == "ana2" { seq } else { last };
    }
    sea.say(&sea.ada, &sea.room, "hello").await;
    let front = sea.front().await.text;
    let expected = ["Ana (@ana)", "ana\u{200b} (@ana2)", "Ana (@ana) (@eve)", "a member (@mal)", "ada"];
    assert_eq!(between(&front, "<b><bdi>", "</bdi>"), expected);
    assert!(sea.below("feed.xml").await.contains("<name>Ana (@ana)</name>"));
    let alone = sea.below(&last.to_string()).await;
    assert!(alone.contains("(@ana2)"), "also where the other one is not on the page: {alone}");
}

#[tokio::test]
async fn feed_ids_are_independent_of_origin() {
    let sea = Sea::new().await;
    sea.say(&sea.ada, &sea.room, "one").await;
    sea.say(&sea.ada, &sea.room, "two").await;
    let path = sea.get(&format!("{}/feed.xml", sea.path())).await.header("location").to_owned();
    let (plain, moved) =
        (sea.get(&path).await.text, sea.get(&format!("https://other.example:8443{path}")).await.text);
    assert!(moved.contains("other.example"), "{moved}");
    let ids = between(&plain, "<id>", "</id>");
    assert_eq!(ids, between(&moved, "<id>", "</id>"));
    assert_eq!(ids.iter().collect::<std::collections::HashSet<_>>().len(), 3);
}

#[tokio::test]
async fn each_page_is_within_scope_of_its_sitemap() {
    let sea = Sea::new().await;
    sea.say(&sea.ada, &sea.room, "one").await;
    let (index, robots) = (sea.get("/sitemap.xml").await.text, sea.get("/robots.txt").await.text);
    let mut named = Vec::new();
    for sitemap in between(&index, "<loc>http://chat.example", "</loc>") {
        let folder = &sitemap[..=sitemap.rfind('/').expect("a path")];
        assert!(between(&robots, "Allow: ", "\n").iter().any(|allowed| sitemap.starts_with(allowed)), "{sitemap}");
        for path in between(&sea.get(sitemap).await.text, "<loc>http://chat.example", "</loc>") {
            assert!(path.starts_with(folder), "{sitemap} may not name {path}");
            assert_eq!(sea.get(path).await.status, 200, "{path}");
            named.push(path.to_owned());
        }
    }
    let room = sea.get(&sea.path()).await.header("location").to_owned();
    for path in ["/c", &room[..room.rfind('/').expect("a community")], &room] {
        assert!(named.iter().any(|known| known == path), "{path} is not in {named:?}");
    }
}

#[tokio::test]
async fn headings_of_messages_skip_no_level() {
    let sea = Sea::new().await;
    let seq = sea.say(&sea.ada, &sea.room, "### three\n###### six\n# one\n> #### four").await;
    for (part, expected) in [("", "123434"), ("2027-01-15", "12323"), (&seq.to_string(), "12323")] {
        let page = sea.below(part).await;
        let levels = page.split("<h").filter_map(|rest| rest.chars().next().filter(char::is_ascii_digit));
        assert_eq!(levels.collect::<String>(), expected, "{part}");
    }
}

#[tokio::test]
async fn nickname_is_shown_at_once_unless_its_member_is_unnamed() {
    let sea = Sea::new().await;
    let bob = sea.member("bob").await;
    sea.say(&bob, &sea.room, "hello").await;
    sea.say(&sea.ada, &sea.room, "hello").await;
    let names = async || between(&sea.below("").await, "<b><bdi>", "</bdi>").join(", ");
    assert_eq!(names().await, "bob, ada");
    for (nickname, expected) in [("Countess", "bob, Countess"), ("Bob", "bob (@bob), Bob (@ada)")] {
        sea.done("PATCH", &format!("/v1/communities/{}/members/@me", sea.community), json!({"nickname": nickname}))
            .await;
        assert_eq!(names().await, expected);
    }
    sea.done("PATCH", "/v1/users/@me", json!({"unnamed_on_web": true})).await;
    assert_eq!(names().await, "bob, a member");
}

#[tokio::test]
async fn display_name_never_replaces_a_nickname_that_has_ended() {
    let sea = Sea::new().await;
    let (bob, member) = (sea.member("bob").await, format!("/v1/communities/{}/members/@me", sea.community));
    sea.world.request("PATCH", &member).by(&bob).json(&json!({"nickname": "Kestrel"})).await;
    sea.say(&bob, &sea.room, "hello").await;
    let names = async || between(&sea.front().await.text, "<b><bdi>", "</bdi>").join(", ");
    assert_eq!(names().await, "Kestrel");
    for method in ["DELETE", "PUT"] {
        assert!(sea.world.request(method, &member).by(&bob).send().await.status.is_success());
        assert_eq!(names().await, "a member", "{method}");
    }
}

#[tokio::test]
async fn new_rule_and_new_namesake_change_a_name_at_once() {
    let sea = Sea::new().await;
    let bob = sea.member("bob").await;
    sea.world.request("PATCH", "/v1/users/@me").by(&bob).json(&json!({"display": "An idiot"})).await;
    sea.say(&bob, &sea.room, "hello").await;
    let names = async || between(&sea.front().await.text, "<b><bdi>", "</bdi>").join(", ");
    assert_eq!(names().await, "An idiot");
    let rule = json!({"name": "Rude", "words": ["idiot"], "enabled": true, "action": "block"});
    sea.done("POST", &format!("/v1/communities/{}/automod", sea.community), rule).await;
    assert_eq!(names().await, "bob");
    sea.done("PATCH", "/v1/users/@me", json!({"display": "Bob"})).await;
    assert_eq!(names().await, "bob (@bob)");
}
