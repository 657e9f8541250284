//! Converting errors to responses.

use axum::{http::header, response::IntoResponse};
use hubbub_api::error::ApiError;
use hubbub_protocol::error::{ErrorCode, Refusal};
use hubbub_storage::StoreError;

#[test]
fn every_code_has_a_status_of_its_kind() {
    for code in ErrorCode::ALL {
        let error = ApiError::from(Refusal::new(*code, "no"));
        let response = error.into_response();
        assert_eq!(response.status().as_u16(), code.status(), "{code}");
        assert!(response.status().is_client_error() || response.status().is_server_error());
    }
}

#[test]
fn a_wait_is_told_in_whole_seconds() {
    let refusal = Refusal::new(ErrorCode::SlowMode, "wait").after_ms(1_001);
    let response = ApiError::from(refusal).into_response();
    assert_eq!(response.headers()[header::RETRY_AFTER], "2");
}

#[test]
fn a_taken_name_is_a_conflict_and_a_lost_store_is_temporary() {
    let taken = ApiError::from(StoreError::Taken { what: "the name" });
    assert_eq!(taken.refusal().code, ErrorCode::Conflict);
    let lost = StoreError::Read { what: "a user", source: "secret detail".into() };
    let lost = ApiError::from(lost);
    assert_eq!(lost.refusal().code, ErrorCode::Unavailable);
    assert!(lost.refusal().retryable);
    assert!(!lost.refusal().message.contains("secret"));
}
