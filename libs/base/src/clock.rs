//! The time: the machine's, less any jump that the database's clock does not confirm.
//!
//! Nodes share due times and leases. One that followed a wrong jump would send scheduled messages early, drop pushes as
//! expired, apply retention too soon, and postpone the jobs that it stores.

use std::{
    sync::{
        Arc, LazyLock,
        atomic::{AtomicI64, Ordering},
    },
    time::{Duration, Instant, SystemTime, UNIX_EPOCH},
};

use hubbub_jobs::{JobError, Runner};
use hubbub_protocol::{ports::Clock, time::Timestamp};
use hubbub_storage::Store;

/// The largest step that needs no confirmation. It is less than what a job's lease tolerates.
const STEP_MS_MAX: u64 = 5_000;
const POLL_INTERVAL: Duration = Duration::from_secs(1);
/// How often the job of a node without a database runs, with nothing to do.
const IDLE_FOR: Duration = Duration::from_hours(24);

static BEGUN: LazyLock<Instant> = LazyLock::new(Instant::now);
static ORIGIN: Origin = Origin(AtomicI64::new(0));

/// `time` in milliseconds.
#[must_use]
pub fn millis(time: Duration) -> u64 {
    u64::try_from(time.as_millis()).unwrap_or(u64::MAX)
}

/// The operating system's clock, with all its jumps.
#[derive(Debug, Clone, Copy, Default)]
pub struct MachineClock;

impl Clock for MachineClock {
    fn now(&self) -> Timestamp {
        let since = SystemTime::now().duration_since(UNIX_EPOCH).unwrap_or_default();
        Timestamp(i64::try_from(since.as_millis()).unwrap_or(i64::MAX))
    }
}

/// The clock of this process.
#[derive(Debug, Clone, Copy, Default)]
pub struct SystemClock;

impl Clock for SystemClock {
    fn now(&self) -> Timestamp {
        let machine = MachineClock.now();
        ORIGIN.without_jump(machine).unwrap_or(machine)
    }
}

fn elapsed_ms() -> i64 {
    millis(BEGUN.elapsed()).cast_signed()
}

/// The Unix milliseconds of [`BEGUN`] by the accepted time; 0 while no database can confirm a jump.
struct Origin(AtomicI64);

impl Origin {
    /// If the machine's clock has jumped, the time that it would show otherwise.
    fn without_jump(&self, machine: Timestamp) -> Option<Timestamp> {
        let origin = self.0.load(Ordering::Relaxed);
        let steady = (origin != 0).then(|| Timestamp(origin + elapsed_ms()));
        steady.filter(|steady| steady.0.abs_diff(machine.0) > STEP_MS_MAX)
    }

    /// Accepts the machine's time, unless a jump has taken it further from the database's.
    fn accept(&self, machine: Timestamp, database: Timestamp) -> Result<(), JobError> {
        let off = |time: Timestamp| time.0.abs_diff(database.0);
        if let Some(steady) = self.without_jump(machine).filter(|steady| off(*steady) < off(machine)) {
            return Err(JobError::transient(format!(
                "this machine's clock has jumped by {} s, away from the database's, and is ignored: sync both to one \
                 time source",
                (machine.0 - steady.0) / 1_000
            )));
        }
        self.0.store(machine.0 - elapsed_ms(), Ordering::Relaxed);
        Ok(())
    }
}

/// From now on, jumps of the machine's clock need the confirmation of `store`, if that has a clock of its own.
pub fn register_jobs(store: &Arc<dyn Store>, runner: &mut Runner) {
    runner.repeat("watch_clock", store, |store| async move {
        if ORIGIN.0.load(Ordering::Relaxed) == 0 || ORIGIN.without_jump(MachineClock.now()).is_some() {
            let Some(database) = store.info().await?.clock else { return Ok(IDLE_FOR) };
            ORIGIN.accept(MachineClock.now(), database)?;
        }
        Ok(POLL_INTERVAL)
    });
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn clock_jump_needs_database_confirmation() {
        for jump_ms in [3_600_000, -3_600_000] {
            let (origin, now) = (Origin(0.into()), MachineClock.now());
            let jumped = now.plus_ms(jump_ms);
            assert_eq!(origin.without_jump(jumped), None, "without a database");
            origin.accept(now, jumped).expect("the clock at the start, whatever the database's says");
            assert!(origin.accept(jumped, now).is_err());
            assert!(origin.without_jump(jumped).is_some_and(|steady| steady.0.abs_diff(now.0) < 60_000));
            origin.accept(jumped, jumped).expect("confirmed");
            assert!(origin.without_jump(now).is_some(), "going back is a jump now");
        }
    }
}
