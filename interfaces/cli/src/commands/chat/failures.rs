//! Turns errors of the client library into failures of a command.

use hubbub_base::failure::Failure;
use hubbub_client::{RequestError, rest::RestError};
use hubbub_storage::ErrorChain;

pub(super) fn failed(error: &RestError) -> Failure {
    match error {
        RestError::Refused(refusal) => Failure::from(refusal.clone()),
        RestError::Transport { .. } => Failure::unreachable(ErrorChain(error).to_string(), error),
        RestError::Unreadable { status, .. } => Failure::Failed(format!(
            "what answers there (with status {status}) is no node, or not where its clients connect: check --url"
        )),
    }
}

pub(super) fn refused(error: &RequestError) -> Failure {
    match error {
        RequestError::Refused(refusal) => Failure::from(refusal.clone()),
        RequestError::Ended(_) => Failure::Refused(error.to_string()),
        RequestError::Late => Failure::Failed(format!(
            "{error}, and what was asked for may still be done: look before you repeat it; `hubbub doctor` says what is wrong"
        )),
        _ => Failure::Failed(error.to_string()),
    }
}
