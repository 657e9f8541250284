//! Parses another service's error response: the reason, and when to retry.

use std::{
    fmt,
    time::{Duration, UNIX_EPOCH},
};

use hubbub_base::outgoing::read_up_to;
use hubbub_protocol::time::Timestamp;
use reqwest::{Response, StatusCode, header};
use serde_json::Value;

const BODY_BYTES_MAX: usize = 4 * 1024;
const REASON_CHARS_MAX: usize = 160;
/// Upper bound for `Retry-After`.
const WAIT_MAX: Duration = Duration::from_hours(24);
/// Where services put their reason in JSON: Apple, Mozilla, Google, and most others.
const REASON_FIELDS: [&str; 5] = ["/reason", "/message", "/error/message", "/detail", "/error"];

/// A response with a status other than 2xx. It is shown as that status with the service's reason.
#[derive(Debug)]
pub(crate) struct Rejection {
    pub(crate) status: StatusCode,
    reason: String,
    /// The time that `Retry-After` asks for.
    pub(crate) retry_at: Option<Timestamp>,
}

impl fmt::Display for Rejection {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "{}{}{}", self.status, if self.reason.is_empty() { "" } else { ": " }, self.reason)
    }
}

impl Rejection {
    /// Reads a response. The reason is logged, so words that occur in `private` are left out of it.
    pub(crate) async fn read(response: Response, private: &str, now: Timestamp) -> Self {
        let text = |name: &str| response.headers().get(name).and_then(|value| value.to_str().ok());
        let retry_at = text(header::RETRY_AFTER.as_str()).and_then(|value| retry_at(value, now));
        // Microsoft's push service has its reason in a header.
        let (status, described) = (response.status(), text("x-wns-error-description").map(str::to_owned));
        let body = read_up_to(response, BODY_BYTES_MAX).await.unwrap_or_default();
        let reason = described.unwrap_or_else(|| reason_in(&String::from_utf8_lossy(&body)));
        Self { status, reason: redacted(&reason, private), retry_at }
    }
}

fn retry_at(value: &str, now: Timestamp) -> Option<Timestamp> {
    let until_date = || {
        let date = httpdate::parse_http_date(value).ok()?;
        date.duration_since(UNIX_EPOCH + Duration::from_millis(now.0.unsigned_abs())).ok()
    };
    let wait = value.trim().parse().ok().map(Duration::from_secs).or_else(until_date)?;
    Some(now.plus_ms(i64::try_from(wait.min(WAIT_MAX).as_millis()).ok()?))
}

fn reason_in(body: &str) -> String {
    let json: Value = serde_json::from_str(body).unwrap_or_default();
    let field = REASON_FIELDS.iter().find_map(|field| json.pointer(field)?.as_str());
    let plain = Some(body.trim_start()).filter(|text| !text.starts_with(['<', '{', '[']));
    field.or(plain).unwrap_or_default().to_owned()
}

/// The beginning of the first line, without words that a service has quoted from the request.
fn redacted(reason: &str, private: &str) -> String {
    let first = reason.lines().next().unwrap_or_default().chars().filter(|char| !char.is_control());
    let first: String = first.take(REASON_CHARS_MAX).collect();
    let is_gap = |char: char| !char.is_alphanumeric();
    let shown = |piece: &str| {
        let word = piece.trim_end_matches(is_gap);
        if word.len() > 3 && private.contains(word) { piece.replace(word, "…") } else { piece.to_owned() }
    };
    first.trim().split_inclusive(is_gap).map(shown).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn retry_after_parses_seconds_or_date_and_is_capped() {
        let wait = |value| retry_at(value, Timestamp(60_000)).map(|at| at.0 / 1_000 - 60);
        assert_eq!(
            ["120", "Thu, 01 Jan 1970 00:03:00 GMT", "99999999999", "soon"].map(wait),
            [Some(120), Some(120), Some(86_400), None]
        );
    }

    #[test]
    fn reason_is_one_redacted_line() {
        let reason = |body| redacted(&reason_in(body), "https://a.example/s3cret my diagnosis");
        assert_eq!(reason(r#"{"reason":"BadJwtToken"}"#), "BadJwtToken");
        assert_eq!(reason("Cannot POST /s3cret: \"diagnosis\"\nat line 7"), "Cannot POST /…: \"…\"");
        assert_eq!(reason("<html>Bad Gateway"), "");
    }
}
