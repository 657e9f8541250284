//! Regions with several databases, of which some are stale. Each test is a regression: commands used to ask whichever
//! server answered first.

use std::path::PathBuf;

use hubbub_protocol::ids::RoomId;
use hubbub_tests::{Node, Person, postgres::Server};
use serde_json::Value;
use tempfile::TempDir;

use super::{region, waits};
use crate::{
    backup::{hubbub, text},
    formation::{Place, eventually, founder, say},
};

/// A serving east with one database, and a west with two standbys of it.
struct Layout {
    east: Node,
    east_place: Place,
    west_place: Place,
    primary: Server,
    standbys: [Server; 2],
    ada: Person,
    room: RoomId,
    _folder: TempDir,
}

impl Layout {
    async fn start() -> Self {
        let (folder, primary) = (TempDir::new().expect("a temporary folder"), Server::start());
        // A copy ends with a checkpoint, which must not break the other standby.
        primary.set("wal_keep_size", "1GB");
        let standbys = [primary.standby(), primary.standby()];
        let first = address(&standbys[0]);
        let west = standbys[0].url().replace(&first, &format!("{first},{}", address(&standbys[1])));
        let place = |name: &str, own: &str, other: &str| {
            let place = Place::new(folder.path(), own).with("HUBBUB__CLUSTER__REGION", name);
            place.with("HUBBUB__CLUSTER__OTHER_REGION", other)
        };
        let (east_place, west_place) = (place("east", primary.url(), &west), place("west", &west, primary.url()));
        let east = east_place.start();
        east.ready().await;
        let (ada, room) = founder(&east).await;
        primary.wait_for("SELECT count(*) FROM secret WHERE name = 'region'", "1");
        Self { east, east_place, west_place, primary, standbys, ada, room, _folder: folder }
    }

    /// Sends a message, and waits until `standby` has it.
    async fn replicate_to(&self, standby: &Server) -> u64 {
        let seq = say(&self.east, &self.ada, self.room, "kept").await;
        let written = self.primary.sql("SELECT pg_current_wal_flush_lsn()");
        standby.wait_for(&format!("SELECT pg_last_wal_receive_lsn() >= '{written}'"), "t");
        seq
    }

    fn lose_east(&mut self) {
        self.east.kill();
        self.primary.crash();
    }
}

fn address(server: &Server) -> String {
    format!("127.0.0.1:{}", server.port())
}

fn pgdata(server: &Server) -> PathBuf {
    server.place().join("data")
}

fn rejoin(place: &Place, server: &Server) -> (i32, Value) {
    region(place, &["rejoin", "--pgdata", text(&pgdata(server))])
}

#[track_caller]
fn assert_ends((code, said): (i32, Value), expected: i32, words: &str) {
    assert!(
        code == expected && said.to_string().contains(words),
        "expected {expected} and `{words}`: {code}, {said}"
    );
}

#[tokio::test(flavor = "multi_thread")]
async fn stale_standby_is_named_and_never_promoted() {
    let mut layout = Layout::start().await;
    let [stale, current] = &layout.standbys;
    stale.fall_behind(&layout.primary);
    layout.replicate_to(current).await;
    let named = format!("{}/postgres does not follow", address(stale));
    assert_ends(region(&layout.west_place, &["status"]), 0, &named);
    let doctor = String::from_utf8_lossy(&hubbub(layout.east.folder(), &["doctor"]).stdout).into_owned();
    assert!(doctor.contains(&named) && doctor.contains("would lose 0 events"), "{doctor}");

    // What a standby has received counts, replayed or not.
    current.sql("SELECT pg_wal_replay_pause()");
    let last = layout.replicate_to(current).await;
    assert_ends(region(&layout.west_place, &["switch"]), 4, "nothing was changed");
    assert!(!layout.east.log().contains("the node restarts"), "the east was fenced");

    layout.lose_east();
    assert_ends(rejoin(&layout.west_place, &layout.standbys[0]), 1, "`cluster.other_region`");
    assert_ends(region(&layout.west_place, &["switch", "--fenced"]), 0, r#""loss":"unknown""#);
    assert_eq!(say(&layout.west_place.start(), &layout.ada, layout.room, "in the west").await, last + 1);
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_switch_gives_up_no_standby_that_was_ahead() {
    let mut layout = Layout::start().await;
    let west = layout.west_place.start();
    waits(&west, "its region to become active").await;
    layout.standbys[1].fall_behind(&layout.primary);
    let last = layout.replicate_to(&layout.standbys[0]).await;
    let events = format!(r#""events":{},"#, layout.primary.sql("SELECT sum(head) FROM shard_fence"));
    let seen = || std::fs::read_to_string(west.folder().join("own-region")).ok();
    eventually("a look from the west", async || seen().filter(|seen| seen.contains(&events))).await;
    layout.lose_east();

    let ([current, stale], place) = (&layout.standbys, &layout.west_place);
    current.stop();
    assert_ends(region(place, &["switch", "--fenced"]), 4, "--skip-unreachable");
    current.start_again();
    let wrong = format!("psql {} -c 'SELECT pg_promote()'", stale.url());
    assert_ends(region(place, &["switch", "--fenced", "--promote-command", &wrong]), 4, "1 events more");
    stale.stop();
    assert_ends(region(place, &["switch", "--fenced"]), 0, &address(stale));
    assert_eq!(say(&west, &layout.ada, layout.room, "in the west").await, last + 1);
    assert_ends(rejoin(place, current), 4, "active region");
    assert_ends(rejoin(place, stale), 0, "data.before-");
}

#[tokio::test(flavor = "multi_thread")]
async fn heavy_rejoin_copies_standby_whose_log_is_gone_and_keeps_its_settings() {
    let layout = Layout::start().await;
    let ([well, broken], primary, place) = (&layout.standbys, &layout.primary, &layout.west_place);
    layout.replicate_to(broken).await;
    broken.set("work_mem", "7MB");
    primary.set("temp_buffers", "9MB");
    primary.set("wal_keep_size", "0");
    broken.stop();
    for _ in 0..3 {
        primary.sql("SELECT pg_switch_wal()");
        layout.replicate_to(well).await;
        primary.sql("CHECKPOINT");
    }
    broken.start_again();
    let doctor = String::from_utf8_lossy(&hubbub(layout.east.folder(), &["doctor"]).stdout).into_owned();
    primary.set("wal_keep_size", "1GB");
    assert_ends(rejoin(place, well), 0, r#""kept_in":null"#);

    // A standby refuses to start with fewer than its primary has.
    broken.sql("ALTER SYSTEM SET max_worker_processes = 1");
    assert_ends(rejoin(place, broken), 1, "max_worker_processes");
    let settings = pgdata(broken).join("postgresql.auto.conf");
    let mended = std::fs::read_to_string(&settings).expect("the old folder").replace("max_worker", "#max_worker");
    std::fs::write(settings, format!("{mended}primary_slot_name = 'second'\n")).expect("a writable file");

    assert_ends(rejoin(place, broken), 0, "data.before-");
    layout.replicate_to(broken).await;
    assert_eq!([broken.sql("SHOW work_mem"), broken.sql("SHOW temp_buffers")], ["7MB", "8MB"]);
    assert_eq!(primary.sql("SELECT slot_name FROM pg_replication_slots WHERE active"), "second");
    assert_ends(rejoin(&layout.east_place, well), 4, "`cluster.other_region`");
    assert!(doctor.contains("wal_keep_size"), "{doctor}");
}
