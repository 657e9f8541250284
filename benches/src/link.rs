//! One client's WebSocket. After joining, one task reads it and any task may write to it.
//!
//! # Invariants
//! - Frames never interleave: every write holds the link's lock until the frame is out.
//! - Frames that follow the last response of the join stay in `inbox` for the reader.

use std::io::{self, ErrorKind};
use std::net::{Ipv4Addr, SocketAddr};
use std::sync::Arc;
use std::sync::atomic::{AtomicU8, Ordering};
use std::time::Duration;

use anyhow::{Context, Result, bail};
use bytes::BytesMut;
use rustls::ClientConfig;
use serde_json::Value;
use tokio::net::{TcpSocket, TcpStream};
use tokio::sync::Mutex;
use tokio::time::timeout;

use crate::scratch;
use crate::wire::{self, Wire};
use crate::ws::{self, Inbox, client_frame, handshake};

/// Timeout for each response while joining; long, because joins queue up in a connect storm.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(30);

/// A constant mask costs the server as much as a random one, and there is no proxy to protect.
const MASK: [u8; 4] = [0x3C, 0x5A, 0x96, 0xE1];

/// Hubbub's close code 4007, as the first bytes of a close frame's payload.
const SESSION_UNKNOWN: [u8; 2] = 4_007_u16.to_be_bytes();

/// Source addresses on loopback; each provides about 28,000 ports.
const SOURCES_MAX: u8 = 100;

/// Source addresses whose ports are exhausted.
static SOURCES_USED_UP: AtomicU8 = AtomicU8::new(0);

/// The server does not know the session that was to be resumed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, thiserror::Error)]
#[error("the server does not know the session any more")]
pub(crate) struct SessionUnknown;

/// On loopback, moves to the next source address when the current one has no free port.
async fn connect(address: SocketAddr) -> io::Result<TcpStream> {
    loop {
        let used_up = SOURCES_USED_UP.load(Ordering::Relaxed);
        let connected = match used_up {
            0 => TcpStream::connect(address).await,
            _ => connect_from(Ipv4Addr::new(127, 0, 0, 1 + used_up), address).await,
        };
        let no_port = matches!(&connected, Err(error)
            if matches!(error.kind(), ErrorKind::AddrNotAvailable | ErrorKind::AddrInUse));
        if !no_port || !address.ip().is_loopback() || used_up >= SOURCES_MAX {
            return connected;
        }
        // Another task may have advanced it already.
        let _ = SOURCES_USED_UP.compare_exchange(used_up, used_up + 1, Ordering::Relaxed, Ordering::Relaxed);
    }
}

async fn connect_from(source: Ipv4Addr, address: SocketAddr) -> io::Result<TcpStream> {
    let socket = TcpSocket::new_v4()?;
    socket.bind((source, 0).into())?;
    socket.connect(address).await
}

#[derive(Debug)]
pub(crate) struct Link {
    stream: Wire,
    writing: Mutex<()>,
}

impl Link {
    /// Connects and upgrades. The inbox holds any frames that arrived with the handshake.
    pub(crate) async fn open(address: SocketAddr, path: &str, subprotocol: Option<&str>) -> Result<(Self, Inbox)> {
        Self::open_with_tls(None, address, path, subprotocol).await
    }

    /// Like [`Link::open`], over TLS if `tls` is given.
    pub(crate) async fn open_with_tls(
        tls: Option<&Arc<ClientConfig>>,
        address: SocketAddr,
        path: &str,
        subprotocol: Option<&str>,
    ) -> Result<(Self, Inbox)> {
        let mut tcp = connect(address).await.with_context(|| format!("connecting to {address}"))?;
        tcp.set_nodelay(true)?;
        let upgraded = timeout(RESPONSE_TIMEOUT, async {
            let Some(config) = tls else {
                let rest = handshake::connect(&mut tcp, address, path, subprotocol).await?;
                return Ok::<_, anyhow::Error>((rest, Wire::from(tcp)));
            };
            let mut secured = wire::secure(tcp, address, Arc::clone(config)).await?;
            let rest = handshake::connect(&mut secured, address, path, subprotocol).await?;
            Ok((rest, Wire::from(secured)))
        });
        let (rest, stream) = upgraded.await.context("the upgrade was not answered in time")??;
        let mut inbox = Inbox::default();
        inbox.absorb(&rest);
        let writing = Mutex::new(());
        Ok((Self { stream, writing }, inbox))
    }

    pub(crate) fn stream(&self) -> &Wire {
        &self.stream
    }

    pub(crate) async fn send(&self, opcode: u8, payload: &[u8]) -> io::Result<()> {
        let frame = client_frame(opcode, payload, MASK);
        let _one_at_a_time = self.writing.lock().await;
        self.stream.write_all(&frame).await
    }

    /// Sends `request` and waits for the reply to `id`; frames before it are dropped.
    pub(crate) async fn request(&self, inbox: &mut Inbox, id: u32, request: &str) -> Result<Value> {
        self.send(ws::TEXT, request.as_bytes()).await?;
        self.wait_for(inbox, |frame| frame["re"] == id).await
    }

    /// Waits for the first matching JSON frame, and drops those before it.
    pub(crate) async fn wait_for(&self, inbox: &mut Inbox, is_match: impl Fn(&Value) -> bool) -> Result<Value> {
        timeout(RESPONSE_TIMEOUT, async {
            loop {
                let frame: Value = serde_json::from_slice(&self.next_text(inbox).await?)?;
                if let Some(error) = frame.get("error") {
                    bail!("the server refused: {error}");
                }
                if is_match(&frame) {
                    return Ok(frame);
                }
            }
        })
        .await
        .context("no answer in time")?
    }

    pub(crate) async fn send_text(&self, text: &str) -> io::Result<()> {
        self.send(ws::TEXT, text.as_bytes()).await
    }

    /// Waits for the first matching text frame, and drops those before it.
    ///
    /// # Errors
    /// On a timeout or disconnect. The error quotes the last dropped frame, which may give the reason.
    pub(crate) async fn wait_for_text(
        &self,
        inbox: &mut Inbox,
        is_match: impl Fn(&[u8]) -> bool,
    ) -> Result<BytesMut> {
        let mut last = BytesMut::new();
        let received = timeout(RESPONSE_TIMEOUT, async {
            loop {
                let text = self.next_text(inbox).await?;
                if is_match(&text) {
                    return Ok(text);
                }
                last = text;
            }
        });
        let received = received.await.context("no answer in time").flatten();
        received.with_context(|| format!("waiting for an answer after `{}`", String::from_utf8_lossy(&last)))
    }

    async fn next_text(&self, inbox: &mut Inbox) -> Result<BytesMut> {
        loop {
            match inbox.next()? {
                Some((ws::TEXT, text)) => return Ok(text),
                Some((ws::CLOSE, reason)) if reason.starts_with(&SESSION_UNKNOWN) => {
                    return Err(SessionUnknown.into());
                }
                Some((ws::CLOSE, reason)) => bail!("the server closed: {}", close_reason(&reason)),
                Some((ws::PING, payload)) => self.send(ws::PONG, &payload).await?,
                Some(_) => {}
                None => {
                    self.stream.readable().await?;
                    scratch::read(&self.stream, |fresh| inbox.absorb(fresh))?;
                }
            }
        }
    }
}

/// Code and text of a close frame's payload.
pub(crate) fn close_reason(payload: &[u8]) -> String {
    match payload {
        [high, low, text @ ..] => {
            let code = u16::from_be_bytes([*high, *low]);
            format!("{code} {}", String::from_utf8_lossy(text))
        }
        _ => "without a code".to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[tokio::test]
    async fn connection_binds_given_loopback_address() {
        let listener = tokio::net::TcpListener::bind("127.0.0.1:0").await.expect("a free port");
        let address = listener.local_addr().expect("bound");
        let stream = connect_from(Ipv4Addr::new(127, 0, 0, 9), address).await.expect("it listens");
        let (_, from) = listener.accept().await.expect("a client");
        assert_eq!(from.ip(), Ipv4Addr::new(127, 0, 0, 9));
        assert_eq!(stream.local_addr().expect("bound"), from);
        let plain = connect(address).await.expect("it listens");
        assert_eq!(plain.peer_addr().expect("connected"), address);
    }

    #[test]
    fn close_reason_includes_code() {
        assert_eq!(close_reason(&[0x0F, 0xA8, b'x']), "4008 x");
        assert_eq!(close_reason(&[]), "without a code");
    }
}
