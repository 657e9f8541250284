//! Limits concurrent connections, and refuses clients beyond the limit.
//!
//! A connection holds a permit from accept to close, including after a WebSocket upgrade. Without this bound a node
//! would hit the open-file limit, and then its store could not open files either.
//!
//! # Failure
//!
//! A client beyond the limit gets 503 with `busy`, or is just disconnected if [`REFUSALS_MAX`] refusals are already
//! in progress.

use std::{
    net::IpAddr,
    sync::{
        Arc,
        atomic::{AtomicU64, Ordering},
    },
    time::Duration,
};

use hubbub_protocol::{
    error::{ErrorCode, Refusal},
    ports::Clock,
};
use serde_json::json;
use tokio::{
    io::{AsyncReadExt, AsyncWriteExt},
    net::TcpStream,
    sync::{OwnedSemaphorePermit, Semaphore},
};

use crate::{
    clock::SystemClock,
    config::values::Connections,
    limits::{CONNECTIONS, ClientNetwork, KeyLimit, is_own_machine},
};

/// The most refusals in progress at once.
const REFUSALS_MAX: usize = 64;
/// How long a client that is refused may take to send its request and read the answer.
const REFUSAL_TIMEOUT: Duration = Duration::from_secs(2);
/// When a refused client may retry, in milliseconds: users leave over minutes, not seconds.
const RETRY_AFTER_MS: u64 = 5_000;

/// The connection count of one listener, and its limit.
#[derive(Debug)]
pub struct ConnectionLimit {
    max: u64,
    free: Arc<Semaphore>,
    refusals: Arc<Semaphore>,
    refused: AtomicU64,
    by_address: KeyLimit<ClientNetwork>,
}

/// The permit of one connection, released when the last clone is dropped.
#[derive(Debug, Clone)]
pub struct ConnectionPermit {
    _place: Arc<OwnedSemaphorePermit>,
}

impl ConnectionLimit {
    /// At most `max` connections.
    #[must_use]
    pub fn new(max: u64) -> Arc<Self> {
        Self::with(max, false)
    }

    /// The same, and with `limits_addresses` a limit on how often each address connects.
    #[must_use]
    pub fn with(max: u64, limits_addresses: bool) -> Arc<Self> {
        let places = usize::try_from(max).unwrap_or(usize::MAX).min(Semaphore::MAX_PERMITS);
        Arc::new(Self {
            max,
            free: Arc::new(Semaphore::new(places)),
            refusals: Arc::new(Semaphore::new(REFUSALS_MAX)),
            refused: AtomicU64::new(0),
            by_address: KeyLimit::new(CONNECTIONS, limits_addresses),
        })
    }

    /// The configured limit, capped by the open-file limit.
    #[must_use]
    pub fn configured(configured: Connections, files: Option<u64>, rate_limits: bool) -> Arc<Self> {
        let connections = configured.of(files);
        if let Connections::AtMost(configured) = configured
            && connections < configured
        {
            tracing::warn!(
                "`limits.connections` is {configured}, but the open files are enough for {connections}: \
                 raise `ulimit -n`"
            );
        }
        tracing::info!("clients may hold {connections} connections");
        Self::with(connections, rate_limits)
    }

    /// The maximum number of connections.
    #[must_use]
    pub const fn max(&self) -> u64 {
        self.max
    }

    /// The current number of connections.
    #[must_use]
    pub fn in_use(&self) -> u64 {
        self.max.saturating_sub(self.free.available_permits() as u64)
    }

    /// Whether at most a tenth of the permits is free.
    #[must_use]
    pub fn is_nearly_full(&self) -> bool {
        self.free.available_permits() as u64 <= self.max / 10
    }

    /// Connections refused since the start.
    #[must_use]
    pub fn refused(&self) -> u64 {
        self.refused.load(Ordering::Relaxed)
    }

    /// Counts a new connection from `address`, and returns whether it is within the rate limit.
    #[must_use]
    pub fn admits(&self, address: IpAddr) -> bool {
        let admits = is_own_machine(address) || self.by_address.take(address.into(), SystemClock.now()).is_ok();
        self.refused.fetch_add(u64::from(!admits), Ordering::Relaxed);
        admits
    }

    /// A permit, if one is free.
    #[must_use]
    pub fn take(&self) -> Option<ConnectionPermit> {
        let place = self.free.clone().try_acquire_owned().ok()?;
        Some(ConnectionPermit { _place: Arc::new(place) })
    }

    /// Answers a client beyond the limit, without waiting for it.
    pub fn refuse(&self, stream: TcpStream) {
        self.refused.fetch_add(1, Ordering::Relaxed);
        if let Ok(turn) = self.refusals.clone().try_acquire_owned() {
            let message = format!("this node has {} connections and takes no more: try again later", self.max);
            tokio::spawn(async move {
                // Errors and timeouts are ignored: the client may be gone or slow.
                let _ = tokio::time::timeout(REFUSAL_TIMEOUT, send_refusal(stream, &message)).await;
                drop(turn);
            });
        }
    }
}

/// Sends the refusal whatever the request is, then reads until the client closes. Closing with unread data could
/// lose the response.
async fn send_refusal(mut stream: TcpStream, message: &str) -> std::io::Result<()> {
    let refusal = Refusal::new(ErrorCode::Busy, message).after_ms(RETRY_AFTER_MS);
    let body = json!({ "error": refusal }).to_string();
    let head = format!(
        "HTTP/1.1 503 Service Unavailable\r\nContent-Type: application/json\r\nContent-Length: {}\r\n\
         Retry-After: {}\r\nConnection: close\r\n\r\n",
        body.len(),
        RETRY_AFTER_MS / 1_000,
    );
    let mut unread = [0; 1_024];
    if stream.read(&mut unread).await? == 0 {
        return Ok(());
    }
    stream.write_all(head.as_bytes()).await?;
    stream.write_all(body.as_bytes()).await?;
    stream.shutdown().await?;
    while stream.read(&mut unread).await? > 0 {}
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::config::values::CONNECTIONS_MAX;

    #[test]
    fn open_file_limit_caps_connections() {
        assert_eq!(Connections::Auto.of(Some(1_024)), 768);
        assert_eq!(Connections::Auto.of(Some(300)), 150, "half, where a reserve would leave next to nothing");
        assert_eq!(Connections::Auto.of(Some(1)), 1);
        assert_eq!(Connections::Auto.of(None), CONNECTIONS_MAX);
        assert_eq!(Connections::AtMost(100).of(Some(1_024)), 100);
        assert_eq!(Connections::AtMost(5_000).of(Some(1_024)), 768, "no more than there are files for");
        assert!(!Connections::AtMost(0).is_sensible());
    }

    #[test]
    fn permit_is_released_with_last_holder() {
        let limit = ConnectionLimit::new(2);
        let one = limit.take().expect("two are free");
        let _two = limit.take().expect("one is free");
        assert_eq!((limit.take().is_none(), limit.in_use()), (true, 2));
        let upgraded = one.clone();
        drop(one);
        assert_eq!(limit.in_use(), 2, "the WebSocket still holds it");
        drop(upgraded);
        assert_eq!(limit.in_use(), 1);
    }
}
