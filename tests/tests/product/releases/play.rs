//! Runs the steps of a script against a node.
//!
//! A step is a JSON object on one line:
//!
//! | step | action | result |
//! |---|---|---|
//! | `{"by"?: "ada", "call": "GET /v1/…", "headers"?, "body"?}` | a request with `<ada token>` | the response |
//! | `{"on": "ada 1", "connect": "hubbub.v1.json"}` | opens a socket of that name | its `hello` |
//! | `{"on": "ada 1", "send": {"op": …}}` | a request with the next id | the response without the id |
//! | `{"on": "ada 1", "raw": "…"}` | a text frame that ends the connection | the close code, as `closed` |
//! | `{"on": "ada 1", "told": …}` | waits for pushes | those not matched before |
//!
//! | option | effect |
//! |---|---|
//! | `"keep": {"name": "/pointer"}` | binds `<name>` to a part of the result, for later steps |
//! | `"omit": ["field"]` | drops fields that vary between runs from the result, at any depth |
//! | `"upload": "…"` | sends this text as the body |
//! | `"download": true` | returns the body as text instead of JSON |
//! | `"passkey": "create"` or `"get"` | sends a passkey's response to `<challenge>` as the body |

use std::{collections::BTreeMap, time::Duration};

use futures_util::{SinkExt as _, StreamExt as _};
use hubbub_protocol::frame::Format;
use hubbub_tests::Node;
use reqwest::{Client, Method, header::HeaderMap};
use serde_json::{Map, Value, json};
use tokio::{net::TcpStream, time::timeout};
use tokio_tungstenite::{
    MaybeTlsStream, WebSocketStream, connect_async,
    tungstenite::{Message, client::IntoClientRequest as _},
};

use super::{interface, names::Names, passkey};

/// Timeout for an expected response or push.
const RESPONSE_TIMEOUT: Duration = Duration::from_secs(10);
/// How long to wait for other pushes after the last recorded one has arrived.
const QUIET_PERIOD: Duration = Duration::from_millis(500);
/// Response headers that clients depend on.
const HEADERS: [&str; 6] =
    ["allow", "cache-control", "content-type", "location", "ratelimit-limit", "www-authenticate"];

struct Socket {
    stream: WebSocketStream<MaybeTlsStream<TcpStream>>,
    format: Format,
    requests: u32,
    /// Pushes that no step has matched yet.
    pushes: Vec<Value>,
}

/// The connections and placeholders of one script.
pub(super) struct Replay {
    url: String,
    http: Client,
    sockets: BTreeMap<String, Socket>,
    pub(super) names: Names,
}

impl Socket {
    async fn connect(url: &str, subprotocol: &str) -> Self {
        let mut request = url.replacen("http", "ws", 1).into_client_request().expect("a URL");
        request.headers_mut().insert("sec-websocket-protocol", subprotocol.parse().expect("a name"));
        let (stream, _) = connect_async(request).await.expect("the node accepts the upgrade");
        let format = Format::negotiate(subprotocol).expect("a known subprotocol");
        Self { stream, format, requests: 0, pushes: Vec::new() }
    }

    /// The next frame, or the close code; `None` on a timeout.
    async fn receive(&mut self, within: Duration) -> Option<Value> {
        loop {
            return match timeout(within, self.stream.next()).await.ok()? {
                Some(Ok(Message::Text(text))) => self.format.read(text.as_bytes()),
                Some(Ok(Message::Binary(bytes))) => self.format.read(&bytes),
                Some(Ok(Message::Close(frame))) => {
                    Some(json!({"closed": frame.map(|frame| u16::from(frame.code))}))
                }
                Some(Ok(_)) => continue,
                Some(Err(_)) | None => Some(json!({"closed": null})),
            };
        }
    }

    async fn send(&mut self, value: &Value) {
        let bytes = self.format.write(value);
        let frame = match self.format {
            Format::Json => Message::text(String::from_utf8(bytes).expect("JSON")),
            Format::MessagePack => Message::binary(bytes),
        };
        self.stream.send(frame).await.expect("the connection is open");
    }

    async fn request(&mut self, request: &Value) -> Value {
        self.requests += 1;
        let mut request = request.clone();
        request["id"] = self.requests.into();
        self.send(&request).await;
        loop {
            let mut received =
                self.receive(RESPONSE_TIMEOUT).await.unwrap_or_else(|| panic!("no answer to {request}"));
            if received.get("re") == Some(&request["id"]) {
                received.as_object_mut().expect("an object").remove("re");
                return received;
            }
            if received.get("closed").is_some() {
                return received;
            }
            self.pushes.push(received);
        }
    }
}

impl Replay {
    pub(super) fn of(node: &Node) -> Self {
        let http = hubbub_client::trust::http().build().expect("an HTTP client");
        Self { url: node.url(), http, sockets: BTreeMap::new(), names: Names::default() }
    }

    /// One that returns a redirect instead of following it.
    pub(super) fn without_redirects(node: &Node) -> Self {
        let http = hubbub_client::trust::http().redirect(reqwest::redirect::Policy::none());
        Self { http: http.build().expect("an HTTP client"), ..Self::of(node) }
    }

    /// Runs a step and returns its result.
    pub(super) async fn play(&mut self, step: &Value) -> Value {
        let step = &self.names.filled(step);
        let text = |field: &str| step[field].as_str().unwrap_or_default();
        let mut actual = if !text("call").is_empty() {
            self.call(text("by"), step).await
        } else if !text("connect").is_empty() {
            let mut socket = Socket::connect(&format!("{}/v1/ws", self.url), text("connect")).await;
            let hello = socket.receive(RESPONSE_TIMEOUT).await.expect("a hello");
            self.sockets.insert(text("on").to_owned(), socket);
            hello
        } else {
            let socket = self.sockets.get_mut(text("on")).unwrap_or_else(|| panic!("no socket for {step}"));
            if step["send"].is_object() {
                socket.request(&step["send"]).await
            } else {
                socket.stream.send(Message::text(text("raw"))).await.expect("the connection is open");
                socket.receive(RESPONSE_TIMEOUT).await.expect("a close frame")
            }
        };
        for (name, pointer) in step["keep"].as_object().into_iter().flatten() {
            let kept = actual.pointer(pointer.as_str().expect("a pointer")).and_then(Value::as_str);
            self.names.keep(name, kept.unwrap_or_else(|| panic!("nothing at {pointer} of {actual} after {step}")));
        }
        for field in step["omit"].as_array().into_iter().flatten() {
            omit(&mut actual, field.as_str().expect("a field name"));
        }
        actual
    }

    async fn call(&self, by: &str, step: &Value) -> Value {
        let (method, path) = step["call"].as_str().and_then(|call| call.split_once(' ')).expect("METHOD PATH");
        let method: Method = method.parse().expect("a method");
        let mut request = self.http.request(method, format!("{}{path}", self.url));
        if let Some(token) = self.names.get(&format!("{by} token")) {
            request = request.bearer_auth(token);
        }
        for (name, value) in step["headers"].as_object().into_iter().flatten() {
            request = request.header(name, value.as_str().expect("a text"));
        }
        if let Some(body) = step.get("body") {
            request = request.json(body);
        } else if let Some(text) = step["upload"].as_str() {
            request = request.body(text.to_owned());
        } else if let Some(ceremony) = step["passkey"].as_str() {
            let challenge = self.names.get("challenge").expect("an earlier step kept a challenge");
            request = request.json(&passkey::body(ceremony, challenge, &self.url));
        }
        let response = request.send().await.expect("the node answers");
        let (status, headers) = (response.status().as_u16(), recorded_headers(response.headers()));
        let body = response.text().await.expect("a body");
        let body = if step["download"] == true {
            Value::String(body)
        } else {
            serde_json::from_str(&body).unwrap_or(Value::Null)
        };
        let body = if path == "/v1/openapi.json" { interface::of(&body) } else { body };
        json!({"status": status, "headers": headers, "body": body})
    }

    /// Collects a socket's pushes until none arrives for `silent`.
    pub(super) async fn collect_pushes(&mut self, on: &str, silent: Duration) -> Vec<Value> {
        let socket = self.sockets.get_mut(on).expect("a socket");
        while let Some(received) = socket.receive(silent).await.filter(|received| received.get("closed").is_none())
        {
            socket.pushes.push(received);
        }
        std::mem::take(&mut socket.pushes)
    }

    /// A socket's unmatched pushes.
    pub(super) fn pushes(&self, on: &str) -> &[Value] {
        &self.sockets[on].pushes
    }

    /// Waits for the pushes in `expected`, in any order, and returns those that are missing. Once the last one has
    /// arrived, the others get only a short grace period.
    pub(super) async fn missing(&mut self, on: &str, expected: &[Value]) -> Vec<Value> {
        let mut left: Vec<&Value> = expected.iter().collect();
        loop {
            left.retain(|event| !self.take_push(on, event));
            let wait = if left.last() == expected.last().as_ref() { RESPONSE_TIMEOUT } else { QUIET_PERIOD };
            let socket = self.sockets.get_mut(on).expect("a socket");
            let received = if left.is_empty() { None } else { socket.receive(wait).await };
            match received.filter(|received| received.get("closed").is_none()) {
                Some(received) => socket.pushes.push(received),
                None => return left.into_iter().cloned().collect(),
            }
        }
    }

    /// Removes the first push that matches `event`; returns whether there was one.
    fn take_push(&mut self, on: &str, event: &Value) -> bool {
        let socket = self.sockets.get_mut(on).expect("a socket");
        for at in 0..socket.pushes.len() {
            let mut names = self.names.clone();
            if names.compare(event, &socket.pushes[at]).is_ok() {
                socket.pushes.remove(at);
                self.names = names;
                return true;
            }
        }
        false
    }
}

/// The headers in [`HEADERS`], and each cookie's name and attributes.
fn recorded_headers(headers: &HeaderMap) -> Value {
    let text = |name: &str| Some((name.to_owned(), headers.get(name)?.to_str().ok()?.into()));
    let mut recorded: Map<String, Value> = HEADERS.into_iter().filter_map(text).collect();
    let cookies = headers.get_all("set-cookie").iter().filter_map(|line| line.to_str().ok());
    let cookies = cookies.filter_map(|line| {
        let (name, rest) = line.split_once('=')?;
        Some(format!("{name};{}", rest.split_once(';')?.1).into())
    });
    let cookies: Vec<Value> = cookies.collect();
    if !cookies.is_empty() {
        recorded.insert("set-cookie".to_owned(), cookies.into());
    }
    recorded.into()
}

/// Removes `field` from all objects in `value`.
fn omit(value: &mut Value, field: &str) {
    match value {
        Value::Object(fields) => {
            fields.remove(field);
            fields.values_mut().for_each(|value| omit(value, field));
        }
        Value::Array(items) => items.iter_mut().for_each(|item| omit(item, field)),
        _ => {}
    }
}
