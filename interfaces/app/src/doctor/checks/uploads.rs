//! The file storage and the virus scanner.

use hubbub_media::files::health::StorageHealth;

use crate::doctor::{facts::UploadFacts, finding::Finding};

pub(super) fn check(facts: &UploadFacts) -> Vec<Finding> {
    let place = if facts.url.is_empty() { "the data directory" } else { &facts.url };
    let storage = match (&facts.failure, &facts.health) {
        (Some(why), _) => Finding::fault(
            "uploads",
            format!("files cannot be stored in {place}: {why}"),
            "correct the `[files]` settings or the clock, or free up space; messages without files are not \
             affected",
        ),
        (None, Err(why)) => Finding::fault(
            "uploads",
            format!("files cannot be read from {place}: {why}"),
            "correct the `[files]` settings, or the permissions of the folder or bucket",
        ),
        (None, Ok(health)) => of_health(health, place),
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

fn of_health(health: &StorageHealth, place: &str) -> Finding {
    if let Some((found, remedy)) = health.fault() {
        return Finding::fault("uploads", format!("{place}: {found}"), remedy);
    }
    if health.is_unshared {
        let off =
            "uploads are off: in a cluster, `files.url` must point to a bucket or a shared folder (docs/files.md)";
        return Finding::ok("uploads", off);
    }
    let parts = [
        Some(format!("files are stored in {place}")),
        (health.sampled > 0).then(|| format!("a sample of {} can be read", health.sampled)),
        (health.compared > 0).then(|| format!("{} other nodes use the same storage", health.compared)),
    ];
    Finding::ok("uploads", parts.into_iter().flatten().collect::<Vec<_>>().join("; "))
}
