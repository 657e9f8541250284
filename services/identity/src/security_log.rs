//! The security log: sign-ins, refused attempts, and changes of permissions and keys, as a chain of hashes.
//!
//! Each entry holds the hash of the one before, so none can be changed or removed without changing all that follow. A
//! node keeps the newest entry that it wrote in its data directory, where somebody with access to the database alone
//! cannot reach it.
//!
//! # Failure
//!
//! Logging never fails a request. Events are buffered while the store is unavailable, and the number dropped is
//! logged.

mod verifying;

use std::{path::PathBuf, sync::Arc, time::Duration};

use data_encoding::HEXLOWER;
use futures_util::future::BoxFuture;
use hubbub_base::clock::millis;
use hubbub_disk as disk;
use hubbub_protocol::{
    ids::UserId,
    ports::Clock,
    rest::{SecurityEvent, SecurityLogEntry},
};
use hubbub_storage::{Store, StoreError, security_log::SecurityEntry};
use parking_lot::Mutex;
use serde::{Deserialize, Serialize};
use serde_json::json;
use sha2::{Digest, Sha256};

/// The file in the data directory with the newest entry that this node wrote.
pub const HEAD_FILE: &str = "security-log-head";
/// Maximum buffered events: 2 MB.
const PENDING_MAX: usize = 10_000;
/// How long a request waits for its event to be written.
const WRITE_TIMEOUT: Duration = Duration::from_secs(1);
const PAGE: usize = 1_000;
const PRUNED: &str = "log.pruned";
const REPLACED: &str = "log.replaced";
const OVERFLOWED: &str = "log.overflowed";

/// What is stored and hashed.
#[derive(Serialize, Deserialize)]
struct Body {
    seq: u64,
    previous: String,
    #[serde(flatten)]
    event: SecurityEvent,
}

fn body_of(entry: &SecurityEntry) -> Option<Body> {
    serde_json::from_str(&entry.body).ok()
}

/// The event in `entry`, if it is a change that somebody would have to repeat if the store lost it.
#[must_use]
pub fn change_in(entry: &SecurityEntry) -> Option<SecurityEvent> {
    body_of(entry).map(|body| body.event).filter(|event| match event.action.as_str() {
        // These create an account, or end a session.
        "sign_in.registered" | "sign_in.set_up" => !event.refused,
        "session.token_reused" => true,
        "password.confirmed" | "drill.started" => false,
        action => !(event.refused || action.starts_with("sign_in.") || action.starts_with("log.")),
    })
}

fn hash(body: &str) -> String {
    HEXLOWER.encode(&Sha256::digest(body))
}

/// An entry as `SEQ:HASH`.
fn head_of(entry: &SecurityEntry) -> String {
    format!("{}:{}", entry.seq, entry.hash)
}

fn seq_of(head: &str) -> Option<u64> {
    head.split_once(':')?.0.parse().ok()
}

/// Cheap to clone.
#[derive(Debug, Clone)]
pub struct SecurityLog(Arc<Parts>);

#[derive(Debug)]
struct Parts {
    store: Arc<dyn Store>,
    clock: Arc<dyn Clock>,
    head_file: Option<PathBuf>,
    /// Buffered events, and the number dropped.
    pending: Mutex<(Vec<SecurityEvent>, u64)>,
    writing: tokio::sync::Mutex<()>,
}

impl SecurityLog {
    pub fn new(store: Arc<dyn Store>, clock: Arc<dyn Clock>, head_file: Option<PathBuf>) -> Self {
        Self(Arc::new(Parts {
            store,
            clock,
            head_file,
            pending: Mutex::default(),
            writing: tokio::sync::Mutex::default(),
        }))
    }

    /// Creates a successful event with the current time and no client address.
    #[must_use]
    pub fn event(&self, action: &str, user: Option<UserId>, detail: &str) -> SecurityEvent {
        let detail = detail.chars().filter(|char| !char.is_control()).take(300).collect();
        SecurityEvent {
            ts: self.0.clock.now(),
            action: action.to_owned(),
            refused: false,
            user,
            address: None,
            detail,
        }
    }

    /// Adds an event, and waits a moment until it is written.
    pub fn record(&self, event: SecurityEvent) -> BoxFuture<'_, ()> {
        Box::pin(async move {
            {
                let (events, lost) = &mut *self.0.pending.lock();
                if events.len() >= PENDING_MAX {
                    *lost += 1;
                    return;
                }
                events.push(event);
            }
            let log = self.clone();
            drop(tokio::time::timeout(WRITE_TIMEOUT, tokio::spawn(async move { log.flush().await })).await);
        })
    }

    /// Writes the buffered events. They stay buffered if the store is unavailable.
    pub async fn flush(&self) {
        let Ok(_one_at_a_time) = tokio::time::timeout(WRITE_TIMEOUT, self.0.writing.lock()).await else { return };
        let (mut events, lost) = self.0.pending.lock().clone();
        let count = events.len();
        events.extend(
            (lost > 0).then(|| {
                self.event(OVERFLOWED, None, &format!("{lost} events were lost while the store was away"))
            }),
        );
        if !events.is_empty() && self.append(&events, 0).await.is_ok() {
            let mut pending = self.0.pending.lock();
            pending.0.drain(..count);
            pending.1 -= lost;
        }
    }

    /// The entry that this node wrote last, or a sentence if its file is damaged.
    async fn own_head(&self) -> Result<Option<String>, String> {
        let Some(file) = &self.0.head_file else { return Ok(None) };
        match tokio::fs::read_to_string(file).await {
            Ok(head) if seq_of(&head).is_some() => Ok(Some(head.trim().to_owned())),
            Err(error) if error.kind() == std::io::ErrorKind::NotFound => Ok(None),
            _ => Err(format!("a node's file `{HEAD_FILE}` cannot be read, so the log's end cannot be checked")),
        }
    }

    /// Whether the log has the entry `head`, or has pruned it. One that cannot be parsed counts as there.
    async fn contains(&self, head: &str) -> Result<bool, StoreError> {
        let Some(seq) = seq_of(head) else { return Ok(true) };
        let found = self.0.store.security_entries(seq.saturating_sub(1), 1).await?.pop();
        Ok(found.is_some_and(|entry| entry.seq > seq || head_of(&entry) == head))
    }

    async fn append(&self, events: &[SecurityEvent], delete_through: u64) -> Result<(), StoreError> {
        // The head file is about to be overwritten, so record any mismatch in the log first.
        let replaced = match self.own_head().await {
            Ok(Some(head)) if !self.contains(&head).await? => {
                Some(self.event(REPLACED, None, &format!("entry {head} is gone")))
            }
            Ok(_) => None,
            Err(damage) => Some(self.event(REPLACED, None, &damage)),
        };
        let mut tries = 0;
        loop {
            let last = self.0.store.last_security_entry().await?;
            let (mut seq, mut previous) = last.map_or((0, String::new()), |last| (last.seq, last.hash));
            let chained = |event: &SecurityEvent| {
                seq += 1;
                let body = json!(Body { seq, previous: previous.clone(), event: event.clone() }).to_string();
                previous = hash(&body);
                SecurityEntry { seq, body, hash: previous.clone() }
            };
            let entries: Vec<SecurityEntry> = replaced.iter().chain(events).map(chained).collect();
            match self.0.store.add_security_entries(&entries, delete_through).await {
                // Another node won the race.
                Err(StoreError::Taken { .. }) if tries < 20 => tries += 1,
                Err(error) => return Err(error),
                Ok(()) => {
                    if let Some(witness) = self.0.store.witness() {
                        witness.logged(entries);
                    }
                    self.keep_head(format!("{seq}:{previous}\n")).await;
                    return Ok(());
                }
            }
        }
    }

    async fn keep_head(&self, head: String) {
        let Some(file) = self.0.head_file.clone() else { return };
        let written = tokio::task::spawn_blocking(move || disk::replace(&file, head.as_bytes())).await;
        if let Ok(Err(error)) = written {
            tracing::debug!(%error, "could not save the security log's head");
        }
    }

    /// Deletes the entries that are older than `kept`, and records where the chain begins now.
    ///
    /// # Errors
    /// The store fails.
    pub async fn prune(&self, kept: Duration) -> Result<(), StoreError> {
        let is_old = |entry: &&SecurityEntry| {
            body_of(entry).is_some_and(|body| self.0.clock.now().ms_since(body.event.ts) > millis(kept))
        };
        let oldest = self.0.store.security_entries(0, 20 * PAGE).await?;
        let Some(last) = oldest.iter().take_while(is_old).last() else { return Ok(()) };
        let _one_at_a_time = self.0.writing.lock().await;
        self.append(&[self.event(PRUNED, None, &head_of(last))], last.seq).await
    }

    /// Up to `limit` entries after `after`, oldest first.
    ///
    /// # Errors
    /// The store fails.
    pub async fn entries(&self, after: u64, limit: usize) -> Result<Vec<SecurityLogEntry>, StoreError> {
        let shown = |entry: SecurityEntry| SecurityLogEntry {
            event: body_of(&entry).map(|body| body.event),
            seq: entry.seq,
            hash: entry.hash,
        };
        Ok(self.0.store.security_entries(after, limit).await?.into_iter().map(shown).collect())
    }
}
