//! Headers set on every response, since a browser can be tricked into opening any address.

use axum::{
    Router,
    extract::Request,
    http::{HeaderName, HeaderValue, StatusCode, header},
    middleware::{self, Next},
    response::Response,
};
use hubbub_base::net::proxies::OverHttps;

/// The policy for responses that are not our pages: opened in a browser, they may do nothing.
const NOTHING: &str = "default-src 'none'; frame-ancestors 'none'";
const HEADERS: [(HeaderName, &str); 6] = [
    (HeaderName::from_static("permissions-policy"), "camera=(), geolocation=(), microphone=(self), payment=()"),
    (header::X_CONTENT_TYPE_OPTIONS, "nosniff"),
    (header::REFERRER_POLICY, "no-referrer"),
    (header::CONTENT_SECURITY_POLICY, NOTHING),
    (HeaderName::from_static("cross-origin-resource-policy"), "same-origin"),
    // Keeps conversations out of search engines. `robots.txt` admits link preview bots.
    (HeaderName::from_static("x-robots-tag"), "noindex"),
];

/// Only over HTTPS: elsewhere browsers ignore it, and complain about it on every page.
const OPENER: (HeaderName, &str) = (HeaderName::from_static("cross-origin-opener-policy"), "same-origin");

/// Only over HTTPS, and not for `localhost`, whose other ports it would lock to HTTPS as well.
const STRICT: (HeaderName, &str) = (header::STRICT_TRANSPORT_SECURITY, "max-age=31536000");

/// Lets a page exchange files with `origins`, which are separated by spaces.
pub(crate) fn allow_files_from(origins: &str, response: &mut Response) {
    let policy = response.headers_mut().get_mut(header::CONTENT_SECURITY_POLICY);
    let Some(policy) = policy.filter(|_| !origins.is_empty()) else { return };
    let text = policy.to_str().unwrap_or_default();
    let text = text
        .replace("img-src", &format!("img-src {origins}"))
        .replace("media-src", &format!("media-src {origins}"));
    let text = text.replace("default-src 'self';", &format!("default-src 'self'; connect-src 'self' {origins};"));
    if let Ok(wider) = HeaderValue::try_from(text) {
        *policy = wider;
    }
}

/// Adds any of these headers that the responses of `routes` lack.
pub fn with_headers(routes: Router, has_tls: bool) -> Router {
    routes.layer(middleware::from_fn(move |request: Request, next: Next| async move {
        let over_https = has_tls || request.extensions().get().is_some_and(|OverHttps(is)| *is);
        let host = request.uri().host().or_else(|| request.headers().get(header::HOST)?.to_str().ok());
        let is_strict = over_https && host.and_then(|host| host.split(':').next()) != Some("localhost");
        let mut response = next.run(request).await;
        if response.status() != StatusCode::SWITCHING_PROTOCOLS {
            for (name, value) in
                HEADERS.into_iter().chain(over_https.then_some(OPENER)).chain(is_strict.then_some(STRICT))
            {
                response.headers_mut().entry(name).or_insert(HeaderValue::from_static(value));
            }
        }
        response
    }))
}
