//! Samples what members have stored, and reads the records that nodes share. The drill uses the same findings.

use std::time::Duration;

use hubbub_base::store::record::Record;
use hubbub_media::files::Files;
use hubbub_operations::records::{DIRECTORY, LINEAGE, REGION, ROLLBACK};
use hubbub_storage::{ErrorChain, Store, StoreError, transfer::backup::Damage};
use serde_json::{Map, Value};
use tokio::time::timeout;

use super::finding::Finding;

/// How long a sample goes on to further logs, and how long a check may take in all.
const SAMPLE_TIME: Duration = Duration::from_secs(2);
const TIMEOUT: Duration = Duration::from_secs(10);
/// Records that a node may not read again until its next start.
const RECORDS: [&str; 5] = [DIRECTORY, LINEAGE, REGION, ROLLBACK, "drill"];

async fn in_time<T>(read: impl Future<Output = Result<T, StoreError>>) -> Result<T, String> {
    let read = timeout(TIMEOUT, read).await.map_err(|_| format!("no response within {} s", TIMEOUT.as_secs()))?;
    read.map_err(|error| ErrorChain(&error).to_string())
}

/// Looks for holes and unreadable rows in a sample of the logs; `None` for a store in memory.
pub(crate) async fn history(store: &dyn Store) -> Option<Finding> {
    const CHECK: &str = "history";
    let sample = async {
        let Some(snapshot) = store.snapshot().await? else { return Ok(None) };
        snapshot.sample(SAMPLE_TIME).await.map(Some)
    };
    Some(match in_time(sample).await.transpose()? {
        Ok(damage) if damage.is_empty() => {
            let accepted = if damage.ever_lost.events() > 0 { " beyond the accepted loss" } else { "" };
            Finding::ok(CHECK, format!("a sample of {} logs lacks nothing{accepted}", damage.logs))
        }
        Ok(damage) => {
            Finding::fault(CHECK, format!("in a sample of {} logs, {damage}", damage.logs), Damage::REMEDY)
        }
        Err(why) => {
            Finding::warning(CHECK, format!("the logs could not be sampled: {why}"), "run `hubbub store check`")
        }
    })
}

/// Looks for a sample of the uploaded files in the file storage.
pub(crate) async fn uploads(files: &Files) -> Finding {
    const CHECK: &str = "uploads";
    match files.check_health().await {
        Ok(health) => match health.fault().filter(|_| !health.missing.is_empty()) {
            Some((found, remedy)) => Finding::fault(CHECK, found, remedy),
            None => Finding::ok(CHECK, format!("a sample of {} uploaded files is in the storage", health.sampled)),
        },
        Err(why) => {
            Finding::fault(CHECK, format!("the uploaded files could not be sampled: {why}"), "check `files.url`")
        }
    }
}

/// A finding for each damaged record. Its reader may reject more, so there is none that says ok.
pub(super) async fn records(store: &dyn Store) -> Vec<Finding> {
    let mut findings = Vec::new();
    for key in RECORDS {
        let record = Record::<Map<String, Value>>::new(key, "or better, copy its row from a backup");
        match timeout(TIMEOUT, record.read(store)).await {
            Ok(Ok(_)) => {}
            Ok(Err(StoreError::Damaged(remedy))) => {
                findings.push(Finding::fault("records", format!("the record `{key}` cannot be read"), remedy));
            }
            // The check `history` reports a store that has stopped responding.
            _ => break,
        }
    }
    findings
}
