//! Drains the body of a refused upload, so that the client can read the error.
//!
//! A connection that is closed with unread bytes is reset. The client then fails in the middle of writing and loses the
//! answer, or never gets as far as reading it.

use std::{
    pin::Pin,
    sync::{
        Arc,
        atomic::{AtomicBool, Ordering},
    },
    task::{Context, Poll},
    time::Duration,
};

use axum::{
    body::{Body, BodyDataStream, Bytes},
    extract::Request,
    http::StatusCode,
    middleware::Next,
    response::Response,
};
use futures_util::{Stream, StreamExt};
use tokio::time::{Instant, timeout};

/// The drain timeout for any caller, and the longest pause between two chunks.
const DRAIN_TIMEOUT: Duration = Duration::from_secs(5);
/// The drain timeout for operators, who may send gigabytes over a slow link.
const OPERATOR_DRAIN_TIMEOUT: Duration = Duration::from_secs(3_600);

/// A request body that is drained if dropped early.
struct Upload {
    rest: Option<BodyDataStream>,
    is_operator: Arc<AtomicBool>,
}

/// The middleware for routes that take large bodies.
pub(super) async fn read_to_end(request: Request, next: Next) -> Response {
    let is_operator = Arc::new(AtomicBool::new(false));
    let upload = |body: Body| Upload { rest: Some(body.into_data_stream()), is_operator: is_operator.clone() };
    let response = next.run(request.map(|body| Body::from_stream(upload(body)))).await;
    // These routes return these statuses only after authenticating the caller.
    let status = response.status();
    is_operator.store(status.is_success() || status == StatusCode::BAD_REQUEST, Ordering::Relaxed);
    response
}

impl Stream for Upload {
    type Item = Result<Bytes, axum::Error>;

    fn poll_next(mut self: Pin<&mut Self>, context: &mut Context<'_>) -> Poll<Option<Self::Item>> {
        let next = self.rest.as_mut().map_or(Poll::Ready(None), |rest| rest.poll_next_unpin(context));
        if matches!(next, Poll::Ready(None | Some(Err(_)))) {
            self.rest = None;
        }
        next
    }
}

impl Drop for Upload {
    fn drop(&mut self) {
        let (Some(mut rest), Ok(runtime)) = (self.rest.take(), tokio::runtime::Handle::try_current()) else {
            return;
        };
        let (is_operator, begun) = (self.is_operator.clone(), Instant::now());
        runtime.spawn(async move {
            let time_limit =
                || if is_operator.load(Ordering::Relaxed) { OPERATOR_DRAIN_TIMEOUT } else { DRAIN_TIMEOUT };
            while begun.elapsed() < time_limit()
                && matches!(timeout(DRAIN_TIMEOUT, rest.next()).await, Ok(Some(Ok(_))))
            {}
        });
    }
}
