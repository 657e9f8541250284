//! A mixed day: messages with their real timing, sped up, along with other user activity.
//!
//! The busiest day of each archive is used, and all of them run at once, like communities sharing a server. Without
//! archives, a synthetic day is used. In proportion to the messages, users also type, react, read a page of
//! history, and lose their connection.

pub(crate) mod recorded;

use std::{
    sync::Arc,
    time::{Duration, Instant},
};

use anyhow::{Result, ensure};
use serde::Serialize;
use tokio::time::sleep_until;

use self::recorded::Line;
use crate::{
    ledger::Verdict,
    load::per,
    participants::{JoinedClients, ScheduledAction, shared::Action},
    peer::{Peer, hubbub::HubbubPeer},
    processes::Usage,
    reconnect::latency_of,
    recorder::Latency,
    schedule::{Due, Schedule},
};

const LEAD: Duration = Duration::from_millis(500);
const DRAIN_MAX: Duration = Duration::from_secs(30);
const JOINING_AT_ONCE: usize = 32;
/// Other actions per thousand messages: typing before nearly every one, a page read for one in five, a lost
/// connection for one in twenty. If an archive has no reactions, one message in ten gets one.
const TYPING: usize = 900;
const PAGES: usize = 200;
const RECONNECTS: usize = 50;
const REACTIONS: usize = 100;

#[derive(Debug, Clone, Copy)]
pub(crate) struct Day {
    pub(crate) clients: usize,
    /// Speed-up over real time.
    pub(crate) speed: f64,
}

#[derive(Debug, Clone, Serialize)]
pub(crate) struct DayReport {
    pub(crate) peer: String,
    pub(crate) run: u32,
    pub(crate) archives: String,
    pub(crate) clients: usize,
    pub(crate) rooms: usize,
    pub(crate) messages: usize,
    #[serde(rename = "acts")]
    pub(crate) other_actions: usize,
    pub(crate) day_s: f64,
    pub(crate) deliveries: u64,
    pub(crate) cpu_us_per_delivery: f64,
    pub(crate) bytes_per_delivery: f64,
    pub(crate) rss_kib: u64,
    pub(crate) delivery: Latency,
    pub(crate) ack: Latency,
    pub(crate) resumed: usize,
    pub(crate) other_refusals: u64,
    pub(crate) verdict: Verdict,
}

/// Simulates one day.
pub(crate) async fn live(
    peer: &Arc<HubbubPeer>,
    lines: &[Line],
    archives: &str,
    day: Day,
    run: u32,
) -> Result<DayReport> {
    ensure!(day.speed > 0.0, "a day that does not pass cannot be measured");
    let rooms = lines.iter().map(|line| line.room + 1).max().unwrap_or_default();
    ensure!(rooms > 0 && day.clients >= rooms, "{} clients cannot be in {rooms} rooms", day.clients);
    let assignments = assignments(lines, rooms, day.clients);
    let names = peer.prepare_seated(rooms, &assignments).await?;
    let joined = JoinedClients::gather(peer, &names, &assignments, JOINING_AT_ONCE).await?;
    let (dues, actions) = plan(lines, &assignments, rooms, day.speed);
    let other_actions = actions.len() - dues.len();
    let schedule = Schedule::recorded(dues, Instant::now() + LEAD);
    let messages = schedule.total() as usize;
    let participants = joined.begin(schedule.clone(), actions)?;
    sleep_until(schedule.start().into()).await;
    let before = Usage::of(&peer.parts())?;
    sleep_until(schedule.window_end().into()).await;
    participants.drain(DRAIN_MAX).await;
    let lived = schedule.start().elapsed();
    let after = Usage::of(&peer.parts())?;
    let outcome = participants.finish().await?;
    let (deliveries, bytes) = {
        let recorder = crate::participants::shared::lock(&outcome.shared.recorder);
        (recorder.delivered(), recorder.received_bytes())
    };
    let ack = crate::participants::shared::lock(&outcome.shared.recorder).answer_latency();
    Ok(DayReport {
        peer: peer.name().to_owned(),
        run,
        archives: archives.to_owned(),
        clients: day.clients,
        rooms,
        messages,
        other_actions,
        day_s: lived.as_secs_f64(),
        deliveries,
        cpu_us_per_delivery: per(after.cpu_since(&before).values().sum(), deliveries),
        bytes_per_delivery: bytes as f64 / deliveries.max(1) as f64,
        rss_kib: after.rss_kib(),
        delivery: latency_of(&outcome.shared.recorder),
        ack,
        resumed: crate::participants::shared::lock(&outcome.shared.returns).len(),
        other_refusals: outcome.shared.counts.other_refusals.into_inner(),
        verdict: outcome.verdict,
    })
}

/// Assigns each client a room: one client per room, and the rest in proportion to the rooms' messages.
fn assignments(lines: &[Line], rooms: usize, clients: usize) -> Vec<usize> {
    let mut said = vec![0_usize; rooms];
    lines.iter().for_each(|line| said[line.room] += 1);
    let mut assignments: Vec<usize> = (0..rooms).collect();
    let left = clients - rooms;
    let (mut sum, mut given) = (0, 0);
    for (room, count) in said.iter().enumerate() {
        sum += count;
        let upto = left * sum / lines.len().max(1);
        assignments.extend(std::iter::repeat_n(room, upto - given));
        given = upto;
    }
    assignments
}

/// The due time and sender of each message, and all actions in chronological order.
fn plan(lines: &[Line], assignments: &[usize], rooms: usize, speed: f64) -> (Vec<Due>, Vec<ScheduledAction>) {
    let mut members = vec![Vec::new(); rooms];
    assignments.iter().enumerate().for_each(|(client, room)| members[*room].push(client));
    let (mut dues, mut actions) = (Vec::with_capacity(lines.len()), Vec::new());
    let mut owed = [0_usize; 4];
    for (number, line) in lines.iter().enumerate() {
        let there = &members[line.room];
        let client = there[line.user % there.len()];
        let after = line.after.div_f64(speed);
        dues.push(Due { after, sender: client, room: line.room });
        let number = u32::try_from(number).unwrap_or(u32::MAX);
        actions.push(ScheduledAction { after, client, action: Action::Send(number) });
        let reactions = line.reactions.map_or(REACTIONS, |count| count * 1_000);
        let shares = [
            (Action::Type, TYPING),
            (Action::React, reactions),
            (Action::Page, PAGES),
            (Action::Reconnect, RECONNECTS),
        ];
        for (kind, (action, share)) in shares.into_iter().enumerate() {
            owed[kind] += share;
            while owed[kind] >= 1_000 {
                owed[kind] -= 1_000;
                // Rotate through the room's clients, so that each gets a turn.
                let client = there[(line.user + actions.len()) % there.len()];
                actions.push(ScheduledAction { after, client, action });
            }
        }
    }
    (dues, actions)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn line(second: u64, room: usize, user: usize) -> Line {
        Line { after: Duration::from_secs(second), room, user, reactions: None }
    }

    #[test]
    fn every_room_has_somebody_and_busy_ones_have_most() {
        let lines: Vec<Line> = (0..100).map(|second| line(second, usize::from(second >= 90), 1)).collect();
        let assignments = assignments(&lines, 2, 22);
        assert_eq!(assignments.len(), 22);
        let in_room = |room| assignments.iter().filter(|assigned| **assigned == room).count();
        assert_eq!((in_room(0), in_room(1)), (19, 3));
    }

    #[test]
    fn a_day_passes_faster_and_acts_come_by_their_shares() {
        let lines: Vec<Line> = (0..1_000).map(|second| line(second, 0, second as usize)).collect();
        let (dues, actions) = plan(&lines, &[0, 0, 0], 1, 10.0);
        assert_eq!(dues[999].after, Duration::from_millis(99_900));
        let count = |action: Action| actions.iter().filter(|scheduled| scheduled.action == action).count();
        let counts = [Action::Type, Action::React, Action::Page, Action::Reconnect].map(count);
        assert_eq!(counts, [TYPING, REACTIONS, PAGES, RECONNECTS]);
        assert!(actions.is_sorted_by_key(|scheduled| scheduled.after));
    }
}
