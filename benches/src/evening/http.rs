//! A minimal HTTP/1.1 client for REST calls to one node.
//!
//! The evening counts every byte, which reqwest does not report. Members share a pool of connections,
//! as they would behind a proxy: connections of their own would exceed the limit on open files.

use std::{cell::RefCell, net::SocketAddr, time::Duration};

use anyhow::{Context, Result, ensure};
use serde_json::Value;
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpStream,
    sync::Semaphore,
    time::{sleep, timeout},
};

use crate::scan::{find, leading_number, number_after};

/// Connections to one node; further calls wait for one.
pub(crate) const CONNECTIONS_MAX: usize = 256;
/// Timeout for REST and WebSocket responses; long, so that an overloaded server can still be measured.
pub(crate) const RESPONSE_TIMEOUT: Duration = Duration::from_secs(300);
/// Attempts at a request that gets retryable errors.
pub(crate) const TRIES_MAX: u32 = 12;

/// The wait before try number `tried + 1`: random, below a bound that doubles from 0.2 s to 6.4 s.
pub(crate) async fn back_off(tried: u32) {
    sleep(Duration::from_millis(rand::random_range(0..100 << tried.min(6)))).await;
}

pub(crate) fn is_retryable(refusal: &[u8]) -> bool {
    find(refusal, br#""retryable":true"#).is_some()
}

#[derive(Debug)]
pub(crate) struct Answer {
    pub(crate) is_ok: bool,
    pub(crate) body: Vec<u8>,
    /// With the headers.
    pub(crate) bytes: u64,
    pub(crate) retries: u64,
}

/// A method and a path below `/v1`.
pub(crate) type Route<'a> = (&'static str, &'a str);

#[derive(Debug)]
pub(crate) struct Http {
    pub(crate) address: SocketAddr,
    idle: RefCell<Vec<TcpStream>>,
    places: Semaphore,
}

impl Http {
    pub(crate) fn new(address: SocketAddr) -> Self {
        Self { address, idle: RefCell::default(), places: Semaphore::new(CONNECTIONS_MAX) }
    }

    /// Closes the idle connections, so that they do not count as the node's memory.
    pub(crate) fn close_idle(&self) {
        self.idle.borrow_mut().clear();
    }

    /// Like [`Http::call`], with the response parsed. A body of `null` stands for none, in both directions.
    pub(crate) async fn json(&self, route: Route<'_>, token: &str, body: Value) -> Result<Value> {
        let answer = self.call(route, token, &body).await?;
        Ok(if answer.body.is_empty() { Value::Null } else { serde_json::from_slice(&answer.body)? })
    }

    /// Repeats the call while it is refused as retryable; any other refusal is an error.
    pub(crate) async fn call(&self, route: Route<'_>, token: &str, body: &Value) -> Result<Answer> {
        let mut tried = 0;
        loop {
            let answer = self.once(route, token, body).await?;
            if answer.is_ok {
                return Ok(Answer { retries: tried.into(), ..answer });
            }
            tried += 1;
            let may_retry = tried < TRIES_MAX && is_retryable(&answer.body);
            ensure!(may_retry, "{} {}: {}", route.0, route.1, String::from_utf8_lossy(&answer.body));
            back_off(tried).await;
        }
    }

    pub(crate) async fn once(&self, (method, path): Route<'_>, token: &str, body: &Value) -> Result<Answer> {
        let mut request = format!("{method} /v1{path} HTTP/1.1\r\nHost: {}\r\n", self.address);
        if !token.is_empty() {
            request += &format!("Authorization: Bearer {token}\r\n");
        }
        if !body.is_null() {
            let body = body.to_string();
            request += &format!("Content-Type: application/json\r\nContent-Length: {}\r\n\r\n{body}", body.len());
        } else {
            request += "\r\n";
        }
        let _place = self.places.acquire().await?;
        // The server may have closed a connection while it was idle.
        let is_open = |stream: &TcpStream| stream.try_read(&mut [0]).is_err();
        let idle = std::iter::from_fn(|| self.idle.borrow_mut().pop()).find(is_open);
        let mut stream = match idle {
            Some(stream) => stream,
            None => TcpStream::connect(self.address).await?,
        };
        let answer = timeout(RESPONSE_TIMEOUT, exchange(&mut stream, &request)).await.context("no answer in time");
        let answer = answer.flatten().with_context(|| format!("{method} {path}"))?;
        if answer.is_ok {
            self.idle.borrow_mut().push(stream);
        }
        Ok(answer)
    }
}

async fn exchange(stream: &mut TcpStream, request: &str) -> Result<Answer> {
    stream.write_all(request.as_bytes()).await?;
    let mut read = Vec::with_capacity(4_096);
    let head_bytes = loop {
        if let Some(at) = find(&read, b"\r\n\r\n") {
            break at + 4;
        }
        ensure!(stream.read_buf(&mut read).await? > 0, "the connection was closed");
    };
    let head = read[..head_bytes].to_ascii_lowercase();
    ensure!(find(&head, b"transfer-encoding:").is_none(), "the answer comes in chunks");
    let status = head.strip_prefix(b"http/1.1 ").and_then(leading_number).context("the answer is not HTTP")?;
    let bytes = head_bytes + usize::try_from(number_after(&head, b"content-length: ").unwrap_or_default())?;
    read.reserve(bytes.saturating_sub(read.len()));
    while read.len() < bytes {
        ensure!(stream.read_buf(&mut read).await? > 0, "the answer was cut off");
    }
    Ok(Answer { is_ok: status < 300, body: read.split_off(head_bytes), bytes: bytes as u64, retries: 0 })
}

/// The string `field` of a response.
pub(crate) fn text(answer: &Value, field: &str) -> Result<String> {
    answer[field].as_str().map(str::to_owned).with_context(|| format!("the answer has no `{field}`"))
}
