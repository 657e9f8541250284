//! The loop that followers of the log share: it reads the feeds of the shards that this node owns.
//!
//! # Invariants
//!
//! * A shard's events are handled in order, at least once.
//! * A position moves only after its events are handled, so a round may fail, panic or be dropped anywhere.

use std::{
    collections::{BTreeMap, BTreeSet},
    sync::Arc,
    time::Duration,
};

use async_trait::async_trait;
use hubbub_protocol::{error::Refusal, ids::ShardSeq, shard::ShardId};
use hubbub_storage::{OrUnavailable as _, StoredEvent, feed};
use tokio::{sync::Mutex, time::Instant};

use crate::{commits::Commits, error::JobError, handle::Jobs, meter::Meter};

/// Events read from one shard at a time, and about as many as are handled together.
const PAGE: usize = 500;
/// How often positions are stored when no result is. After a crash, events without a result are read again.
const SAVE_INTERVAL: Duration = Duration::from_secs(30);
/// How often the heads of all shards are read, to find those that have come from another node.
const CHECK_INTERVAL: Duration = Duration::from_secs(5);
/// The pause after a round is four times its length within these bounds, so that a busy node works in large batches.
/// The shortest pause grows with the number of nodes, so that a cluster runs no more rounds than a single node.
const PAUSE_MIN: Duration = Duration::from_millis(100);
const PAUSE_MAX: Duration = Duration::from_secs(1);

/// How far the feeds of shards have been handled.
pub type Positions = BTreeMap<ShardId, ShardSeq>;

/// What turns events into results, and stores those together with its positions.
#[async_trait]
pub trait Follower: Send + Sync {
    /// The stored positions. Called whenever the node's shards have changed to `owned`, of which `gained` are new.
    async fn positions(&self, owned: &[ShardId], gained: &[ShardId]) -> Result<Positions, Refusal>;

    /// Whether any event that is committed by now can have a result. Otherwise they are passed over unread.
    async fn wants_events(&self) -> Result<bool, Refusal> {
        Ok(true)
    }

    /// Handles events. Stores `positions` with their results, and with `must_store` also without any. Returns whether
    /// it has stored them.
    async fn handle(
        &self,
        events: &[StoredEvent],
        positions: &Positions,
        must_store: bool,
    ) -> Result<bool, Refusal>;
}

/// One follower's place in the log.
#[derive(Debug)]
pub struct Feed {
    jobs: Jobs,
    meter: Arc<Meter>,
    commits: Arc<Commits>,
    state: Mutex<State>,
}

#[derive(Debug, Default)]
struct State {
    /// Of the shards that this node owns.
    positions: Positions,
    /// Those that are ahead of the store.
    unsaved: Positions,
    saved_at: Option<Instant>,
    /// When the heads were last read; none after a round that did not finish.
    checked_at: Option<Instant>,
    /// The shards to read next.
    behind: BTreeSet<ShardId>,
}

impl Feed {
    /// The feed for the loop `name`, which each commit on this node wakes.
    #[must_use]
    pub fn new(jobs: &Jobs, name: &'static str) -> Self {
        let (meter, commits) = (jobs.meter(name), Arc::<Commits>::default());
        jobs.0.followers.write().push((commits.clone(), meter.clone()));
        Self { jobs: jobs.clone(), meter, commits, state: Mutex::default() }
    }

    /// One round of the loop, for [`Runner::repeat`](crate::Runner::repeat).
    ///
    /// # Errors
    /// Those of the store and of the follower.
    pub async fn round(&self, follower: &dyn Follower) -> Result<Duration, JobError> {
        let (began, mut state) = (Instant::now(), self.state.lock().await);
        let is_wanted = self.step(&mut state, follower).await?;
        if !state.behind.is_empty() {
            return Ok(Duration::ZERO);
        }
        drop(state);
        let shortest = self.jobs.0.placement.shared_pause(if is_wanted { PAUSE_MIN } else { PAUSE_MAX });
        tokio::time::sleep((began.elapsed() * 4).min(PAUSE_MAX).max(shortest)).await;
        Ok(CHECK_INTERVAL)
    }

    /// Handles every event that is committed on this node's shards. Returns whether there were any.
    ///
    /// # Errors
    /// Those of the store and of the follower.
    pub async fn catch_up(&self, follower: &dyn Follower) -> Result<bool, Refusal> {
        let mut state = self.state.lock().await;
        let before = state.positions.clone();
        state.checked_at = None;
        self.step(&mut state, follower).await?;
        while !state.behind.is_empty() {
            self.step(&mut state, follower).await?;
        }
        Ok(state.positions != before)
    }

    /// Handles the next page of every shard that is behind. Returns whether the follower wants events.
    async fn step(&self, state: &mut State, follower: &dyn Follower) -> Result<bool, Refusal> {
        let changed = self.commits.take_shards();
        let is_known = changed.iter().all(|shard| state.positions.contains_key(shard));
        let checked_at = state.checked_at.take().filter(|at| is_known && at.elapsed() < CHECK_INTERVAL);
        let heads = if checked_at.is_none() { self.check_shards(state, follower).await? } else { Vec::new() };
        state.behind.extend(changed);
        // Asked after the events are known, so that a new recipient misses none.
        let is_wanted = state.behind.is_empty() || follower.wants_events().await?;
        if is_wanted {
            self.read_pages(state, follower).await?;
        } else {
            state.behind.clear();
            advance(state, follower, &[], heads.into_iter().collect()).await?;
        }
        if state.behind.is_empty() {
            self.meter.set_lag(0, self.jobs.now());
        }
        state.checked_at = checked_at.or_else(|| Some(Instant::now()));
        Ok(is_wanted)
    }

    /// Finds out which shards this node owns, and returns the heads of those that are behind.
    async fn check_shards(
        &self,
        state: &mut State,
        follower: &dyn Follower,
    ) -> Result<Vec<(ShardId, ShardSeq)>, Refusal> {
        let placement = &self.jobs.0.placement;
        let all = (0..placement.shard_bits().count()).map(ShardId);
        let owned: Vec<_> =
            all.filter(|shard| placement.ownership(*shard).owner == placement.this_node()).collect();
        if !state.positions.keys().eq(&owned) {
            let gained: Vec<_> =
                owned.iter().copied().filter(|shard| !state.positions.contains_key(shard)).collect();
            let stored = follower.positions(&owned, &gained).await?;
            let position = |shard| stored.get(shard).max(state.positions.get(shard)).copied().unwrap_or_default();
            state.positions = owned.iter().map(|shard| (*shard, position(shard))).collect();
        }
        let mut heads = feed::heads(&*self.jobs.0.store, &owned).await.or_unavailable()?;
        let lag = |(shard, head): &(ShardId, ShardSeq)| head.0.saturating_sub(state.positions[shard].0);
        heads.retain(|head| lag(head) > 0);
        self.meter.set_lag(heads.iter().map(lag).sum(), self.jobs.now());
        state.behind = heads.iter().map(|(shard, _)| *shard).collect();
        Ok(heads)
    }

    async fn read_pages(&self, state: &mut State, follower: &dyn Follower) -> Result<(), Refusal> {
        let mut shards = std::mem::take(&mut state.behind).into_iter().peekable();
        while shards.peek().is_some() {
            let (mut events, mut reached) = (Vec::new(), Positions::new());
            while let Some(shard) = shards.next_if(|_| events.len() < PAGE) {
                let Some(position) = state.positions.get(&shard) else { continue };
                let page = match self.commits.take_events(shard, *position) {
                    Some(events) => events,
                    None => self.jobs.0.store.feed(shard, *position, PAGE).await.or_unavailable()?,
                };
                reached.extend(page.last().map(|last| (shard, last.shard_seq)));
                state.behind.extend((page.len() == PAGE).then_some(shard));
                events.extend(page);
            }
            advance(state, follower, &events, reached).await?;
            self.meter.done(events.len());
        }
        Ok(())
    }
}

/// Has `follower` handle `events`, and moves the positions to `reached`.
async fn advance(
    state: &mut State,
    follower: &dyn Follower,
    events: &[StoredEvent],
    reached: Positions,
) -> Result<(), Refusal> {
    if reached.is_empty() {
        return Ok(());
    }
    let mut unsaved = state.unsaved.clone();
    unsaved.extend(&reached);
    let must_store = state.saved_at.get_or_insert_with(Instant::now).elapsed() >= SAVE_INTERVAL;
    if follower.handle(events, &unsaved, must_store).await? {
        (unsaved, state.saved_at) = (Positions::new(), Some(Instant::now()));
    }
    state.unsaved = unsaved;
    state.positions.extend(reached);
    Ok(())
}
