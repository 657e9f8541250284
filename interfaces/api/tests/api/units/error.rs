//! Converting errors to responses.

use axum::{http::header, response::IntoResponse};
use hubbub_api::error::ApiError;
use hubbub_protocol::error::{ErrorCode, Refusal};
use hubbub_storage::StoreError;

#[test]
fn every_error_code_maps_to_its_http_status() {
    for code in ErrorCode::ALL {
        let error = ApiError::from(Refusal::new(*code, "no"));
        let response = error.into_response();
        assert_eq!(response.status().as_u16(), code.status(), "{code}");
        assert!(response.status().is_client_error() || response.status().is_server_error());
    }
}

#[test]
fn retry_after_rounds_up_to_seconds() {
    let refusal = Refusal::new(ErrorCode::SlowMode, "wait").after_ms(1_001);
    let response = ApiError::from(refusal).into_response();
    assert_eq!(response.headers()[header::RETRY_AFTER], "2");
}

#[test]
fn store_errors_map_to_conflict_or_unavailable() {
    let taken = ApiError::from(StoreError::Taken { what: "the name" });
    assert_eq!(taken.refusal().code, ErrorCode::Conflict);
    let lost = StoreError::Read { what: "a user", source: "secret detail".into() };
    let lost = ApiError::from(lost);
    assert_eq!(lost.refusal().code, ErrorCode::Unavailable);
    assert!(lost.refusal().retryable);
    assert!(!lost.refusal().message.contains("secret"));
}
