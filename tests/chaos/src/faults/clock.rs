//! Wall clocks that jump, and certificates that age.

use std::fs;

use anyhow::{Context as _, Result, ensure};

use super::{
    injection::{Injection, RECOVERY_TIMEOUT_S},
    network::{self, Cut},
};
use crate::{
    recorder::now_ms,
    shell::sh,
    site::set_clock,
    wait::{until, within},
};

const DAY_S: i64 = 86_400;

/// Sets the clocks, and waits until the nodes' logs show that time.
async fn set(at: &Injection<'_>, nodes: &[usize], seconds: i64) -> Result<()> {
    nodes.iter().try_for_each(|node| set_clock(*node, seconds))?;
    for node in nodes {
        within(30, || async {
            // Registering writes a line.
            at.community.owner.at(*node).register(None).await?;
            let log = at.members.log_tail(*node);
            let date = log.lines().next_back().and_then(|line| line.get(..19)).context("a line")?;
            ensure!(
                date.chars().all(|letter| letter.is_ascii_digit() || "-T:".contains(letter)),
                "no time: {date}"
            );
            let ahead = sh(&format!("date -ud '{date}' +%s"))?.parse::<i64>()? - now_ms().cast_signed() / 1_000;
            ensure!((ahead - seconds).abs() < 4, "n{node} is {ahead} s ahead");
            Ok(())
        })
        .await?;
    }
    Ok(())
}

/// The clocks jump, and are corrected later.
pub(crate) async fn jump(at: &Injection<'_>, nodes: &[usize], seconds: i64) -> Result<String> {
    let jumped = set(at, nodes, seconds).await;
    at.hold().await;
    set(at, nodes, 0).await.and(jumped)?;
    Ok(format!("the time logged was {seconds:+} s off"))
}

/// The node's lease must end although its clock goes back.
pub(crate) async fn set_back_while_apart(at: &Injection<'_>) -> Result<String> {
    let apart = async {
        set(at, &[at.node], -120).await?;
        let coasts = within(30, || async {
            ensure!(at.metric(at.node, "hubbub_cluster_coasting").await? > 0.0);
            Ok(())
        });
        at.expect(coasts.await.is_ok(), "promise 13: a node kept its lease without a leader");
        set(at, &[at.node], 0).await
    };
    network::cut_during(at, &network::links(at, Cut::Peers), apart).await
}

pub(crate) async fn run_fast(at: &Injection<'_>) -> Result<String> {
    for seconds in 1..5 {
        set_clock(at.node, seconds)?;
        crate::wait::sleep_ms(1_000).await;
    }
    jump(at, &[at.node], 5).await
}

/// What happens while the days pass.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum Meanwhile {
    Running,
    Off,
    /// A node is cut off until its links have ended, so that they need a new handshake.
    Apart,
}

/// All clocks leap by `days` for good. Certificates last seven, and every node must get a new one.
pub(crate) async fn age(at: &Injection<'_>, days: i64, meanwhile: Meanwhile) -> Result<String> {
    let certificate = |node| fs::read(at.members.folder(node).join("cluster/certificate.pem")).unwrap_or_default();
    let before: Vec<_> = at.all().into_iter().map(certificate).collect();
    let seconds = fs::read_to_string("n0.clock")?.trim().parse::<i64>()? + days * DAY_S;
    let cut = network::links(at, Cut::Peers);
    match meanwhile {
        Meanwhile::Running => {}
        Meanwhile::Off => at.all().into_iter().for_each(|node| at.members.kill(node)),
        Meanwhile::Apart => at.members.lab.cut(&cut)?,
    }
    at.all().into_iter().try_for_each(|node| set_clock(node, seconds))?;
    match meanwhile {
        Meanwhile::Running => {}
        Meanwhile::Off => at.recover().await?,
        Meanwhile::Apart => drop(network::cut_in_turn(at, &[&cut], 10_000).await?),
    }
    let renewed = until(RECOVERY_TIMEOUT_S, "not renewed", || {
        at.all().into_iter().all(|node| certificate(node) != before[node])
    })
    .await;
    at.expect(renewed.is_ok(), "a node has not renewed its certificate");
    set(at, &at.all(), seconds).await?;
    Ok(format!("the clocks are {} days ahead", seconds / DAY_S))
}
