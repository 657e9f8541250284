//! Idempotency keys can be found for the lifetime of their room, inside and outside the hot window.

use std::sync::Arc;

use hubbub_protocol::{
    ids::{MessageKey, Seq, UserId},
    time::Timestamp,
};

use super::world::{ADA, BOB, EVE, MANY, OTHER_ROOM, Owner, ROOM, SHARD, START_TIME, deletes, key, reacts, says};
use crate::{RecentKey, Store};

/// Messages of a room under test.
const MESSAGES: u128 = 40;
/// Messages that share one time.
const EQUAL: u128 = 5;

/// Fills a room: of every [`EQUAL`] messages at one time the third has no key, and a reaction
/// follows. Returns the keys, oldest first.
async fn filled(owner: &mut Owner) -> Vec<RecentKey> {
    let mut keys = Vec::new();
    for number in 0..MESSAGES {
        if number % EQUAL == 0 {
            owner.now = owner.now.plus_ms(1_000);
        }
        let by = if number % 2 == 0 { ADA } else { BOB };
        let key = (number % EQUAL != 2).then(|| key(number));
        let seq = owner.stage_keyed(ROOM, by, key, says("keyed"));
        owner.stage(ROOM, EVE, reacts(seq, "👍"));
        let ts = owner.now;
        keys.extend(key.map(|key| RecentKey { by, key, seq, ts }));
    }
    owner.stage(ROOM, ADA, deletes(Seq(1)));
    owner.commit().await;
    keys
}

/// Before, at and after each time that occurs.
fn times() -> impl Iterator<Item = Timestamp> {
    let rounds = i64::try_from(MESSAGES / EQUAL).expect("small") + 2;
    (0..rounds)
        .flat_map(|round| [-1, 0, 1].map(|off| START_TIME.plus_ms(round * 1_000 + off)))
        .chain([Timestamp(i64::MIN), Timestamp(i64::MAX)])
}

pub async fn recent_keys_cover_window_newest_first(store: Arc<dyn Store>) {
    let mut owner = Owner::of(&store, SHARD).await;
    let keys = filled(&mut owner).await;
    for since in times() {
        let known = keys.iter().rev().copied();
        let recent: Vec<_> = known.filter(|known| known.ts >= since).collect();
        for limit in [1, 3, MANY] {
            let got = store.recent_keys(ROOM, since, limit).await;
            let expected = &recent[..recent.len().min(limit)];
            assert_eq!(got.expect("a read"), expected, "since {since}");
        }
    }
    let elsewhere = store.recent_keys(OTHER_ROOM, START_TIME, MANY).await;
    assert_eq!(elsewhere.expect("a read"), []);
}

pub async fn latest_v7_key_is_returned_per_author(store: Arc<dyn Store>) {
    let timed = |ms: u64| MessageKey(uuid::Builder::from_unix_timestamp_millis(ms, &[0xFF; 10]).into_uuid());
    let mut owner = Owner::of(&store, SHARD).await;
    owner.stage_keyed(ROOM, ADA, Some(timed(0xFFFF)), says("too early"));
    owner.now = owner.now.plus_ms(1_000);
    let since = owner.now;
    for (by, key) in [(ADA, timed(0xA0)), (ADA, timed(0x9F)), (BOB, timed(7)), (BOB, key(u128::MAX)), (EVE, key(1))]
    {
        owner.stage_keyed(ROOM, by, Some(key), says("keyed"));
    }
    owner.stage_keyed(ROOM, EVE, None, says("no key"));
    let before = owner.stage_keyed(ROOM, BOB, Some(timed(0xFFFF)), says("too late"));
    owner.commit().await;
    let mut latest = store.latest_keys(ROOM, since, before, MANY).await.expect("a read");
    latest.sort_by_key(|(by, _)| *by != ADA);
    assert_eq!(latest, [(ADA, timed(0xA0)), (BOB, timed(7))]);
    assert_eq!(store.latest_keys(ROOM, since, before, 1).await.expect("a read").len(), 1);
}

pub async fn key_of_any_age_is_found_within_time_bound(store: Arc<dyn Store>) {
    let mut owner = Owner::of(&store, SHARD).await;
    let keys = filled(&mut owner).await;
    for known in &keys {
        for since in times() {
            let got = store.find_key(ROOM, known.by, known.key, since).await;
            let expected = Some(*known).filter(|known| known.ts >= since);
            assert_eq!(got.expect("a read"), expected, "since {since}");
        }
    }
}

pub async fn unused_key_is_not_found(store: Arc<dyn Store>) {
    let mut owner = Owner::of(&store, SHARD).await;
    let keys = filled(&mut owner).await;
    let absent = async |room, by: UserId, key, since| {
        let got = store.find_key(room, by, key, since).await;
        assert_eq!(got.expect("a read"), None);
    };
    for since in times() {
        absent(ROOM, ADA, key(2), since).await;
        absent(ROOM, ADA, key(MESSAGES + 1), since).await;
        absent(OTHER_ROOM, keys[0].by, keys[0].key, since).await;
        absent(ROOM, EVE, keys[0].key, since).await;
    }
}

/// A wrong clock or an archive can date a message in the future; later messages have correct times again.
pub async fn future_timestamp_does_not_hide_keys(store: Arc<dyn Store>) {
    let mut owner = Owner::of(&store, SHARD).await;
    let mut keys = Vec::new();
    for number in 0..MESSAGES {
        let now = START_TIME.plus_ms(1_000 * i64::try_from(number).expect("small"));
        owner.now = if number % 7 == 3 { now.plus_ms(86_400_000) } else { now };
        keys.push((key(number), owner.stage_keyed(ROOM, ADA, Some(key(number)), says("keyed")), now));
    }
    owner.commit().await;
    for (key, seq, since) in keys {
        let known = store.find_key(ROOM, ADA, key, since).await.expect("a read");
        assert_eq!(known.map(|known| known.seq), Some(seq));
        let recent = store.recent_keys(ROOM, since, MANY).await.expect("a read");
        assert_eq!(recent.first().map(|known| known.seq), Some(owner.room_head(ROOM)));
    }
}

pub async fn keys_are_scoped_to_author(store: Arc<dyn Store>) {
    let mut owner = Owner::of(&store, SHARD).await;
    let shared = key(1);
    for (room, by) in [(ROOM, ADA), (ROOM, BOB), (OTHER_ROOM, ADA)] {
        owner.stage(room, EVE, says("between"));
        owner.stage_keyed(room, by, Some(shared), says("mine"));
    }
    owner.commit().await;
    for (room, by, seq) in [(ROOM, ADA, 2), (ROOM, BOB, 4), (OTHER_ROOM, ADA, 2)] {
        let got = store.find_key(room, by, shared, START_TIME).await;
        let seq_found = got.expect("a read").map(|known| known.seq);
        assert_eq!(seq_found, Some(Seq(seq)));
    }
}
