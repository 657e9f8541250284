//! How operator commands reach a node: a running one through its socket, a stopped one through an in-process router
//! on its data, or a remote one as an owner.
//!
//! Each serves the `/v1/admin` interface, so a command behaves the same on a running and on a stopped node, with
//! the same checks and errors.

pub(crate) mod expired_token;
mod waiting;

use std::{
    fmt, io,
    path::{Path, PathBuf},
    time::Duration,
};

use axum::{
    Router,
    body::{Body, Bytes, to_bytes},
    http::{Method, Request, StatusCode, header},
    response::Response,
};
use hubbub_base::{datadir::socket, failure::Failure};
use hubbub_protocol::error::{ErrorCode, Refusal};
use hubbub_storage::ErrorChain;
use hyper_util::rt::TokioIo;
use serde::{Deserialize, Serialize, de::DeserializeOwned};
use tokio::net::UnixStream;
use tower::ServiceExt;

pub(crate) use self::{expired_token::explain_expiry, waiting::with_notice};

/// Maximum response size, in bytes: a page of 100 accounts is about 40 KB.
const RESPONSE_BYTES_MAX: usize = 16 * 1024 * 1024;
/// How long a call waits for rate limits: longer than any of them needs.
const RATE_LIMIT_WAIT_MAX: Duration = Duration::from_secs(60);

/// A connection to a node's operator interface.
#[derive(Debug)]
pub enum AdminLink {
    /// Over the socket of a running node.
    Socket(PathBuf),
    /// In this process, on a stopped node's data.
    Local(Box<Router>),
    /// Over the network, with an owner's access token.
    Remote {
        /// The node's address, without a path.
        url: String,
        token: String,
        client: Box<reqwest::Client>,
    },
}

#[derive(Debug, Deserialize)]
struct ErrorBody {
    error: Refusal,
}

fn request(method: Method, path: &str, body: Body) -> Result<Request<Body>, Failure> {
    let request = Request::builder().method(method).uri(path).header(header::HOST, "localhost");
    request.header(header::CONTENT_TYPE, "application/json").body(body).map_err(failed)
}

fn failed(error: impl std::fmt::Display) -> Failure {
    Failure::Failed(format!("cannot read the node's response: {error}"))
}

/// Sends a request and returns as soon as the response begins; both bodies may still stream.
async fn send_to_socket(stream: UnixStream, request: Request<Body>) -> Result<Response, Failure> {
    let (mut sender, connection) =
        hyper::client::conn::http1::handshake(TokioIo::new(stream)).await.map_err(failed)?;
    // A connection error also fails the request, which reports it.
    tokio::spawn(connection);
    let response = sender.send_request(request).await.map_err(failed)?;
    Ok(response.map(Body::new))
}

async fn send_to_remote(
    client: &reqwest::Client,
    url: &str,
    token: &str,
    request: Request<Body>,
) -> Result<Response, Failure> {
    let (head, body) = request.into_parts();
    let path = head.uri.path_and_query().map_or("/", |path| path.as_str());
    let outgoing = client
        .request(head.method, format!("{}{path}", url.trim_end_matches('/')))
        .bearer_auth(token)
        .header(header::CONTENT_TYPE, "application/json")
        .body(reqwest::Body::wrap_stream(body.into_data_stream()));
    let unreached = |error: reqwest::Error| Failure::unreachable(format!("{url}: {}", ErrorChain(&error)), &error);
    let response = outgoing.send().await.map_err(unreached)?;
    Ok(axum::http::Response::from(response).map(Body::new))
}

/// The node that a command waits for.
impl fmt::Display for AdminLink {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Self::Socket(path) => write!(f, "the node in {}", path.parent().unwrap_or(path).display()),
            Self::Local(_) => f.write_str("the store"),
            Self::Remote { url, .. } => write!(f, "the node at {url}"),
        }
    }
}

impl AdminLink {
    /// Connects to the node listening at `path`, if there is one.
    ///
    /// # Errors
    /// [`Failure::Refused`] without permission to open the socket, [`Failure::Failed`] otherwise.
    pub async fn to_running(path: &Path) -> Result<Option<Self>, Failure> {
        match socket::connect(path).await {
            Ok(_) => Ok(Some(Self::Socket(path.to_owned()))),
            Err(error) => match error.kind() {
                io::ErrorKind::NotFound | io::ErrorKind::ConnectionRefused => Ok(None),
                io::ErrorKind::PermissionDenied => Err(Failure::Refused(format!(
                    "{}: {error}: run the command as the user that the node runs as, or specify the node with \
                     --url and --token",
                    path.display()
                ))),
                _ => Err(Failure::Failed(format!("{}: {error}", path.display()))),
            },
        }
    }

    async fn send(&self, request: Request<Body>) -> Result<Response, Failure> {
        match self {
            Self::Socket(path) => {
                let gone = |error: io::Error| Failure::NotRunning(error.to_string());
                let stream = socket::connect(path).await.map_err(gone)?;
                send_to_socket(stream, request).await
            }
            Self::Local(router) => match router.clone().oneshot(request).await {
                Ok(response) => Ok(response),
                Err(never) => match never {},
            },
            Self::Remote { url, token, client } => send_to_remote(client, url, token, request).await,
        }
    }

    /// Streams `body` and the response.
    ///
    /// # Errors
    /// As [`AdminLink::get`].
    pub async fn stream(&self, method: Method, path: &str, body: Body) -> Result<Body, Failure> {
        // The upload may take arbitrarily long, so check first that the node is not hung.
        if !matches!(self, Self::Local(_)) {
            waiting::answer(self, self.fetch(Method::GET, "/readyz", None)).await?;
        }
        let response = with_notice(self, self.send(request(method, path, body)?)).await?;
        if response.status().is_success() {
            return Ok(response.into_body());
        }
        let bytes = to_bytes(response.into_body(), RESPONSE_BYTES_MAX).await.map_err(failed)?;
        let refused: ErrorBody = self.read(&bytes)?;
        Err(self.failure(refused.error))
    }

    /// Parses a JSON response.
    fn read<T: DeserializeOwned>(&self, answer: &[u8]) -> Result<T, Failure> {
        serde_json::from_slice(answer).map_err(|error| match self {
            Self::Remote { url, .. } => Failure::Failed(format!(
                "the server at {url} is not a node, or this is not its client port: check --url ({error})"
            )),
            Self::Socket(_) | Self::Local(_) => failed(error),
        })
    }

    fn failure(&self, refusal: Refusal) -> Failure {
        match self {
            Self::Remote { token, .. } => explain_expiry(refusal.into(), token),
            Self::Socket(_) | Self::Local(_) => refusal.into(),
        }
    }

    async fn fetch(
        &self,
        method: Method,
        path: &str,
        body: Option<Vec<u8>>,
    ) -> Result<(StatusCode, Bytes), Failure> {
        let response = self.send(request(method, path, Body::from(body.unwrap_or_default()))?).await?;
        let status = response.status();
        let bytes = to_bytes(response.into_body(), RESPONSE_BYTES_MAX).await;
        Ok((status, bytes.map_err(failed)?))
    }

    async fn call<T: DeserializeOwned>(
        &self,
        method: Method,
        path: &str,
        body: Option<Vec<u8>>,
    ) -> Result<T, Failure> {
        let mut waited = Duration::ZERO;
        loop {
            let (status, bytes) = waiting::answer(self, self.fetch(method.clone(), path, body.clone())).await?;
            if status.is_success() {
                return self.read(&bytes);
            }
            let ErrorBody { error: refusal } = self.read(&bytes)?;
            match refusal.retry_after_ms.map(Duration::from_millis) {
                Some(pause) if refusal.code == ErrorCode::RateLimited && waited + pause <= RATE_LIMIT_WAIT_MAX => {
                    tokio::time::sleep(pause).await;
                    waited += pause;
                }
                _ => return Err(self.failure(refusal)),
            }
        }
    }

    /// Gets `path`, which may include a query.
    ///
    /// # Errors
    /// The node's refusal as a [`Failure`]; [`Failure::NotRunning`] if the node has since stopped.
    pub async fn get<T: DeserializeOwned>(&self, path: &str) -> Result<T, Failure> {
        self.call(Method::GET, path, None).await
    }

    /// Gets `path`, and parses the response even if it has an error status.
    ///
    /// # Errors
    /// As [`AdminLink::get`], without refusals.
    pub async fn get_any_status<T: DeserializeOwned>(&self, path: &str) -> Result<T, Failure> {
        let (_, bytes) = waiting::answer(self, self.fetch(Method::GET, path, None)).await?;
        self.read(&bytes)
    }

    /// Posts `body` to `path`, and waits however long the node works on it.
    ///
    /// # Errors
    /// As [`AdminLink::get`].
    pub async fn post_and_wait<T: DeserializeOwned>(
        &self,
        path: &str,
        body: &impl Serialize,
    ) -> Result<T, Failure> {
        let answer = self.stream(Method::POST, path, serde_json::to_vec(body).map_err(failed)?.into()).await?;
        self.read(&to_bytes(answer, RESPONSE_BYTES_MAX).await.map_err(failed)?)
    }

    /// Puts `body` at `path`.
    ///
    /// # Errors
    /// As [`AdminLink::get`].
    pub async fn put<T: DeserializeOwned>(&self, path: &str, body: &impl Serialize) -> Result<T, Failure> {
        let body = serde_json::to_vec(body).map_err(failed)?;
        self.call(Method::PUT, path, Some(body)).await
    }

    /// Posts `body` to `path`.
    ///
    /// # Errors
    /// As [`AdminLink::get`].
    pub async fn post<T: DeserializeOwned>(&self, path: &str, body: &impl Serialize) -> Result<T, Failure> {
        let body = serde_json::to_vec(body).map_err(failed)?;
        self.call(Method::POST, path, Some(body)).await
    }
}
