//! Listens, accepts connections and serves HTTP on them.
//!
//! # Failure
//!
//! * A client that sends no request, or only part of its first, is disconnected after [`HEAD_TIMEOUT`]. Between
//!   requests it is disconnected after the idle timeout, or sooner when its slot is needed; see [`idle`].
//! * A connection that begins with an untrusted PROXY header is closed; see [`proxies`].
//! * A client that is refused while still sending a body can read the response; see [`unread_bodies`].
//! * Clients beyond the [`ConnectionLimit`] get 503. An address that connects too often is disconnected.
//! * When the process runs out of file descriptors, accepting pauses and resumes automatically; meanwhile clients
//!   wait in the backlog.

use std::{
    io,
    net::{Ipv4Addr, Ipv6Addr, SocketAddr},
    pin::pin,
    sync::Arc,
    time::Duration,
};

use axum::{
    Router,
    extract::{ConnectInfo, Request},
};
use hyper::{body::Incoming, service::service_fn};
use hyper_util::{
    rt::{TokioExecutor, TokioIo, TokioTimer},
    server::conn::auto::Builder,
};
use rustix::process::{Resource, Rlimit, getrlimit, setrlimit};
use tokio::{
    io::{AsyncRead, AsyncWrite},
    net::{TcpListener, TcpSocket, TcpStream},
};
use tokio_util::{sync::CancellationToken, task::TaskTracker};
use tower::ServiceExt;

use self::{
    idle::{Activity, Unwanted},
    proxies::{OverHttps, Remote},
};
use crate::failure::Failure;

mod connection_limit;
mod idle;
pub mod proxies;
mod stream;
mod tls;
pub mod unread_bodies;

pub use self::idle::HEAD_TIMEOUT;
pub use self::{
    connection_limit::{ConnectionLimit, ConnectionPermit},
    proxies::Proxies,
    stream::Stream,
    tls::Tls,
};

/// Connections that may wait to be accepted: a reconnect storm's first second.
const BACKLOG: u32 = 4_096;
/// How often an HTTP/2 client is pinged.
const PING_INTERVAL: Duration = Duration::from_secs(60);
/// Requests that one HTTP/2 connection may make at once; a browser makes a dozen.
const STREAMS_MAX: u32 = 100;
/// How long to wait when no connection can be accepted.
const PAUSE: Duration = Duration::from_millis(100);
/// Connections to the operators' listener: health checks, a scraper or two, and a person.
pub const ADMIN_CONNECTIONS_MAX: u64 = 64;
/// An open-file limit that is enough to serve a community; each connection takes one file.
pub const OPEN_FILES_MIN: u64 = 4_096;

/// Listens on `address`.
///
/// # Errors
/// A sentence with the remedy: the address is in use or does not belong to this machine.
pub fn listen(address: SocketAddr) -> Result<TcpListener, Failure> {
    let bound = |address: SocketAddr| {
        let socket = if address.is_ipv4() { TcpSocket::new_v4()? } else { TcpSocket::new_v6()? };
        socket.set_reuseaddr(true)?;
        socket.bind(address)?;
        socket.listen(BACKLOG)
    };
    // Without IPv6, fall back to listening on all IPv4 addresses.
    let is_dual =
        |error: &io::Error| address.ip() == Ipv6Addr::UNSPECIFIED && error.kind() != io::ErrorKind::AddrInUse;
    let listener = bound(address).or_else(|error| {
        if is_dual(&error) { bound((Ipv4Addr::UNSPECIFIED, address.port()).into()) } else { Err(error) }
    });
    listener.map_err(|error: io::Error| match error.kind() {
        io::ErrorKind::PermissionDenied => Failure::Failed(format!(
            "cannot listen on {address}, since a port below 1024 needs a privilege: run the node as the systemd service, \
             or allow it with `setcap cap_net_bind_service=+ep` on the program"
        )),
        io::ErrorKind::AddrInUse => {
            Failure::Conflict(format!("{address} is in use: stop what listens there, or choose another address"))
        }
        _ => Failure::Failed(format!("cannot listen on {address}: {error}")),
    })
}

/// Raises the open-file limit to the user's maximum: each connection takes one file, and many systems default to
/// 1,024. Returns the new limit.
pub fn raise_open_files() -> Option<u64> {
    let Rlimit { current, maximum } = getrlimit(Resource::Nofile);
    if current == maximum {
        return current;
    }
    let raised = setrlimit(Resource::Nofile, Rlimit { current: maximum, maximum }).is_ok();
    let files = if raised { maximum } else { current };
    if let Some(files) = files.filter(|files| *files < OPEN_FILES_MIN) {
        tracing::warn!("this process may open {files} files, one for each connection: raise `ulimit -n`");
    }
    files
}

/// Serves `routes` to at most `limit` connections, until `stopping` is cancelled and the last request has been answered.
/// A connection that is upgraded is handed over and not waited for.
pub async fn serve(
    proxies: Arc<Proxies>,
    listener: TcpListener,
    tls: Option<Arc<Tls>>,
    limit: Arc<ConnectionLimit>,
    idle_timeout: Duration,
    routes: Router,
    stopping: CancellationToken,
) {
    let (connections, routes) = (TaskTracker::new(), unread_bodies::discard_unread(routes));
    loop {
        let accepted = tokio::select! {
            accepted = listener.accept() => accepted,
            () = stopping.cancelled() => break,
        };
        match accepted {
            Ok((stream, peer)) => match limit.take() {
                Some(permit) => {
                    let (routes, stopping) = (routes.clone(), stopping.clone());
                    let (remote, proxies, limit) = (peer.into(), proxies.clone(), limit.clone());
                    let client = Client { remote, proxies, limit, permit, idle_timeout, routes, stopping };
                    connections.spawn(client.welcome(stream, tls.clone()));
                }
                None => limit.refuse(stream),
            },
            Err(error) if is_of_one_connection(&error) => {}
            Err(error) => {
                tracing::warn!(%error, "cannot accept connections for a moment");
                tokio::time::sleep(PAUSE).await;
            }
        }
    }
    // Clients waiting in the backlog are refused immediately.
    drop(listener);
    connections.close();
    connections.wait().await;
}

/// Whether an `accept` error affects only one connection, which is already gone.
fn is_of_one_connection(error: &io::Error) -> bool {
    use io::ErrorKind::{ConnectionAborted, ConnectionRefused, ConnectionReset};
    matches!(error.kind(), ConnectionAborted | ConnectionRefused | ConnectionReset)
}

/// A client that was accepted.
struct Client {
    remote: Remote,
    proxies: Arc<Proxies>,
    limit: Arc<ConnectionLimit>,
    permit: ConnectionPermit,
    idle_timeout: Duration,
    routes: Router,
    stopping: CancellationToken,
}

impl Client {
    async fn welcome(mut self, mut stream: TcpStream, tls: Option<Arc<Tls>>) {
        // Responses are written whole, so none should wait for an acknowledgement.
        if stream.set_nodelay(true).is_err() {
            return;
        }
        let silence = if tls.is_some() { tls::HANDSHAKE_TIMEOUT } else { HEAD_TIMEOUT.min(self.idle_timeout) };
        let begun = tokio::select! {
            begun = self.proxies.welcome(&mut stream, self.remote.address, silence) => begun,
            () = self.stopping.cancelled() => return,
        };
        let Some(remote) = begun else { return };
        self.remote = remote;
        if !self.proxies.trusts(remote.address.ip()) && !self.limit.admits(remote.address.ip()) {
            // Closed late, so that the client cannot come back at once.
            self.stopping.run_until_cancelled(tokio::time::sleep(Duration::from_secs(1))).await;
            return;
        }
        let Some(tls) = tls else { return self.serve_http(stream).await };
        let shaken = tokio::select! {
            shaken = tls.accept(stream) => shaken,
            () = self.stopping.cancelled() => return,
        };
        // Boxed, so that plaintext connections do not reserve memory for the TLS future.
        if let Some(stream) = shaken {
            Box::pin(self.serve_http(stream)).await;
        }
    }

    async fn serve_http(self, stream: impl AsyncRead + AsyncWrite + Unpin + Send + 'static) {
        let Self { remote, proxies, limit, permit, idle_timeout, routes, stopping } = self;
        let activity = Arc::new(Activity::default());
        let requests = activity.clone();
        let service = service_fn(move |mut request: Request<Incoming>| {
            requests.note();
            let sender = proxies.sender(remote, request.headers(), request.uri().path());
            request.extensions_mut().insert(ConnectInfo(sender.address));
            request.extensions_mut().insert(OverHttps(sender.encrypted));
            // A WebSocket keeps the permit of its connection.
            request.extensions_mut().insert(permit.clone());
            routes.clone().oneshot(request.map(axum::body::Body::new))
        });
        let mut http = Builder::new(TokioExecutor::new());
        http.http1().timer(TokioTimer::new()).header_read_timeout(idle_timeout);
        http.http2()
            .timer(TokioTimer::new())
            .max_concurrent_streams(STREAMS_MAX)
            .keep_alive_interval(PING_INTERVAL);
        let mut connection = pin!(http.serve_connection_with_upgrades(TokioIo::new(stream), service));
        tokio::select! {
            // A client that disconnects or sends invalid HTTP is not the node's problem.
            _ = connection.as_mut() => return,
            () = stopping.cancelled() => connection.as_mut().graceful_shutdown(),
            why = activity.unwanted(&limit) => match why {
                Unwanted::NeverUsed => return,
                // A request in progress is allowed to finish.
                Unwanted::PlaceNeeded => connection.as_mut().graceful_shutdown(),
            },
        }
        let _ = connection.await;
    }
}

#[cfg(test)]
mod tests;
