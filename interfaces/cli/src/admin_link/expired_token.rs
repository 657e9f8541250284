//! Adds the remedy to a refusal when the command's access token has expired.

use hubbub_base::{clock::SystemClock, failure::Failure};
use hubbub_identity::auth::token;
use hubbub_protocol::ports::Clock;

const RENEW_TOKEN: &str =
    "create a new one with `hubbub token NAME`; add `--ttl \"30 days\"` for a longer lifetime";

/// Adds the remedy to the failure of a request with `token`, if that token has expired.
pub(crate) fn explain_expiry(failure: Failure, token: &str) -> Failure {
    match failure {
        Failure::Refused(text) if token::has_expired(token, SystemClock.now()) => {
            Failure::Refused(format!("{text}: {RENEW_TOKEN}"))
        }
        other => other,
    }
}
