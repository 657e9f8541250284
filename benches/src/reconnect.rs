//! The reconnect storm: a node dies and all its sessions reconnect, while other clients keep sending.
//!
//! In a cluster the last node is killed and its clients move to the others; a single node is restarted immediately.
//! Senders are distributed like all clients, so some are cut off too and resend their unanswered messages.

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use anyhow::{Result, ensure};
use serde::Serialize;
use tokio::time::{sleep, sleep_until};

use crate::{
    ledger::Verdict,
    participants::{
        JoinedClients,
        shared::{Resumption, lock},
    },
    peer::{Peer, hubbub::HubbubPeer},
    recorder::{Latency, summary},
    schedule::{Arrivals, Case, Schedule, Timing},
};

/// A session counts only if it resumes within this time.
const RESUME_DEADLINE: Duration = Duration::from_secs(10);
/// How long clients keep running after that.
const AFTERWARDS: Duration = Duration::from_secs(2);
/// From the last join to the first message.
const LEAD: Duration = Duration::from_millis(500);
/// Longest wait for in-flight messages.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(30);
/// Clients that send.
const SENDERS: usize = 20;

#[derive(Debug, Clone, Copy)]
pub(crate) struct Storm {
    pub(crate) sessions: usize,
    pub(crate) per_room: usize,
    pub(crate) at_once: usize,
    pub(crate) messages_per_s: u32,
    /// How long the database is monitored before the node is killed.
    pub(crate) before: Duration,
}

#[derive(Debug, Clone, Serialize)]
pub(crate) struct StormReport {
    pub(crate) peer: String,
    pub(crate) run: u32,
    pub(crate) sessions: usize,
    pub(crate) cut_off: usize,
    pub(crate) back_in_10_s: usize,
    pub(crate) back_in_10_s_percent: f64,
    /// From the death of the node to the response to `resume`.
    pub(crate) back: Latency,
    /// Failed attempts.
    pub(crate) failures: u64,
    /// Sessions that no node could resume, so their clients had to start over.
    pub(crate) sessions_lost: u64,
    /// Database statements per second before the node is killed, and in the 10 s after. `None` for the embedded
    /// store.
    pub(crate) statements_before_per_s: Option<f64>,
    pub(crate) statements_during_per_s: Option<f64>,
    pub(crate) statements_rise_percent: Option<f64>,
    pub(crate) delivery: Latency,
    pub(crate) verdict: Verdict,
}

impl Storm {
    fn case(&self) -> Case {
        Case {
            name: "storm",
            rooms: self.sessions.div_ceil(self.per_room),
            members_per_room: self.per_room,
            senders: SENDERS.min(self.sessions),
            messages_per_s: self.messages_per_s,
        }
    }
}

/// Runs one storm on a peer that counts its database's statements. A node of a cluster stays dead.
pub(crate) async fn storm(peer: &Arc<HubbubPeer>, storm: Storm, run: u32) -> Result<StormReport> {
    ensure!(storm.messages_per_s > 0 && storm.sessions > 0 && storm.per_room > 0, "counts must be above 0");
    let case = storm.case();
    let names = peer.prepare(case.rooms, storm.sessions).await?;
    let assignments: Vec<usize> = (0..storm.sessions).map(|client| case.room_of_client(client)).collect();
    let joined = JoinedClients::gather(peer, &names, &assignments, storm.at_once).await?;
    let timing = Timing {
        arrivals: Arrivals::Even,
        warm_up: storm.before,
        window: RESUME_DEADLINE + AFTERWARDS,
        drain: DRAIN_TIMEOUT,
    };
    let schedule = Schedule::new(case, timing, Instant::now() + LEAD);
    let participants = joined.begin(schedule.clone())?;

    sleep_until(schedule.start().into()).await;
    let calm = peer.statements().await?;
    sleep_until(schedule.window_start().into()).await;
    let before = peer.statements().await?;
    let victim = peer.nodes() - 1;
    let died = Instant::now();
    peer.kill(victim).await?;
    if peer.nodes() == 1 {
        peer.start_again(victim).await?;
    }
    sleep((died + RESUME_DEADLINE).saturating_duration_since(Instant::now())).await;
    let after = peer.statements().await?;
    sleep_until(schedule.window_end().into()).await;
    participants.drain(DRAIN_TIMEOUT).await;
    let away = participants.away();
    let outcome = participants.finish().await?;

    let shared = outcome.shared;
    let delivery = lock(&shared.recorder).delivery_latency();
    let returns = shared.returns.into_inner().unwrap_or_else(std::sync::PoisonError::into_inner);
    let times: Vec<Duration> = returns.iter().map(|back| back.back.saturating_duration_since(died)).collect();
    let in_time = times.iter().filter(|time| **time <= RESUME_DEADLINE).count();
    let cut_off = returns.len() + away;
    let rate = |from: Option<u64>, to: Option<u64>, within: Duration| {
        Some(to?.saturating_sub(from?) as f64 / within.as_secs_f64())
    };
    let calm_rate = rate(calm, before, storm.before);
    let storm_rate = rate(before, after, RESUME_DEADLINE);
    let failures = |back: &Resumption| u64::from(back.failures);
    Ok(StormReport {
        peer: peer.name().to_owned(),
        run,
        sessions: storm.sessions,
        cut_off,
        back_in_10_s: in_time,
        back_in_10_s_percent: 100.0 * in_time as f64 / cut_off.max(1) as f64,
        back: summary(&times)?,
        failures: returns.iter().map(failures).sum(),
        sessions_lost: shared.counts.sessions_lost.into_inner(),
        statements_before_per_s: calm_rate,
        statements_during_per_s: storm_rate,
        statements_rise_percent: calm_rate.zip(storm_rate).map(|(calm, storm)| 100.0 * (storm / calm - 1.0)),
        delivery,
        verdict: outcome.verdict,
    })
}
