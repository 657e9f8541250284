//! The node's side of `hubbub drill`: it makes the drill's community, carries out its steps, and removes it again.
//!
//! # Invariants
//!
//! * An installation has at most one drill. Its record is stored before anything that it names is made or drained,
//!   and is cleared after all that is undone. Nothing else is ever removed.
//! * A drill is abandoned when a node has read the same record for a while. No wall clock is involved, and time in
//!   which the store does not answer does not count.

mod cluster;
mod community;
mod record;
pub mod shapes;

use std::{
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use hubbub_communities::secrets;
use hubbub_jobs::{JobError, Runner};
use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ids::{CommunityId, RoomId, UserId},
};
use tokio::{sync::Mutex, time::sleep};

use self::{
    record::{Record, Running},
    shapes::{Drill, DrillCluster, DrillStep},
};
use crate::{doctor::stored, state::App};

/// How often a node reads the record, and after how many equal reads it removes the drill: 30 s.
const WATCH_INTERVAL: Duration = Duration::from_secs(5);
const ABANDONED_AFTER_READS: u32 = 6;
/// Seconds that a new drill waits for a renewal by the previous one, which renews every second.
const TAKE_OVER_AFTER_S: u32 = 10;
/// Steps that can still arrive after a drill was killed: a renewal, and one of its checks.
const LATE_STEPS_MAX: u64 = 2;

fn already_running() -> Refusal {
    Refusal::new(ErrorCode::Conflict, "another drill is running: wait until it has ended, or stop it")
}

/// Begins a drill, after removing an abandoned one.
///
/// # Errors
/// `conflict` while another drill runs, `unavailable`.
pub async fn begin(app: &App, may_disrupt: bool) -> Result<Drill, Refusal> {
    if let Some(previous) = wait_until_abandoned(app).await? {
        remove_abandoned(app, &previous).await?;
    }
    let (history, uploads) = tokio::join!(stored::history(app.store()), Box::pin(stored::uploads(&app.files)));
    let (nodes, key) = (cluster::nodes(app).await?, secrets::token());
    let (user, room) = (|| UserId::from_raw(app.next_id()), || RoomId::from_raw(app.next_id()));
    let running = Running {
        community: CommunityId::from_raw(app.next_id()),
        key_hash: secrets::hash(&key),
        owner: user(),
        guest: user(),
        // At least two, so that each receives messages from another.
        talkers: (0..nodes.len().max(2)).map(|_| user()).collect(),
        rooms: [room(), room()],
        private_room: room(),
        may_disrupt,
        drained: None,
        version: 0,
        is_ending: false,
    };
    let claim = |record: &mut Record| match record.running.replace(running.clone()) {
        Some(_) => Err(already_running()),
        None => Ok(()),
    };
    Record::change(app.store(), claim).await?;
    tracing::info!(community.id = %running.community, "drill started");
    let drill = community::create(app, &running, key, nodes).await?;
    Ok(Drill { history, uploads: Some(uploads), ..drill })
}

/// The previous drill, once it has stopped taking steps; `None` if there is none, or it is removed meanwhile.
async fn wait_until_abandoned(app: &App) -> Result<Option<Running>, Refusal> {
    let Some(first) = Record::read(app.store()).await?.running else { return Ok(None) };
    let (mut last, mut silent_s) = (first.clone(), 0);
    while silent_s < TAKE_OVER_AFTER_S {
        sleep(Duration::from_secs(1)).await;
        let Some(now) = Record::read(app.store()).await?.running else { return Ok(None) };
        let has_stepped = now.version > last.version && !now.is_ending;
        if now.community != first.community || has_stepped && now.version > first.version + LATE_STEPS_MAX {
            return Err(already_running());
        }
        silent_s = if has_stepped { 0 } else { silent_s + 1 };
        last = now;
    }
    Ok(Some(last))
}

/// Whether `key` is that of the running drill.
///
/// # Errors
/// `unavailable`.
pub async fn has_key(app: &App, key: &str) -> Result<bool, Refusal> {
    Ok(Record::read(app.store()).await?.running.is_some_and(|running| running.key_hash == secrets::hash(key)))
}

/// Carries out a step of the drill `id`. Each may be repeated.
///
/// # Errors
/// `not_found` once the drill has ended, `forbidden` for a disruption that it may not cause, `conflict`, `unavailable`.
pub async fn step(app: &App, id: CommunityId, step: DrillStep) -> Result<DrillCluster, Refusal> {
    let count = |running: &mut Running| {
        running.version += 1;
        running.is_ending |= matches!(step, DrillStep::End { .. });
    };
    let running = Running::change(app.store(), id, count).await?;
    match step {
        DrillStep::End { passed } => remove(app, &running, passed).await?,
        _ if running.is_ending => return Err(Refusal::not_found("drill")),
        DrillStep::Renew => {}
        DrillStep::Move { room } if running.rooms.contains(&room) => cluster::move_room(app, room).await?,
        DrillStep::Move { .. } => return Err(Refusal::field("room", "a drill moves only its own `rooms`")),
        _ if !running.may_disrupt => return Err(Refusal::forbidden("disrupt the cluster in this drill")),
        DrillStep::Drain { node } => cluster::drain(app, &running, node).await?,
        DrillStep::Undrain => cluster::undrain(app, &running).await?,
        DrillStep::StepDown => cluster::of(app)?.step_down(),
    }
    Ok(cluster::view(app))
}

/// Removes a drill whose record still equals `seen`. If several nodes race, one wins.
async fn remove_abandoned(app: &App, seen: &Running) -> Result<(), Refusal> {
    let claim = |record: &mut Record| {
        let same = record.running.as_mut().filter(|running| **running == *seen);
        Ok(same.map(|running| (running.is_ending, running.version) = (true, seen.version + 1)).is_some())
    };
    if Record::change(app.store(), claim).await? {
        tracing::info!(community.id = %seen.community, "removing an abandoned drill");
        remove(app, seen, false).await?;
    }
    Ok(())
}

async fn remove(app: &App, running: &Running, passed: bool) -> Result<(), Refusal> {
    // Neither waits for the other: one needs a leader, the other the file storage.
    let (undrained, removed) =
        tokio::join!(Box::pin(cluster::undrain(app, running)), Box::pin(community::remove(app, running)));
    // Any failure is worth a retry, and `not_found` would tell the caller that the drill is gone.
    undrained.and(removed).map_err(|refusal| Refusal::new(ErrorCode::Unavailable, refusal.message))?;
    let clear = |record: &mut Record| {
        record.running.take_if(|stored| stored.community == running.community);
        record.passed_at = passed.then(|| app.now()).or(record.passed_at);
        Ok(record.passed_at)
    };
    let passed_at = Record::change(app.store(), clear).await?;
    app.drills.passed_at.store(passed_at.unwrap_or_default().0, Ordering::Relaxed);
    tracing::info!(community.id = %running.community, passed, "drill ended");
    Ok(())
}

/// The drill that a node has last read, and how often since then.
type Seen = Arc<Mutex<(Option<Running>, u32)>>;

/// Registers the loop that removes an abandoned drill and reads the time of the last pass.
pub fn register_jobs(app: &App, runner: &mut Runner) {
    runner.repeat("watch_drill", &(app.clone(), Seen::default()), watch);
}

async fn watch((app, seen): (App, Seen)) -> Result<Duration, JobError> {
    let mut seen = seen.lock().await;
    // After a failure the count starts again.
    let (before, reads) = std::mem::take(&mut *seen);
    let Record { passed_at, running } = Record::read(app.store()).await?;
    app.drills.passed_at.store(passed_at.unwrap_or_default().0, Ordering::Relaxed);
    let reads = if running.is_some() && running == before { reads + 1 } else { 0 };
    match running {
        Some(running) if reads >= ABANDONED_AFTER_READS => remove_abandoned(&app, &running).await?,
        running => *seen = (running, reads),
    }
    Ok(WATCH_INTERVAL)
}
