//! Probes the file storage and the virus scanner.

use hubbub_media::files::Files;

use super::facts::UploadFacts;

pub(super) async fn probe(files: &Files) -> UploadFacts {
    let scanner = async {
        let failure = files.scanner()?.ping().await.err();
        Some((files.settings().scanner.clone(), failure.map(|error| error.to_string())))
    };
    let (written, health, scanner) = tokio::join!(files.probe(), files.check_health(), scanner);
    UploadFacts {
        url: files.settings().url.clone(),
        health,
        failure: written.err().map(|error| error.for_operators()),
        scanner,
    }
}
