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

/// How long the node may take to say something that it has to say.
const SAYS_WITHIN: Duration = Duration::from_secs(10);
/// How long what is on its way may take once the last of it has come.
const SILENT: Duration = Duration::from_millis(500);
/// Headers of an answer that clients go by.
const HEADERS: [&str; 6] =
    ["allow", "cache-control", "content-type", "location", "ratelimit-limit", "www-authenticate"];

struct Socket {
    stream: WebSocketStream<MaybeTlsStream<TcpStream>>,
    format: Format,
    requests: u32,
    /// Pushes that nobody asked for yet.
    told: Vec<Value>,
}

/// The node, the people's sockets, and what names stand for.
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
        let (stream, _) = connect_async(request).await.expect("the node takes it");
        let format = Format::negotiate(subprotocol).expect("one of two");
        Self { stream, format, requests: 0, told: Vec::new() }
    }

    /// What comes next; the code when the node ends the connection, nothing when it is silent for as long.
    async fn hear(&mut self, within: Duration) -> Option<Value> {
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

    async fn say(&mut self, value: &Value) {
        let bytes = self.format.write(value);
        let frame = match self.format {
            Format::Json => Message::text(String::from_utf8(bytes).expect("JSON")),
            Format::MessagePack => Message::binary(bytes),
        };
        self.stream.send(frame).await.expect("the connection stands");
    }

    async fn ask(&mut self, request: &Value) -> Value {
        self.requests += 1;
        let mut request = request.clone();
        request["id"] = self.requests.into();
        self.say(&request).await;
        loop {
            let mut heard = self.hear(SAYS_WITHIN).await.unwrap_or_else(|| panic!("no answer to {request}"));
            if heard.get("re") == Some(&request["id"]) {
                heard.as_object_mut().expect("an object").remove("re");
                return heard;
            }
            if heard.get("closed").is_some() {
                return heard;
            }
            self.told.push(heard);
        }
    }
}

impl Replay {
    /// An empty one before `node`.
    pub(super) fn of(node: &Node) -> Self {
        let http = hubbub_client::trust::http().build().expect("an HTTP client");
        Self { url: node.url(), http, sockets: BTreeMap::new(), names: Names::default() }
    }

    /// Carries a step out, and gives what came of it.
    pub(super) async fn play(&mut self, step: &Value) -> Value {
        let step = &self.names.filled(step);
        let text = |field: &str| step[field].as_str().unwrap_or_default();
        let mut came = if !text("call").is_empty() {
            self.call(text("by"), step).await
        } else if !text("connect").is_empty() {
            let mut socket = Socket::connect(&format!("{}/v1/ws", self.url), text("connect")).await;
            let hello = socket.hear(SAYS_WITHIN).await.expect("a hello");
            self.sockets.insert(text("on").to_owned(), socket);
            hello
        } else {
            let socket = self.sockets.get_mut(text("on")).unwrap_or_else(|| panic!("no socket for {step}"));
            if step["send"].is_object() {
                socket.ask(&step["send"]).await
            } else {
                socket.stream.send(Message::text(text("raw"))).await.expect("the connection stands");
                socket.hear(SAYS_WITHIN).await.expect("a goodbye")
            }
        };
        for (name, pointer) in step["keep"].as_object().into_iter().flatten() {
            let kept = came.pointer(pointer.as_str().expect("a pointer")).and_then(Value::as_str);
            self.names.keep(name, kept.unwrap_or_else(|| panic!("nothing at {pointer} of {came} after {step}")));
        }
        for field in step["omit"].as_array().into_iter().flatten() {
            omit(&mut came, field.as_str().expect("a field name"));
        }
        came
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
        let answer = request.send().await.expect("the node answers");
        let (status, headers) = (answer.status().as_u16(), recorded_headers(answer.headers()));
        let body = answer.text().await.expect("a body");
        let body = if step["download"] == true {
            Value::String(body)
        } else {
            serde_json::from_str(&body).unwrap_or(Value::Null)
        };
        let body = if path == "/v1/openapi.json" { interface::of(&body) } else { body };
        json!({"status": status, "headers": headers, "body": body})
    }

    /// All pushes to a socket until it has been silent for so long.
    pub(super) async fn told_until_silent(&mut self, on: &str, silent: Duration) -> Vec<Value> {
        let socket = self.sockets.get_mut(on).expect("a socket");
        while let Some(heard) = socket.hear(silent).await.filter(|heard| heard.get("closed").is_none()) {
            socket.told.push(heard);
        }
        std::mem::take(&mut socket.told)
    }

    /// What a socket was told and nobody asked for.
    pub(super) fn told(&self, on: &str) -> &[Value] {
        &self.sockets[on].told
    }

    /// Waits until everything in `written` has been pushed to a socket, in whatever order and with whatever else; gives
    /// what has not. The last of it came last: once that is there, the rest is not waited for.
    pub(super) async fn missing(&mut self, on: &str, written: &[Value]) -> Vec<Value> {
        let mut left: Vec<&Value> = written.iter().collect();
        loop {
            left.retain(|event| !self.was_told(on, event));
            let patience = if left.last() == written.last().as_ref() { SAYS_WITHIN } else { SILENT };
            let socket = self.sockets.get_mut(on).expect("a socket");
            let heard = if left.is_empty() { None } else { socket.hear(patience).await };
            match heard.filter(|heard| heard.get("closed").is_none()) {
                Some(heard) => socket.told.push(heard),
                None => return left.into_iter().cloned().collect(),
            }
        }
    }

    /// Whether a socket was told of an event, which is taken from what it was told.
    fn was_told(&mut self, on: &str, event: &Value) -> bool {
        let socket = self.sockets.get_mut(on).expect("a socket");
        for at in 0..socket.told.len() {
            let mut names = self.names.clone();
            if names.compare(event, &socket.told[at]).is_ok() {
                socket.told.remove(at);
                self.names = names;
                return true;
            }
        }
        false
    }
}

/// The headers that matter; of cookies, their names and what else is said of them.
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
