//! Finds each node's listener for clients, and calls it.

use std::{
    fmt,
    net::SocketAddr,
    sync::atomic::{AtomicBool, Ordering},
    time::Duration,
};

use futures_util::future::join_all;
use hubbub_app::drill::shapes::DrillNode;
use hubbub_client::trust;
use hubbub_protocol::{error::Refusal, ids::NodeId};
use reqwest::{Client, Method, RequestBuilder, Response, redirect};
use serde::{Deserialize, de::DeserializeOwned};
use serde_json::Value;

use super::{
    error::{CallError, TIMEOUT, with_retries},
    pinned,
    report::{Check, Findings},
    socket::Socket,
};

/// A node that takes longer to accept a connection or to say that it is ready counts as unreachable.
pub(super) const CONNECT_TIMEOUT: Duration = Duration::from_secs(5);

pub(super) struct Endpoint {
    pub(super) id: NodeId,
    label: String,
    url: String,
    http: Client,
    /// Whether it has answered the last probe.
    pub(super) up: AtomicBool,
}

impl fmt::Display for Endpoint {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.label)
    }
}

/// Returns the nodes that are reached, and reports the others. `remote` is `--url`, and `given` is `--node`.
pub(super) async fn reach_all(
    nodes: &[DrillNode],
    remote: Option<&str>,
    given: &[(String, String)],
    findings: &Findings,
) -> Vec<Endpoint> {
    let is_named =
        |node: &DrillNode, name: &String| node.name.as_ref() == Some(name) || node.node.to_string() == *name;
    if let Some((name, _)) = given.iter().find(|(name, _)| !nodes.iter().any(|node| is_named(node, name))) {
        findings.fail(Check::Nodes, format!("--node names `{name}`, which `hubbub node list` does not show"));
        return Vec::new();
    }
    let is_alone = nodes.iter().filter(|node| node.vanished.is_none()).count() == 1;
    let reached = join_all(nodes.iter().map(|node| {
        let given = given.iter().find(|(name, _)| is_named(node, name)).map(|(_, url)| url.as_str());
        Endpoint::reach(node, given.or(remote.filter(|_| is_alone)), node.this && remote.is_none())
    }));
    reached.await.into_iter().filter_map(|node| node.map_err(|why| findings.fail(Check::Nodes, why)).ok()).collect()
}

/// Where `node` listens. One that listens on all addresses is reached at the host that its peers use.
fn direct_url(node: &DrillNode, is_local: bool) -> Option<String> {
    let listener = node.listener.as_ref()?;
    let address: SocketAddr = listener.address.parse().ok()?;
    let scheme = if listener.fingerprint.is_some() { "https" } else { "http" };
    if !address.ip().is_unspecified() {
        return Some(format!("{scheme}://{address}"));
    }
    let loopback = if address.is_ipv4() { "127.0.0.1" } else { "[::1]" };
    let host = node.host.as_deref().filter(|_| !is_local).unwrap_or(loopback);
    Some(format!("{scheme}://{host}:{}", address.port()))
}

impl Endpoint {
    async fn reach(node: &DrillNode, given: Option<&str>, is_local: bool) -> Result<Self, String> {
        let id = node.node;
        if let Some(vanished) = &node.vanished {
            return Err(format!("{vanished}: start or replace it, or run `hubbub node dismiss {id}`"));
        }
        let label = node.name.as_ref().map_or_else(|| "the node".to_owned(), |name| format!("node {id} `{name}`"));
        let url = given.map(|url| url.trim_end_matches('/').to_owned()).or_else(|| direct_url(node, is_local));
        let url = url.ok_or_else(|| format!("{label} does not answer its peers, or its release has no drills"))?;
        let mut http = trust::http().http1_only().redirect(redirect::Policy::none()).timeout(TIMEOUT);
        if given.is_none() {
            http = http.no_proxy();
            if let Some(pin) = node.listener.as_ref().and_then(|listener| listener.fingerprint.as_ref()) {
                http = http.tls_backend_preconfigured(pinned::trusting(pin).map_err(|error| error.to_string())?);
            }
        }
        let http = http.connect_timeout(CONNECT_TIMEOUT).build().map_err(|error| error.to_string())?;
        let endpoint = Self { id, label, url, http, up: AtomicBool::new(true) };
        match endpoint.socket().await {
            Ok(_) => Ok(endpoint),
            Err(error) => Err(format!("{endpoint} is not reached at {}: {error}", endpoint.url)),
        }
    }

    pub(super) fn is_up(&self) -> bool {
        self.up.load(Ordering::Relaxed)
    }

    pub(super) async fn socket(&self) -> Result<Socket, CallError> {
        let socket = Socket::open(self.request(Method::GET, "/v1/ws").timeout(CONNECT_TIMEOUT)).await?;
        // A loopback address or a balancer may lead to another node.
        if socket.node != format!("n{}", self.id) {
            return Err(CallError::pending("another node answers there"));
        }
        Ok(socket)
    }

    pub(super) fn request(&self, method: Method, path: &str) -> RequestBuilder {
        self.http.request(method, format!("{}{path}", self.url))
    }

    /// Gets `path`, with retries.
    pub(super) async fn get<T: DeserializeOwned>(&self, token: &str, path: &str) -> Result<T, CallError> {
        with_retries(|| fetch(self.request(Method::GET, path).bearer_auth(token))).await
    }

    /// Posts `body`, with retries.
    pub(super) async fn post(&self, token: &str, path: &str, body: &Value) -> Result<Value, CallError> {
        with_retries(|| fetch(self.request(Method::POST, path).bearer_auth(token).json(body))).await
    }
}

/// Sends a request once, and turns an error status into an error.
pub(super) async fn send(request: RequestBuilder) -> Result<Response, CallError> {
    #[derive(Deserialize)]
    struct Refused {
        error: Box<Refusal>,
    }
    let response = request.send().await.map_err(CallError::broken)?;
    let status = response.status();
    if status.is_success() || status.is_redirection() {
        return Ok(response);
    }
    Err(match response.json::<Refused>().await {
        Ok(Refused { error }) => CallError::Refused(error),
        Err(_) => CallError::Pending(format!("the response is {status}")),
    })
}

/// The same for a response in JSON.
pub(super) async fn fetch<T: DeserializeOwned>(request: RequestBuilder) -> Result<T, CallError> {
    send(request).await?.json().await.map_err(CallError::broken)
}
