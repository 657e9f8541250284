//! The virus scanner's verdict on a file, accounting for content that the scanner silently skips.

use std::{io, path::Path};

use hubbub_files::{
    job::{Job, JobError},
    scanner::{Scanner, Verdict},
};

use super::Files;

impl Files {
    /// Scans the local copy of a file of `size` bytes.
    pub(super) async fn verdict(&self, scanner: &Scanner, content: &Path, size: u64) -> io::Result<Verdict> {
        let entry_bytes = self.settings.scan_size_max.0;
        if size > entry_bytes {
            return Ok(Verdict::TooLarge);
        }
        let verdict = scanner.scan(content).await?;
        if verdict != Verdict::Clean {
            return Ok(verdict);
        }
        match self.decoder.run(Job::Unpack { entry_bytes }, content, None).await {
            Ok(found) if !found.holds_too_much => Ok(Verdict::Clean),
            Ok(_) | Err(JobError::Rejected(_)) => Ok(Verdict::TooLarge),
            Err(error) => Err(io::Error::other(error)),
        }
    }
}
