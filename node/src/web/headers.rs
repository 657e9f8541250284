//! Headers that no answer goes without, since a browser may be made to open any address.

use axum::{
    Router,
    extract::Request,
    http::{HeaderName, HeaderValue, StatusCode, header},
    middleware::{self, Next},
};

use crate::net::proxies::OverHttps;

/// What is no page of ours may do nothing when it is opened as one.
const NOTHING: &str = "default-src 'none'; frame-ancestors 'none'";
const HEADERS: [(HeaderName, &str); 5] = [
    (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    (header::REFERRER_POLICY, "no-referrer"),
    (header::CONTENT_SECURITY_POLICY, NOTHING),
    (HeaderName::from_static("cross-origin-resource-policy"), "same-origin"),
    // People talk here. `robots.txt` lets in who makes previews of links.
    (HeaderName::from_static("x-robots-tag"), "noindex"),
];

/// Only over HTTPS: elsewhere browsers ignore it, and complain about it on every page.
const OPENER: (HeaderName, &str) = (HeaderName::from_static("cross-origin-opener-policy"), "same-origin");

/// Gives the answers of `routes` those of these headers that they lack.
pub fn with_headers(routes: Router) -> Router {
    routes.layer(middleware::from_fn(async |request: Request, next: Next| {
        let over_https = request.extensions().get().is_some_and(|OverHttps(is)| *is);
        let mut response = next.run(request).await;
        if response.status() != StatusCode::SWITCHING_PROTOCOLS {
            for (name, value) in HEADERS.into_iter().chain(over_https.then_some(OPENER)) {
                response.headers_mut().entry(name).or_insert(HeaderValue::from_static(value));
            }
        }
        response
    }))
}
