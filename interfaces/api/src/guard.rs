//! Wraps every request: its id, time limit and headers, and errors of any kind.
//!
//! # Invariants
//!
//! * Every response has our shape, even for a panic, a timeout, an unknown path or a wrong method.
//! * Every response has an `X-Request-Id`, which also appears in the related log lines.
//! * A change to a community, a room or a user is finished even if its client disconnects.
//! * Responses are never cached, and browsers do not sniff their type.

pub mod audited;
pub mod slowdown;

use std::{
    any::Any,
    net::SocketAddr,
    pin::pin,
    sync::{Arc, OnceLock},
    time::Duration,
};

use axum::{
    extract::{ConnectInfo, MatchedPath, Request, State},
    http::{HeaderName, HeaderValue, Method, StatusCode, Uri, header, request::Parts},
    middleware::Next,
    response::{IntoResponse, Response},
};
use hubbub_app::{meters::routes::OTHER, state::App};
use hubbub_base::limits::Decision;
use hubbub_protocol::error::{ErrorCode, Refusal};
use hubbub_trace::Span;
use tracing::Instrument;

use self::{audited::Audit, slowdown::WasSignedIn};
use crate::error::ApiError;

/// Longest time a request may take; the slowest of ours, a page of history, takes milliseconds.
const REQUEST_TIME_MAX: Duration = Duration::from_secs(30);
/// Changes below these paths commit first, and then update caches and subscriptions on every node. Stopping in
/// between would leave a right in force that the store no longer grants.
const NEVER_CANCELLED: [&str; 8] = [
    "/v1/claims",
    "/v1/admin/drills",
    "/v1/admin/users",
    "/v1/communities",
    "/v1/rooms",
    "/v1/dms",
    "/v1/users",
    "/v1/admin/communities",
];
/// Routes whose time depends on the size or number of files or messages, and the longest that they may take.
const LONG_ROUTES: [&str; 10] = [
    "/v1/admin/storage",
    "/v1/admin/security-log/verify",
    "/v1/admin/import/upload/content",
    "/v1/users/@me/erase",
    "/v1/admin/users/{id}/erase",
    "/v1/communities/{c}/people/{u}/remove",
    "/v1/admin/communities/{c}/people/{u}/remove",
    "/v1/files/{id}/parts/{number}",
    "/v1/admin/files/remove-unused",
    "/v1/admin/files/{id}/scan",
];
const LONG_REQUEST_TIME_MAX: Duration = Duration::from_secs(6 * 3_600);

const REQUEST_ID: HeaderName = HeaderName::from_static("x-request-id");
const TRACE_ID: HeaderName = HeaderName::from_static("x-trace-id");
const METHODS: [&str; 7] = ["GET", "HEAD", "POST", "PUT", "PATCH", "DELETE", "OPTIONS"];

/// Lets an extractor pass the state of a rate limit on to the headers of the response.
#[derive(Debug, Clone, Default)]
pub struct LimitSlot(Arc<OnceLock<Decision>>);

/// Records the state of a rate limit, and refuses the request when it is used up.
///
/// # Errors
/// `rate_limited`.
pub fn record_limit(parts: &Parts, decision: Option<Decision>) -> Result<(), ApiError> {
    let Some(decision) = decision else {
        return Ok(());
    };
    if let Some(LimitSlot(slot)) = parts.extensions.get() {
        slot.get_or_init(|| decision);
    }
    decision.allowed().map(drop).map_err(ApiError::from)
}

pub async fn wrap(State(app): State<App>, request: Request, next: Next) -> Response {
    let route = request.extensions().get::<MatchedPath>().map_or(OTHER, MatchedPath::as_str);
    // Only the methods of our routes: a client can make up others.
    let method = Some(request.method().as_str()).filter(|method| METHODS.contains(method)).unwrap_or("_OTHER");
    let trace = Span::of_request(method, route, |name| request.headers().get(name)?.to_str().ok());
    let mut response = trace.scope(pin!(answer(app, request, next))).await;
    trace.set_number("http.response.status_code", response.status().as_u16().into());
    if response.status().is_server_error() {
        trace.fail(response.status().canonical_reason().unwrap_or_default());
    }
    if let Some(id) = trace.trace_id().and_then(|id| HeaderValue::try_from(id).ok()) {
        response.headers_mut().insert(TRACE_ID, id);
    }
    response
}

async fn answer(app: App, mut request: Request, next: Next) -> Response {
    let id = format!("{:016x}", app.next_id());
    let slot = LimitSlot::default();
    request.extensions_mut().insert(slot.clone());
    let path = request.extensions().get::<MatchedPath>().cloned();
    let timer = app.routes.start_timer(path.as_ref().map(MatchedPath::as_str), request.method());
    let client = request.extensions().get::<ConnectInfo<SocketAddr>>().map(|client| client.0.ip());
    let span = tracing::debug_span!(
        "request",
        request.id = %id,
        client.address = client.map(tracing::field::display),
        method = %request.method(),
        // The path itself may contain an invite, which is secret.
        path = path.as_ref().map_or(OTHER, MatchedPath::as_str),
    );
    let audit = Audit::begin(&mut request, path.as_ref().map_or(OTHER, MatchedPath::as_str), client);
    let must_finish = audit.is_listed()
        || !request.method().is_safe()
            && NEVER_CANCELLED.iter().any(|start| request.uri().path().starts_with(start));
    let is_long = path.as_ref().is_some_and(|path| LONG_ROUTES.contains(&path.as_str()));
    let within = if is_long { LONG_REQUEST_TIME_MAX } else { REQUEST_TIME_MAX };
    let (node, trace) = (app.clone(), Span::current());
    let work = tokio::time::timeout(within, async move {
        let run = pin!(next.run(request).instrument(span));
        // A spawned task does not inherit the request's trace scope.
        let mut response = if must_finish { trace.scope(run).await } else { run.await };
        if audit.end(&node, response.status()).await {
            response.extensions_mut().insert(WasSignedIn);
        }
        response
    });
    let answer = if must_finish { tokio::spawn(work).await.ok().and_then(Result::ok) } else { work.await.ok() };
    let mut response = answer.unwrap_or_else(|| {
        tracing::warn!(request.id = %id, "request timed out");
        ApiError::from(Refusal::new(ErrorCode::Busy, "this took too long")).into_response()
    });
    let (status, client) = (response.status(), client.map(tracing::field::display));
    app.routes.answered(timer, status);
    if matches!(status, StatusCode::UNAUTHORIZED | StatusCode::TOO_MANY_REQUESTS) {
        // Helps identify clients that guess passwords or send too many requests.
        tracing::debug!(request.id = %id, client.address = client, status = status.as_u16(), "a request was refused");
    } else {
        tracing::trace!(request.id = %id, client.address = client, status = status.as_u16(), "a request was answered");
    }
    let headers = response.headers_mut();
    if let Ok(id) = HeaderValue::from_str(&id) {
        headers.insert(REQUEST_ID, id);
    }
    if let Some(decision) = slot.0.get() {
        decision.write(headers);
    }
    headers.entry(header::CACHE_CONTROL).or_insert(HeaderValue::from_static("no-store"));
    headers.insert(header::X_CONTENT_TYPE_OPTIONS, HeaderValue::from_static("nosniff"));
    response
}

/// The response when a handler panics; only this request fails.
#[must_use]
#[expect(clippy::needless_pass_by_value, reason = "the layer gives the panic away")]
pub fn panicked(panic: Box<dyn Any + Send + 'static>) -> Response {
    let text = panic.downcast_ref::<&str>().copied().or_else(|| panic.downcast_ref::<String>().map(String::as_str));
    tracing::error!(panic = text.unwrap_or("no text"), "a request panicked");
    ApiError::from(Refusal::new(ErrorCode::Internal, "something broke here")).into_response()
}

/// The response for an unknown path.
pub async fn no_such_path(uri: Uri) -> ApiError {
    let message = format!("there is nothing at {}", uri.path());
    Refusal::new(ErrorCode::NotFound, message).into()
}

/// The response for a method that the path does not support.
pub async fn no_such_method(method: Method, uri: Uri) -> ApiError {
    let message = format!("{} does not take {method}", uri.path());
    let refusal = Refusal::new(ErrorCode::BadRequest, message);
    ApiError::with_status(refusal, StatusCode::METHOD_NOT_ALLOWED)
}
