//! One connection: hello, identify or resume, requests, heartbeats, goodbye.
//!
//! One task per connection reads, watches the timeouts, and writes any data that could not be written immediately.
//! It holds no buffer while the client is idle, and stops reading while too many replies are queued for the client.
//!
//! # Failure
//!
//! A client error closes only that client's connection, with a documented code.

use std::{io, pin::pin, sync::Arc, time::Duration};

use bytes::Bytes;
use hubbub_actors::{Connection, session::SessionHandle};
use hubbub_app::meters::OpRow;
use hubbub_base::net::Stream;
use hubbub_identity::auth::{Verified, VerifyError, token::TokenError};
use hubbub_protocol::{
    error::{CloseCode, ErrorCode, Refusal},
    frame::{Format, Frame},
    limits::IDENTIFY_WITHIN_MS,
    op::{Op, Request},
    push::{Limits, Push},
    time::Timestamp,
};
use serde_json::json;
use tokio::time::Instant;

use super::{
    closing::close,
    rate_limit::RateLimiter,
    reader::{Incoming, Reader},
    shared::Edge,
    socket::Socket,
};

/// How long a client has to supply a new token after its token expires.
const REAUTH_TIMEOUT_MS: i64 = 60_000;
/// Size of the read buffer, which lives on the stack.
const READ_BYTES: usize = 16 * 1024;

/// The session that this connection has begun or resumed.
#[derive(Debug)]
struct ClientSession {
    handle: SessionHandle,
    verified: Verified,
}

struct ClientConnection {
    edge: Arc<Edge>,
    socket: Arc<Socket>,
    connection: Arc<dyn Connection>,
    session: Option<ClientSession>,
    opened_at: Instant,
    last_received: Instant,
    rate_limiter: RateLimiter,
}

/// Serves one connection until it ends. `leftover` are bytes that came with the upgrade.
pub async fn serve(edge: Arc<Edge>, stream: Stream, leftover: Bytes, format: Format) {
    // Without this, a small frame waits until the previous one is acknowledged.
    if stream.set_nodelay().is_err() {
        return;
    }
    let socket = Socket::new(stream, format, edge.meters.clone());
    let connection: Arc<dyn Connection> = socket.clone();
    let now = Instant::now();
    let rate_limiter = RateLimiter::full(now);
    let mut connection = ClientConnection {
        edge,
        socket,
        connection,
        session: None,
        opened_at: now,
        last_received: now,
        rate_limiter,
    };
    connection.hello();
    tracing::debug!("client connected");
    let code = connection.run(leftover).await;
    tracing::debug!(code = code.map(CloseCode::code), "a client is gone");
    if let Some(session) = &connection.session {
        session.handle.disconnected(&connection.connection);
    }
    close(&connection.socket, code).await;
}

impl ClientConnection {
    fn hello(&self) {
        let config = &self.edge.config;
        self.socket.send(&Frame::of(&Push::Hello {
            protocol: 1,
            node: config.node.clone(),
            version: env!("CARGO_PKG_VERSION").to_owned(),
            time: self.edge.hub.now(),
            heartbeat_ms: config.heartbeat_ms,
            limits: Limits::default(),
            restored_at: self.edge.auth.restored_at(),
        }));
    }

    /// Runs until the connection ends. Returns the code to close it with, or `None` when the client has gone.
    async fn run(&mut self, leftover: Bytes) -> Option<CloseCode> {
        let mut reader = Reader::default();
        let fed = self.feed(&mut reader, &leftover).await;
        // It keeps the HTTP server's whole read buffer alive.
        drop(leftover);
        if let Err(code) = fed {
            return code;
        }
        let edge = self.edge.clone();
        let mut timer = pin!(tokio::time::sleep_until(self.deadline()));
        loop {
            if let Some(code) = self.socket.closed_with() {
                return code;
            }
            let backlog = self.socket.backlog();
            tokio::select! {
                ready = self.socket.stream().readable(), if !backlog.replies_full => {
                    if ready.is_err() {
                        return None;
                    }
                    let had_session = self.session.is_some();
                    if let Err(code) = self.read(&mut reader).await {
                        return code;
                    }
                    if had_session != self.session.is_some() {
                        timer.as_mut().reset(self.deadline());
                    }
                }
                ready = self.socket.stream().writable(), if backlog.has_more => {
                    if ready.and_then(|()| self.socket.flush()).is_err() {
                        return None;
                    }
                }
                () = self.socket.write_needed() => {
                    if self.socket.backlog().stuck_at.is_some() {
                        timer.as_mut().reset(self.deadline());
                    }
                }
                () = edge.stopping.cancelled(), if self.session.is_none() => return Some(self.reconnect_later()),
                () = &mut timer => {
                    if let Some(code) = self.timed_out() {
                        return Some(code);
                    }
                    timer.as_mut().reset(self.deadline());
                }
            }
        }
    }

    /// Tells a client without a session when to reconnect, staggering the times. Clients with a session are told by
    /// the session's actor.
    fn reconnect_later(&self) -> CloseCode {
        let after_ms = self.edge.config.reconnect_after_ms;
        let after_ms = after_ms / 2 + rand::random_range(0..=after_ms);
        self.socket.send(&Frame::of(&Push::Reconnect { after_ms }));
        CloseCode::GoingAway
    }

    /// Reads and handles the available data.
    async fn read(&mut self, reader: &mut Reader) -> Result<(), Option<CloseCode>> {
        let mut messages = Vec::new();
        match read_available(&self.socket, reader, &mut messages) {
            Ok(true) => {}
            Ok(false) => return Err(None),
            Err(code) => {
                // Requests before the broken frame are still handled.
                self.handle_messages(messages).await?;
                return Err(Some(code));
            }
        }
        self.handle_messages(messages).await
    }

    async fn feed(&mut self, reader: &mut Reader, bytes: &[u8]) -> Result<(), Option<CloseCode>> {
        let mut messages = Vec::new();
        let fed = reader.feed(bytes, &mut messages);
        self.handle_messages(messages).await?;
        fed.map_err(Some)
    }

    async fn handle_messages(&mut self, messages: Vec<Incoming>) -> Result<(), Option<CloseCode>> {
        if !messages.is_empty() {
            self.last_received = Instant::now();
        }
        for message in messages {
            match (message, self.socket.format()) {
                (Incoming::Text(payload), Format::Json) | (Incoming::Binary(payload), Format::MessagePack) => {
                    // Boxed, so that the task of an idle connection stays small.
                    Box::pin(self.handle_request(&payload)).await.map_err(Some)?;
                }
                (Incoming::Text(_) | Incoming::Binary(_), _) => return Err(Some(CloseCode::BadFrame)),
                (Incoming::Ping(payload), _) => self.socket.send_raw(pong(&payload)),
                (Incoming::Pong, _) => {}
                (Incoming::Close, _) => return Err(Some(CloseCode::Normal)),
            }
        }
        Ok(())
    }

    async fn handle_request(&mut self, payload: &[u8]) -> Result<(), CloseCode> {
        let request = Request::decode(payload, self.socket.format()).map_err(|_| CloseCode::BadFrame)?;
        let Request { id, op } = request;
        if self.session.is_none() && !matches!(op, Ok(Op::Identify { .. } | Op::Resume { .. })) {
            // An `identify` with an invalid field gets a reply; anything else closes the connection.
            let is_broken_identify = op.as_ref().is_err_and(|_| begins_session(payload, self.socket.format()));
            if !is_broken_identify {
                return Err(CloseCode::NotIdentified);
            }
        }
        let row = OpRow::of(&op);
        self.edge.meters.count_request(row);
        if self.edge.config.rate_limits && !self.rate_limiter.take(Instant::now()) {
            return self.rate_limited(id, row, "too many requests", 1_000);
        }
        if !self.socket.in_flight().begin(id, row) {
            return self.rate_limited(id, row, "too many requests await their answer", 100);
        }
        match op {
            Err(refusal) => self.refuse(id, &refusal),
            Ok(Op::Heartbeat) => {
                self.socket.free_memory();
                self.connection.reply(Frame::ok(id, &json!({"time": self.edge.hub.now()})));
            }
            Ok(Op::Reauth { token }) => self.reauth(id, &token).await,
            Ok(Op::Identify { .. } | Op::Resume { .. }) if self.session.is_some() => {
                self.refuse(id, &Refusal::field("op", "the session has begun already"));
            }
            Ok(Op::Identify { token, device, intents }) => {
                let verified = self.verify(&token).await?;
                let sessions = self.edge.hub.sessions();
                let identified = sessions.identify(self.connection.clone(), id, verified.caller, device, intents);
                self.session = Some(ClientSession { handle: identified.await?, verified });
                self.verify_again(&token).await?;
            }
            Ok(Op::Resume { token, session, cursors }) => {
                let asked_at = self.edge.hub.now();
                let verified = self.verify(&token).await?;
                if self.socket.stream().is_given_up() {
                    // The client has abandoned this connection, and may have resumed the session on another.
                    return Err(CloseCode::GoingAway);
                }
                let (sessions, connection) = (self.edge.hub.sessions(), self.connection.clone());
                let resumed = sessions.resume(connection, asked_at, id, verified.caller, &session, cursors);
                self.session = Some(ClientSession { handle: resumed.await?, verified });
                self.verify_again(&token).await?;
            }
            Ok(op) => {
                if let Some(session) = &self.session {
                    session.handle.request(id, op);
                }
            }
        }
        Ok(())
    }

    /// Verifies the token again after the session has begun, because a sign-out or node shutdown in between would
    /// have found no session to close.
    async fn verify_again(&self, token: &str) -> Result<(), CloseCode> {
        self.verify(token).await?;
        if self.edge.stopping.is_cancelled() { Err(self.reconnect_later()) } else { Ok(()) }
    }

    #[expect(clippy::unnecessary_wraps, reason = "what its callers answer")]
    fn rate_limited(&self, id: u32, row: OpRow, why: &str, after_ms: u64) -> Result<(), CloseCode> {
        let refusal = Refusal::new(ErrorCode::RateLimited, why).after_ms(after_ms);
        self.edge.meters.count_refusal(row, refusal.code);
        self.socket.send(&Frame::refused(id, &refusal));
        Ok(())
    }

    fn refuse(&self, id: u32, refusal: &Refusal) {
        self.connection.reply(Frame::refused(id, refusal));
    }

    async fn verify(&self, token: &str) -> Result<Verified, CloseCode> {
        self.edge.oidc.verify(token).await.map_err(|error| match error {
            VerifyError::Token(TokenError::Expired) => CloseCode::TokenExpired,
            VerifyError::Refused(refusal) if refusal.retryable => CloseCode::GoingAway,
            VerifyError::Token(TokenError::Invalid) | VerifyError::Refused(_) => CloseCode::TokenRefused,
            VerifyError::Store(error) => {
                tracing::warn!(%error, "could not verify the session");
                CloseCode::GoingAway
            }
        })
    }

    async fn reauth(&mut self, id: u32, token: &str) {
        let verified = match self.edge.oidc.verify(token).await {
            Ok(verified) => Some(verified),
            Err(VerifyError::Refused(refusal)) if refusal.retryable => return self.refuse(id, &refusal),
            Err(VerifyError::Token(_) | VerifyError::Refused(_)) => None,
            Err(VerifyError::Store(error)) => {
                tracing::warn!(%error, "could not verify the session");
                return self.refuse(id, &Refusal::new(ErrorCode::Unavailable, "the store does not answer"));
            }
        };
        match (verified, &mut self.session) {
            (Some(verified), Some(session)) if verified.caller == session.verified.caller => {
                session.verified = verified;
                self.connection.reply(Frame::ok(id, &json!({})));
            }
            _ => {
                let refusal = Refusal::new(ErrorCode::Unauthorized, "the token is not good, or of another session");
                self.refuse(id, &refusal);
            }
        }
    }

    fn heartbeat_timeout(&self) -> Duration {
        Duration::from_millis(self.edge.config.heartbeat_ms * 3 / 2)
    }

    fn token_left(&self, now: Timestamp) -> Option<Duration> {
        let session = self.session.as_ref()?;
        let until = session.verified.expires_at.plus_ms(REAUTH_TIMEOUT_MS);
        Some(Duration::from_millis(until.ms_since(now)))
    }

    /// When the next timeout may be due.
    fn deadline(&self) -> Instant {
        let first = if self.session.is_none() {
            self.opened_at + Duration::from_millis(IDENTIFY_WITHIN_MS)
        } else {
            self.last_received + self.heartbeat_timeout()
        };
        // Never in the past, so that a late timer does not spin.
        let soonest = Instant::now() + Duration::from_millis(5);
        let token = self.token_left(self.edge.hub.now()).map(|left| Instant::now() + left);
        token.into_iter().chain(self.socket.backlog().stuck_at).fold(first, Instant::min).max(soonest)
    }

    /// The code to close with when a timeout has passed.
    fn timed_out(&self) -> Option<CloseCode> {
        if self.socket.backlog().stuck_at.is_some_and(|at| at <= Instant::now()) {
            return Some(CloseCode::TooSlow);
        }
        if self.session.is_none() {
            let waited = self.opened_at.elapsed();
            return (waited >= Duration::from_millis(IDENTIFY_WITHIN_MS)).then_some(CloseCode::NotIdentified);
        }
        if self.last_received.elapsed() >= self.heartbeat_timeout() {
            return Some(CloseCode::HeartbeatMissed);
        }
        if self.token_left(self.edge.hub.now()).is_some_and(|left| left.is_zero()) {
            return Some(CloseCode::TokenExpired);
        }
        None
    }
}

/// Reads the available data; `false` if the client has disconnected.
fn read_available(socket: &Socket, reader: &mut Reader, messages: &mut Vec<Incoming>) -> Result<bool, CloseCode> {
    let mut bytes = [0; READ_BYTES];
    match socket.stream().try_read(&mut bytes) {
        Ok(0) => Ok(false),
        Ok(read) => reader.feed(&bytes[..read], messages).map(|()| true),
        Err(error) if error.kind() == io::ErrorKind::WouldBlock => Ok(true),
        Err(_) => Ok(false),
    }
}

/// Whether a request with an invalid field is an `identify` or `resume`.
fn begins_session(payload: &[u8], format: Format) -> bool {
    let value = format.read(payload).unwrap_or_default();
    matches!(value.get("op").and_then(|op| op.as_str()), Some("identify" | "resume"))
}

fn pong(payload: &[u8]) -> Vec<u8> {
    let mut wire = vec![0x8A, u8::try_from(payload.len()).unwrap_or(0)];
    wire.extend_from_slice(payload);
    wire
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The size in bytes of the future that a four-argument function returns.
    const fn task_bytes<A, B, C, D, F>(_task: fn(A, B, C, D) -> F) -> usize {
        size_of::<F>()
    }

    #[test]
    fn idle_connection_task_is_small() {
        let bytes = task_bytes(serve);
        assert!(bytes <= 1_536, "{bytes} bytes");
    }
}
