//! The layout of every page: its head, breadcrumb and link to the client.

use std::{fmt::Write as _, sync::LazyLock};

use base64::{Engine as _, prelude::BASE64_STANDARD};
use sha2::{Digest, Sha256};

use super::html::Html;

pub(super) const HTML: &str = "text/html; charset=utf-8";

/// The stylesheet, inlined so that the first page needs no further request.
const STYLE: &str = include_str!("style.css");

/// The content security policy, which allows the inline style and no scripts.
static POLICY: LazyLock<String> = LazyLock::new(|| {
    let mut policy =
        "default-src 'none'; img-src 'self'; base-uri 'none'; form-action 'none'; frame-ancestors 'none'; \
                      style-src 'sha256-"
            .to_owned();
    let _ = write!(policy, "{}'", BASE64_STANDARD.encode(Sha256::digest(STYLE)));
    policy
});

pub(super) fn policy() -> &'static str {
    &POLICY
}

/// A page's metadata.
#[derive(Debug, Default)]
pub(super) struct Head {
    pub(super) title: String,
    /// A short description.
    pub(super) about: String,
    /// The URL, including the pagination query.
    pub(super) url: String,
    /// The origin for image URLs.
    pub(super) origin: String,
    /// The parent page's name and path.
    pub(super) above: Option<(String, String)>,
    /// The path of the same content in the web client.
    pub(super) in_client: String,
    /// The path of its feed.
    pub(super) feed: Option<String>,
    pub(super) is_listed: bool,
}

/// A whole page around `body`.
pub(super) fn document(head: &Head, body: &Html) -> String {
    let mut html = Html::default();
    html.markup("<!doctype html><html lang='en'><head><meta charset='utf-8'><title>").text(&head.title);
    html.markup("</title><meta name='viewport' content='width=device-width,initial-scale=1'>");
    if !head.is_listed {
        html.markup("<meta name='robots' content='noindex'>");
    }
    html.markup("<meta name='description' content='").text(&head.about);
    html.markup("'><link rel='canonical' href='").text(&head.url);
    html.markup("'><meta property='og:title' content='").text(&head.title);
    html.markup("'><meta property='og:description' content='").text(&head.about);
    html.markup("'><meta property='og:url' content='").text(&head.url);
    html.markup("'><meta property='og:image' content='").text(&head.origin);
    html.markup(
        "/icon-512.png'><meta property='og:type' content='website'><meta property='og:site_name' content='Hubbub'>",
    );
    if let Some(feed) = &head.feed {
        html.markup("<link rel='alternate' type='application/atom+xml' title='Newest messages' href='").text(feed);
        html.markup("'>");
    }
    html.markup("<link rel='icon' href='/icon.svg'><style>").markup(STYLE).markup("</style></head><body><header>");
    match &head.above {
        Some((name, path)) => {
            html.markup("<a href='").text(path).markup("'><bdi>").text(name).markup("</bdi></a>");
        }
        None => {
            html.markup("<a href='/c'>Hubbub</a>");
        }
    }
    html.markup("<a class='go' rel='nofollow' href='")
        .text(&head.in_client)
        .markup("'>Open in chat</a></header><main>");
    html.html(body);
    html.markup("</main><footer>Times are in UTC. <a href='/c'>Open communities</a>");
    if let Some(feed) = &head.feed {
        html.markup(" · <a href='").text(feed).markup("'>Feed</a>");
    }
    html.markup("</footer></body></html>");
    html.into_string()
}

/// A page with a single notice.
pub(super) fn notice(title: &'static str, words: &'static str) -> String {
    let mut html = Html::default();
    html.markup("<!doctype html><html lang='en'><head><meta charset='utf-8'><title>").markup(title);
    html.markup("</title><meta name='viewport' content='width=device-width,initial-scale=1'>");
    html.markup("<link rel='icon' href='/icon.svg'><style>").markup(STYLE);
    html.markup(
        "</style></head><body><header><a href='/c'>Hubbub</a><a class='go' rel='nofollow' href='/'>Sign in</a>",
    );
    html.markup("</header><main><h1>").markup(title).markup("</h1><p>").markup(words);
    html.markup("</p></main></body></html>");
    html.into_string()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn csp_allows_inline_style() {
        let page = document(&Head::default(), &Html::default());
        let (_, rest) = page.split_once("<style>").expect("a style");
        let (style, _) = rest.split_once("</style>").expect("its end");
        let hash = BASE64_STANDARD.encode(Sha256::digest(style));
        assert!(policy().contains(&format!("style-src 'sha256-{hash}'")), "{}", policy());
    }
}
