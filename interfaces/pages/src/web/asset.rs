//! A static file with its compressed encodings.

use std::io::Write as _;

use axum::{
    body::Body,
    http::{HeaderMap, HeaderName, HeaderValue, Method, StatusCode, header},
    response::Response,
};
use bytes::Bytes;
use flate2::{Compression, write::GzEncoder};
use sha2::{Digest, Sha256};

/// For content-hashed file names. A year is the longest lifetime that caches honour.
const KEEP: &str = "public, max-age=31536000, immutable";
/// For other files: cached, but revalidated on each use.
const REVALIDATE: &str = "no-cache";

/// Precompressed encodings and their file extensions, smallest first.
pub(crate) const CODINGS: [(&str, &str); 2] = [("br", ".br"), ("gzip", ".gz")];

/// One encoding's bytes and ETag.
#[derive(Debug)]
struct Form {
    coding: Option<&'static str>,
    tag: HeaderValue,
    bytes: Bytes,
}

/// One file of a page.
#[derive(Debug)]
pub(crate) struct Asset {
    kind: &'static str,
    cache: &'static str,
    policy: &'static str,
    plain: Form,
    compressed: Vec<Form>,
}

impl Asset {
    /// The file `name`, with its compressed forms in the order of [`CODINGS`] and its content security `policy`.
    pub(crate) fn new(name: &str, policy: &'static str, bytes: Bytes, compressed: [Option<Bytes>; 2]) -> Self {
        let cache = if name.starts_with("assets/") { KEEP } else { REVALIDATE };
        Self::made(kind_of(name), cache, policy, bytes, compressed)
    }

    /// An asset generated at run time, with its media type and cache policy.
    pub(crate) fn made(
        kind: &'static str,
        cache: &'static str,
        policy: &'static str,
        bytes: Bytes,
        compressed: [Option<Bytes>; 2],
    ) -> Self {
        let hash: String = Sha256::digest(&bytes)[..12].iter().map(|byte| format!("{byte:02x}")).collect();
        let form = |coding: Option<&'static str>, bytes| {
            let tag =
                format!("\"{hash}{}{}\"", if coding.is_some() { "-" } else { "" }, coding.unwrap_or_default());
            let tag = HeaderValue::try_from(tag).expect("a tag of letters and digits");
            Form { coding, tag, bytes }
        };
        let compressed =
            CODINGS.iter().zip(compressed).filter_map(|((coding, _), bytes)| Some(form(Some(coding), bytes?)));
        Self { kind, cache, policy, compressed: compressed.collect(), plain: form(None, bytes) }
    }

    /// Compresses a text in the encodings that are cheap enough to redo on every change.
    pub(crate) fn packed(text: &str) -> [Option<Bytes>; 2] {
        let mut packed = GzEncoder::new(Vec::new(), Compression::default());
        let written = packed.write_all(text.as_bytes()).and_then(|()| packed.finish());
        [None, written.ok().map(Bytes::from)]
    }

    /// Its size in memory.
    pub(crate) fn size(&self) -> usize {
        self.plain.bytes.len() + self.compressed.iter().map(|form| form.bytes.len()).sum::<usize>()
    }

    /// Whether it is a document rather than a subresource.
    pub(crate) fn is_page(&self) -> bool {
        self.kind.starts_with("text/html")
    }

    /// A copy of the page with markup appended to its head, if it has one.
    pub(crate) fn with_head(&self, more: &str) -> Option<Self> {
        let (head, body) = str::from_utf8(&self.plain.bytes).ok()?.split_once("</head>")?;
        Some(Self::new("index.html", self.policy, format!("{head}{more}</head>{body}").into(), [None, None]))
    }

    /// Builds the response to a request.
    pub(crate) fn answer(&self, method: &Method, request_headers: &HeaderMap) -> Response {
        let accepts = |form: &&Form| form.coding.is_some_and(|coding| accepts(request_headers, coding));
        let form = self.compressed.iter().find(accepts).unwrap_or(&self.plain);
        let is_known = has_tag(request_headers, &form.tag);
        let is_bare = is_known || method == Method::HEAD;
        let mut response = Response::new(if is_bare { Body::empty() } else { Body::from(form.bytes.clone()) });
        if is_known {
            *response.status_mut() = StatusCode::NOT_MODIFIED;
        }
        let headers = response.headers_mut();
        let mut set = |name: HeaderName, value: &'static str| headers.insert(name, HeaderValue::from_static(value));
        set(header::CACHE_CONTROL, self.cache);
        if !self.compressed.is_empty() {
            set(header::VARY, "accept-encoding");
        }
        if self.is_page() || self.kind.starts_with("text/javascript") {
            set(header::CONTENT_SECURITY_POLICY, self.policy);
        }
        if !is_known {
            set(header::CONTENT_TYPE, self.kind);
            if let Some(coding) = form.coding {
                set(header::CONTENT_ENCODING, coding);
            }
            headers.insert(header::CONTENT_LENGTH, HeaderValue::from(form.bytes.len()));
        }
        headers.insert(header::ETAG, form.tag.clone());
        response
    }
}

fn kind_of(name: &str) -> &'static str {
    match name.rsplit('.').next().unwrap_or_default() {
        "html" => "text/html; charset=utf-8",
        "js" => "text/javascript; charset=utf-8",
        "css" => "text/css; charset=utf-8",
        "txt" => "text/plain; charset=utf-8",
        "svg" => "image/svg+xml",
        "png" => "image/png",
        "woff2" => "font/woff2",
        "json" => "application/json",
        "webmanifest" => "application/manifest+json",
        _ => "application/octet-stream",
    }
}

/// The comma-separated values of all headers called `name`.
fn listed(headers: &HeaderMap, name: HeaderName) -> impl Iterator<Item = &str> {
    let lines = headers.get_all(name).into_iter().filter_map(|line| line.to_str().ok());
    lines.flat_map(|line| line.split(',')).map(str::trim)
}

/// Whether `Accept-Encoding` lists `coding` with a non-zero weight.
fn accepts(request_headers: &HeaderMap, coding: &str) -> bool {
    listed(request_headers, header::ACCEPT_ENCODING).any(|item| {
        let (name, weight) = item.split_once(';').unwrap_or((item, ""));
        let weight = weight.trim().strip_prefix("q=").and_then(|weight| weight.parse::<f32>().ok());
        name.trim().eq_ignore_ascii_case(coding) && weight != Some(0.0)
    })
}

/// Whether `If-None-Match` matches. Weak ETags count, since compressing proxies weaken them.
fn has_tag(request_headers: &HeaderMap, tag: &HeaderValue) -> bool {
    listed(request_headers, header::IF_NONE_MATCH)
        .any(|known| known == "*" || known.strip_prefix("W/").unwrap_or(known).as_bytes() == tag.as_bytes())
}
