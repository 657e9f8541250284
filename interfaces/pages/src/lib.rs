//! Published rooms as web pages: small HTML without scripts, rendered from the log on request.
//!
//! `address` parses what is requested; `cache` decides whether a cached page is still valid; `source` reads what a
//! page needs, with `paging`, `calendar`, `people` and `titles`; `by_name` finds rooms by name alone; `room`,
//! `lists` and `feed` render the page, using `document`, `message`, `question`, `shorten` and `markup`; `moved`
//! follows a message to its new room.
//!
//! # Invariants
//!
//! * Anything that is not published gets the same response, whether it exists or not.
//! * User text never becomes markup: see [`html`].
//! * Once something is deleted, edited, renamed or unpublished, no node serves its old page.

mod address;
mod attachments;
mod by_name;
mod cache;
mod calendar;
mod day;
mod day_lookup;
mod document;
mod facts;
mod feed;
mod html;
mod lists;
mod markup;
mod message;
mod moved;
pub mod offline;
mod paging;
mod people;
mod question;
mod room;
mod shorten;
mod showing;
mod source;
mod span;
mod titles;
mod trail;
pub mod web;

use std::{
    net::{IpAddr, SocketAddr},
    sync::Arc,
    time::Duration,
};

use axum::{
    Router,
    body::Body,
    extract::{ConnectInfo, Request, State},
    http::{HeaderName, HeaderValue, Method, StatusCode, header, request::Parts},
    middleware::{self, Next},
    response::Response,
};
use hubbub_app::{meters::PAGES, state::App};
use hubbub_protocol::error::{ErrorCode, Refusal};

use self::{
    address::Page,
    cache::{Cache, KEEP, Key, Made},
    source::Source,
};

/// The longest a request waits for a page.
const WAIT_MAX: Duration = Duration::from_secs(10);
const ROBOTS: &str = include_str!("../../../web/first/robots.txt");
const FOR_ROBOTS: HeaderName = HeaderName::from_static("x-robots-tag");

/// The pages of a node.
#[derive(Debug)]
struct Pages {
    app: App,
    cache: Cache,
}

/// Serves the pages of published rooms, and passes other requests to `routes`.
pub fn around(app: &App, routes: Router) -> Router {
    let pages = Arc::new(Pages { app: app.clone(), cache: Cache::default() });
    Router::new().fallback_service(routes).layer(middleware::from_fn_with_state(pages, answer))
}

async fn answer(State(pages): State<Arc<Pages>>, request: Request, next: Next) -> Response {
    let reads = matches!(*request.method(), Method::GET | Method::HEAD);
    if !reads || !address::is_of_pages(request.uri().path()) {
        return next.run(request).await;
    }
    let (request, _) = request.into_parts();
    let timer = pages.app.routes.start_timer(Some(PAGES), &Method::GET);
    let mut response = pages.answer(&request).await;
    web::allow_files_from(&pages.app.files.origins(), &mut response);
    pages.app.routes.answered(timer, response.status());
    response
}

impl Pages {
    async fn answer(&self, request: &Parts) -> Response {
        let origin = self.app.origin(request).filter(|origin| is_plain(origin)).unwrap_or_default();
        let (path, query) = (request.uri.path(), request.uri.query());
        if path == address::ROBOTS {
            return text(
                StatusCode::OK,
                "text/plain; charset=utf-8",
                format!("{ROBOTS}\nSitemap: {origin}/sitemap.xml\n"),
            );
        }
        let client = request.extensions.get::<ConnectInfo<SocketAddr>>().map(|client| client.0.ip());
        let Some(page) = Page::at(path, query.unwrap_or_default()) else {
            return match tokio::time::timeout(WAIT_MAX, self.address_of(path, client)).await {
                Ok(Ok(Some(path))) => moved(&path, query),
                Ok(Ok(None)) => nothing_here(),
                Ok(Err(refusal)) => not_now(&refusal),
                Err(_) => not_now(&late()),
            };
        };
        let made = self.cache.find(&self.app, Key { origin, page }, client);
        match tokio::time::timeout(WAIT_MAX, made).await {
            Ok(Ok(Some(made))) if made.path == path => shown(&made, request),
            Ok(Ok(Some(made))) => moved(&made.path, query),
            Ok(Ok(None)) => nothing_here(),
            Ok(Err(refusal)) => not_now(&refusal),
            Err(_) => not_now(&late()),
        }
    }

    /// The address of the room that `path` identifies by name.
    async fn address_of(&self, path: &str, client: Option<IpAddr>) -> Result<Option<String>, Refusal> {
        // Rate-limited, because it scans all published rooms.
        if let Some(decision) = self.app.limits.page(client, self.app.now()) {
            decision.allowed()?;
        }
        Source::new(&self.app, &self.cache.shared, "").find_by_name(path).await
    }
}

fn late() -> Refusal {
    Refusal::new(ErrorCode::Busy, "this took too long")
}

/// Whether an origin contains only characters that are valid in one: request headers are untrusted input.
fn is_plain(origin: &str) -> bool {
    origin.len() < 300 && origin.bytes().all(|byte| byte.is_ascii_alphanumeric() || b".:/-[]_".contains(&byte))
}

fn shown(made: &Made, request: &Parts) -> Response {
    let mut response = made.asset.answer(&request.method, &request.headers);
    if made.is_listed {
        response.headers_mut().insert(FOR_ROBOTS, HeaderValue::from_static("all"));
    }
    response
}

fn text(status: StatusCode, kind: &'static str, text: String) -> Response {
    let mut response = Response::new(Body::from(text));
    *response.status_mut() = status;
    response.headers_mut().insert(header::CONTENT_TYPE, HeaderValue::from_static(kind));
    response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static(KEEP));
    response
}

/// Redirects to a page that has been renamed.
fn moved(path: &str, query: Option<&str>) -> Response {
    let to = query.map_or_else(|| path.to_owned(), |query| format!("{path}?{query}"));
    let mut response = text(StatusCode::MOVED_PERMANENTLY, document::HTML, String::new());
    if let Ok(to) = HeaderValue::try_from(to) {
        response.headers_mut().insert(header::LOCATION, to);
    }
    response
}

fn notice(status: StatusCode, title: &'static str, words: &'static str) -> Response {
    let mut response = text(status, document::HTML, document::notice(title, words));
    response.headers_mut().insert(header::CONTENT_SECURITY_POLICY, HeaderValue::from_static(document::policy()));
    response
}

fn nothing_here() -> Response {
    notice(
        StatusCode::NOT_FOUND,
        "There is nothing here",
        "This page does not exist, or it is not open to everybody. Members find their rooms after signing in.",
    )
}

fn not_now(refusal: &Refusal) -> Response {
    let status = StatusCode::from_u16(refusal.code.status()).unwrap_or(StatusCode::SERVICE_UNAVAILABLE);
    let mut response = notice(status, "Not now", "This page cannot be shown at the moment. Try again soon.");
    let seconds = refusal.retry_after_ms.map_or(1, |ms| ms.div_ceil(1_000).max(1));
    response.headers_mut().insert(header::RETRY_AFTER, HeaderValue::from(seconds));
    response.headers_mut().insert(header::CACHE_CONTROL, HeaderValue::from_static("no-store"));
    response
}

#[cfg(test)]
mod tests;
