//! Scans files with clamd.
//!
//! clamd goes on scanning after its client has given up, so both the time and the number of scans are bounded.

use std::{
    io,
    path::{Path, PathBuf},
    time::Duration,
};

use clamav_client::tokio::{Socket, Tcp, ping, scan_file};
use tokio::{sync::Semaphore, time::timeout};

const CHUNK_BYTES: usize = 256 * 1024;
const PING_WITHIN: Duration = Duration::from_secs(3);

/// Where clamd listens.
#[derive(Debug, Clone, PartialEq, Eq)]
enum Address {
    Socket(PathBuf),
    Tcp(String),
}

/// What clamd has found.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Verdict {
    /// Nothing.
    Clean,
    /// The malware with this name.
    Infected(String),
    /// The file is larger than clamd's `StreamMaxLength`.
    TooLarge,
}

/// A clamd.
#[derive(Debug)]
pub struct Scanner {
    address: Address,
    within: Duration,
    running: Semaphore,
}

impl Scanner {
    /// The clamd at `address`, which is the path of a socket, or a host and a port.
    #[must_use]
    pub fn new(address: &str, within: Duration, at_once: usize) -> Self {
        let address =
            if address.starts_with('/') { Address::Socket(address.into()) } else { Address::Tcp(address.into()) };
        Self { address, within, running: Semaphore::new(at_once) }
    }

    /// Checks that clamd answers.
    ///
    /// # Errors
    /// It cannot be reached, or is something else.
    pub async fn ping(&self) -> io::Result<()> {
        let answer = match &self.address {
            Address::Socket(socket_path) => timeout(PING_WITHIN, ping(Socket { socket_path })).await??,
            Address::Tcp(host_address) => timeout(PING_WITHIN, ping(Tcp { host_address })).await??,
        };
        if answer == clamav_client::PONG {
            Ok(())
        } else {
            Err(io::Error::other("what answers there is not clamd"))
        }
    }

    /// Scans a file.
    ///
    /// # Errors
    /// clamd cannot be reached, takes too long, or gives no verdict.
    pub async fn scan(&self, file: &Path) -> io::Result<Verdict> {
        let _permit = self.running.acquire().await.map_err(io::Error::other)?;
        let chunk = Some(CHUNK_BYTES);
        let answer = match &self.address {
            Address::Socket(socket_path) => {
                timeout(self.within, scan_file(file, Socket { socket_path }, chunk)).await??
            }
            Address::Tcp(host_address) => {
                timeout(self.within, scan_file(file, Tcp { host_address }, chunk)).await??
            }
        };
        verdict(&String::from_utf8_lossy(&answer))
    }
}

/// Only the exact answer for a clean file counts as one.
fn verdict(answer: &str) -> io::Result<Verdict> {
    let answer = answer.split('\0').next().unwrap_or_default().trim();
    match answer.strip_prefix("stream: ").map(|result| (result, result.strip_suffix(" FOUND"))) {
        Some(("OK", _)) => Ok(Verdict::Clean),
        Some((_, Some(name))) => {
            Ok(Verdict::Infected(name.chars().filter(char::is_ascii_graphic).take(100).collect()))
        }
        _ if answer.contains("size limit exceeded") => Ok(Verdict::TooLarge),
        _ => Err(io::Error::other(format!("clamd answered {answer:.200?}"))),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_answer_that_is_not_understood_lets_nothing_pass() {
        assert_eq!(verdict("stream: OK\0").ok(), Some(Verdict::Clean));
        assert_eq!(verdict("stream: Not.OK FOUND\0").ok(), Some(Verdict::Infected("Not.OK".into())));
        assert_eq!(verdict("INSTREAM size limit exceeded. ERROR\0").ok(), Some(Verdict::TooLarge));
        for answer in ["", "OK", "HTTP/1.1 200 OK", "stream: Can't allocate memory ERROR\0"] {
            assert!(verdict(answer).is_err(), "{answer}");
        }
    }
}
