//! A client's byte stream: TCP, with or without TLS.
//!
//! # Invariants
//! - [`Wire::readable`] returns immediately while decrypted bytes are unread, since no more may arrive on the socket.
//! - Nothing more is encrypted until the pending ciphertext has been written.

use std::io::{self, ErrorKind, Read, Write};
use std::net::SocketAddr;
use std::sync::atomic::{AtomicBool, Ordering};
use std::sync::{Arc, Mutex, MutexGuard, PoisonError};

use anyhow::{Context, Result};
use rustls::pki_types::ServerName;
use rustls::{ClientConfig, ClientConnection};
use tokio::net::TcpStream;
use tokio_rustls::TlsConnector;
use tokio_rustls::client::TlsStream;

#[derive(Debug)]
pub(crate) struct Wire {
    tcp: TcpStream,
    tls: Option<Box<Mutex<ClientConnection>>>,
    /// Whether there may be unread plaintext.
    unread: AtomicBool,
}

/// Adapts the socket to the `Read` and `Write` that rustls needs.
struct Bare<'a>(&'a TcpStream);

impl Read for Bare<'_> {
    fn read(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        self.0.try_read(bytes)
    }
}

impl Write for Bare<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.try_write(bytes)
    }
    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Performs the client's TLS handshake.
pub(crate) async fn secure(
    tcp: TcpStream,
    address: SocketAddr,
    config: Arc<ClientConfig>,
) -> Result<TlsStream<TcpStream>> {
    let name = ServerName::IpAddress(address.ip().into());
    TlsConnector::from(config).connect(name, tcp).await.context("the TLS handshake")
}

impl From<TcpStream> for Wire {
    fn from(tcp: TcpStream) -> Self {
        Self { tcp, tls: None, unread: AtomicBool::new(false) }
    }
}

impl From<TlsStream<TcpStream>> for Wire {
    fn from(stream: TlsStream<TcpStream>) -> Self {
        let (tcp, tls) = stream.into_inner();
        Self { tcp, tls: Some(Box::new(Mutex::new(tls))), unread: AtomicBool::new(true) }
    }
}

fn lock(tls: &Mutex<ClientConnection>) -> MutexGuard<'_, ClientConnection> {
    tls.lock().unwrap_or_else(PoisonError::into_inner)
}

impl Wire {
    pub(crate) async fn readable(&self) -> io::Result<()> {
        if self.unread.load(Ordering::Relaxed) {
            return Ok(());
        }
        self.tcp.readable().await
    }

    /// Reads without blocking; returns 0 at the end of the stream.
    ///
    /// # Errors
    /// `WouldBlock` if there is no data, `InvalidData` for a TLS error, or the socket's error.
    pub(crate) fn try_read(&self, bytes: &mut [u8]) -> io::Result<usize> {
        let Some(tls) = &self.tls else { return self.tcp.try_read(bytes) };
        let mut tls = lock(tls);
        loop {
            match tls.reader().read(bytes) {
                Err(error) if error.kind() == ErrorKind::WouldBlock => {}
                read => {
                    self.unread.store(true, Ordering::Relaxed);
                    return read;
                }
            }
            self.unread.store(false, Ordering::Relaxed);
            if tls.read_tls(&mut Bare(&self.tcp))? == 0 {
                return Ok(0);
            }
            tls.process_new_packets().map_err(|error| io::Error::new(ErrorKind::InvalidData, error))?;
        }
    }

    /// Concurrent writers must hold a lock.
    pub(crate) async fn write_all(&self, mut bytes: &[u8]) -> io::Result<()> {
        loop {
            let written = match &self.tls {
                None if bytes.is_empty() => return Ok(()),
                None => self.tcp.try_write(bytes).map(|written| bytes = &bytes[written..]),
                Some(tls) => {
                    let mut tls = lock(tls);
                    if tls.wants_write() {
                        tls.write_tls(&mut Bare(&self.tcp)).map(drop)
                    } else if bytes.is_empty() {
                        return Ok(());
                    } else {
                        tls.writer().write(bytes).map(|taken| bytes = &bytes[taken..])
                    }
                }
            };
            match written {
                Err(error) if error.kind() == ErrorKind::WouldBlock => self.tcp.writable().await?,
                written => written?,
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use hubbub_tests::authority::Authority;
    use tokio::io::{AsyncReadExt, AsyncWriteExt};
    use tokio::net::TcpListener;
    use tokio_rustls::TlsAcceptor;

    use super::*;

    /// Larger than the buffers of the socket and of rustls.
    const BYTES: usize = 4 * 1024 * 1024;

    #[tokio::test]
    async fn tls_round_trip_ends_with_eof() {
        let authority = Authority::new();
        authority.sign(1);
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let address = listener.local_addr().expect("bound");
        let acceptor = TlsAcceptor::from(authority.server());
        let server = tokio::spawn(async move {
            let (stream, _) = listener.accept().await.expect("a client");
            let mut stream = acceptor.accept(stream).await.expect("it trusts our authority");
            let mut all = vec![0; BYTES];
            stream.read_exact(&mut all).await.expect("all of it");
            stream.write_all(&all).await.expect("it reads");
            stream.shutdown().await.expect("it is there");
        });
        let tcp = TcpStream::connect(address).await.expect("it listens");
        let wire = Wire::from(secure(tcp, address, authority.client()).await.expect("a handshake"));
        let sent: Vec<u8> = (0..BYTES).map(|at| (at % 251) as u8).collect();
        wire.write_all(&sent).await.expect("all is taken");
        let (mut got, mut buffer) = (Vec::with_capacity(BYTES), vec![0; 10_000]);
        loop {
            wire.readable().await.expect("open");
            match wire.try_read(&mut buffer) {
                Ok(0) => break,
                Ok(read) => got.extend_from_slice(&buffer[..read]),
                Err(error) => assert_eq!(error.kind(), ErrorKind::WouldBlock),
            }
        }
        assert!(got == sent, "{} bytes of {BYTES}, or others", got.len());
        server.await.expect("no panic");
    }

    #[tokio::test]
    async fn untrusted_certificate_is_rejected() {
        let (ours, others) = (Authority::new(), Authority::new());
        others.sign(1);
        let listener = TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let address = listener.local_addr().expect("bound");
        let acceptor = TlsAcceptor::from(others.server());
        tokio::spawn(async move {
            let (stream, _) = listener.accept().await.expect("a client");
            acceptor.accept(stream).await.map(drop)
        });
        let tcp = TcpStream::connect(address).await.expect("it listens");
        let refused = secure(tcp, address, ours.client()).await.expect_err("an untrusted certificate");
        assert!(format!("{refused:#}").contains("invalid peer certificate"), "{refused:#}");
    }
}
