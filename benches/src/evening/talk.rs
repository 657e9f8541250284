//! The talk phase: runs the plan as an open loop, then checks that all events and badges arrived.

use std::{
    rc::Rc,
    time::{Duration, Instant},
};

use anyhow::Result;
use serde_json::json;
use tokio::time::sleep_until;

use super::{
    audience::Audience,
    http::RESPONSE_TIMEOUT,
    member::Member,
    plan::{self, Act, Pace, RENAMED_ROOM, SplitMix},
    script::Client,
};

/// How long an author types before sending.
const TYPING: Duration = Duration::from_secs(1);
/// How long events may take once every request is answered; later ones are lost.
const EVENTS_TIMEOUT: Duration = Duration::from_secs(30);
/// The same for badges, which a server may collect for 5 s.
const BADGES_TIMEOUT: Duration = Duration::from_secs(12);

pub(crate) async fn talk(audience: &Audience, pace: Pace, rng: &mut SplitMix) -> Result<()> {
    let (shared, began) = (&audience.shared, Instant::now());
    for (at, act) in plan::acts(shared.size, pace, rng) {
        sleep_until((began + at).into()).await;
        begin(audience, act, began + at, rng);
    }
    let unfinished = audience.until_none(RESPONSE_TIMEOUT, |all| all.shared.tally.borrow().running as u64).await;
    let lost = audience.until_none(EVENTS_TIMEOUT, events_missing).await;
    let badges = audience.until_none(BADGES_TIMEOUT, badges_missing).await;
    shared.nodes.iter().for_each(|node| node.close_idle());
    let faults = &mut shared.tally.borrow_mut().faults;
    faults.failed += unfinished;
    faults.lost += lost;
    // The contract lets a server drop `unread` pushes under pressure.
    faults.badges_missing += if shared.client == Client::Unread { 0 } else { badges };
    Ok(())
}

/// Starts checking the badges of all background tabs. No room may be unread yet.
pub(crate) fn check_badges(audience: &Audience) {
    let size = audience.shared.size;
    for member in &audience.members[size.viewers()..] {
        member.state.borrow_mut().unread = vec![false; size.rooms];
    }
}

fn begin(audience: &Audience, act: Act, at: Instant, rng: &mut SplitMix) {
    let (shared, members) = (&audience.shared, &audience.members);
    let viewers = &members[..shared.size.viewers()];
    match act {
        Act::Write { viewer, mentions } => {
            // If the planned author is busy or away, the next viewer who is there writes.
            let is_there = |member: &&Rc<Member>| member.state.borrow().is_ready && !member.state.borrow().is_busy;
            let author = Rc::clone(viewers[viewer..].iter().find(is_there).unwrap_or(&viewers[0]));
            let room = author.state.borrow().view.map_or(0, |view| view.room);
            let mentioned = mentions.map(|member| members[member].account.borrow().id.clone());
            author.state.borrow_mut().writing += 1;
            shared.spawn(async move {
                let written = author.write(room, mentioned, at + TYPING).await;
                author.state.borrow_mut().writing -= 1;
                written
            });
        }
        Act::ChangeRoom { viewer } => {
            let room = rng.room(shared.size.rooms, plan::has_role(viewer));
            alone(&viewers[viewer], async move |member| member.change_room(room).await);
        }
        Act::LookAway { viewer } => alone(&viewers[viewer], async |member| member.look_away().await),
        Act::GoAndCome { member } if members[member].state.borrow().writing > 0 => {}
        Act::GoAndCome { member } => alone(&members[member], async |member| member.go_and_come().await),
        Act::Rename => {
            let (all, name) = (Rc::clone(shared), format!("renamed-{}", rng.below(1_000_000)));
            shared.spawn(async move {
                let path = format!("/rooms/{}", all.community.rooms[RENAMED_ROOM]);
                all.nodes[0].call(("PATCH", &path), &all.community.owner, &json!({"name": name})).await?;
                all.tally.borrow_mut().delays.record("rename", at);
                Ok(())
            });
        }
        Act::GiveRole => {
            let Some(member) = viewers.iter().find(|member| !member.state.borrow().has_role) else { return };
            member.state.borrow_mut().has_role = true;
            let (all, user) = (Rc::clone(shared), member.account.borrow().id.clone());
            // The first node, unless it was killed and its members have moved.
            let node = members[0].state.borrow().node;
            shared.spawn(async move { all.community.give_role(&all.nodes[node], &user).await });
        }
    }
}

/// Begins an action that changes the member's room or connection, unless another such action is still going on.
fn alone(member: &Rc<Member>, act: impl AsyncFnOnce(&Rc<Member>) -> Result<()> + 'static) {
    if std::mem::replace(&mut member.state.borrow_mut().is_busy, true) {
        return;
    }
    let acting = Rc::clone(member);
    member.shared.spawn(async move {
        let done = act(&acting).await;
        acting.state.borrow_mut().is_busy = false;
        done
    });
}

/// Acknowledged events of their open rooms that viewers have not got.
fn events_missing(audience: &Audience) -> u64 {
    let written = &audience.shared.tally.borrow().written;
    let views = audience.members.iter().filter_map(|member| member.state.borrow().view);
    views.map(|view| written[view.room].head.saturating_sub(view.cursor.unwrap_or_default())).sum()
}

/// Rooms with new messages that background tabs do not show as unread.
fn badges_missing(audience: &Audience) -> u64 {
    let written = &audience.shared.tally.borrow().written;
    let missing = |member: &Rc<Member>| {
        let unread = &member.state.borrow().unread;
        (0..unread.len()).filter(|room| !unread[*room] && written[*room].head > 0 && member.sees(*room)).count()
    };
    audience.members.iter().map(missing).sum::<usize>() as u64
}
