//! Every fault, by the kinds F1 to F23 of `docs/verification.md`.
//!
//! A fault returns its proof: what it has observed of its own effect. Without one the round has no verdict.

use anyhow::Result;
use futures_util::{FutureExt as _, future::LocalBoxFuture};
use hubbub_tests::redis::Server as Redis;

pub(crate) use self::injection::Injection;
use self::{clock::Meanwhile, network::Cut};
use crate::{
    setup::Setup::{self, Aging, Five, Loopback, Mixed, Secret, Single, Tokens},
    site::proxy::Failure,
};

mod clients;
mod clock;
mod damage;
mod database;
mod disk;
mod injection;
mod membership;
mod network;
mod power;
mod process;
mod services;

pub(crate) const KINDS: std::ops::RangeInclusive<u8> = 1..=23;
pub(crate) const POWER_LOSS: u8 = 6;

pub(crate) struct Fault {
    pub(crate) kind: u8,
    pub(crate) name: &'static str,
    pub(crate) setups: &'static [Setup],
    pub(crate) inject: for<'a> fn(&'a Injection<'a>) -> LocalBoxFuture<'a, Result<String>>,
}

impl Fault {
    /// Whether nodes may lose their links, and revocations therefore take longer.
    pub(crate) const fn separates_nodes(&self) -> bool {
        !matches!(self.kind, 9..=13 | 18)
    }
}

const ANY: &[Setup] = &[Tokens, Secret, Five, Mixed, Single];
const CLUSTERS: &[Setup] = &[Tokens, Secret, Five, Mixed];
const WITHOUT_ROOT: &[Setup] = &[Tokens, Secret, Five, Mixed, Loopback];
/// The previous release has known defects that these faults find.
const UNMIXED: &[Setup] = &[Tokens, Secret, Five];
const UNMIXED_OR_SINGLE: &[Setup] = &[Tokens, Secret, Five, Single];
const WITH_TOKENS: &[Setup] = &[Tokens, Five, Mixed];

/// Two faults at once.
async fn both(
    one: impl Future<Output = Result<String>>,
    other: impl Future<Output = Result<String>>,
) -> Result<String> {
    let (one, other) = tokio::join!(one, other);
    Ok(format!("{}; {}", one?, other?))
}

macro_rules! faults {
    (|$at:ident| $($kind:literal $name:literal in $setups:expr => $inject:expr,)*) => {
        &[$(Fault { kind: $kind, name: $name, setups: $setups, inject: |$at| async { $inject.await }.boxed_local() }),*]
    };
}

pub(crate) const ALL: &[Fault] = faults! { |at|
    1 "kill" in &[Tokens, Secret, Five, Mixed, Single, Loopback] => process::kill(at),
    1 "kill-minority" in &[Five] => process::kill_two(at),
    1 "kill-during-drain" in CLUSTERS => process::kill_command(at),
    2 "pause" in WITHOUT_ROOT => process::pause(at, 0),
    2 "pause-beyond-lease" in WITHOUT_ROOT => process::pause(at, process::BEYOND_LEASE_MS),
    3 "cut-everything" in CLUSTERS => network::cut(at, Cut::Everything),
    3 "cut-peers" in CLUSTERS => network::cut(at, Cut::Peers),
    3 "cut-outward" in CLUSTERS => network::cut(at, Cut::Outward),
    3 "cut-inward" in CLUSTERS => network::cut(at, Cut::Inward),
    3 "cut-one-peer" in CLUSTERS => network::cut(at, Cut::OnePeer),
    3 "cut-owner-writes" in CLUSTERS => network::write_as_former_owner(at),
    3 "cut-flapping" in CLUSTERS => network::flap(at),
    3 "cut-one-by-one" in CLUSTERS => network::cut_one_by_one(at),
    4 "link-delay" in CLUSTERS => network::degrade(at, Cut::Peers, "100 --jitter 50"),
    4 "link-loss-1" in CLUSTERS => network::degrade(at, Cut::Peers, "1 --loss 0.01"),
    4 "link-loss-5" in CLUSTERS => network::degrade(at, Cut::Peers, "1 --loss 0.05"),
    4 "link-loss-30" in CLUSTERS => network::degrade(at, Cut::Peers, "1 --loss 0.3"),
    4 "link-duplicates" in CLUSTERS => network::degrade(at, Cut::Peers, "10 --jitter 10 --duplicates 0.5"),
    4 "link-small-mtu" in CLUSTERS => network::degrade(at, Cut::Peers, "0 --longest 1300"),
    4 "link-1-mbit" in CLUSTERS => network::degrade(at, Cut::Peers, "0 --rate 125000"),
    5 "port-translated" in CLUSTERS => network::translate_port(at),
    5 "port-moved" in CLUSTERS => network::move_port(at),
    6 "power-one" in ANY => power::of_one(at),
    6 "power-minority" in &[Five] => power::lose(at, &[at.node, at.next()]),
    6 "power-all-nodes" in CLUSTERS => power::of_all(at, false),
    6 "power-everything" in CLUSTERS => power::of_all(at, true),
    6 "power-while-starting" in ANY => power::while_starting(at),
    6 "power-during-backup" in &[Single] => power::with_backup(at, false),
    6 "power-after-backup" in &[Single] => power::with_backup(at, true),
    7 "journal-torn" in CLUSTERS => damage::torn_journal(at),
    7 "journal-bit-flip" in UNMIXED => damage::flipped_bit(at),
    7 "journal-old-copy" in UNMIXED => damage::old_journal(at),
    7 "journal-deleted" in UNMIXED => damage::deleted_journal(at),
    8 "disk-full" in ANY => disk::full(at),
    8 "disk-failed" in ANY => disk::failed(at),
    8 "disk-hung" in ANY => disk::hung(at),
    8 "disk-sync-fails" in ANY => disk::failing_sync(at),
    9 "database-crash" in WITHOUT_ROOT => database::crash(at),
    9 "database-power" in CLUSTERS => power::lose(at, &[at.members.len()]),
    9 "database-failover" in CLUSTERS => database::failover(at),
    9 "database-pause" in CLUSTERS => database::pause(at),
    9 "database-slow" in CLUSTERS => network::degrade(at, Cut::Database, "50 --rate 1000000"),
    9 "database-cut" in CLUSTERS => network::cut(at, Cut::Database),
    9 "database-no-connections" in WITHOUT_ROOT => database::no_connections(at),
    9 "database-full" in CLUSTERS => database::full_disk(at),
    9 "database-lock" in WITHOUT_ROOT => database::lock(at),
    10 "redis-kill" in WITHOUT_ROOT => services::break_redis(at, Redis::kill, Redis::start_again),
    10 "redis-pause" in WITHOUT_ROOT => services::break_redis(at, Redis::pause, Redis::go_on),
    10 "redis-full" in WITHOUT_ROOT => services::fill_redis(at),
    10 "redis-flush" in WITHOUT_ROOT => services::flush_redis(at),
    10 "redis-cut" in WITHOUT_ROOT => services::cut_redis(at),
    11 "bucket-500" in WITHOUT_ROOT => services::bucket(at, Failure::Status500),
    11 "bucket-hung" in WITHOUT_ROOT => services::bucket(at, Failure::Withheld),
    11 "bucket-truncated" in WITHOUT_ROOT => services::bucket(at, Failure::Truncated),
    11 "bucket-response-lost" in WITHOUT_ROOT => services::bucket(at, Failure::Disconnected),
    12 "clock-ahead" in UNMIXED => clock::jump(at, &[at.node], 3_600),
    12 "clock-behind" in UNMIXED_OR_SINGLE => clock::jump(at, &[at.node], -120),
    12 "clock-fast" in CLUSTERS => clock::run_fast(at),
    12 "clock-all-ahead" in UNMIXED => clock::jump(at, &at.all(), 3_600),
    13 "slow-clients" in ANY => clients::never_read(at),
    14 "reconnect-storm" in WITHOUT_ROOT => clients::storm(at),
    15 "rolling-restart" in ANY => process::rolling_restart(at),
    16 "kill-while-stopping" in ANY => process::kill_while_stopping(at),
    17 "member-removed" in WITH_TOKENS => membership::join_and_remove(at, false),
    17 "member-cloned" in WITH_TOKENS => membership::cloned_directory(at),
    17 "member-removed-returns" in WITH_TOKENS => membership::join_and_remove(at, true),
    17 "member-wiped" in CLUSTERS => membership::replace(at),
    18 "token-expired" in WITH_TOKENS => membership::expired_token(at),
    18 "token-dropped" in WITH_TOKENS => membership::dropped_token(at),
    18 "secret-wrong" in &[Secret] => membership::other_secret(at),
    19 "certificates-due" in &[Aging] => clock::age(at, 5, Meanwhile::Running),
    19 "certificates-expired" in &[Aging] => clock::age(at, 8, Meanwhile::Running),
    19 "certificates-expired-while-off" in &[Aging] => clock::age(at, 8, Meanwhile::Off),
    19 "certificates-expired-while-apart" in &[Aging] => clock::age(at, 8, Meanwhile::Apart),
    20 "other-release" in &[Mixed] => process::other_release(at),
    21 "no-cpu" in ANY => process::starve_of_cpu(at),
    21 "no-descriptors" in ANY => process::starve_of(at, "nofile"),
    21 "no-memory" in ANY => process::starve_of(at, "data"),
    22 "index-deleted" in UNMIXED_OR_SINGLE => damage::deleted_index(at),
    22 "index-terms-corrupt" in ANY => damage::corrupt_index(at, ".term"),
    22 "index-metadata-corrupt" in ANY => damage::corrupt_index(at, "meta.json"),
    22 "index-kill" in ANY => damage::kill_while_indexing(at),
    23 "kill-and-database-crash" in WITHOUT_ROOT => both(process::kill(at), database::crash(at)),
    23 "pause-and-power" in CLUSTERS => both(process::pause(at, 0), power::lose(at, &[at.next()])),
    23 "cut-and-power" in CLUSTERS => both(network::cut(at, Cut::Peers), power::lose(at, &[at.next()])),
    23 "cut-and-clock" in UNMIXED => clock::set_back_while_apart(at),
    23 "cut-and-database-pause" in CLUSTERS => both(network::cut(at, Cut::Outward), database::pause(at)),
    23 "delay-and-power" in UNMIXED =>
        network::degrade_during(at, &network::links(at, Cut::Peers), "100 --jitter 50", power::of_all(at, false)),
};
