//! A plain WebSocket to a node. `hubbub_client` would fill gaps and drop duplicates, and so hide what a drill looks for.

use std::time::Duration;

use futures_util::{SinkExt, StreamExt};
use hubbub_protocol::frame::Format;
use reqwest::{RequestBuilder, StatusCode, Upgraded, header};
use serde_json::{Value, json};
use tokio::time::{Instant, timeout, timeout_at};
use tokio_tungstenite::{
    WebSocketStream,
    tungstenite::{Message, handshake::client::generate_key, protocol::Role},
};

use super::error::CallError;

/// How long a response may take: a node looks for a room's owner for 8 s.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(10);

pub(super) struct Socket {
    stream: Box<WebSocketStream<Upgraded>>,
    /// The node's name from `hello`.
    pub(super) node: String,
    last_id: u32,
    heartbeat_interval: Duration,
    written_at: Instant,
}

fn silent() -> CallError {
    CallError::pending("the node does not respond")
}

impl Socket {
    /// Upgrades `request`, and reads `hello`.
    pub(super) async fn open(request: RequestBuilder) -> Result<Self, CallError> {
        let request = request
            .header(header::CONNECTION, "upgrade")
            .header(header::UPGRADE, "websocket")
            .header(header::SEC_WEBSOCKET_VERSION, "13")
            .header(header::SEC_WEBSOCKET_KEY, generate_key())
            .header(header::SEC_WEBSOCKET_PROTOCOL, Format::Json.subprotocol());
        let response = request.send().await.map_err(CallError::broken)?;
        if response.status() != StatusCode::SWITCHING_PROTOCOLS {
            return Err(CallError::Pending(format!("a WebSocket is refused with {}", response.status())));
        }
        let upgraded = response.upgrade().await.map_err(CallError::broken)?;
        let stream = Box::new(WebSocketStream::from_raw_socket(upgraded, Role::Client, None).await);
        let now = Instant::now();
        let mut socket =
            Self { stream, node: String::new(), last_id: 0, heartbeat_interval: RESPONSE_TIMEOUT, written_at: now };
        let hello = socket.next(now + RESPONSE_TIMEOUT).await?.ok_or_else(silent)?;
        socket.node.push_str(hello["node"].as_str().unwrap_or_default());
        socket.heartbeat_interval =
            hello["heartbeat_ms"].as_u64().map_or(RESPONSE_TIMEOUT, Duration::from_millis) / 2;
        Ok(socket)
    }

    /// Sends a request without waiting for its response; returns its id.
    pub(super) async fn write(&mut self, mut request: Value) -> Result<u32, CallError> {
        (self.last_id, self.written_at) = (self.last_id + 1, Instant::now());
        request["id"] = self.last_id.into();
        let sent = timeout(RESPONSE_TIMEOUT, self.stream.send(Message::text(request.to_string()))).await;
        sent.map_err(|_| silent())?.map_err(CallError::broken)?;
        Ok(self.last_id)
    }

    /// The next frame; `None` at `deadline`.
    pub(super) async fn next(&mut self, deadline: Instant) -> Result<Option<Value>, CallError> {
        while Instant::now() < deadline {
            if self.written_at.elapsed() >= self.heartbeat_interval {
                self.write(json!({"op": "heartbeat"})).await?;
            }
            let until = deadline.min(self.written_at + self.heartbeat_interval);
            let Ok(frame) = timeout_at(until, self.stream.next()).await else { continue };
            match frame.transpose().map_err(CallError::broken)? {
                Some(Message::Text(text)) => {
                    return serde_json::from_str(&text).map(Some).map_err(CallError::broken);
                }
                Some(Message::Close(Some(frame))) => return Err(CallError::Closed(frame.code.into())),
                Some(_) => {}
                None => return Err(CallError::pending("the connection has ended")),
            }
        }
        Ok(None)
    }

    /// Returns the `ok` of a request, and passes the frames before it to `on_frame`.
    pub(super) async fn request(
        &mut self,
        request: Value,
        mut on_frame: impl FnMut(&Value),
    ) -> Result<Value, CallError> {
        let (id, deadline) = (self.write(request).await?, Instant::now() + RESPONSE_TIMEOUT);
        loop {
            let mut frame = self.next(deadline).await?.ok_or_else(silent)?;
            if frame["re"] != id {
                on_frame(&frame);
            } else if frame["error"].is_null() {
                return Ok(frame["ok"].take());
            } else {
                let refusal = serde_json::from_value(frame["error"].take());
                return Err(refusal.map_or_else(CallError::broken, CallError::Refused));
            }
        }
    }

    /// Begins a session, and returns its token for `resume`.
    pub(super) async fn identify(&mut self, token: &str) -> Result<Value, CallError> {
        let identify = json!({"op": "identify", "token": token, "device": "hubbub drill"});
        Ok(self.request(identify, |_| {}).await?["session"].take())
    }
}
