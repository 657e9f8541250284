//! A raw session. The client library would hide a node's mistakes by recovering from them.

use std::time::Duration;

use anyhow::{Context as _, Result, ensure};
use futures_util::{SinkExt as _, StreamExt as _};
use serde_json::{Value, json};
use tokio::{
    net::{TcpSocket, TcpStream},
    time::timeout,
};
use tokio_tungstenite::{
    WebSocketStream, client_async,
    tungstenite::{Message, client::IntoClientRequest as _},
};

use crate::api::{Api, text};

const RESPONSE_TIMEOUT: Duration = Duration::from_secs(20);
/// Small, so that a node soon notices a client that does not read.
const RECEIVE_BUFFER_BYTES: u32 = 16 * 1024;

pub(crate) struct Socket {
    stream: WebSocketStream<TcpStream>,
    requests: u64,
    pushes: Vec<Value>,
    pub(crate) session: String,
}

impl Socket {
    pub(crate) async fn connect(user: &Api) -> Result<Self> {
        let address = user.url().trim_start_matches("http://");
        let mut request = format!("ws://{address}/v1/ws").into_client_request()?;
        request.headers_mut().insert("sec-websocket-protocol", "hubbub.v1.json".parse()?);
        let socket = TcpSocket::new_v4()?;
        socket.set_recv_buffer_size(RECEIVE_BUFFER_BYTES)?;
        let stream = timeout(RESPONSE_TIMEOUT, socket.connect(address.parse()?)).await??;
        let (stream, _) = timeout(RESPONSE_TIMEOUT, client_async(request, stream)).await??;
        Ok(Self { stream, requests: 0, pushes: Vec::new(), session: String::new() })
    }

    pub(crate) async fn identify(user: &Api) -> Result<Self> {
        let mut socket = Self::connect(user).await?;
        let intents = ["messages", "presence", "unread", "sync"];
        let identify = json!({"op": "identify", "token": user.token, "device": "lab", "intents": intents});
        socket.session = text(&socket.request(identify).await?["session"]);
        Ok(socket)
    }

    /// A new session that follows `room`, and the room's head.
    pub(crate) async fn following(user: &Api, room: &str) -> Result<(Self, u64)> {
        let mut socket = Self::identify(user).await?;
        let head = socket.request(json!({"op": "subscribe", "room": room})).await?["head"].as_u64();
        Ok((socket, head.context("a head")?))
    }

    /// Sends a request, and keeps the pushes that come before its response.
    pub(crate) async fn request(&mut self, mut request: Value) -> Result<Value> {
        self.requests += 1;
        request["id"] = self.requests.into();
        let responded = async {
            self.stream.send(Message::text(request.to_string())).await?;
            loop {
                let Message::Text(frame) = self.stream.next().await.context("the connection has ended")?? else {
                    continue;
                };
                let mut frame: Value = serde_json::from_str(&frame)?;
                if frame["re"] == self.requests {
                    ensure!(frame["error"].is_null(), "{} was refused: {}", request["op"], frame["error"]);
                    return Ok(frame["ok"].take());
                }
                self.pushes.push(frame);
            }
        };
        timeout(RESPONSE_TIMEOUT, responded).await?
    }

    /// Sends a heartbeat, and takes what has been pushed until its response.
    pub(crate) async fn pushes(&mut self) -> Result<Vec<Value>> {
        self.request(json!({"op": "heartbeat"})).await?;
        Ok(std::mem::take(&mut self.pushes))
    }
}
