//! Parses the `Forwarded` (RFC 7239) and `X-Forwarded-For` headers.
//!
//! Each proxy appends its peer's address, and clients can put anything before that. So a header is read from the
//! end, and only as far as trusted proxies wrote it.
//!
//! # Invariants
//!
//! * A malformed, obfuscated or empty entry ends the chain: nothing before it is trusted.
//! * Most proxies maintain one of the two headers and pass the other through. So if the two disagree, neither is
//!   used.
//! * A line of `Forwarded` is read whole or not at all: a quote that a client left open could swallow what a proxy
//!   appended.

use std::net::{IpAddr, SocketAddr};

use axum::http::{HeaderMap, HeaderName, HeaderValue, header::FORWARDED};

use crate::config::Networks;

const X_FORWARDED_FOR: HeaderName = HeaderName::from_static("x-forwarded-for");
const X_FORWARDED_PROTO: HeaderName = HeaderName::from_static("x-forwarded-proto");

/// Proxies that one request may have come through; real ones are two or three.
const PROXIES_MAX: usize = 32;

/// What a trusted proxy's request says of its client.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Forwarded {
    /// No client is named.
    Nothing,
    /// The client's address; `None` if it is obfuscated.
    Client(Option<IpAddr>),
    /// The two headers disagree.
    Contradiction,
}

/// One hop of the request: who sent it to the proxy, and whether that was over HTTPS, as far as the headers say.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default)]
struct Step {
    from: Option<IpAddr>,
    encrypted: bool,
}

/// Whether the request names a client, trusted or not.
pub fn is_forwarded(headers: &HeaderMap) -> bool {
    headers.contains_key(X_FORWARDED_FOR) || headers.contains_key(FORWARDED)
}

/// Who the client is, and whether it speaks HTTPS.
pub(super) fn client(headers: &HeaderMap, trusted: &Networks) -> (Forwarded, bool) {
    let lines = headers.get_all(X_FORWARDED_FOR).iter().rev();
    let plain =
        lines.flat_map(|line| text(line).rsplit(',').map(|from| Step { from: address(from), encrypted: false }));
    let lines = headers.get_all(FORWARDED).iter().rev();
    let standard = lines.flat_map(|line| steps(text(line)).into_iter().rev());
    let (plain, standard) = (first_untrusted(plain, trusted), first_untrusted(standard, trusted));
    let scheme = headers.get(X_FORWARDED_PROTO).map_or("", text).split(',').next().unwrap_or_default();
    let encrypted = scheme.trim().eq_ignore_ascii_case("https") || standard.is_some_and(|step| step.encrypted);
    let declared = match (plain, standard) {
        (None, None) => Forwarded::Nothing,
        (Some(step), None) | (None, Some(step)) => Forwarded::Client(step.from),
        (Some(one), Some(other)) if one.from == other.from => Forwarded::Client(one.from),
        (Some(_), Some(_)) => Forwarded::Contradiction,
    };
    (declared, encrypted)
}

/// A value that is not text yields no address.
fn text(value: &HeaderValue) -> &str {
    value.to_str().unwrap_or_default()
}

/// Follows the hops back as far as trusted proxies wrote them. `None` without any.
fn first_untrusted(steps: impl Iterator<Item = Step>, trusted: &Networks) -> Option<Step> {
    let mut last = None;
    for step in steps.take(PROXIES_MAX) {
        let Some(from) = step.from else { return last.or(Some(step)) };
        last = Some(step);
        if !trusted.contains(from) {
            break;
        }
    }
    last
}

/// An address, with or without a port; `None` for `unknown`, obfuscated names and invalid text.
fn address(text: &str) -> Option<IpAddr> {
    let text = text.trim();
    // The port may be obfuscated too.
    let text = text.rsplit_once(':').filter(|(_, port)| port.starts_with('_')).map_or(text, |(address, _)| address);
    let bare = || text.strip_prefix('[')?.strip_suffix(']')?.parse().ok().map(IpAddr::V6);
    let with_port = || text.parse().ok().map(|address: SocketAddr| address.ip());
    text.parse().ok().or_else(with_port).or_else(bare).map(|address: IpAddr| address.to_canonical())
}

/// The steps of one line of `Forwarded`; a single hidden one for a line that is malformed.
fn steps(line: &str) -> Vec<Step> {
    let elements = split(line, ',');
    let steps = elements.and_then(|elements| elements.into_iter().map(step).collect());
    steps.unwrap_or_else(|| vec![Step::default()])
}

fn step(element: &str) -> Option<Step> {
    let mut step = Step::default();
    let mut named = false;
    for pair in split(element, ';')? {
        let Some((name, value)) = pair.split_once('=') else {
            if pair.trim().is_empty() { continue } else { return None }
        };
        let value = unquoted(value.trim())?;
        match name.trim().to_ascii_lowercase().as_str() {
            "for" if named => return None,
            "for" => (step.from, named) = (address(value), true),
            "proto" => step.encrypted = value.eq_ignore_ascii_case("https"),
            _ => {}
        }
    }
    Some(step)
}

/// Splits at each `mark` outside quotes; `None` if a quote is not closed.
fn split(text: &str, mark: char) -> Option<Vec<&str>> {
    let (mut parts, mut begin) = (Vec::new(), 0);
    let (mut quoted, mut escaped) = (false, false);
    for (at, letter) in text.char_indices() {
        match letter {
            _ if escaped => escaped = false,
            '\\' if quoted => escaped = true,
            '\\' => return None,
            '"' => quoted = !quoted,
            letter if letter == mark && !quoted => {
                parts.push(&text[begin..at]);
                begin = at + 1;
            }
            _ => {}
        }
    }
    parts.push(&text[begin..]);
    (!quoted).then_some(parts)
}

/// Strips the quotes, which must enclose the whole value.
fn unquoted(value: &str) -> Option<&str> {
    let Some(rest) = value.strip_prefix('"') else { return (!value.contains('"')).then_some(value) };
    let inner = rest.strip_suffix('"')?;
    // An escaped quote can occur in a name, but never in an address.
    (!inner.replace("\\\"", "").contains('"')).then_some(inner)
}

#[cfg(test)]
mod tests;
