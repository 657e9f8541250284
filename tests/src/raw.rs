//! A minimal WebSocket client that can send malformed frames and leave data unread.

use std::{
    io::{self, Read, Write},
    net::{SocketAddr, TcpStream},
    time::Duration,
};

use serde_json::{Value, json};
use tokio::net::TcpSocket;

use crate::{Node, Person};

const READ_TIMEOUT: Duration = Duration::from_secs(20);
/// The receive buffer size of [`Raw::narrow`].
const NARROW_BYTES: u32 = 4_096;

/// A connection to a node.
#[derive(Debug)]
pub struct Raw {
    stream: TcpStream,
    bytes: Vec<u8>,
}

/// A frame from the node, or the end of the stream.
#[derive(Debug, PartialEq)]
pub enum Received {
    /// A text message.
    Json(Value),
    /// A binary message.
    Binary(Vec<u8>),
    Pong(Vec<u8>),
    /// A close frame with its code.
    Close(u16),
    /// The connection ended without a close frame.
    End,
}

/// Encodes a client frame. The mask is zero, so the payload is unchanged.
#[must_use]
pub fn frame(first: u8, payload: &[u8]) -> Vec<u8> {
    let mut bytes = vec![first];
    match payload.len() {
        short @ 0..=125 => bytes.push(0x80 | u8::try_from(short).expect("short")),
        long if long <= 65_535 => {
            bytes.push(0x80 | 126);
            bytes.extend(u16::try_from(long).expect("long").to_be_bytes());
        }
        huge => {
            bytes.push(0x80 | 127);
            bytes.extend((huge as u64).to_be_bytes());
        }
    }
    bytes.extend([0; 4]);
    bytes.extend(payload);
    bytes
}

/// A request as a text frame.
#[must_use]
pub fn asking(request: &Value) -> Vec<u8> {
    frame(0x81, request.to_string().as_bytes())
}

/// A valid upgrade request.
#[must_use]
pub fn upgrade(node: &Node, subprotocol: &str) -> String {
    upgrade_at(node.port(), subprotocol)
}

fn upgrade_at(port: u16, subprotocol: &str) -> String {
    format!(
        "GET /v1/ws HTTP/1.1\r\nHost: 127.0.0.1:{}\r\nUpgrade: websocket\r\nConnection: Upgrade\r\n\
         Sec-WebSocket-Version: 13\r\nSec-WebSocket-Key: dGhlIHNhbXBsZSBub25jZQ==\r\n\
         Sec-WebSocket-Protocol: {subprotocol}\r\n\r\n",
        port
    )
}

/// Sends a GET request with an optional extra `header` line, and returns the response's head and body.
///
/// # Panics
/// When nobody answers there.
#[must_use]
pub fn get(address: &str, path: &str, header: &str) -> (String, String) {
    let stream = TcpStream::connect(address).expect("somebody listens");
    let mut raw = Raw::over(stream);
    let header = if header.is_empty() { String::new() } else { format!("{header}\r\n") };
    raw.send(format!("GET {path} HTTP/1.1\r\nHost: {address}\r\nConnection: close\r\n{header}\r\n").as_bytes());
    let head = raw.head();
    while raw.fill() {}
    (head, String::from_utf8_lossy(&raw.bytes).into_owned())
}

impl Raw {
    /// Opens a TCP connection without sending anything.
    ///
    /// # Panics
    /// When the node does not listen.
    #[must_use]
    pub fn silent(node: &Node) -> Self {
        Self::over(TcpStream::connect(("127.0.0.1", node.port())).expect("the node listens"))
    }

    /// Like [`Raw::silent`], with a tiny receive buffer.
    ///
    /// # Panics
    /// When the node does not listen.
    pub async fn narrow(node: &Node) -> Self {
        let socket = TcpSocket::new_v4().expect("a socket");
        socket.set_recv_buffer_size(NARROW_BYTES).expect("a socket");
        let address = SocketAddr::from(([127, 0, 0, 1], node.port()));
        let stream = socket.connect(address).await.expect("the node listens").into_std().expect("a socket");
        stream.set_nonblocking(false).expect("a socket");
        Self::over(stream)
    }

    /// Wraps an existing connection.
    #[must_use]
    pub fn over(stream: TcpStream) -> Self {
        stream.set_read_timeout(Some(READ_TIMEOUT)).expect("a socket");
        Self { stream, bytes: Vec::new() }
    }

    /// Upgrades with a subprotocol.
    ///
    /// # Panics
    /// When the node refuses.
    #[must_use]
    pub fn connect(node: &Node, subprotocol: &str) -> Self {
        let mut raw = Self::silent(node);
        raw.send(upgrade(node, subprotocol).as_bytes());
        let head = raw.head();
        assert!(head.starts_with("HTTP/1.1 101"), "{head}");
        raw
    }

    /// Connects to a loopback port with the JSON subprotocol, and reads the hello.
    ///
    /// # Panics
    /// When nobody does, or no hello comes.
    #[must_use]
    pub fn greeted_at(port: u16) -> Self {
        let mut raw = Self::over(TcpStream::connect(("127.0.0.1", port)).expect("somebody listens"));
        raw.send(upgrade_at(port, "hubbub.v1.json").as_bytes());
        let head = raw.head();
        assert!(head.starts_with("HTTP/1.1 101"), "{head}");
        raw.hello();
        raw
    }

    /// Connects and reads the hello.
    ///
    /// # Panics
    /// When it does not come.
    #[must_use]
    pub fn greeted(node: &Node) -> Self {
        let mut raw = Self::connect(node, "hubbub.v1.json");
        raw.hello();
        raw
    }

    /// Reads the hello.
    ///
    /// # Panics
    /// When something else comes.
    pub fn hello(&mut self) {
        let Received::Json(hello) = self.hear() else { panic!("no hello") };
        assert_eq!(hello["ev"], "hello");
    }

    /// Connects and identifies.
    ///
    /// # Panics
    /// When the node refuses.
    #[must_use]
    pub fn identified(node: &Node, person: &Person) -> Self {
        let mut raw = Self::greeted(node);
        raw.identify(person);
        raw
    }

    /// Identifies, as request 1; returns the session's token.
    ///
    /// # Panics
    /// When the node refuses.
    pub fn identify(&mut self, person: &Person) -> String {
        self.send_request(
            &json!({"id": 1, "op": "identify", "token": person.signed.access_token, "device": "raw"}),
        );
        let answer = self.answer(1);
        assert_eq!(answer["ok"]["user"]["id"], person.signed.user.id.to_string());
        let session = answer["ok"]["session"].as_str().expect("a session").to_owned();
        crate::secrets::plant("session", &session);
        session
    }

    /// Reads the head of an HTTP response.
    ///
    /// # Panics
    /// When the connection ends before it.
    pub fn head(&mut self) -> String {
        loop {
            if let Some(at) = self.bytes.windows(4).position(|four| four == b"\r\n\r\n") {
                let head: Vec<u8> = self.bytes.drain(..at + 4).collect();
                return String::from_utf8_lossy(&head).into_owned();
            }
            assert!(self.fill(), "the connection ended within a head");
        }
    }

    /// Reads `length` bytes of an HTTP response body.
    ///
    /// # Panics
    /// When the connection ends before it.
    pub fn body(&mut self, length: usize) -> Vec<u8> {
        while self.bytes.len() < length {
            assert!(self.fill(), "the connection ended within a body");
        }
        self.bytes.drain(..length).collect()
    }

    fn fill(&mut self) -> bool {
        let mut chunk = [0; 16_384];
        match self.stream.read(&mut chunk) {
            Ok(read) => {
                self.bytes.extend(&chunk[..read]);
                read > 0
            }
            Err(error) if matches!(error.kind(), io::ErrorKind::WouldBlock | io::ErrorKind::TimedOut) => {
                panic!("the node said nothing for {READ_TIMEOUT:?}")
            }
            Err(_) => false,
        }
    }

    pub fn send(&mut self, bytes: &[u8]) {
        // If the node has closed the connection, the next read shows it.
        let _ = self.stream.write_all(bytes);
    }

    /// Sends a request.
    pub fn send_request(&mut self, request: &Value) {
        self.send(&asking(request));
    }

    /// Reads the next frame.
    ///
    /// # Panics
    /// When it does not speak JSON in a text message.
    pub fn hear(&mut self) -> Received {
        loop {
            if let Some((opcode, payload)) = self.whole() {
                return match opcode {
                    0x8 => Received::Close(u16::from_be_bytes([payload[0], payload[1]])),
                    0xA => Received::Pong(payload),
                    0x1 => Received::Json(serde_json::from_slice(&payload).expect("the node speaks JSON")),
                    _ => Received::Binary(payload),
                };
            }
            if !self.fill() {
                return Received::End;
            }
        }
    }

    fn whole(&mut self) -> Option<(u8, Vec<u8>)> {
        let (start, length) = match *self.bytes.get(1)? {
            126 => (4, u64::from(u16::from_be_bytes(self.bytes.get(2..4)?.try_into().ok()?))),
            127 => (10, u64::from_be_bytes(self.bytes.get(2..10)?.try_into().ok()?)),
            short => (2, u64::from(short)),
        };
        let end = start + usize::try_from(length).ok()?;
        if self.bytes.len() < end {
            return None;
        }
        let whole: Vec<u8> = self.bytes.drain(..end).collect();
        Some((whole[0] & 0xF, whole[start..].to_vec()))
    }

    /// Skips to the response to request `re`.
    ///
    /// # Panics
    /// When it does not come.
    pub fn answer(&mut self, re: u64) -> Value {
        loop {
            match self.hear() {
                Received::Json(value) if value["re"] == re => return value,
                Received::Json(_) => {}
                other => panic!("no answer to {re} but {other:?}"),
            }
        }
    }

    /// Skips to the next push named `ev`.
    ///
    /// # Panics
    /// When it does not come.
    pub fn push(&mut self, ev: &str) -> Value {
        loop {
            match self.hear() {
                Received::Json(value) if value["ev"] == ev => return value,
                Received::Json(_) => {}
                other => panic!("no push {ev} but {other:?}"),
            }
        }
    }

    /// Skips to the close frame and returns its code; `None` if the connection ends without one.
    pub fn code(&mut self) -> Option<u16> {
        loop {
            match self.hear() {
                Received::Close(code) => return Some(code),
                Received::End => return None,
                Received::Json(_) | Received::Binary(_) | Received::Pong(_) => {}
            }
        }
    }
}
