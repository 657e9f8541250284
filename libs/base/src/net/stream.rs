//! A client's non-blocking connection, plain or TLS.
//!
//! It has the calls of a [`TcpStream`] that the edge uses. Under TLS, a call encrypts or decrypts what it is given in
//! the caller's thread, so a delivery needs no task then either.
//!
//! # Invariants
//!
//! * [`Stream::try_write`] encrypts what it accepts. Ciphertext that does not fit the socket is buffered, up to
//!   [`ENCRYPTED_BYTES_MAX`] plus one record. Until [`Stream::flush`] has sent it, [`Stream::has_more`] is true and
//!   no more data is accepted.
//! * Reads and writes share a lock on the TLS state, which is never held while waiting for the socket.

use std::{
    io::{self, IoSlice, Read, Write},
    net::Shutdown,
    sync::atomic::{AtomicBool, Ordering},
};

use futures_util::FutureExt as _;
use parking_lot::Mutex;
use rustls::ServerConnection;
use socket2::SockRef;
use tokio::{io::Interest, net::TcpStream};
use tokio_rustls::server::TlsStream;

/// Maximum buffered ciphertext: a few records of 16 KiB.
const ENCRYPTED_BYTES_MAX: usize = 64 * 1024;

#[derive(Debug)]
pub struct Stream {
    tcp: TcpStream,
    keys: Option<Box<Mutex<ServerConnection>>>,
    /// rustls may hold plaintext from before this stream was created, which socket readiness does not reflect.
    unread: AtomicBool,
}

impl From<TcpStream> for Stream {
    fn from(tcp: TcpStream) -> Self {
        Self { tcp, keys: None, unread: AtomicBool::new(false) }
    }
}

impl From<TlsStream<TcpStream>> for Stream {
    fn from(stream: TlsStream<TcpStream>) -> Self {
        let (tcp, mut keys) = stream.into_inner();
        keys.set_buffer_limit(Some(ENCRYPTED_BYTES_MAX));
        Self { tcp, keys: Some(Box::new(Mutex::new(keys))), unread: AtomicBool::new(true) }
    }
}

/// The socket as rustls reads and writes it.
struct RawSocket<'a>(&'a TcpStream);

impl Read for RawSocket<'_> {
    fn read(&mut self, bytes: &mut [u8]) -> io::Result<usize> {
        self.0.try_read(bytes)
    }
}

impl Write for RawSocket<'_> {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.0.try_write(bytes)
    }
    fn write_vectored(&mut self, slices: &[IoSlice<'_>]) -> io::Result<usize> {
        self.0.try_write_vectored(slices)
    }
    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

/// Sends what was encrypted, as far as the socket takes it.
fn send(keys: &mut ServerConnection, tcp: &TcpStream) -> io::Result<()> {
    while keys.wants_write() {
        match keys.write_tls(&mut RawSocket(tcp)) {
            Ok(0) => return Err(io::ErrorKind::WriteZero.into()),
            Ok(_) => {}
            Err(error) if error.kind() == io::ErrorKind::WouldBlock => break,
            Err(error) => return Err(error),
        }
    }
    Ok(())
}

/// Encrypts what `take` writes, and sends it as far as the socket takes it.
fn encrypt(
    keys: &mut ServerConnection,
    tcp: &TcpStream,
    take: impl FnOnce(&mut rustls::Writer<'_>) -> io::Result<usize>,
) -> io::Result<usize> {
    send(keys, tcp)?;
    if keys.wants_write() {
        return Err(io::ErrorKind::WouldBlock.into());
    }
    let taken = take(&mut keys.writer())?;
    send(keys, tcp)?;
    Ok(taken)
}

impl Stream {
    /// Waits until something may be read.
    ///
    /// # Errors
    /// Any socket error.
    pub async fn readable(&self) -> io::Result<()> {
        if self.unread.load(Ordering::Relaxed) {
            return Ok(());
        }
        self.tcp.readable().await
    }

    /// Waits until something may be written.
    ///
    /// # Errors
    /// Any socket error.
    pub async fn writable(&self) -> io::Result<()> {
        self.tcp.writable().await
    }

    /// Whether the client has closed its side. Unread data may remain.
    #[must_use]
    pub fn is_given_up(&self) -> bool {
        let ready = self.tcp.ready(Interest::READABLE).now_or_never();
        ready.is_some_and(|ready| ready.is_ok_and(|ready| ready.is_read_closed()))
    }

    /// Disables Nagle's algorithm.
    ///
    /// # Errors
    /// Any socket error.
    pub fn set_nodelay(&self) -> io::Result<()> {
        self.tcp.set_nodelay(true)
    }

    /// The socket, for its options.
    #[must_use]
    pub fn options(&self) -> SockRef<'_> {
        SockRef::from(&self.tcp)
    }

    /// Reads the available bytes; returns 0 at EOF.
    ///
    /// # Errors
    /// `WouldBlock` if there are none, `InvalidData` for a TLS error, or any socket error.
    pub fn try_read(&self, bytes: &mut [u8]) -> io::Result<usize> {
        let Some(keys) = &self.keys else { return self.tcp.try_read(bytes) };
        let mut keys = keys.lock();
        loop {
            match keys.reader().read(bytes) {
                Err(error) if error.kind() == io::ErrorKind::WouldBlock => {}
                read => return read,
            }
            self.unread.store(false, Ordering::Relaxed);
            if keys.read_tls(&mut RawSocket(&self.tcp))? == 0 {
                return Ok(0);
            }
            let opened = keys.process_new_packets();
            // Send any pending alert or TLS response. The rest goes out with the next write.
            send(&mut keys, &self.tcp)?;
            opened.map_err(|error| io::Error::new(io::ErrorKind::InvalidData, error))?;
        }
    }

    /// Writes as much as possible without blocking.
    ///
    /// # Errors
    /// `WouldBlock` if nothing fits, or any socket error.
    pub fn try_write(&self, bytes: &[u8]) -> io::Result<usize> {
        match &self.keys {
            None => self.tcp.try_write(bytes),
            Some(keys) => encrypt(&mut keys.lock(), &self.tcp, |writer| writer.write(bytes)),
        }
    }

    /// The vectored form of [`Stream::try_write`].
    ///
    /// # Errors
    /// As [`Stream::try_write`].
    pub fn try_write_vectored(&self, slices: &[IoSlice<'_>]) -> io::Result<usize> {
        match &self.keys {
            None => self.tcp.try_write_vectored(slices),
            Some(keys) => encrypt(&mut keys.lock(), &self.tcp, |writer| writer.write_vectored(slices)),
        }
    }

    /// Whether buffered ciphertext remains to be flushed.
    #[must_use]
    pub fn has_more(&self) -> bool {
        self.keys.as_ref().is_some_and(|keys| keys.lock().wants_write())
    }

    /// Sends as much buffered ciphertext as possible without blocking.
    ///
    /// # Errors
    /// Any socket error.
    pub fn flush(&self) -> io::Result<()> {
        match &self.keys {
            None => Ok(()),
            Some(keys) => send(&mut keys.lock(), &self.tcp),
        }
    }

    /// Ends the stream for the other side.
    pub fn shutdown(&self, how: Shutdown) {
        if let Some(keys) = &self.keys {
            let mut keys = keys.lock();
            keys.send_close_notify();
            // Best effort.
            let _ = send(&mut keys, &self.tcp);
        }
        // It may be gone already.
        let _ = self.options().shutdown(how);
    }
}

#[cfg(test)]
mod tests;
