//! The file storage and the virus scanner.

use crate::doctor::{facts::UploadFacts, finding::Finding};

pub(super) fn check(facts: &UploadFacts) -> Vec<Finding> {
    let place = if facts.url.is_empty() { "the data directory" } else { &facts.url };
    let storage = match &facts.failure {
        Some(why) => Finding::fault(
            "uploads",
            format!("files cannot be stored in {place}: {why}"),
            "correct the `[files]` settings or the clock, or free up space; messages without files are not \
             affected",
        ),
        None if facts.is_unshared => Finding::ok(
            "uploads",
            "uploads are off: in a cluster, `files.url` must point to a bucket or a shared folder (docs/files.md)",
        ),
        None => Finding::ok("uploads", format!("files are stored in {place}")),
    };
    let scanner = facts.scanner.iter().map(|(address, failure)| match failure {
        Some(why) => Finding::warning(
            "scanner",
            format!("clamd at {address} does not answer ({why}), so new files are quarantined"),
            "start it, or correct `files.scanner`; the files are then scanned automatically",
        ),
        None => Finding::ok("scanner", format!("clamd at {address} answers")),
    });
    std::iter::once(storage).chain(scanner).collect()
}
