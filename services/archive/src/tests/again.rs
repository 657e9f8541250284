//! Importing one archive after another: a later export of the same community, or one that reuses ids.

use hubbub_protocol::rest::{CreateCommunity, UpdateRoom};

use super::*;
use crate::left_out::LeftOut;

/// JSON lines, each with the common fields added.
fn archive(lines: &[&str]) -> Vec<u8> {
    let whole = |line: &&str| format!("{{{line}}}\n").into_bytes();
    lines.iter().flat_map(whole).collect()
}

fn message(id: &str, room: &str, user: &str, minute: u32, more: &str) -> String {
    format!(r#""id":"{id}","room":"{room}","user":"{user}","ts":"2015-06-06T10:{minute:02}:00Z","text":{more}"#)
}

async fn import_lines(world: &World, lines: &[String]) -> Progress {
    let lines: Vec<&str> = lines.iter().map(String::as_str).collect();
    import(world, &archive(&lines), 100).await.expect("an import")
}

async fn texts(world: &World) -> Vec<String> {
    let lines = export(world).await;
    let text = |line: &[u8]| match Entry::read(line).expect("a valid line") {
        Entry::Message(line) => Some(format!("{} {} {}", line.room, line.user, line.text)),
        _ => None,
    };
    lines.split(|byte| *byte == b'\n').filter(|line| !line.is_empty()).filter_map(text).collect()
}

fn reasons(left_out: &[LeftOut]) -> Vec<(&[u64], &str)> {
    left_out.iter().map(|reason| (&reason.lines[..], reason.why.as_str())).collect()
}

/// Regression: two messages with one id were merged, and the second was reported as already stored.
#[tokio::test]
async fn different_messages_under_one_id_are_all_kept() {
    let world = World::new().await;
    let lines = [
        message("1", "a", "ada", 0, r#""hi""#),
        message("1", "b", "ada", 0, r#""hi""#),
        message("1", "b", "bob", 1, r#""another","reply_to":"1""#),
        message("1", "b", "bob", 1, r#""in the same minute""#),
        message("2", "b", "ada", 2, r#""to b","reply_to":"1""#),
    ];
    for lines in [&lines[..], &lines[1..3]] {
        let world = World::new().await;
        let progress = import_lines(&world, lines).await;
        assert_eq!((progress.messages, progress.skipped), (lines.len() as u64, 0));
    }
    let progress = import_lines(&world, &lines).await;
    assert_eq!((progress.messages, progress.skipped), (5, 0));
    let archive = export(&world).await;
    let before = digests(&world).await;
    for lines in [&lines[..], &lines[2..]] {
        let again = import_lines(&world, lines).await;
        assert_eq!((again.messages, again.changed, again.skipped), (0, 0, lines.len() as u64));
        assert_eq!(digests(&world).await, before);
    }
    let elsewhere = World::new().await;
    import(&elsewhere, &archive, 2).await.expect("an import");
    assert_same(&export(&elsewhere).await, &archive, "the archive");
    assert_eq!(digests(&elsewhere).await, before, "line by line it is the same");
}

/// A community's messages reuse the ids of another community that was imported earlier.
#[tokio::test]
async fn archives_with_overlapping_ids_are_both_kept() {
    let world = World::new().await;
    let team = |user, offset: u32| {
        (1..=3)
            .map(|id| message(&id.to_string(), "general", user, id + offset, &format!("\"{user} {id}\"")))
            .collect()
    };
    let (first, second): (Vec<String>, Vec<String>) = (team("ada", 0), team("bob", 10));
    assert_eq!(import_lines(&world, &first).await.messages, 3);
    assert_eq!(import_lines(&world, &second).await.messages, 3);
    assert_eq!(texts(&world).await.len(), 6);
    for lines in [first, second] {
        let again = import_lines(&world, &lines).await;
        assert_eq!((again.messages, again.changed, again.skipped), (0, 0, 3));
    }
}

/// Regression: when a later archive ordered its rooms differently, a message was mistaken for one with the same id,
/// author and time in another room.
#[tokio::test]
async fn edits_apply_with_per_room_ids() {
    let world = World::new().await;
    let team = |rooms: [&str; 3], more: &str| -> Vec<String> {
        let of = |room: &str| {
            [1, 2].map(|id| message(&id.to_string(), room, "ada", id, &format!("\"{room} {id}{more}\"")))
        };
        rooms.into_iter().flat_map(of).collect()
    };
    assert_eq!(import_lines(&world, &team(["a", "b", "c"], "")).await.messages, 6);
    let later = import_lines(&world, &team(["c", "a", "b"], " now")).await;
    assert_eq!((later.messages, later.changed, later.skipped), (0, 6, 0), "{:?}", later.left_out);
    assert_eq!(texts(&world).await.iter().filter(|text| text.ends_with(" now")).count(), 6);
}

/// Regression: edits and all other changes between two exports of the same rooms were skipped.
#[tokio::test]
async fn later_archive_updates_imported_messages() {
    let world = World::new().await;
    let earlier = [
        message(
            "1",
            "a",
            "ada",
            0,
            r#""typo","reactions":[{"emoji":"+1","user":"bob"},{"emoji":"tada","count":2}]"#,
        ),
        message("2", "a", "bob", 1, r#""regretted""#),
        message("3", "a", "bob", 2, r#""to be pinned""#),
        message("4", "a", "bob", 3, r#""pinned","pinned":true"#),
        message("5", "a", "ada", 4, r#""a question""#),
        message("6", "a", "ada", 5, r#""as it was""#),
    ];
    let later = [
        message(
            "1",
            "a",
            "ada",
            0,
            r#""right","reactions":[{"emoji":"wave","user":"eve"},{"emoji":"tada","count":3}],"edited":true"#,
        ),
        message("2", "a", "bob", 1, r#""","kind":"deleted""#),
        message("3", "a", "bob", 2, r#""to be pinned","pinned":true"#),
        message("4", "a", "bob", 3, r#""pinned""#),
        message("5", "a", "ada", 4, r#""a question","thread":"5""#),
        message("6", "a", "ada", 5, r#""as it was""#),
        message("7", "a", "eve", 6, r#""an answer","thread":"5""#),
    ];
    import_lines(&world, &earlier).await;
    let progress = import_lines(&world, &later).await;
    assert_eq!((progress.messages, progress.changed, progress.skipped, progress.threads), (1, 5, 1, 1));
    assert_eq!(reasons(&progress.left_out), []);
    let lines: Vec<&str> = later.iter().map(String::as_str).collect();
    let wanted = String::from_utf8(archive(&lines)).expect("UTF-8");
    // Anonymous reactions are exported as two counts: the earlier ones and those added since.
    let wanted = wanted.replace(
        r#"{"emoji":"wave","user":"eve"},{"emoji":"tada","count":3}"#,
        r#"{"emoji":"tada","count":2},{"emoji":"🎉","count":1},{"emoji":"👋","user":"eve"}"#,
    );
    assert_same(&export(&world).await, wanted.as_bytes(), "the later state");

    let before = digests(&world).await;
    for lines in [&later[..], &earlier, &later] {
        let again = import_lines(&world, lines).await;
        assert_eq!((again.messages, again.changed), (0, 0));
        assert_eq!(reasons(&again.left_out), []);
        assert_eq!(digests(&world).await, before, "an archive that was imported before changes nothing");
    }
}

#[tokio::test]
async fn concatenated_archives_end_in_later_state() {
    let world = World::new().await;
    let edited = message("1", "a", "ada", 0, r#""hello","edited":true"#);
    let lines = [message("1", "a", "ada", 0, r#""hi""#), message("2", "a", "ada", 1, r#""x""#), edited];
    let progress = import_lines(&world, &lines).await;
    assert_eq!((progress.messages, progress.changed), (2, 1));
    assert_eq!(texts(&world).await, ["a ada hello", "a ada x"]);
    let again = import_lines(&world, &lines).await;
    assert_eq!((again.messages, again.changed, again.skipped), (0, 0, 3));
}

#[tokio::test]
async fn renamed_room_is_matched() {
    let world = World::new().await;
    let lines = |room| [1, 2, 3].map(|id| message(&id.to_string(), room, "ada", id, "\"x\""));
    import_lines(&world, &lines("old")[..2]).await;
    let progress = import_lines(&world, &lines("new")).await;
    assert_eq!((progress.messages, progress.rooms, progress.changed), (1, 0, 1));
    assert_eq!(texts(&world).await, ["new ada x"; 3]);
    for room in ["old", "new"] {
        let again = import_lines(&world, &lines(room)).await;
        assert_eq!((again.messages, again.rooms, again.changed), (0, 0, 0), "{room}");
    }
    assert_eq!(texts(&world).await, ["new ada x"; 3]);
}

#[tokio::test]
async fn skipped_changes_are_reported_with_line_and_reason() {
    let world = World::new().await;
    let before = [0, 1, 2, 3, 4].map(|id| message(&id.to_string(), "a", "ada", id, "\"x\""));
    import_lines(&world, &before).await;
    let community = community::find(&*world.store, COMMUNITY).await.expect("a store").expect("imported");
    let rooms = world.store.rooms_of(community.id, false).await.expect("a store");
    let room = rooms.iter().find(|room| room.name == "a").expect("a room").id;
    let caller = Caller { user: community.owner, device: DeviceId::from_raw(1) };
    world.hub.rooms().delete(caller, room, Seq(1), None).await.expect("the owner may");
    let later = [
        message("0", "a", "ada", 0, r#""edited","edited":true"#),
        message("1", "a", "Ada L.", 1, "\"x\""),
        message("2", "b", "ada", 2, "\"x\""),
        message("3", "a", "ada", 3, r#""x","bot":true"#),
        message("4", "a", "ada", 4, "\"x\""),
    ];
    let progress = import_lines(&world, &later).await;
    assert_eq!((progress.messages, progress.changed, progress.skipped), (0, 0, 5));
    let reasons = reasons(&progress.left_out);
    let expected = [(1, "deleted here"), (2, "another author"), (3, "another room"), (4, "`bot`")];
    assert_eq!(reasons.len(), expected.len(), "{reasons:?}");
    for ((lines, why), (line, expected)) in reasons.iter().zip(expected) {
        assert!(*lines == [line] && why.contains(expected), "{reasons:?}");
    }
    world.communities.room_manager().delete_room(caller, room).await.expect("the owner may");
    let gone = import_lines(&world, &before).await;
    assert_eq!(gone.messages, 0);
    assert!(gone.left_out.iter().any(|reason| reason.count == 5 && reason.why.contains("its room was deleted")));
}

/// Regression: an import reopened a room that had been made private, exposing its newer messages.
#[tokio::test]
async fn import_never_opens_private_room() {
    let world = World::new().await;
    let room_with = |topic: &str| format!(r#""room":"a","topic":"{topic}""#);
    import_lines(&world, &[room_with("open"), message("1", "a", "ada", 0, "\"x\"")]).await;
    let community = community::find(&*world.store, COMMUNITY).await.expect("a store").expect("imported");
    let rooms = world.store.rooms_of(community.id, false).await.expect("a store");
    let room = rooms.iter().find(|room| room.name == "a").expect("a room").id;
    let caller = Caller { user: community.owner, device: DeviceId::from_raw(1) };
    let close = UpdateRoom { private: Some(true), ..UpdateRoom::default() };
    world.communities.room_manager().update_room(caller, room, close).await.expect("the owner may");
    let progress = import_lines(&world, &[room_with("later"), message("2", "a", "ada", 1, "\"y\"")]).await;
    assert_eq!((progress.messages, progress.changed), (1, 1));
    let reasons = reasons(&progress.left_out);
    assert!(matches!(reasons[..], [([1], why)] if why.contains("private here")), "{reasons:?}");
    let facts = world.store.room(room).await.expect("a store").expect("a room");
    assert_eq!((facts.private, facts.topic.as_str()), (true, "later"));
}

/// Regression: passing an id created a community with that id as its name.
#[tokio::test]
async fn community_is_found_by_name_or_id() {
    let world = World::new().await;
    let caller = world.owner("ada").await;
    let mut ids = Vec::new();
    for _ in 0..2 {
        let wanted = CreateCommunity { name: "Twin".to_owned(), description: String::new(), public: true };
        ids.push(world.communities.create(caller, wanted).await.expect("a community").id);
    }
    for (text, id) in [("Twin", ids[0]), (&ids[0].to_string(), ids[0]), (&ids[1].to_string(), ids[1])] {
        let importer =
            Importer::begin(world.hub.clone(), world.communities.clone(), text).await.expect("it is there");
        assert_eq!(importer.community(), id, "{text}");
    }
}

#[tokio::test]
async fn invisible_title_is_ignored() {
    let title = r#""thread":"t","room":"a","title":"\u200b""#.to_owned();
    let begun = message("1", "a", "ada", 0, r#""words","thread":"t""#);
    for lines in [[title.clone(), begun.clone()], [begun, title]] {
        let world = World::new().await;
        let progress = import_lines(&world, &lines).await;
        let reasons = reasons(&progress.left_out);
        assert!(matches!(reasons[..], [(_, why)] if why.contains("nobody can see")), "{reasons:?}");
        let community = community::find(&*world.store, COMMUNITY).await.expect("a store").expect("imported");
        let rooms = world.store.rooms_of(community.id, true).await.expect("a store");
        let thread = rooms.iter().find(|room| room.parent.is_some()).expect("a thread");
        assert_eq!(thread.name, "words");
    }
}
