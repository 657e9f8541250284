//! The sequence of a drill: talkers send throughout, other checks run concurrently, and logs are compared last.

use std::{
    sync::atomic::{AtomicBool, Ordering},
    time::Duration,
};

use futures_util::future::join_all;
use tokio::{
    sync::mpsc,
    time::{Instant, sleep, timeout_at},
};
use tokio_util::sync::CancellationToken;

use super::{
    access,
    endpoint::Endpoint,
    error::RETRY_AFTER,
    files::{self, File},
    logs, monitor, moves,
    report::{Check, count, seconds},
    run::Run,
    search,
    talker::{Talker, Tally},
};

const PROGRESS_INTERVAL: Duration = Duration::from_secs(10);
/// A longer wait is a finding unless the operator is breaking things: clients give up a request after this time.
const WAIT_MAX: Duration = Duration::from_secs(15);
/// How long the end of `--watch` waits for a node that the operator has just started.
const RETURN_TIMEOUT: Duration = Duration::from_secs(10);

#[derive(Debug, Clone, Copy)]
pub(super) struct Script {
    pub(super) duration: Duration,
    pub(super) disrupt: bool,
    pub(super) watch: bool,
}

/// What the steps leave for the comparison.
struct Prepared {
    files: Vec<File>,
    is_guest_removed: bool,
}

impl Script {
    /// Returns whether it ran to its end. `stop` ends the watching if that has begun, and otherwise the drill.
    pub(super) async fn play(self, run: &Run<'_>, stop: &CancellationToken) -> bool {
        let is_watching = AtomicBool::new(false);
        let aborted = async {
            stop.cancelled().await;
            is_watching.load(Ordering::Relaxed)
        };
        tokio::select! {
            biased;
            false = aborted => false,
            () = Box::pin(monitor::until_removed(run, self.watch)) => false,
            is_complete = Box::pin(self.talk_and_compare(run, stop, &is_watching)) => is_complete,
        }
    }

    async fn talk_and_compare(self, run: &Run<'_>, stop: &CancellationToken, is_watching: &AtomicBool) -> bool {
        run.progress(&format!("talking through {}", count(run.nodes.len(), "node")));
        let quiet = CancellationToken::new();
        let steps = async {
            let prepared = Box::pin(self.prepare(run)).await;
            if self.watch {
                is_watching.store(true, Ordering::Relaxed);
                run.progress("watching: break what you like, repair it, and press Ctrl-C for the verdict");
            }
            self.wait(run, stop).await;
            quiet.cancel();
            run.progress("comparing every node with the ledger");
            prepared
        };
        let (prepared, ()) = tokio::join!(steps, Box::pin(self.talk(run, &quiet)));
        let deadline = Instant::now() + RETURN_TIMEOUT;
        while self.watch && !run.nodes.iter().all(Endpoint::is_up) && Instant::now() < deadline {
            sleep(RETRY_AFTER).await;
        }
        let nodes = run.nodes_to_check();
        if !nodes.is_empty() {
            Box::pin(compare(run, &nodes, &prepared)).await;
        }
        !nodes.is_empty()
    }

    async fn prepare(self, run: &Run<'_>) -> Prepared {
        let nodes = run.nodes_to_check();
        run.progress("uploading files, and removing a member");
        let files = files::upload_all(run, &nodes).await;
        let removed = access::remove_guest(run, &nodes).await;
        if let Err(error) = &removed {
            run.findings.fail(Check::Privacy, format!("the removal of a member could not be checked: {error}"));
        }
        moves::check(run, self.disrupt).await;
        Prepared { files, is_guest_removed: removed.is_ok() }
    }

    async fn wait(self, run: &Run<'_>, stop: &CancellationToken) {
        let end = run.started + self.duration;
        while Instant::now() < end {
            let messages = run.ledger.lock().len();
            run.progress(&format!("{} so far", count(messages, "message")));
            if timeout_at(end.min(Instant::now() + PROGRESS_INTERVAL), stop.cancelled()).await.is_ok() {
                return;
            }
        }
    }

    async fn talk(self, run: &Run<'_>, quiet: &CancellationToken) {
        let findings = run.findings;
        let mut talkers: Vec<_> = (0..run.drill.talkers.len()).map(|index| Talker::new(run, index)).collect();
        let (written, to_read) = mpsc::channel(logs::READ_BACK_MAX);
        let talking = join_all(talkers.iter_mut().map(|talker| talker.talk(written.clone(), quiet)));
        drop(written);
        let (outcomes, through) = tokio::join!(talking, logs::read_back(run, to_read));
        if let Some(error) = outcomes.into_iter().find_map(Result::err) {
            findings.fail(Check::Sending, format!("a message was never acknowledged: {error}"));
            findings.skip(Check::Delivery, "the talk broke off");
            return findings.skip(Check::Retries, "the talk broke off");
        }
        for (_, node) in run.nodes.iter().enumerate().filter(|(index, _)| !through.contains(index)) {
            findings.fail(Check::Sending, format!("{node} has acknowledged no message"));
        }
        if let Some(wait) = findings.longest_wait().filter(|wait| !self.watch && *wait > WAIT_MAX) {
            findings.fail(Check::Sending, format!("a message waited for {}", seconds(wait)));
        }
        let messages = run.ledger.lock().len();
        findings.pass(Check::Sending, format!("{messages} messages through {}", count(through.len(), "node")));
        let tallies = join_all(talkers.into_iter().map(Talker::catch_up)).await;
        let sum = |of: fn(&Tally) -> usize| tallies.iter().map(of).sum::<usize>();
        let (deliveries, resumes) = (sum(|tally| tally.deliveries), sum(|tally| tally.resumes));
        if deliveries == 0 || resumes == 0 {
            findings
                .fail(Check::Delivery, format!("{deliveries} events arrived, and {resumes} sessions were resumed"));
        }
        findings.pass(Check::Delivery, format!("{deliveries} events arrived in order, across {resumes} resumes"));
        findings.pass(
            Check::Retries,
            format!("{} retries with the same key made no duplicate", sum(|tally| tally.retries)),
        );
    }
}

async fn compare(run: &Run<'_>, nodes: &[&Endpoint], prepared: &Prepared) {
    let (findings, all) = (run.findings, count(nodes.len(), "node"));
    if run.drill.has_search {
        search::check(run, nodes, prepared.is_guest_removed.then_some(&run.drill.guest)).await;
        findings.pass(Check::Search, format!("new messages are found on {all}"));
    } else {
        findings.skip(Check::Search, "`search.enabled` is off");
    }
    if prepared.is_guest_removed {
        access::try_reading(run, nodes).await;
        let searched = if findings.is_ok(Check::Search) { ", also in search" } else { "" };
        findings.pass(Check::Privacy, format!("a private room and a removal hold on {all}{searched}"));
    }
    logs::compare(run, nodes).await;
    files::compare(run, nodes, &prepared.files).await;
    findings.pass(Check::Nodes, format!("{all} reached"));
}
