//! Connects members to the actors until memory runs low.

use std::{sync::Arc, time::Instant};

use anyhow::{Context, Result, anyhow};
use hubbub_actors::{Caller, session::SessionHandle};
use hubbub_protocol::{
    ids::RoomId,
    op::{Intents, Mode, Op},
    sync::ListCursors,
};

use super::probe::{Probe, Totals};
use crate::{community::world::World, evening::plan::SplitMix, output, parallel::in_parallel};

/// Members who open the page at the same time.
const AT_ONCE: usize = 256;
/// Members connected between two checks of free memory.
const BATCH: usize = 10_000;
/// Connecting stops below this much available memory, which is left for the talk phase.
const RESERVE_KIB: u64 = 2 * 1024 * 1024;
/// About this many members record latencies.
const SAMPLE: usize = 2_000;

#[derive(Debug)]
pub(super) struct Person {
    pub(super) caller: Caller,
    pub(super) probe: Arc<Probe>,
    pub(super) session: SessionHandle,
    /// The room on screen; a background tab has none.
    pub(super) room: Option<RoomId>,
}

fn available_kib() -> Result<u64> {
    let info = std::fs::read_to_string("/proc/meminfo")?;
    let line = info.lines().find_map(|line| line.strip_prefix("MemAvailable:")).context("no `MemAvailable`")?;
    Ok(line.trim().trim_end_matches("kB").trim().parse()?)
}

/// Every tenth member looks at one of `rooms`.
pub(super) async fn open(
    world: &World,
    rooms: &[RoomId],
    members: usize,
    totals: &Arc<Totals>,
) -> Result<Vec<Person>> {
    // The step is coprime with 10, so viewers are sampled in proportion.
    let step = members / SAMPLE / 10 * 10 + 1;
    let open = |member: usize| {
        let room = member.is_multiple_of(10).then(|| rooms[SplitMix(member as u64).room(rooms.len(), true)]);
        let badges = if room.is_some() { "badge of a viewer" } else { "badge in the background" };
        let probe = Arc::new(Probe::new(Arc::clone(totals), member.is_multiple_of(step).then_some(badges)));
        let (sessions, totals) = (world.hub.sessions(), Arc::clone(totals));
        async move {
            let (caller, began) = (Caller::without_device(World::user(member)), Instant::now());
            let intents = Intents::ALL.with(Intents::SYNC);
            let session = sessions.identify(probe.clone(), 1, caller, String::new(), intents).await;
            let session = session.map_err(|code| anyhow!("a session was refused: {code:?}"))?;
            probe.answered.notified().await;
            let sync =
                Op::Sync { cursors: ListCursors::new(), hidden: room.is_none(), preferences: Some(String::new()) };
            for op in
                [sync].into_iter().chain(room.map(|room| Op::Subscribe { room, after: None, mode: Mode::Live }))
            {
                session.request(2, op);
                probe.answered.notified().await;
            }
            totals.times().delays.record("opening", began);
            Ok(Person { caller, probe, session, room })
        }
    };
    let mut people = Vec::with_capacity(members);
    while people.len() < members {
        let first = people.len();
        if first > 0 && available_kib()? < RESERVE_KIB {
            output::note(&format!("memory is short: only {first} members come online"));
            break;
        }
        people.extend(in_parallel(BATCH.min(members - first), AT_ONCE, |at| open(first + at)).await?);
    }
    Ok(people)
}
