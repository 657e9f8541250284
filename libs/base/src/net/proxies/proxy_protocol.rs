//! Reads the PROXY protocol header, version 1 or 2, at the start of a connection.
//!
//! The first bytes are peeked, and consumed only if they start such a header, which HTTP and TLS never do. Nothing
//! after the header is read.
//!
//! # Failure
//!
//! A header that is cut off, malformed or takes longer than [`HEADER_TIMEOUT`] yields an error message for the log.

use std::{io, net::SocketAddr, time::Duration};

use futures_util::FutureExt as _;
use proxy_header::{ParseConfig, ProxyHeader};
use tokio::{
    io::{AsyncRead, AsyncReadExt, Interest},
    net::TcpStream,
    time::{Instant, sleep, timeout},
};

/// Timeout for the complete header. Proxies send it in one piece.
const HEADER_TIMEOUT: Duration = Duration::from_secs(5);
/// How long to wait for more when the first bytes could be of a header or of a request.
const PAUSE: Duration = Duration::from_millis(10);
/// The signature of version 2.
const BINARY: &[u8] = b"\r\n\r\n\0\r\nQUIT\n";
/// The signature of version 1.
const TEXT: &[u8] = b"PROXY ";
/// The size of the fixed part of a version 2 header.
const BINARY_HEAD: usize = 16;
/// The longest header of version 1, with its end of line.
const TEXT_MAX: usize = 107;
/// This many bytes of either signature rule out an HTTP request.
const NO_REQUEST: usize = 5;

/// The content of a header.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct DeclaredClient {
    /// The client; `None` when the proxy speaks for itself, as its health checks do.
    pub(super) client: Option<SocketAddr>,
    /// Whether the client speaks TLS with the proxy.
    pub(super) encrypted: bool,
}

/// How a connection begins.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum FirstBytes {
    /// With a header.
    Header,
    /// With something else.
    Other,
    /// More bytes are needed to decide.
    Unclear,
}

impl FirstBytes {
    fn of(bytes: &[u8]) -> Self {
        match [BINARY, TEXT].into_iter().find(|begin| bytes.iter().zip(*begin).all(|(one, other)| one == other)) {
            Some(begin) if bytes.len() >= begin.len() => Self::Header,
            Some(_) => Self::Unclear,
            None => Self::Other,
        }
    }
}

/// Peeks at the first bytes, waiting up to `silence`. `None` if the client sends nothing.
pub(super) async fn peek_header(stream: &TcpStream, silence: Duration) -> Option<FirstBytes> {
    let mut bytes = [0; BINARY.len()];
    let mut came = timeout(silence, stream.peek(&mut bytes)).await.ok()?.ok()?;
    let until = Instant::now() + HEADER_TIMEOUT;
    while came > 0 {
        match FirstBytes::of(&bytes[..came]) {
            FirstBytes::Unclear if Instant::now() < until && !is_at_eof(stream) => {
                sleep(PAUSE).await;
                came = stream.peek(&mut bytes).await.ok()?;
            }
            // The HTTP server waits for the rest.
            FirstBytes::Unclear if came < NO_REQUEST => return Some(FirstBytes::Other),
            beginning => return Some(beginning),
        }
    }
    None
}

/// Whether the peer has closed its sending side.
fn is_at_eof(stream: &TcpStream) -> bool {
    let ready = stream.ready(Interest::READABLE).now_or_never();
    ready.is_some_and(|ready| ready.is_ok_and(|ready| ready.is_read_closed()))
}

/// Reads the header that a connection begins with, and no byte more.
///
/// # Errors
/// What is wrong with it, in words that follow "a header that".
pub(super) async fn read(stream: &mut (impl AsyncRead + Unpin)) -> Result<DeclaredClient, &'static str> {
    let bytes = match timeout(HEADER_TIMEOUT, whole(stream)).await {
        Ok(Ok(bytes)) => bytes,
        Ok(Err(_)) => return Err("breaks off"),
        Err(_) => return Err("does not come to its end"),
    };
    match ProxyHeader::parse(&bytes, ParseConfig::default()) {
        Ok((header, length)) if length == bytes.len() => Ok(DeclaredClient {
            client: header.proxied_address().map(|declared| declared.source),
            encrypted: header.ssl().is_some_and(|declared| declared.client_ssl()),
        }),
        _ => Err("is malformed"),
    }
}

async fn whole(stream: &mut (impl AsyncRead + Unpin)) -> io::Result<Vec<u8>> {
    let mut bytes = vec![stream.read_u8().await?];
    if bytes[0] == BINARY[0] {
        bytes.resize(BINARY_HEAD, 0);
        stream.read_exact(&mut bytes[1..]).await?;
        // At most 64 KiB, by the size of the field.
        let rest = u16::from_be_bytes([bytes[BINARY_HEAD - 2], bytes[BINARY_HEAD - 1]]);
        bytes.resize(BINARY_HEAD + usize::from(rest), 0);
        stream.read_exact(&mut bytes[BINARY_HEAD..]).await?;
    } else {
        while bytes.last() != Some(&b'\n') && bytes.len() < TEXT_MAX {
            bytes.push(stream.read_u8().await?);
        }
    }
    Ok(bytes)
}

#[cfg(test)]
mod tests;
