//! The web client's cookies.
//!
//! A request with the header `X-CSRF` comes from our own page: other sites cannot set it without CORS. Signing in with
//! this header sets two cookies: the access token for all of `/v1`, and the refresh token for `/v1/auth` only. Both are
//! `HttpOnly` and `SameSite=Strict`. The body then omits the refresh token, so scripts never see it.

use axum::http::{HeaderMap, HeaderValue, header};

/// Marks requests from our own page.
pub const CSRF_HEADER: &str = "x-csrf";
/// Holds the access token.
pub const ACCESS_COOKIE: &str = "hubbub_access";
/// Holds the refresh token.
pub const REFRESH_COOKIE: &str = "hubbub_refresh";

/// Whether a request comes from our own page.
#[must_use]
pub fn from_our_page(headers: &HeaderMap) -> bool {
    headers.get(CSRF_HEADER).is_some_and(|value| !value.is_empty())
}

/// The value of the cookie `name`.
#[must_use]
pub fn cookie<'a>(headers: &'a HeaderMap, name: &str) -> Option<&'a str> {
    let lines = headers.get_all(header::COOKIE).iter();
    lines
        .filter_map(|line| line.to_str().ok())
        .flat_map(|line| line.split(';'))
        .filter_map(|pair| pair.trim().split_once('='))
        .find(|(known, _)| *known == name)
        .map(|(_, value)| value)
}

fn set(name: &str, value: &str, path: &str, age_s: u64, (same_site, secure): (&str, bool)) -> Option<HeaderValue> {
    let secure = if secure { "; Secure" } else { "" };
    let text = format!("{name}={value}; Path={path}; Max-Age={age_s}; HttpOnly; SameSite={same_site}{secure}");
    let mut value = HeaderValue::from_str(&text).ok()?;
    value.set_sensitive(true);
    Some(value)
}

/// Sets the session cookies, or clears them if the tokens are empty.
pub fn write(headers: &mut HeaderMap, access: (&str, u64), refresh: (&str, u64), secure: bool) {
    let access = set(ACCESS_COOKIE, access.0, "/v1", access.1, ("Strict", secure));
    let refresh = set(REFRESH_COOKIE, refresh.0, "/v1/auth", refresh.1, ("Strict", secure));
    for cookie in access.into_iter().chain(refresh) {
        headers.append(header::SET_COOKIE, cookie);
    }
}

/// Sets or clears the cookie of an OIDC flow. It is `Lax`, since the browser returns from another site.
pub fn write_flow(headers: &mut HeaderMap, name: &str, (ticket, age_s): (&str, u64), secure: bool) {
    if let Some(cookie) = set(name, ticket, "/v1/auth/oidc", age_s, ("Lax", secure)) {
        headers.append(header::SET_COOKIE, cookie);
    }
}
