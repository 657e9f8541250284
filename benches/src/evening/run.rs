//! Runs one evening against one server.

use std::time::{Duration, Instant};

use anyhow::{Context, Result};
use serde::Serialize;
use serde_json::{Value, json};
use tokio::time::{sleep, timeout};

use super::{
    args::{EveningArgs, Target},
    audience::Audience,
    http::text,
    meter::{Meter, Phase},
    plan::{self, Size, SplitMix},
    talk::{check_badges, talk},
    tally::Faults,
};
use crate::{output, peer::accounts::PASSWORD};

/// Time for the search index and other followers to catch up with the set-up.
const AFTER_SETUP: Duration = Duration::from_secs(2);
const GUEST: &str = "guest";

#[derive(Debug, Clone, Serialize)]
pub(crate) struct Evening {
    pub(crate) name: String,
    pub(crate) build: String,
    pub(crate) peer: String,
    pub(crate) members: usize,
    pub(crate) rooms: usize,
    pub(crate) join: Phase,
    pub(crate) open: Phase,
    pub(crate) idle: Phase,
    pub(crate) talk: Phase,
    pub(crate) resume: Phase,
    pub(crate) is_valid: bool,
    pub(crate) faults: Faults,
}

impl Evening {
    pub(crate) fn phases(&self) -> [&Phase; 5] {
        [&self.join, &self.open, &self.idle, &self.talk, &self.resume]
    }

    pub(crate) fn nodes(&self) -> usize {
        self.talk.node_cpu_s.len()
    }

    pub(crate) fn per_member(&self, total: f64) -> f64 {
        total / self.members as f64
    }

    /// The nodes' memory growth per member, from before anybody was online to the end of `phase`.
    pub(crate) fn kib_per_member(&self, phase: &Phase) -> f64 {
        self.per_member(phase.node_rss_kib as f64 - self.join.node_rss_kib as f64)
    }
}

/// Runs all phases. `done` gets the result before the load continues for `--stay`.
pub(crate) async fn evening(
    target: &Target,
    members: usize,
    args: &EveningArgs,
    done: impl FnOnce(&Evening) -> Result<()>,
) -> Result<Evening> {
    let (name, began) = (target.name(), Instant::now());
    let progress =
        |step: &str| output::note(&format!("{name}: {step} after {:.0} s", began.elapsed().as_secs_f64()));
    let size = Size { members, rooms: args.rooms as usize, threads: args.threads };
    let mut audience = Audience::prepare(target, size, args.authors).await?;
    progress("the community is made");
    audience.make_accounts().await?;
    progress("the accounts are made");
    sleep(AFTER_SETUP).await;

    let meter = Meter { servers: &audience.servers, tally: &audience.shared.tally, costliest: args.statements };
    let with_requests = |phase| Phase { requests_max: audience.requests_max(), ..phase };
    let (at_once, mut rng) = (args.at_once as usize, SplitMix(0));
    let join = with_requests(meter.phase("join", audience.join(at_once)).await?);
    progress("all have joined");
    for member in (0..members).filter(|member| plan::has_role(*member)) {
        audience.give_role(member).await?;
    }
    // Give the query planner statistics, as an established database would have.
    audience.servers.sql("ANALYZE").await?;
    sleep(AFTER_SETUP).await;
    let open = with_requests(meter.phase("open", audience.open(at_once, size.viewers())).await?);
    progress("all are online");
    let resting = async {
        sleep(Duration::from_secs(args.idle)).await;
        Ok(())
    };
    let idle = meter.phase("idle", resting).await?;
    check_badges(&audience);
    let talked = meter.phase("talk", talk(&audience, args.pace(), &mut rng)).await?;
    progress("the talk is over");
    let resuming = audience.resume(args.resume_at_once as usize, args.resume_elsewhere.into());
    let resume = with_requests(meter.phase("resume", resuming).await?);

    let faults = audience.shared.tally.borrow().faults.clone();
    let evening = Evening {
        name: name.clone(),
        build: target.build.name.clone(),
        peer: target.spec.to_string(),
        members,
        rooms: size.rooms,
        join,
        open,
        idle,
        talk: talked,
        resume,
        is_valid: faults == Faults::default(),
        faults,
    };
    done(&evening)?;
    if let Some(seconds) = args.stay.filter(|_| audience.servers.hubbub().is_some()) {
        invite_guest(&audience).await.context("making the guest")?;
        let talking = async { while talk(&audience, args.pace(), &mut rng).await.is_ok() {} };
        // The timeout is the normal way for this to end.
        let _ = timeout(Duration::from_secs(seconds), talking).await;
    }
    audience.stop().await?;
    Ok(evening)
}

/// Makes a member with a password, and says how to sign in.
async fn invite_guest(audience: &Audience) -> Result<()> {
    let (nodes, community) = (&audience.shared.nodes, &audience.shared.community);
    let guest = nodes[0].json(("POST", "/auth/register"), "", json!({"name": GUEST, "password": PASSWORD})).await?;
    let path = format!("/communities/{}/members/@me", community.id);
    nodes[0].call(("PUT", &path), &text(&guest, "access_token")?, &Value::Null).await?;
    let addresses: Vec<String> = nodes.iter().map(|node| format!("http://{}", node.address)).collect();
    output::note(&format!("The evening goes on at {}", addresses.join(" ")));
    output::note(&format!("Sign in as `{GUEST}`, or as the moderator `owner`, with the password `{PASSWORD}`."));
    Ok(())
}
