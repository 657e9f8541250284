//! Sends one request as Standard Webhooks specifies: `webhook-id`, `webhook-timestamp` and `webhook-signature`.

use std::time::{Duration, Instant};

use axum::http::header;
use hubbub_base::{
    outgoing::{OutgoingClient, OutgoingError},
    webhook_signature::signature,
};
use hubbub_protocol::time::Timestamp;

/// Maximum redirects. Only those that keep the method (307 and 308) are followed.
const REDIRECTS_MAX: usize = 3;

/// Why there was no response, without the address, which may hold a secret.
fn reason(error: &reqwest::Error, within: Duration) -> String {
    let causes = || std::iter::successors(Some(error as &dyn std::error::Error), |error| error.source());
    match causes().find_map(|cause| cause.downcast_ref::<OutgoingError>()) {
        Some(refused) => refused.to_string(),
        None if error.is_timeout() => format!("there was no response within {} seconds", within.as_secs()),
        None => {
            // Only the outermost error names the address.
            let cause = causes().skip(1).last().map(|cause| format!(" ({cause})")).unwrap_or_default();
            format!("no connection could be made{cause}: check the address and its certificate")
        }
    }
}

/// Posts a signed body; `within` is the time for all redirects together. The error says in words why there was no response.
pub(super) async fn post(
    client: &OutgoingClient,
    url: &str,
    secret: &str,
    (id, now): (&str, Timestamp),
    body: &str,
    within: Duration,
) -> Result<reqwest::Response, String> {
    let (mut url, seconds, began) = (url.to_owned(), now.0 / 1_000, Instant::now());
    for _ in 0..=REDIRECTS_MAX {
        let (request, _) = client.post(&url).map_err(|error| error.to_string())?;
        let request = request.header("webhook-id", id).header("webhook-timestamp", seconds);
        let request = request.header("webhook-signature", signature(secret, id, seconds, body.as_bytes()));
        let request = request.header(header::CONTENT_TYPE, "application/json").header(header::USER_AGENT, "Hubbub");
        let request = request.timeout(within.saturating_sub(began.elapsed())).body(body.to_owned());
        let response = request.send().await.map_err(|error| reason(&error, within))?;
        let location =
            response.headers().get(header::LOCATION).filter(|_| matches!(response.status().as_u16(), 307 | 308));
        match location.and_then(|location| response.url().join(location.to_str().ok()?).ok()) {
            Some(next) => url = next.into(),
            None => return Ok(response),
        }
    }
    Err(format!("the address redirects more than {REDIRECTS_MAX} times"))
}
