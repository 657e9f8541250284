//! Request bodies that are answered before they were read to their end.
//!
//! Closing a connection with unread data resets it, and the client may lose the response. So the rest of a refused
//! body is read and discarded, within [`BYTES_MAX`], [`IDLE_TIMEOUT`] and [`READ_TIMEOUT`], before the connection
//! closes.
//!
//! HTTP/2 resets only the stream. But some clients (curl 7.88) treat a reset during an upload as a failure, and
//! ignore the response.

use std::{
    pin::Pin,
    sync::Arc,
    task::{Context, Poll},
    time::Duration,
};

use axum::{
    Router,
    body::{Body, Bytes},
    extract::Request,
    http::{HeaderValue, Version, header},
    middleware::{self, Next},
    response::Response,
};
use hyper::body::{Body as HttpBody, Frame, SizeHint};
use parking_lot::Mutex;
use tokio::time::{Instant, timeout, timeout_at};

/// Maximum bytes that are discarded: a film that was chosen instead of a picture.
const BYTES_MAX: u64 = 256 * 1024 * 1024;
/// Idle timeout while discarding: a client that has seen the response may stop sending.
const IDLE_TIMEOUT: Duration = Duration::from_secs(5);
/// Total time for discarding, the same as for a request.
const READ_TIMEOUT: Duration = Duration::from_secs(30);
/// A remainder up to this size is drained so that the connection can be reused.
const SHORT: u64 = 256 * 1024;

/// Lets `routes` answer requests whose bodies they do not read to the end.
pub fn discard_unread(routes: Router) -> Router {
    routes.layer(middleware::from_fn(answer))
}

async fn answer(request: Request, next: Next) -> Response {
    if request.body().is_end_stream() {
        return next.run(request).await;
    }
    let ends_alone = request.version() > Version::HTTP_11;
    let asks_first = request.headers().contains_key(header::EXPECT);
    let left = Remainder::default();
    let request = request.map(|body| Body::new(TrackedBody { body: Some(body), left: left.clone() }));
    let mut response = next.run(request).await;
    // Not sooner: reading would answer `Expect: 100-continue`, and make the client send.
    if let Some(rest) = left.lock().take() {
        if !ends_alone && (asks_first || rest.size_hint().exact().is_none_or(|bytes| bytes > SHORT)) {
            // The client may omit the rest, which would leave the start of its next request unknown.
            response.headers_mut().insert(header::CONNECTION, HeaderValue::from_static("close"));
        }
        tokio::spawn(discard(rest));
    }
    response
}

async fn discard(mut rest: Body) {
    let (until, mut bytes) = (Instant::now() + READ_TIMEOUT, 0);
    while bytes < BYTES_MAX {
        let next = std::future::poll_fn(|context| Pin::new(&mut rest).poll_frame(context));
        match timeout_at(until, timeout(IDLE_TIMEOUT, next)).await {
            Ok(Ok(Some(Ok(frame)))) => bytes += frame.data_ref().map_or(0, Bytes::len) as u64,
            // It is at its end, or the client has gone or takes too long.
            _ => return,
        }
    }
}

/// Where a body goes that was dropped before its end.
type Remainder = Arc<Mutex<Option<Body>>>;

/// A request's body, which a handler may drop at any point.
struct TrackedBody {
    /// None once it was read to its end, or failed.
    body: Option<Body>,
    left: Remainder,
}

impl HttpBody for TrackedBody {
    type Data = Bytes;
    type Error = axum::Error;

    fn poll_frame(
        mut self: Pin<&mut Self>,
        context: &mut Context<'_>,
    ) -> Poll<Option<Result<Frame<Bytes>, axum::Error>>> {
        let Some(body) = &mut self.body else { return Poll::Ready(None) };
        let polled = Pin::new(body).poll_frame(context);
        if matches!(polled, Poll::Ready(None | Some(Err(_)))) {
            self.body = None;
        }
        polled
    }

    fn is_end_stream(&self) -> bool {
        self.body.as_ref().is_none_or(HttpBody::is_end_stream)
    }

    fn size_hint(&self) -> SizeHint {
        self.body.as_ref().map_or_else(|| SizeHint::with_exact(0), HttpBody::size_hint)
    }
}

impl Drop for TrackedBody {
    fn drop(&mut self) {
        *self.left.lock() = self.body.take().filter(|body| !body.is_end_stream());
    }
}
