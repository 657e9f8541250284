//! Background tasks of a drill: probing every node, and renewing the drill.

use std::{sync::atomic::Ordering, time::Duration};

use futures_util::future::join_all;
use hubbub_app::drill::shapes::DrillStep;
use reqwest::Method;
use tokio::time::{Instant, sleep};

use super::{
    endpoint::{CONNECT_TIMEOUT, Endpoint, send},
    report::{Check, seconds},
    run::Run,
};

const PROBE_INTERVAL: Duration = Duration::from_millis(500);
const RENEW_INTERVAL: Duration = Duration::from_secs(1);

/// Returns only if the drill no longer exists. With `expects_outages`, a node that comes back is no finding.
pub(super) async fn until_removed(run: &Run<'_>, expects_outages: bool) {
    let renew = async {
        while !run.step(DrillStep::Renew).await.is_err_and(|error| error.is_denial()) {
            sleep(RENEW_INTERVAL).await;
        }
    };
    tokio::select! {
        () = renew => {}
        _ = join_all(run.nodes.iter().map(|node| probe(run, node, expects_outages))) => {}
    }
    let found =
        "the nodes no longer know this drill: it was cut off from all of them, or the store went back in time";
    run.findings.fail(Check::Nodes, found.to_owned());
}

async fn probe(run: &Run<'_>, node: &Endpoint, expects_outages: bool) {
    let mut down_since = None;
    loop {
        let probed_at = Instant::now();
        let outcome =
            send(node.request(Method::GET, "/readyz?exclude=store").timeout(CONNECT_TIMEOUT)).await.map(drop);
        node.up.store(outcome.is_ok(), Ordering::Relaxed);
        match (outcome, down_since) {
            (Err(error), None) => {
                down_since = Some(probed_at);
                let found = format!("{node} has stopped serving: {error}");
                run.progress(&found);
                if !expects_outages {
                    run.findings.fail(Check::Nodes, found);
                }
            }
            (Ok(()), Some(since)) => {
                down_since = None;
                run.progress(&format!("{node} is back after {}", seconds(Instant::now() - since)));
            }
            _ => {}
        }
        sleep(PROBE_INTERVAL).await;
    }
}
