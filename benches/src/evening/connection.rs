//! A member's WebSocket, to Hubbub or to the Socket.IO peer: requests wait for their responses while one task reads.
//!
//! When it ends, every waiting request fails with [`Disconnected`].

use std::{
    cell::{Cell, RefCell},
    net::SocketAddr,
};

use anyhow::{Context, Error, Result, anyhow, ensure};
use serde_json::Value;
use tokio::{sync::oneshot, time::timeout};

use super::{
    frames::{self, CONNECT_ID, Incoming},
    http::{RESPONSE_TIMEOUT, TRIES_MAX, back_off, is_retryable},
    tally::Tally,
};
use crate::{
    link::{Link, close_reason},
    scratch,
    ws::{self, Inbox},
};

/// The close code with which a browser leaves a page.
const GOING_AWAY: u16 = 1_001;

#[derive(Debug, Clone, Copy, thiserror::Error)]
#[error("the connection has ended")]
pub(crate) struct Disconnected;

#[derive(Debug)]
pub(crate) struct Connection {
    link: Link,
    is_socketio: bool,
    last_id: Cell<u32>,
    /// `None` once the connection has ended.
    waiting: RefCell<Option<Vec<Waiting>>>,
}

#[derive(Debug)]
struct Waiting {
    id: u32,
    answer: oneshot::Sender<Vec<u8>>,
}

impl Connection {
    /// Connects, and waits for the server's greeting.
    pub(crate) async fn open(address: SocketAddr, is_socketio: bool, tally: &RefCell<Tally>) -> Result<Self> {
        let (link, mut inbox) = match is_socketio {
            true => Link::open(address, "/socket.io/?EIO=4&transport=websocket", None).await?,
            false => Link::open(address, "/v1/ws", Some("hubbub.v1.json")).await?,
        };
        let greeting = link.wait_for_text(&mut inbox, |_| true).await?;
        let traffic = &mut tally.borrow_mut().traffic;
        traffic.bytes += greeting.len() as u64;
        *traffic.frames.entry(Incoming::Other.kind()).or_default() += 1;
        Ok(Self { link, is_socketio, last_id: Cell::new(CONNECT_ID), waiting: RefCell::new(Some(Vec::new())) })
    }

    /// Routes responses to their requests and pushes to `hear`; returns why the connection ended.
    pub(crate) async fn read(&self, tally: &RefCell<Tally>, mut hear: impl FnMut(Incoming<'_>)) -> Error {
        let mut inbox = Inbox::default();
        loop {
            if let Err(error) = self.read_once(&mut inbox, tally, &mut hear).await {
                self.end();
                return error;
            }
        }
    }

    async fn read_once(
        &self,
        inbox: &mut Inbox,
        tally: &RefCell<Tally>,
        hear: &mut impl FnMut(Incoming<'_>),
    ) -> Result<()> {
        self.link.stream().readable().await?;
        let (mut closed, mut is_pinged) = (None, false);
        let drained = scratch::read(self.link.stream(), |fresh| {
            tally.borrow_mut().traffic.bytes += fresh.len() as u64;
            inbox.drain(fresh, |opcode, payload| match opcode {
                ws::TEXT => {
                    let incoming = frames::hear(payload);
                    *tally.borrow_mut().traffic.frames.entry(incoming.kind()).or_default() += 1;
                    match incoming {
                        Incoming::Reply { id, json } => self.answer(id, json),
                        Incoming::Ping => is_pinged = true,
                        push => hear(push),
                    }
                }
                ws::CLOSE => closed = Some(close_reason(payload)),
                _ => {}
            })
        });
        drained?.transpose()?;
        if is_pinged {
            tally.borrow_mut().traffic.request("heartbeat");
            self.link.send_text("3").await?;
        }
        closed.map_or(Ok(()), |reason| Err(anyhow!("the server closed a connection: {reason}")))
    }

    fn answer(&self, id: u32, json: &[u8]) {
        if let Some(waiting) = self.waiting.borrow_mut().as_mut()
            && let Some(at) = waiting.iter().position(|request| request.id == id)
        {
            // The request may have been cancelled.
            let _ = waiting.swap_remove(at).answer.send(json.to_vec());
        }
    }

    /// Makes a request, retries it on retryable errors, and returns the response.
    pub(crate) async fn request(
        &self,
        op: &'static str,
        mut fields: Value,
        tally: &RefCell<Tally>,
    ) -> Result<Vec<u8>> {
        tally.borrow_mut().traffic.request(op);
        let mut tried = 0;
        loop {
            let (id, frame) = self.encode(op, &fields);
            let (answer, answered) = oneshot::channel();
            self.waiting.borrow_mut().as_mut().ok_or(Disconnected)?.push(Waiting { id, answer });
            self.link.send_text(&frame).await.map_err(|_| Disconnected)?;
            let answer =
                timeout(RESPONSE_TIMEOUT, answered).await.with_context(|| format!("no answer to `{op}`"))?;
            let answer = answer.map_err(|_| Disconnected)?;
            if !frames::is_refusal(&answer) {
                return Ok(answer);
            }
            tried += 1;
            ensure!(tried < TRIES_MAX && is_retryable(&answer), "{op}: {}", String::from_utf8_lossy(&answer));
            tally.borrow_mut().traffic.retries += 1;
            if op == "send" {
                fields["retry"] = true.into();
            }
            back_off(tried).await;
        }
    }

    fn encode(&self, op: &str, fields: &Value) -> (u32, String) {
        if self.is_socketio && matches!(op, "identify" | "resume") {
            return (CONNECT_ID, format!("40{fields}"));
        }
        let id = self.last_id.get() + 1;
        self.last_id.set(id);
        if self.is_socketio {
            return (id, format!(r#"42{id}["{op}",{fields}]"#));
        }
        let fields = fields.to_string();
        let comma = if fields == "{}" { "" } else { "," };
        (id, format!(r#"{{"id":{id},"op":"{op}"{comma}{}"#, &fields[1..]))
    }

    /// Sends the close frame that a browser sends when its page is closed.
    pub(crate) async fn send_close(&self) {
        // The connection is dropped next, whether or not this arrives.
        let _ = self.link.send(ws::CLOSE, &GOING_AWAY.to_be_bytes()).await;
    }

    /// Fails the waiting requests. The socket closes when they and the reader have let go of it.
    pub(crate) fn end(&self) {
        self.waiting.take();
    }
}
