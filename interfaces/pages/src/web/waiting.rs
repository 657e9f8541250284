//! The page of a node that waits for its database.

use axum::{
    extract::Request,
    http::{Method, header},
    response::{Html, IntoResponse as _, Response},
};

use super::client::is_address;

const POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'; frame-ancestors 'none'";
const STYLE: &str = "html{color-scheme:light dark;font:1rem/1.5 system-ui,sans-serif}\
                     main{max-width:28rem;margin:30vh auto 0;padding:0 1.5rem}h1{font-size:1.4rem}";
/// Language, heading and text.
const ENGLISH: [&str; 3] = [
    "en",
    "The chat is unavailable right now",
    "The server is waiting for its database. This page reloads automatically.",
];
const GERMAN: [&str; 3] = [
    "de",
    "Der Chat ist gerade nicht erreichbar",
    "Der Server wartet auf seine Datenbank. Diese Seite lädt sich automatisch neu.",
];

/// The page, if `request` asks for an address of the web client. It reloads until the client takes its place.
#[must_use]
pub fn waiting_page(request: &Request) -> Option<Response> {
    if request.method() != Method::GET || !is_address(request.uri().path().strip_prefix('/')?) {
        return None;
    }
    let languages = request.headers().get(header::ACCEPT_LANGUAGE);
    let [language, heading, text] =
        if languages.is_some_and(|languages| languages.as_bytes().starts_with(b"de")) { GERMAN } else { ENGLISH };
    let page = format!(
        "<!doctype html><html lang={language}><meta charset=utf-8><meta name=viewport content=\"width=device-width\">\
         <meta name=robots content=noindex><meta http-equiv=refresh content=5><title>Hubbub</title>\
         <style>{STYLE}</style><main><h1>{heading}</h1><p>{text}</p></main></html>"
    );
    Some(
        ([(header::CACHE_CONTROL, "no-store"), (header::CONTENT_SECURITY_POLICY, POLICY)], Html(page))
            .into_response(),
    )
}
