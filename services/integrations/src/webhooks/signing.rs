//! Sends one request as Standard Webhooks specifies: `webhook-id`, `webhook-timestamp` and `webhook-signature`.

use axum::http::header;
use hubbub_base::{
    outgoing::{OutgoingClient, OutgoingError},
    webhook_signature::signature,
};
use hubbub_protocol::time::Timestamp;

/// Redirects that keep the method (307 and 308) are followed so often.
const REDIRECTS_MAX: usize = 3;

/// Why there was no response, without the address, which may hold a secret.
fn reason(error: &reqwest::Error) -> String {
    let mut causes = std::iter::successors(Some(error as &dyn std::error::Error), |error| error.source());
    match causes.find_map(|cause| cause.downcast_ref::<OutgoingError>()) {
        Some(refused) => refused.to_string(),
        None if error.is_timeout() => "there was no response within five seconds".to_owned(),
        None => "no connection could be made: check the address and its certificate".to_owned(),
    }
}

/// Posts a signed body. The error says in words why there was no response.
pub(super) async fn post(
    client: &OutgoingClient,
    url: &str,
    secret: &str,
    (id, now): (&str, Timestamp),
    body: &str,
) -> Result<reqwest::Response, String> {
    let (mut url, seconds) = (url.to_owned(), now.0 / 1_000);
    for _ in 0..=REDIRECTS_MAX {
        let (request, _) = client.post(&url).map_err(|error| error.to_string())?;
        let request = request.header("webhook-id", id).header("webhook-timestamp", seconds);
        let request = request.header("webhook-signature", signature(secret, id, seconds, body.as_bytes()));
        let request = request.header(header::CONTENT_TYPE, "application/json").header(header::USER_AGENT, "Hubbub");
        let response = request.body(body.to_owned()).send().await.map_err(|error| reason(&error))?;
        let location =
            response.headers().get(header::LOCATION).filter(|_| matches!(response.status().as_u16(), 307 | 308));
        match location.and_then(|location| response.url().join(location.to_str().ok()?).ok()) {
            Some(next) => url = next.into(),
            None => return Ok(response),
        }
    }
    Err(format!("the address redirects more than {REDIRECTS_MAX} times"))
}
