//! Kills the node that all members are connected to, and times their return to the other nodes.

use std::time::{Duration, Instant};

use anyhow::{Context, Result, ensure};
use futures_util::future::join_all;
use tokio::{task::spawn_local, time::sleep};

use super::{
    args::Target,
    audience::Audience,
    plan::{self, Pace, Size, SplitMix},
    talk::{check_badges, talk},
    tally::Faults,
};
use crate::{community::quantile, report::Figure};

/// The SDK's maximum random delay before its first reconnect.
const BACKOFF: Duration = Duration::from_millis(500);
const AT_ONCE: usize = 200;
/// Time for the sessions to be stored.
const SETTLE_TIME: Duration = Duration::from_secs(5);
/// The evening's own pace, for long enough to show that everybody is served again.
const PACE: Pace = Pace { seconds: 5, messages_per_s: 20, room_s: 60, visit_s: 1_800, renames: 0 };

pub(crate) async fn measure(target: &Target, members: usize) -> Result<Vec<Figure>> {
    let size = Size { members, rooms: 100, threads: members / 5 };
    let mut audience = Audience::prepare(target, size, false).await?;
    let cluster = audience.servers.hubbub().and_then(|deployment| deployment.members());
    ensure!(cluster.is_some_and(|cluster| cluster.len() >= 3), "this needs three nodes: add --peers hubbub3");
    audience.make_accounts().await?;
    audience.join(AT_ONCE).await?;
    for member in (0..members).filter(|member| plan::has_role(*member)) {
        audience.give_role(member).await?;
    }
    audience.servers.sql("ANALYZE").await?;
    let cluster = audience.servers.hubbub().and_then(|deployment| deployment.members()).context("a cluster")?;
    let killed = cluster.leader().await.context("there is no leader")?;
    audience.members.iter().for_each(|member| member.state.borrow_mut().node = killed);
    audience.open(AT_ONCE, size.viewers()).await?;
    sleep(SETTLE_TIME).await;

    let (began, others) = (Instant::now(), Vec::from_iter((0..cluster.len()).filter(|node| *node != killed)));
    cluster.kill(killed);
    let returning = audience.members.iter().cloned().zip(others.iter().cycle()).map(|(member, node)| {
        member.disconnect();
        member.state.borrow_mut().node = *node;
        spawn_local(async move {
            sleep(BACKOFF.mul_f64(rand::random())).await;
            member.resume().await.map(|()| began.elapsed().as_secs_f64())
        })
    });
    let seconds = join_all(returning).await.into_iter().map(|done| done?).collect::<Result<Vec<f64>>>()?;

    check_badges(&audience);
    talk(&audience, PACE, &mut SplitMix(0)).await?;
    let faults = audience.shared.tally.borrow().faults.clone();
    ensure!(faults == Faults::default(), "the members were not served afterwards: {faults:?}");
    ensure!(others.iter().all(|node| cluster.runs(*node)), "another node has ended");
    audience.stop().await?;
    let back = |share: f64| {
        let name = format!("{}: until {:.0} % of {members} members are back", target.name(), share * 100.0);
        Figure::new(name, quantile(seconds.clone(), share), "s")
    };
    Ok(vec![back(0.5), back(0.95).at_most(30.0), back(1.0)])
}
