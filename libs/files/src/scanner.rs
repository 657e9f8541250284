//! Scans files with clamd.
//!
//! clamd goes on scanning after its client has given up, so both the time and the number of scans are bounded.

use std::{io, path::Path, time::Duration};

use tokio::{
    fs::File,
    io::{AsyncBufReadExt, AsyncRead, AsyncReadExt, AsyncWrite, AsyncWriteExt, BufReader},
    net::{TcpStream, UnixStream},
    sync::Semaphore,
    time::timeout,
};

const CHUNK_BYTES: usize = 256 * 1024;
const ANSWER_BYTES_MAX: u64 = 4 * 1024;
const PING_TIMEOUT: Duration = Duration::from_secs(3);

/// What clamd has found.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Verdict {
    /// Nothing.
    Clean,
    /// The malware with this name.
    Infected(String),
    /// The file exceeds one of clamd's limits, so not all of it was scanned.
    TooLarge,
}

/// A client for clamd.
#[derive(Debug)]
pub struct Scanner {
    address: String,
    within: Duration,
    running: Semaphore,
}

impl Scanner {
    /// The clamd at `address`, which is the path of a socket, or a host and a port.
    #[must_use]
    pub fn new(address: &str, within: Duration, at_once: usize) -> Self {
        Self { address: address.to_owned(), within, running: Semaphore::new(at_once) }
    }

    /// Checks that clamd answers.
    ///
    /// # Errors
    /// It cannot be reached, or is something else.
    pub async fn ping(&self) -> io::Result<()> {
        if timeout(PING_TIMEOUT, self.request(None)).await?? == "PONG\0" {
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
        verdict(&timeout(self.within, self.request(Some(File::open(file).await?))).await??)
    }

    /// Sends a file, or a ping if there is none, and returns the response.
    async fn request(&self, file: Option<File>) -> io::Result<String> {
        if self.address.starts_with('/') {
            exchange(UnixStream::connect(&self.address).await?, file).await
        } else {
            exchange(TcpStream::connect(&self.address).await?, file).await
        }
    }
}

/// Past its `StreamMaxLength` clamd answers and hangs up, so the answer is read even if sending fails.
async fn exchange(stream: impl AsyncRead + AsyncWrite, file: Option<File>) -> io::Result<String> {
    let (reader, mut writer) = tokio::io::split(stream);
    let (mut reader, mut answer) = (BufReader::new(reader.take(ANSWER_BYTES_MAX)), Vec::new());
    let send = async {
        let Some(mut file) = file else { return writer.write_all(b"zPING\0").await };
        let (mut chunk, mut sent) = (vec![0; CHUNK_BYTES], writer.write_all(b"zINSTREAM\0").await);
        while sent.is_ok() {
            let length = file.read(&mut chunk).await?;
            let prefix = u32::try_from(length).map_err(io::Error::other)?.to_be_bytes();
            sent = writer.write_all(&[&prefix, &chunk[..length]].concat()).await;
            if length == 0 {
                break;
            }
        }
        Ok(())
    };
    tokio::try_join!(send, reader.read_until(0, &mut answer))?;
    Ok(String::from_utf8_lossy(&answer).into_owned())
}

/// Parses a response. Only an exact match counts as clean.
fn verdict(answer: &str) -> io::Result<Verdict> {
    let answer = answer.split('\0').next().unwrap_or_default().trim();
    match answer.strip_prefix("stream: ").map(|result| (result, result.strip_suffix(" FOUND"))) {
        Some(("OK", _)) => Ok(Verdict::Clean),
        // What `AlertExceedsMax` reports is no malware.
        Some((_, Some(name))) if name.starts_with("Heuristics.Limits.Exceeded") => Ok(Verdict::TooLarge),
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
    fn unknown_response_is_never_clean() {
        assert_eq!(verdict("stream: OK\0").ok(), Some(Verdict::Clean));
        assert_eq!(verdict("stream: Not.OK FOUND\0").ok(), Some(Verdict::Infected("Not.OK".into())));
        assert_eq!(verdict("stream: Heuristics.Limits.Exceeded.MaxFiles FOUND\0").ok(), Some(Verdict::TooLarge));
        for answer in ["", "OK", "HTTP/1.1 200 OK", "stream: Can't allocate memory ERROR\0"] {
            assert!(verdict(answer).is_err(), "{answer}");
        }
    }

    /// Regression: such a file was quarantined as if clamd were unreachable.
    #[tokio::test]
    async fn response_is_read_when_clamd_closes_early() {
        let folder = tempfile::tempdir().expect("a folder");
        let (socket, file) = (folder.path().join("clamd"), folder.path().join("long"));
        std::fs::write(&file, vec![0; 8 << 20]).expect("our own folder");
        let listener = tokio::net::UnixListener::bind(&socket).expect("a socket");
        let clamd = async {
            let (mut stream, _) = listener.accept().await.expect("a client");
            stream.read_exact(&mut [0; 100]).await.expect("a request");
            stream.write_all(b"INSTREAM size limit exceeded. ERROR\0").await.expect("an answer");
        };
        let scanner = Scanner::new(&socket.to_string_lossy(), Duration::from_secs(60), 1);
        assert_eq!(tokio::join!(scanner.scan(&file), clamd).0.ok(), Some(Verdict::TooLarge));
    }
}
