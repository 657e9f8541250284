//! Tests the guarantees of import and export against the in-memory store.

mod again;
mod limits;
mod moved_messages;
mod moving;
mod packing;
mod round_trip;
mod told;
mod world;

use std::{
    collections::BTreeMap,
    io::Read,
    path::{Path, PathBuf},
};

use bytes::Bytes;
use hubbub_actors::Caller;
use hubbub_protocol::{
    event::{Event, EventBody},
    ids::{DeviceId, RoomId, Seq},
    room::RoomKind,
};
use hubbub_storage::{effect::ImportKind, mem::AppendFault};
use sha2::{Digest, Sha256};
use tokio::sync::mpsc;

use self::world::World;
use super::{
    export::Exporter,
    line::{Entry, Line, Reaction, Title},
    progress::Progress,
    source::{Chunks, batches},
};
use crate::import::{community, importer::Importer};

const COMMUNITY: &str = "Archive";

async fn import(world: &World, archive: &[u8], lines: usize) -> Result<Progress, String> {
    let (sender, chunks) = Chunks::channel();
    let archive = archive.to_vec();
    tokio::spawn(async move {
        for chunk in archive.chunks(1 << 16) {
            if sender.send(Ok(Bytes::copy_from_slice(chunk))).await.is_err() {
                return;
            }
        }
    });
    let done =
        Importer::import(world.hub.clone(), world.communities.clone(), COMMUNITY, batches(chunks, lines), |_| ())
            .await;
    done.map_err(|refusal| refusal.message)
}

async fn export(world: &World) -> Vec<u8> {
    exported(world, COMMUNITY, false).await
}

async fn exported(world: &World, community: &str, private: bool) -> Vec<u8> {
    let community = community::find(&*world.store, community).await.expect("a store").expect("it is there");
    let exporter = Exporter::begin(world.store.clone(), community.id, private).await.expect("a store");
    let (out, mut chunks) = mpsc::channel(1);
    let work = tokio::spawn(exporter.run(std::env::temp_dir(), out));
    let mut archive = Vec::new();
    while let Some(chunk) = chunks.recv().await {
        archive.extend_from_slice(&chunk);
    }
    work.await.expect("no panic").expect("an export");
    archive
}

/// A hash of every room's log, by the room's name and thread, with names in place of ids.
async fn digests(world: &World) -> BTreeMap<(String, String), String> {
    let store = &world.store;
    let community = community::find(&**store, COMMUNITY).await.expect("a store").expect("it was imported").id;
    let rooms = store.rooms_of(community, true).await.expect("a store");
    let raw: Vec<u64> = rooms.iter().map(|room| room.id.raw()).collect();
    let threads = store.imported_names(community, ImportKind::Thread, &raw).await.expect("a store");
    let mut digests = BTreeMap::new();
    for room in rooms.iter().filter(|room| room.kind != RoomKind::Community) {
        let mut hash = Sha256::new();
        for stored in store.events(room.id, Seq(0), usize::MAX >> 1).await.expect("a store") {
            let event = Event::decode(&stored.push).expect("our own form");
            let by = store.imported_names(community, ImportKind::User, &[event.by.raw()]).await.expect("a store");
            let mut body = event.body.clone();
            if let EventBody::ThreadCreated { room, .. } = &mut body {
                *room = RoomId::from_raw(0);
            }
            let by = by.values().next().cloned().unwrap_or_default();
            hash.update(format!("{} {} {by} {body:?}\n", event.seq, event.ts));
        }
        // A thread's external id starts with its room's id.
        let thread = threads.get(&room.id.raw()).and_then(|name| name.split_once('\n')).map(|(_, thread)| thread);
        let name = (room.name.clone(), thread.unwrap_or_default().to_owned());
        digests.insert(name, format!("{:x?}", hash.finalize()));
    }
    digests
}

fn line(number: usize, room: &str, user: &str, text: &str) -> Line {
    Line {
        id: format!("t:{number:06}"),
        room: room.to_owned(),
        user: user.to_owned(),
        ts: format!("2015-06-06T{:02}:{:02}:00Z", number / 3_600, number / 60 % 60),
        text: text.to_owned(),
        ..Line::default()
    }
}

/// An archive with every quirk of the real ones: messages in the same minute, long texts, odd names, threads that
/// start anywhere, replies across rooms and to later messages, unordered reactions.
fn quirky(lines: usize) -> Vec<u8> {
    let rooms = ["general", "開発 / #1", "C++ & <friends>"];
    let users = ["Ada Lovelace", "[bot]", "日本 🎉", "ada-lovelace", "unknown"];
    let mut archive = Vec::new();
    for number in 0..lines {
        let mut line = line(number, rooms[number * number % 3], users[number * 7 % 5], "hi **all**\n\"x\"\u{1}");
        if number % 11 == 0 {
            line.text = "long ".repeat(3_000);
        }
        if number % 3 == 0 {
            line.thread = Some(format!("th{}", number % 90));
        }
        if number % 4 == 1 {
            let target = if number % 8 == 1 { number + 5 } else { number.saturating_sub(number % 50) };
            line.reply_to = Some(format!("t:{target:06}"));
        }
        if number % 10 == 0 {
            let by = |emoji: &str, user: usize| Reaction {
                emoji: emoji.to_owned(),
                user: Some(users[user].to_owned()),
                count: None,
            };
            let some = Reaction { emoji: "tada".to_owned(), user: None, count: Some(3) };
            line.reactions = vec![by("+1", 1), some, by("wave::skin-tone-3", 2), by("+1", 0), by("👍", 4)];
        }
        line.kind = ["join", "system", "action"].get(number % 13).map(|kind| (*kind).to_owned());
        if number % 17 == 0 {
            (line.kind, line.text) = (Some("deleted".to_owned()), String::new());
        }
        (line.bot, line.edited) = (number % 5 == 0, number % 6 == 0);
        Entry::Message(Box::new(line)).write(&mut archive);
    }
    archive
}

fn title(thread: &str, room: &str, title: &str) -> Vec<u8> {
    let mut line = Vec::new();
    let title = Title { thread: thread.to_owned(), room: room.to_owned(), title: title.to_owned() };
    Entry::Title(title).write(&mut line);
    line
}

/// The folder of real archives and exports, if one is named. `tests/heavy corpora` insists on it.
fn corpora() -> Option<PathBuf> {
    std::env::var_os("HUBBUB_CORPORA").map(PathBuf::from)
}

fn unzipped(file: &Path) -> Vec<u8> {
    let mut archive = Vec::new();
    let file = std::fs::File::open(file).expect("a corpus");
    flate2::read::MultiGzDecoder::new(file).read_to_end(&mut archive).expect("gzip");
    archive
}

#[track_caller]
fn assert_same(got: &[u8], expected: &[u8], what: &str) {
    if got == expected {
        return;
    }
    let pairs = got.split(|byte| *byte == b'\n').zip(expected.split(|byte| *byte == b'\n'));
    let differ = (1..).zip(pairs).find(|(_, (got, expected))| got != expected);
    let shown = differ.map(|(line, (got, expected))| {
        format!("line {line}:\n{}\n{}", String::from_utf8_lossy(got), String::from_utf8_lossy(expected))
    });
    panic!("{what} differs: {} bytes instead of {}; {}", got.len(), expected.len(), shown.unwrap_or_default());
}

#[tokio::test]
async fn archive_round_trips_twice() {
    let mut archive = quirky(2_500);
    archive.extend(title("th0", "general", "A title"));
    archive.extend(title("th30", "general", "Another"));
    let (first, second) = (World::new().await, World::new().await);
    let progress = import(&first, &archive, 300).await.expect("an import");
    assert_eq!((progress.messages, progress.skipped, progress.titles), (2_500, 0, 2));
    let once = export(&first).await;
    assert_same(&once, &archive, "the archive");
    import(&second, &once, 1_000).await.expect("an import");
    assert_same(&export(&second).await, &archive, "the second export");
    assert_eq!(digests(&first).await, digests(&second).await);
}

#[tokio::test]
async fn polls_and_forwards_round_trip() {
    let head = |id: u8| format!(r#"{{"id":"{id}","room":"general","user":"ada","ts":"2015-06-06T10:00:0{id}Z""#);
    let votes = r#"[{"user":"ada","answers":[1]},{"user":"bob","answers":[0,1]}]"#;
    let poll = format!(
        r#"{{"answers":["Pier","Cliff"],"multiple":true,"closes_at":"2015-06-07T10:00:00.000Z","votes":{votes}}}"#
    );
    let forward = r#"{"user":"eve","ts":"2015-06-05T10:00:00.000Z"}"#;
    let archive = format!(
        "{},\"text\":\"Where?\",\"pinned\":true,\"poll\":{poll}}}\n{},\"text\":\"fools\",\"forwarded\":{forward}}}\n",
        head(1),
        head(2)
    );
    let world = World::new().await;
    import(&world, archive.as_bytes(), 300).await.expect("an import");
    assert_same(&export(&world).await, archive.as_bytes(), "the archive");
    let spelled = |line: &str| match Entry::read(line.as_bytes()) {
        Ok(Entry::Message(line)) => line.spelled_out().into_owned(),
        other => format!("{other:?}"),
    };
    let expected = ["Where?\n- `Pier`: 1\n- `Cliff`: 2", "Forwarded from `eve`:\n> fools"];
    assert_eq!(archive.lines().map(spelled).collect::<Vec<_>>(), expected);
    assert!(import(&world, archive.replace("[0,1]", "[0,2]").as_bytes(), 300).await.is_err());
}

#[tokio::test]
async fn heavy_large_archive_round_trips() {
    check_round_trips(vec![("made up", quirky(1_500))]).await;
}

#[tokio::test]
async fn heavy_corpus_or_sample_archives_round_trip() {
    let Some(folder) = corpora() else { return check_round_trips(vec![("made up", quirky(160))]).await };
    let names = ["small", "houston-slack", "dd2030-slack"];
    let archives = names.map(|name| (name, unzipped(&folder.join(format!("chat/{name}.jsonl.gz")))));
    check_round_trips(archives.into()).await;
}

async fn check_round_trips(archives: Vec<(&str, Vec<u8>)>) {
    for (name, archive) in archives {
        let (first, second) = (World::new().await, World::new().await);
        import(&first, &archive, 2_000).await.expect("an import");
        let once = export(&first).await;
        assert_same(&once, &archive, name);
        import(&second, &once, 500).await.expect("an import");
        assert_eq!(digests(&first).await, digests(&second).await, "{name}");
    }
}

#[tokio::test]
async fn import_resumes_after_failure_at_any_point() {
    let archive = quirky(160);
    let whole = World::new().await;
    import(&whole, &archive, 16).await.expect("an import");
    let expected = digests(&whole).await;
    let faults = [AppendFault::FailBefore, AppendFault::FailAfter, AppendFault::AmbiguousAfter];
    for good in 0..20 {
        let world = World::new().await;
        // Import a longer prefix each time, so that the fault hits every position in a batch.
        let beginning: Vec<u8> =
            archive.split_inclusive(|byte| *byte == b'\n').take(1 + good * 5).flatten().copied().collect();
        import(&world, &beginning, 7).await.expect("a beginning");
        world.memory.faults().next_append(faults[good % 3]);
        let failed = import(&world, &archive, 16).await;
        let progress = import(&world, &archive, 16).await.expect("an import");
        assert!(failed.is_err() || progress.messages == 0, "{failed:?}");
        assert_eq!(digests(&world).await, expected, "after fault {good}");
        assert_same(&export(&world).await, &archive, "the resumed import");
    }
}

#[tokio::test]
async fn importing_again_stores_nothing() {
    let archive = [quirky(300), title("th0", "general", "A title"), title("no", "nowhere", "Unmet")].concat();
    let world = World::new().await;
    import(&world, &archive, 100).await.expect("an import");
    let before = digests(&world).await;
    let again = import(&world, &archive, 100).await.expect("an import");
    assert_eq!((again.messages, again.skipped, again.users, again.titles), (0, 300, 0, 0));
    assert_eq!(digests(&world).await, before);
}

#[tokio::test]
async fn title_is_kept_before_or_after_its_thread() {
    let mut one = line(1, "r", "ada", "first words");
    one.thread = Some("t".to_owned());
    let mut message = Vec::new();
    Entry::Message(Box::new(one)).write(&mut message);
    let titles = [title("t", "r", "Given"), title("unmet", "r", "Waits")].concat();
    let later = [title("unmet", "r", "Waits"), message.clone(), title("t", "r", "Given")].concat();
    let orders = [([&titles, &message], [titles.clone(), message.clone()].concat()), ([&message, &titles], later)];
    for (parts, whole) in orders {
        let (world, again) = (World::new().await, World::new().await);
        for part in parts {
            import(&world, part, 10).await.expect("an import");
        }
        assert_same(&export(&world).await, &whole, "the archive");
        import(&again, &whole, 10).await.expect("an import");
        assert_eq!(digests(&world).await, digests(&again).await, "the same logs again");
        assert_same(&export(&again).await, &whole, "the second export");
        let community = community::find(&*world.store, COMMUNITY).await.expect("a store").expect("imported");
        let rooms = world.store.rooms_of(community.id, true).await.expect("a store");
        let thread = rooms.iter().find(|room| room.name == "Given").expect("the thread");
        assert!(thread.parent.is_some_and(|parent| parent.seq > Seq(0)), "the thread is attached to its message");
    }
}

#[tokio::test]
async fn local_messages_are_exported_and_matched_on_reimport() {
    let world = World::new().await;
    import(&world, &quirky(50), 100).await.expect("an import");
    let community = community::find(&*world.store, COMMUNITY).await.expect("a store").expect("imported");
    let rooms = world.store.rooms_of(community.id, false).await.expect("a store");
    let room = rooms.iter().find(|room| room.name == "general").expect("a room").id;
    let caller = Caller { user: community.owner, device: DeviceId::from_raw(1) };
    let post = hubbub_actors::room::NewPost {
        key: hubbub_protocol::ids::MessageKey(uuid::Uuid::from_u128(7)),
        text: "written here".to_owned(),
        reply_to: Some(Seq(1)),
        files: Vec::new(),
        retry: false,
        extras: None,
    };
    let sent = world.hub.rooms().post(caller, room, post).await.expect("sent");
    let archive = export(&world).await;
    let text = String::from_utf8(archive.clone()).expect("UTF-8");
    let written = text.lines().find(|line| line.contains("written here")).expect("exported");
    assert!(written.contains(&format!("hub:{room}:{:010}", sent.seq.0)), "{written}");
    assert!(written.contains(r#""reply_to":"t:"#), "{written}");
    let again = import(&world, &archive, 100).await.expect("an import");
    assert_eq!((again.messages, again.skipped), (0, 51));
    let elsewhere = World::new().await;
    import(&elsewhere, &archive, 100).await.expect("an import");
    assert_same(&export(&elsewhere).await, &archive, "what was written");
}

#[tokio::test]
async fn bad_line_stops_import_and_keeps_earlier_lines() {
    let world = World::new().await;
    let archive = [quirky(10), b"{\"id\":1}\n".to_vec(), quirky(20)].concat();
    let refused = import(&world, &archive, 4).await.expect_err("a bad line");
    assert!(refused.starts_with("line 11: not a line of an archive"), "{refused}");
    assert_same(&export(&world).await, &quirky(10), "the lines before the bad one");
}

#[tokio::test]
async fn bad_first_line_creates_no_community() {
    let world = World::new().await;
    let refused = import(&world, b"name,text\nada,hello\n", 2).await.expect_err("a table");
    assert!(refused.starts_with("line 1: "), "{refused}");
    assert_eq!(community::find(&*world.store, COMMUNITY).await.expect("a store"), None);
    import(&world, b"", 2).await.expect("an empty archive is valid");
    assert!(community::find(&*world.store, COMMUNITY).await.expect("a store").is_some());
}
