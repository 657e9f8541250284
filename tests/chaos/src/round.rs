//! One round: a new installation, its faults one after another, and then all checks.

use std::{
    path::Path,
    sync::{Arc, atomic::Ordering},
    time::Duration,
};

use anyhow::{Context as _, Result};
use hubbub_protocol::ids::RoomId;
use hubbub_tests::cluster::community::TestCommunity;
use tokio::{
    sync::watch,
    time::{Instant, sleep},
};

use crate::{
    api::{Api, Community},
    ending,
    faults::Injection,
    internals,
    people::{Habits, Person},
    plan::{Step, Target},
    real_time,
    recorder::Recorder,
    setup::Setup,
    shared::Shared,
    site::{Programs, Site},
    verdict::{Injected, Outcome},
    wait::within,
    workloads::{self, Context, Phase},
};

const PEOPLE: usize = 10;
/// Several for each node's shards, and few enough that people meet in them.
const ROOMS: usize = 12;
/// The time over which the rate before the first fault is measured.
const WARM_UP: Duration = Duration::from_secs(5);

/// Runs in the current directory. An error means that there was no round.
pub(crate) async fn run(setup: Setup, programs: Programs, plan: &[Step], habits: Habits) -> Result<Outcome> {
    let site = Site::start(setup, programs).await?;
    let members = &site.members;
    for node in 0..members.len() {
        members.wait_until_ready(node, Duration::from_secs(120)).await?;
    }
    if setup != Setup::Single {
        internals::watch_fence(&site)?;
    }
    let shared = Arc::new(Shared::new(Recorder::create(Path::new("history.jsonl"))?));
    let mut community = TestCommunity::set(&members.url(0), ROOMS).await?;
    let api = Api::new(members.urls())?;
    let mut injection = Injection::new(&site, &shared, &api).await?;

    let ((end, over), phase, health) =
        (watch::channel(false), watch::Sender::new(Phase::Faults), members.watched());
    let (mut people, mut running) = (Vec::new(), Vec::new());
    let (slowdown, least) = if habits.rate < 150.0 { (3, habits.rate / 3.0) } else { (1, 100.0) };
    for (name, workload) in workloads::ALL.into_iter().filter(|_| setup != Setup::Aging) {
        let (community, receivers) = (Community::create(&api).await?, site.receivers.clone());
        running.push((
            name,
            tokio::spawn(workload(Context {
                community,
                shared: shared.clone(),
                receivers,
                phase: phase.subscribe(),
                slowdown,
                last_turns: 0.into(),
            })),
        ));
    }
    for number in 0..PEOPLE {
        let habits = Habits { seed: habits.seed ^ number as u64, rate: habits.rate / PEOPLE as f64 };
        people.push(Person::begin(members, &community, &shared, &health, number, habits, over.clone()).await?);
    }
    let (begun, mut outcome) = (Instant::now(), Outcome::default());
    outcome.doubts.extend(warm_up(&shared, least).await.err().map(|error| format!("{error:#}")));
    if setup != Setup::Single {
        members.established().await?;
    }

    let checked = async {
        for (number, step) in plan.iter().enumerate() {
            inject(&mut injection, &community.rooms, (number + 1, step), &mut outcome).await?;
        }
        shared.fault_begins("the last fault", false);
        end.send_replace(true);
        phase.send_replace(Phase::Healed);
        for person in &mut people {
            person.finish_sends().await;
        }
        community.renew_owner_token(&members.url(0)).await?;
        ending::every_node_serves_every_room(members, &community, &shared).await?;
        let heads = ending::read_logs(&members.urls(), &community, &shared).await?;
        ending::settle(&people, &heads).await;
        people.drain(..).for_each(|person| person.leaves(&shared, &community.rooms));
        if setup != Setup::Single {
            let heads = heads.into_iter().map(|(room, head)| (room, head.0));
            outcome.count("elections", internals::check_cluster(&site, &shared, heads).await?);
        }
        let records = shared.check(&mut outcome)?;
        outcome.violations.extend(real_time::check(&records));
        for (name, workload) in running {
            match workload.await? {
                Ok(count) => outcome.count(name, count as u64),
                Err(error) => outcome.violations.push(format!("{name}: {error:#}")),
            }
        }
        injection.recover().await
    };
    if let Err(error) = checked.await {
        shared.trouble(format!("{error:#}"));
    }
    outcome.violations.extend(shared.take_violations().into_iter().chain(internals::alarms(&site)));
    outcome.seconds = begun.elapsed().as_secs();
    outcome.load = std::fs::read_to_string("/proc/loadavg")?.trim().to_owned();
    Ok(outcome)
}

/// Waits until `least` sends are acknowledged a second.
async fn warm_up(shared: &Shared, least: f64) -> Result<()> {
    within(30, || async {
        let before = shared.tally.acks.load(Ordering::Relaxed);
        sleep(WARM_UP).await;
        let rate = (shared.tally.acks.load(Ordering::Relaxed) - before) as f64 / WARM_UP.as_secs_f64();
        anyhow::ensure!(
            rate >= least,
            "only {rate:.0} sends a second before the first fault, of {least:.0} needed"
        );
        Ok(())
    })
    .await
}

/// Fails if the installation does not recover.
async fn inject(
    at: &mut Injection<'_>,
    rooms: &[RoomId],
    (number, step): (usize, &Step),
    outcome: &mut Outcome,
) -> Result<()> {
    let Step { fault, target, pick, before, held } = *step;
    sleep(before).await;
    // A node may have ended late after the fault before.
    at.recover().await.context("no recovery")?;
    let node = match target {
        Target::Leader => at.members.leader().await,
        Target::Owner => at.members.owner(rooms[pick % rooms.len()]).await,
        Target::Any => None,
    };
    (at.node, at.held) = (node.unwrap_or(pick % at.members.len()), held);
    let (title, begun) = (format!("fault {number}, {} at n{}", fault.name, at.node), Instant::now());
    let time = hubbub_protocol::time::Timestamp(crate::recorder::now_ms().cast_signed());
    at.shared.fault_begins(&title, fault.separates_nodes() && at.members.len() > 1);
    let proof = (fault.inject)(at).await.map_err(|error| format!("{error:#}"));
    let lasted = begun.elapsed();
    let recovered = at.recover().await;
    at.shared.fault_ends();
    let (Ok(summary) | Err(summary)) = &proof;
    println!(
        "{time} {title}, {:.1} s, then {:.1} s to recover: {summary}",
        lasted.as_secs_f64(),
        (begun + lasted).elapsed().as_secs_f64()
    );
    match proof {
        Ok(proof) => outcome.faults.push(Injected { kind: fault.kind, name: fault.name.to_owned(), proof }),
        Err(why) => outcome.doubts.push(format!("{title} has no proof: {why}")),
    }
    recovered.context("no recovery")
}
