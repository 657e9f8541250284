//! The shared state of a running drill.

use std::sync::atomic::{AtomicUsize, Ordering};

use hubbub_app::drill::shapes::{Drill, DrillAccount, DrillCluster, DrillStep};
use hubbub_base::output;
use hubbub_protocol::ids::{MessageKey, RoomId};
use parking_lot::Mutex;
use reqwest::Method;
use serde_json::{Value, json};
use tokio::time::Instant;
use uuid::Uuid;

use super::{
    endpoint::{CONNECT_TIMEOUT, Endpoint, fetch},
    error::{CallError, TIMEOUT, with_retries},
    ledger::{Ledger, Message, Violation},
    report::{Check, Findings},
};

pub(super) struct Run<'a> {
    pub(super) drill: Drill,
    /// The nodes that were reached at the start.
    pub(super) nodes: Vec<Endpoint>,
    pub(super) findings: &'a Findings,
    pub(super) ledger: Mutex<Ledger>,
    pub(super) started: Instant,
    /// The node that gets the next step.
    steps_at: AtomicUsize,
}

impl<'a> Run<'a> {
    pub(super) fn new(drill: Drill, nodes: Vec<Endpoint>, findings: &'a Findings) -> Self {
        Self {
            drill,
            nodes,
            findings,
            ledger: Mutex::default(),
            started: Instant::now(),
            steps_at: AtomicUsize::new(0),
        }
    }

    pub(super) fn progress(&self, what: &str) {
        output::to_stderr(&format!("{:>4} s  {what}", self.started.elapsed().as_secs()));
    }

    pub(super) fn report(&self, violation: Option<Violation>) {
        if let Some((check, found)) = violation {
            self.findings.fail(check, found);
        }
    }

    /// The index of the first node from `index` on that is up, or else of any.
    pub(super) fn next_up(&self, index: usize) -> usize {
        let all = self.nodes.len();
        (index..index + all).find(|index| self.nodes[index % all].is_up()).unwrap_or(index) % all
    }

    /// The nodes on which a check can run now. Each other one is a finding.
    pub(super) fn nodes_to_check(&self) -> Vec<&Endpoint> {
        let (up, down): (Vec<_>, Vec<_>) = self.nodes.iter().partition(|node| node.is_up());
        for node in down {
            self.findings.fail(Check::Nodes, format!("{node} is not serving, and was left out of the checks"));
        }
        up
    }

    pub(super) fn steps_path(&self) -> String {
        format!("/v1/admin/drills/{}/steps", self.drill.id)
    }

    pub(super) async fn step_on(&self, node: &Endpoint, step: DrillStep) -> Result<DrillCluster, CallError> {
        let within = if matches!(step, DrillStep::Renew) { CONNECT_TIMEOUT } else { TIMEOUT };
        let request = node.request(Method::POST, &self.steps_path()).bearer_auth(&self.drill.key);
        fetch(request.json(&step).timeout(within)).await
    }

    /// Tries a step on any node. After a failure, the next attempt goes to another.
    pub(super) async fn step(&self, step: DrillStep) -> Result<DrillCluster, CallError> {
        let index = self.next_up(self.steps_at.load(Ordering::Relaxed));
        self.step_on(&self.nodes[index], step)
            .await
            .inspect_err(|_| self.steps_at.store(index + 1, Ordering::Relaxed))
    }

    /// Enters a new message in the ledger.
    pub(super) fn draft(&self, by: &DrillAccount, room: RoomId, text: String) -> Message {
        let message = Message { room, key: MessageKey(Uuid::now_v7()), by: by.user, text };
        self.ledger.lock().sending(&message);
        message
    }

    /// Enters the response to a message in the ledger, and returns its seq.
    pub(super) fn acknowledged(&self, message: &Message, response: &Value) -> Result<u64, CallError> {
        let seq = response["seq"].as_u64().filter(|seq| *seq > 0);
        let seq = seq.ok_or_else(|| CallError::pending("the response has no seq"))?;
        self.report(self.ledger.lock().acknowledged(message.key, seq));
        Ok(seq)
    }

    /// Sends a message of the owner over REST, and returns its seq.
    pub(super) async fn post(
        &self,
        node: &Endpoint,
        room: RoomId,
        text: &str,
        files: &[&str],
    ) -> Result<u64, CallError> {
        let message = self.draft(&self.drill.owner, room, text.to_owned());
        let (path, body) = (format!("/v1/rooms/{room}/messages"), json!({"text": text, "files": files}));
        let attempt = || {
            let request = node.request(Method::POST, &path).bearer_auth(&self.drill.owner.token);
            fetch(request.header("idempotency-key", message.key.0.to_string()).json(&body))
        };
        self.acknowledged(&message, &with_retries(attempt).await?)
    }
}

/// The WebSocket request that sends `message`.
pub(super) fn send_request(message: &Message, retry: bool) -> Value {
    json!({"op": "send", "room": message.room, "key": message.key, "text": message.text, "retry": retry})
}
